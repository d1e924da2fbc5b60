// Tests typed keyspaces: their keys, their values, and entries that do not match.
import assert from "node:assert/strict";
import { inspect } from "node:util";
import { type } from "arktype";
import * as v from "valibot";
import { z } from "zod";
import {
  Code,
  type Codec,
  type EtcdError,
  json,
  type StandardSchema,
  text,
} from "../../src/client/index.ts";
import { FaultyProxy, testsOnEachServer, take } from "./servers.ts";

interface Service {
  readonly port: number;
}

const service: StandardSchema<Service, Service> = {
  "~standard": {
    version: 1,
    vendor: "test",
    validate: async (value) =>
      Number.isInteger((value as Partial<Service>).port)
        ? { value: value as Service }
        : { issues: [{ message: "expected a number", path: [{ key: "port" }] }] },
  },
};

const onEach = testsOnEachServer();

onEach("entries are found by any of their parameters", async (fixture) => {
  const services = fixture.connect().keyspace("/svc/{env}/{name}", json<Service>());
  await services.put({ env: "prod", name: "api" }, { port: 1 });
  await services.put({ env: "prod", name: "web" }, { port: 2 });
  await services.put({ env: "test", name: "api" }, { port: 3 });
  assert.deepEqual((await services.get({ env: "prod", name: "web" }))?.value, { port: 2 });
  const ports = async (wanted: { env?: string; name?: string }): Promise<number[]> => {
    const found: number[] = [];
    for await (const { value } of services.list(wanted)) found.push(value.port);
    return found;
  };
  assert.deepEqual(await ports({}), [1, 2, 3]);
  assert.deepEqual(await ports({ env: "prod" }), [1, 2]);
  assert.deepEqual(await ports({ name: "api" }), [1, 3]);
  assert.ok(await services.delete({ env: "test", name: "api" }));
  assert.ok(!(await services.delete({ env: "test", name: "api" })));
});

onEach("a watch yields entries, and skips keys that do not match", async (fixture) => {
  const etcd = fixture.connect();
  const entries = etcd.keyspace("/w/{a}/{b}", text);
  const { revision } = await etcd.put("/w/other", "x");
  await entries.put({ a: "1", b: "2" }, "three");
  await entries.delete({ a: "1", b: "2" });
  const events = await take(entries.watch({ a: "1" }, { revision }), 2);
  assert.deepEqual(
    events.map(({ type, parameters }) => [type, parameters]),
    [
      ["put", { a: "1", b: "2" }],
      ["delete", { a: "1", b: "2" }],
    ],
  );
});

onEach("a validator sees what goes in and what comes out", async (fixture) => {
  const etcd = fixture.connect();
  const services = etcd.keyspace("/v/{name}", service);
  await services.put({ name: "a" }, { port: 1 });
  const wrong = { port: "80" } as unknown as Service;
  const refused = {
    code: Code.InvalidArgument,
    message: "invalid value: the schema refuses port",
    issues: [{ message: "expected a number", path: ["port"] }],
    cause: [{ message: "expected a number", path: [{ key: "port" }] }],
  };
  await assert.rejects(services.put({ name: "b" }, wrong), refused);
  await etcd.put("/v/c", '{"port":null}');
  await assert.rejects(services.get({ name: "c" }), refused);
});

onEach("a printed error has no stored value, which its issues and cause may", async (fixture) => {
  const etcd = fixture.connect();
  const stored = '{"port":"hush","password":"hush"}';
  const refuse = (bytes: Uint8Array): never =>
    assert.fail(`cannot parse ${Buffer.from(bytes).toString()}`);
  const printed = (error: unknown): string =>
    inspect(error, { depth: null }) + JSON.stringify(error);
  for (const [codec, value, message] of [
    [v.object({ port: v.number() }), stored, /the schema refuses port$/],
    [type({ port: "1 | 2" }), stored, /the schema refuses port$/],
    [z.strictObject({}), '{"hush":1}', /the schema refuses it$/],
    [z.string().transform((url) => new URL(url)), '"hush"', /its codec or schema threw an error$/],
    [{ encode: String, decode: refuse }, stored, /its codec or schema threw an error$/],
    [json(), "hush", /the value is not JSON$/],
    [service, '{"hush" 1}', /the value is not JSON at position 8$/],
    [text, Buffer.from("hush\xff", "latin1"), /the value is not UTF-8 text/],
  ] as const) {
    await etcd.put("/printed", value);
    const reading = etcd.keyspace("/printed", codec as Codec<unknown>).get({});
    await assert.rejects(reading, (error: EtcdError) => {
      assert.doesNotMatch(printed(error), /hush/);
      assert.match(error.message, message);
      assert.equal(error.key, "/printed");
      assert.ok(error.issues!.length > 0 && error.cause !== undefined);
      return true;
    });
  }
  await etcd.put("/printed", "hush");
  const pair = (await etcd.get("/printed"))!;
  assert.throws(
    () => pair.json(),
    (error) => error instanceof SyntaxError && !printed(error).includes("hush"),
  );
});

onEach("a parameter that would be read back as another key is refused", async (fixture) => {
  const etcd = fixture.connect();
  const entries = etcd.keyspace("/p/{a}/{b}", text);
  await assert.rejects(entries.put({ a: "x/y", b: "z" }, ""), /a must not contain "\/"/);
  await assert.rejects(entries.put({ a: "", b: "z" }, ""), /a is empty/);
  assert.throws(() => entries.key({ a: "x", b: undefined as unknown as string }), /needs b$/);
  await entries.put({ a: "x", b: "y/z" }, "");
  assert.deepEqual((await take(entries.list({ a: "x" }), 1))[0]?.parameters, {
    a: "x",
    b: "y/z",
  });
  assert.throws(() => etcd.keyspace("/{a}{b}", text), /two parameters of .* have no separator/);
  assert.throws(() => etcd.keyspace("/{a", text), /an unmatched brace/);
});

onEach("a keyspace's watch and a view's changes begin with the call", async (fixture) => {
  const etcd = fixture.connect();
  const services = etcd.keyspace("/early/{name}", json<Service>());
  await using view = await etcd.view("/early/");
  const [watch, changes] = [services.watch(), view.changes()];
  await watch.ready;
  await services.put({ name: "a" }, { port: 1 });
  await view.until((now) => now.size === 1);
  assert.deepEqual((await take(watch, 1))[0]?.parameters, { name: "a" });
  assert.equal((await take(changes, 1))[0]?.key, "/early/a");
});

onEach(
  "a keyspace's view has typed entries, and a malformed value names its key",
  async (fixture) => {
    const etcd = fixture.connect();
    const services = etcd.keyspace("/viewed/{name}/{env}", json<Service>());
    await services.put({ name: "a", env: "prod" }, { port: 1 });
    await services.put({ name: "a", env: "test" }, { port: 2 });
    await using view = await services.view({ env: "prod" });
    const changes = view.changes();
    await services.put({ name: "b", env: "prod" }, { port: 3 });
    await view.until((now) => now.size === 2);
    assert.deepEqual(
      [...view].map(({ value }) => value.port),
      [1, 3],
    );
    assert.equal((await take(changes, 1))[0]?.parameters.name, "b");
    await etcd.put("/viewed/c/prod", "{");
    await view.until((now) => now.has({ name: "c", env: "prod" }));
    const malformed = {
      key: "/viewed/c/prod",
      message: /invalid value for key "\/viewed\/c\/prod"/,
    };
    assert.throws(() => view.get({ name: "c", env: "prod" }), malformed);
    assert.equal(view.get({ name: "a", env: "prod" })?.value.port, 1);
    await assert.rejects(take(services.list(), 9), malformed);
  },
);

onEach("with onInvalid, a typo is reported and the last good value stays", async (fixture) => {
  await using proxy = await FaultyProxy.to(fixture.server.endpoint);
  const etcd = fixture.connect();
  const services = fixture.connect({ endpoints: proxy.endpoint }).keyspace("/typo/{name}", service);
  const reported = new Set<string | undefined>();
  const options = { onInvalid: ({ key }: EtcdError) => void reported.add(key) };
  await etcd.put("/typo/a", '{"port":1}');
  await etcd.put("/typo/never", "{");
  await using view = await services.view({}, options);
  const [changes, watch] = [view.changes(), services.watch({}, options)];
  await watch.ready;
  const ports = (): number[] => [...view].map(({ value }) => value.port);
  await etcd.put("/typo/a", '{"port":2}');
  await etcd.put("/typo/a", '{"port":"3"}');
  await etcd.put("/typo/b", '{"port":4}');
  await view.until((now) => now.has({ name: "b" }));
  assert.deepEqual([ports(), view.size, [...reported]], [[2, 4], 2, ["/typo/never", "/typo/a"]]);
  assert.equal((await take(services.list({}, options), 9)).length, 1);
  proxy.cut();
  await etcd.put("/typo/b", '{"port":5}');
  await view.until((now) => now.get({ name: "b" })?.value.port === 5);
  assert.deepEqual(ports(), [2, 5]);
  const portsOf = async (events: typeof changes, count: number) =>
    (await take(events, count)).map((event) => event.type === "put" && event.value.port);
  assert.deepEqual(await portsOf(changes, 2), [2, 5]);
  assert.deepEqual(await portsOf(watch, 3), [2, 4, 5]);
});

onEach("defaults and transforms work with zod, Valibot and ArkType", async (fixture) => {
  const etcd = fixture.connect();
  const split = (hosts: string): string[] => hosts.split(",");
  const withZod = etcd.keyspace(
    "/zod/{name}",
    z.object({ port: z.number().default(4), hosts: z.string().transform(split) }),
  );
  const withValibot = etcd.keyspace(
    "/valibot/{name}",
    v.object({ port: v.optional(v.number(), 4), hosts: v.pipe(v.string(), v.transform(split)) }),
  );
  const withArkType = etcd.keyspace(
    "/ark/{name}",
    type({ port: "number = 4", hosts: type("string").pipe(split) }),
  );
  for (const settings of [withZod, withValibot, withArkType]) {
    await settings.put({ name: "a" }, { hosts: "x,y" });
    const value: { port: number; hosts: string[] } = (await settings.get({ name: "a" }))!.value;
    assert.deepEqual(value, { port: 4, hosts: ["x", "y"] });
  }
  // @ts-expect-error: put takes the schema's input.
  await assert.rejects(withZod.put({ name: "a" }, { hosts: ["x"] }), /invalid value/);
});

onEach("a value that JSON would spoil is not written", async (fixture) => {
  const etcd = fixture.connect();
  const spoiled: [StandardSchema, unknown][] = [
    [z.set(z.string()), new Set(["a"])],
    [z.map(z.string(), z.number()), new Map([["a", 1]])],
    [z.object({ at: z.date() }), { at: new Date(0) }],
    [v.number(), Infinity],
    [v.nullable(v.number()), Infinity],
    [z.record(z.string(), z.unknown()), { hosts: new Set(["a"]) }],
    [type("Date"), new Date(0)],
  ];
  for (const [schema, value] of spoiled)
    await assert.rejects(
      etcd.keyspace("/spoiled", schema).put({}, value),
      /could not be read back/,
    );
  assert.equal(await etcd.get("/spoiled"), undefined);
  const stripped = etcd.keyspace("/stripped", z.object({ port: z.number() }));
  const withMore = { port: 1, cache: new Map() };
  await stripped.put({}, withMore);
  const dates = etcd.keyspace("/date", z.coerce.date());
  await dates.put({}, new Date(5));
  assert.deepEqual((await dates.get({}))?.value, new Date(5));
});

onEach("JSON with a byte order mark is read like JSON without it", async (fixture) => {
  const etcd = fixture.connect();
  const stored = '\uFEFF{"port":80}\r\n';
  await etcd.put("/bom/api", stored);
  for (const codec of [json<Service>(), service])
    assert.deepEqual((await etcd.keyspace("/bom/{name}", codec).get({ name: "api" }))?.value, {
      port: 80,
    });
  assert.deepEqual((await etcd.get("/bom/api"))?.json(), { port: 80 });
  assert.equal((await etcd.keyspace("/bom/{name}", text).get({ name: "api" }))?.value, stored);
});

onEach("a filter that the key lacks is an error, not an empty or a whole list", async (fixture) => {
  const services = fixture.connect().keyspace("/filter/{env}/{name}", text);
  await services.put({ env: "prod", name: "api" }, "1");
  const wrong = { name: "api", environment: "test" };
  await assert.rejects(take(services.list(wrong), 1), /^TypeError: .* no parameter environment/);
  const absent = { name: "api", environment: undefined };
  assert.equal((await take(services.list(absent), 1))[0]?.value, "1");
});

onEach("a typed watch has a state, and passes the previous entry on", async (fixture) => {
  const etcd = fixture.connect();
  const sizes = etcd.keyspace("sizes/{name}", json<number>());
  await etcd.put("sizes/a", "not JSON");
  const watch = sizes.watch({}, { previous: true });
  await watch.ready;
  assert.deepEqual([watch.isCurrent, watch.error], [true, undefined]);
  await sizes.put({ name: "a" }, 1);
  await sizes.put({ name: "a" }, 2);
  await sizes.delete({ name: "a" });
  const events = await take(watch, 3);
  assert.deepEqual(
    events.map(({ previous }) => previous?.value),
    [undefined, 1, 2],
  );
  assert.deepEqual([watch.isCurrent, watch.error !== undefined], [false, true]);
});

onEach("a number as a parameter selects what it has written", async (fixture) => {
  const orders = fixture.connect().keyspace("orders/{shop}/{id}", json<string>());
  const numbers = { shop: 1, id: 7 } as never;
  await orders.put(numbers, "tea");
  await orders.put({ shop: "1", id: "70" }, "coffee");
  for (const parameters of [numbers, { id: 7 } as never]) {
    await using view = await orders.view(parameters);
    assert.deepEqual([view.size, view.get(numbers)?.value], [1, "tea"]);
    assert.equal((await take(orders.list(parameters), 2)).length, 1);
  }
});
