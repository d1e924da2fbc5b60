// Compile-time tests. `npm run types` fails if a line that is marked as an error compiles.
import assert from "node:assert/strict";
import { test } from "node:test";
import { type } from "arktype";
import * as v from "valibot";
import { z } from "zod";
import { connect, json, op, type Pair, type StandardSchema, when } from "../../src/client/index.ts";

interface Service {
  readonly port: number;
}

/** Compiles only when both types are the same. */
type Same<A, B> =
  (<T>() => T extends A ? 1 : 2) extends <T>() => T extends B ? 1 : 2 ? true : false;
const same = <A, B>(isSame: Same<A, B>): boolean => isSame;

/** A minimal Standard Schema validator. */
const port: StandardSchema<{ port: string }, Service> = {
  "~standard": {
    version: 1,
    vendor: "test",
    validate: (value) => {
      const given = Number((value as { port: unknown }).port);
      if (given > 0) return { value: { port: given } };
      return { issues: [{ message: "no port", path: ["port"] }] };
    },
  },
};

/** Never called: it is only compiled. */
export async function compiledSettings(): Promise<void> {
  const etcd = connect("127.0.0.1:1");

  const zod = await etcd.settings("a/", { schema: z.object({ pool: z.number().default(10) }) });
  same<typeof zod.value, { pool: number }>(true);
  for await (const next of zod.changes()) same<typeof next, { pool: number }>(true);
  const valibot = await etcd.settings(["a/"], {
    schema: v.object({
      url: v.pipe(
        v.string(),
        v.transform((text) => new URL(text)),
      ),
    }),
    onInvalid: (error) => same<typeof error.key, string | undefined>(true),
  });
  same<typeof valibot.value, { url: URL }>(true);
  const ark = await etcd.namespace("a/").settings("", { schema: type({ pool: "number = 10" }) });
  same<typeof ark.value, { pool: number }>(true);
  const plain = await etcd.settings("a/", { report: "web1" });
  same<typeof plain.value, Record<string, unknown>>(true);
  // @ts-expect-error: only a schema gives the object a type.
  await etcd.settings<Service>("a/", {});
  // @ts-expect-error: the schema has no such setting.
  void zod.value.size;
}

/** Never called: it is only compiled. */
export async function compiled(): Promise<void> {
  const etcd = connect("127.0.0.1:1");

  const outcome = await etcd
    .txn()
    .if(when.absent("a"))
    .then(op.put("a", "1"), op.count({ prefix: "" }))
    .else(op.get("a"))
    .commit();
  if (outcome.succeeded) same<typeof outcome.results, [Pair | undefined, number]>(true);
  else same<typeof outcome.results, [Pair | undefined]>(true);
  // @ts-expect-error: a transaction is no promise; commit() gives one.
  // oxlint-disable-next-line typescript/await-thenable
  await etcd.txn().then(op.get("a"));
  // @ts-expect-error: a condition is not an operation.
  etcd.txn().then(when.absent("a"));

  const plain = await etcd.put("a", "1");
  same<typeof plain.written, true>(true);
  const guarded = await etcd.put("a", "1", { ifAbsent: true });
  same<typeof guarded.written, boolean>(true);
  // @ts-expect-error: `current` exists only after `written` was checked.
  void guarded.current;
  // @ts-expect-error: a value is text or bytes.
  await etcd.put("a", 1);
  // @ts-expect-error: a revision is a number.
  await etcd.get("a", { revision: 1n });
  // @ts-expect-error: there may be no such key.
  void (await etcd.get("a")).text;

  for await (const event of etcd.watch("a")) {
    // @ts-expect-error: a deleted key has no value.
    void event.text;
    if (event.type === "put") same<typeof event.text, string>(true);
  }

  const services = etcd.keyspace("/svc/{env}/{name}", json<Service>());
  await services.put({ env: "prod", name: "api" }, { port: 1 });
  // @ts-expect-error: the key has another part.
  await services.get({ env: "prod" });
  // @ts-expect-error: the template has no such part.
  services.list({ region: "eu" });
  // @ts-expect-error: the value is a service.
  await services.put({ env: "prod", name: "api" }, { port: "1" });
  const validated = etcd.keyspace("/svc/{name}", port);
  await validated.put({ name: "api" }, { port: "80" });
  const entry = await validated.get({ name: "api" });
  if (entry !== undefined) same<typeof entry.value, Service>(true);
}

test("awaiting an uncommitted transaction throws at run time too", async () => {
  const etcd = connect("127.0.0.1:1");
  const awaited = (async (): Promise<unknown> => await (etcd.txn() as unknown))();
  await assert.rejects(awaited, /await its commit\(\)/);
  etcd.close();
});
