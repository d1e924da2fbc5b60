import assert from "node:assert/strict";
import { getEventListeners } from "node:events";
import { test } from "node:test";
import { Code, connect, op, when } from "./index.ts";

type Untyped<Name extends string = "election" | "semaphore" | "registry"> = {
  [Method in Name]: { call(...args: unknown[]): unknown }["call"];
};

test("wrong arguments from plain JavaScript are reported before anything is sent", async () => {
  assert.throws(() => connect(undefined as never), /needs endpoints/);
  assert.throws(() => connect({ hosts: "a:1" } as never), /needs endpoints/);
  await using etcd = connect(`unix://${import.meta.dirname}/no-server`);
  await assert.rejects(etcd.put("a", 1 as never), /strings or Uint8Arrays, not number/);
  await assert.rejects(etcd.get(undefined as never), /not undefined/);
  await assert.rejects(etcd.delete({ prefix: undefined } as never), /not undefined/);
  await assert.rejects(etcd.delete({ prefx: "a" } as never), /a range must be/);
  await assert.rejects(etcd.lease(10 as never), /ttlSeconds: 10/);
});

test("an option that is wrong or misspelt is a TypeError that names it", async () => {
  await using etcd = connect(`unix://${import.meta.dirname}/no-server`);
  const any = (value: unknown): never => value as never;
  const mistakes: [() => unknown, RegExp][] = [
    [() => etcd.put("k", "v", { lease: any(Promise.resolve()) }), /lease .* is an await missing/],
    [() => etcd.put("k", "v", { lease: any("123") }), /lease of put must be a Lease/],
    [() => etcd.put("k", "v", any({ ttl: 1 })), /put has no option ttl; did you mean ttlSeconds/],
    [() => etcd.put("k", "v", { ttlSeconds: 1, keepLease: true }), /only be combined in update/],
    [() => etcd.put("k", "v", any({ ifAbsent: true, ifPresent: true })), /specify only one of/],
    [() => etcd.get("k", { revision: NaN }), /revision of get must be a whole number, not NaN/],
    [() => etcd.delete(any({ prefix: "a" }), { ifUnchanged: 1 }), /a single key/],
    [() => etcd.delete(any({ from: "a", until: "b" })), /a range must be/],
    [
      () => etcd.update("k", () => "", any({ ifAbsent: true })),
      /ifAbsent of update must be omitted/,
    ],
    [() => etcd.delete("k", any({ ifPresent: true })), /does not support that condition/],
    [() => op.put("k", "v", any({ ifUnchanged: 1 })), /does not support that condition/],
    ...[
      "ifabsent",
      "if_absent",
      "ifAbsnet",
      "ifNotExists",
      "leaseId",
      "prevKv",
      "singal",
      "timeoutSeconds",
    ].map((name): [() => unknown, RegExp] => [
      () => etcd.put("k", "v", { [name]: true }),
      /did you mean/,
    ]),
    [() => etcd.list("k", { sort: any({ by: "name" }) }), /by of sort must be "key"/],
    [() => etcd.watch("k", any({ only: "puts" })), /only of watch/],
    [() => etcd.history("k", any({ rev: 1 })), /did you mean revision/],
    [() => etcd.view("k", any({ timeout: 1 })), /view has no option timeout/],
    [() => etcd.lock("k", any({ ttl: 1 })), /lock has no option ttl/],
    [() => etcd.lock("k", { lease: any(1n) }), /must be a Lease/],
    [() => Reflect.apply(connect, undefined, ["a:1", {}]), /connect takes no options here/],
    [() => (etcd as Untyped).election("k", { ttlSeconds: 1 }), /pass them to campaign/],
    [() => (etcd as Untyped).semaphore("k", 1, { ttlSeconds: 1 }), /pass them to acquire/],
    [() => (etcd as Untyped).registry("k", { ttlSeconds: 1 }), /pass them to register/],
    [() => etcd.transact((draft) => (draft as Untyped<"get">).get("k", {})), /draft.get takes no/],
    [() => etcd.transact((draft) => (draft as Untyped<"delete">).delete("k", {})), /to guard it/],
    [() => etcd.lease({ ttlSeconds: any("10") }), /ttlSeconds of lease/],
    [() => etcd.txn().then(any([op.get("k")])), /created with `op`/],
    [() => op.put("k", "v", any({ ttlSeconds: 1 })), /cannot grant a lease/],
    [() => when.version("k", "=", any("1")), /must be a whole number/],
    [() => when.unchanged(any({ parameters: {}, value: 1, pair: {} })), /pass entry.pair/],
    [() => etcd.auth.allow("role", any("Read"), "k"), /"read" or "write"/],
    [() => etcd.auth.users(any({ timeout: 1 })), /has no option timeout/],
    [() => connect(any({ endpoints: "a:1", user: "root" })), /connect has no option user/],
    [() => connect({ endpoints: "a:1", tls: any({ cacert: "f" }) }), /tls has no option cacert/],
  ];
  for (const [mistake, message] of mistakes) {
    await assert.rejects(async () => void (await mistake()), { name: "TypeError", message });
  }
});

test("many calls on one signal add one listener", async () => {
  await using etcd = connect(`unix://${import.meta.dirname}/no-server`);
  const abort = new AbortController();
  const { signal } = abort;
  const calls = Array.from({ length: 12 }, () => [
    etcd.get("k", { signal }),
    etcd.lock("k", { signal }),
  ]);
  assert.equal(getEventListeners(signal, "abort").length, 1);
  abort.abort();
  await Promise.all(calls.flat().map((call) => assert.rejects(call, { code: Code.Canceled })));
});

test("a password without a name, or a name without a password, causes a warning", (t) => {
  const { mock } = t.mock.method(process, "emitWarning", () => {});
  const logins = [{ password: "secret" }, { username: "app" }, { username: "", password: "" }];
  for (const login of [...logins, { username: "app", password: "secret" }]) {
    connect({ endpoints: `unix://${import.meta.dirname}/no-server`, ...login }).close();
  }
  assert.deepEqual(
    mock.calls.map((call) => call.arguments[0]),
    [
      "connect was given a password but no username, so the client will not log in",
      "connect was given a username but no password, so the client will not log in",
    ],
  );
});

test("an instance without an id is refused", async () => {
  await using etcd = connect({ endpoints: "127.0.0.1:1" });
  await assert.rejects(etcd.registry("api").register(undefined as never, "here"), /the id/);
});

test("a client with tls sends no request to an endpoint in plain text", async () => {
  await using etcd = connect({ endpoints: "127.0.0.1:1", tls: { insecureSkipVerify: true } });
  const options = { endpoint: "http://127.0.0.1:2" };
  const refused = /TypeError: .*:2 is not encrypted/;
  await assert.rejects(etcd.maintenance.status(options), refused);
  await assert.rejects(etcd.maintenance.snapshot(options)[Symbol.asyncIterator]().next(), refused);
});

test("tls is refused together with an endpoint in plain text", () => {
  const tls = { insecureSkipVerify: true };
  for (const endpoints of ["http://127.0.0.1:1", "https://127.0.0.1:1, HTTP://u:pw@127.0.0.1:2"])
    assert.throws(() => connect({ endpoints, tls }), /TypeError: .*:\/\/127[^ ]+ is not encrypted/);
  for (const endpoints of ["https://127.0.0.1:1", "127.0.0.1:1", "unix:///no-server"])
    connect({ endpoints, tls }).close();
  connect({ endpoints: "http://127.0.0.1:1", tls: undefined }).close();
});
