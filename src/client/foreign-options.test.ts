// Tests every call that takes options against every option name of the client and of etcd's API.
import assert from "node:assert/strict";
import { readFileSync, readdirSync } from "node:fs";
import { join } from "node:path";
import { test } from "node:test";
import * as proto from "../core/proto/codecs/index.ts";
import { connect, type Etcd, json, op } from "./index.ts";
import { Scope } from "./keys.ts";
import { Pair } from "./pair.ts";

const endpoints = `unix://${import.meta.dirname}/no-server`;
const range = { prefix: "a/" };

/** The fields of the client's option types, read from its sources. */
function clientNames(): string[] {
  const files = readdirSync(import.meta.dirname, { recursive: true, encoding: "utf8" });
  return files
    .filter(
      (file) =>
        file.endsWith(".ts") &&
        !file.includes("wire") &&
        !file.includes("feed") &&
        !file.includes("retries"),
    )
    .map((file) => readFileSync(join(import.meta.dirname, file), "utf8"))
    .flatMap((text) => text.match(/^export interface \w+(?:Options|Guard)\b[^]*?^}/gm) ?? [])
    .flatMap((type) => Array.from(type.matchAll(/^ {2}readonly (\w+)/gm), (found) => found[1]!));
}

const apiNames = [
  proto.makeRangeRequest({}),
  proto.makePutRequest({}),
  proto.makeDeleteRangeRequest({}),
  proto.makeTxnRequest({}),
  proto.makeWatchCreateRequest({}),
  proto.makeLeaseGrantRequest({}),
  proto.makeCompactionRequest({}),
].flatMap((request) => Object.keys(request));

const otherNames =
  "ifAbsent ifPresent ifValue ifRevision prevExist prefix from to endpoint requestId iface nx xx overwrite modRevision".split(
    " ",
  );
const names = [...new Set([...clientNames(), ...apiNames, ...otherNames])].toSorted();

const guards = "compare ifRevision ifValue modRevision prevExist";
const writes = `${guards} ignoreValue nx xx`;
const allGuards = `${writes} ifAbsent ifPresent ifUnchanged`;
const filters =
  "createdFrom createdTo modifiedFrom modifiedTo maxCreateRevision maxModRevision minCreateRevision minModRevision";

type Call = (etcd: Etcd, options: never) => unknown;

/** Each call, and the option names that it must reject. It must tolerate all other foreign names. */
const calls: Readonly<Record<string, readonly [call: Call, refused: string]>> = {
  put: [(etcd, options) => etcd.put("a", "1", options), writes],
  update: [(etcd, options) => etcd.update("a", () => "1", options), writes],
  "op.put": [(_, options) => op.put("a", "1", options), writes],
  "draft.put": [(etcd, options) => etcd.transact((draft) => draft.put("a", "1", options)), writes],
  commit: [(etcd, options) => etcd.txn().commit(options), allGuards],
  transact: [(etcd, options) => etcd.transact(() => {}, options), allGuards],
  register: [(etcd, options) => etcd.registry("a").register("b", "1", options), allGuards],
  "keyspace.put": [(etcd, options) => etcd.keyspace("a", json()).put({}, 1, options), writes],
  "delete of a key": [(etcd, options) => etcd.delete("a", options), `${guards} ${filters}`],
  "delete of a range": [
    (etcd, options) => etcd.delete(range, options),
    `${guards} ${filters} limit rangeEnd from to`,
  ],
  "keyspace.delete": [
    (etcd, options) => etcd.keyspace("a", json()).delete({}, options),
    `${guards} ${filters}`,
  ],
  "watch of a key": [(etcd, options) => etcd.watch("a", options), "prefix rangeEnd startRevision"],
  "watch of a range": [(etcd, options) => etcd.watch(range, options), "rangeEnd startRevision"],
  "keyspace.watch": [
    (etcd, options) => etcd.keyspace("a", json()).watch({}, options),
    "rangeEnd startRevision",
  ],
  history: [(etcd, options) => etcd.history("a", options), "prefix rangeEnd"],
  get: [(etcd, options) => etcd.get("a", options), ""],
  list: [(etcd, options) => etcd.list(range, options), ""],
  count: [(etcd, options) => etcd.count(range, options), ""],
  "op.list": [(_, options) => op.list(range, options), ""],
  view: [(etcd, options) => etcd.view("a", options), ""],
  instances: [(etcd, options) => etcd.registry("a").instances(options), ""],
  observe: [(etcd, options) => etcd.election("a").observe(options).next(), ""],
  leader: [(etcd, options) => etcd.election("a").leader(options), ""],
  campaign: [(etcd, options) => etcd.election("a").campaign("1", options), ""],
  run: [(etcd, options) => etcd.election("a").run("1", () => {}, options), ""],
  lock: [(etcd, options) => etcd.lock("a", options), ""],
  tryLock: [(etcd, options) => etcd.tryLock("a", options), ""],
  acquire: [(etcd, options) => etcd.semaphore("a", 2).acquire(options), ""],
  lease: [(etcd, options) => etcd.lease({ ttlSeconds: 1, ...(options as object) }), ""],
  compact: [(etcd, options) => etcd.compact(1, options), ""],
  members: [(etcd, options) => etcd.cluster.members(options), ""],
  allow: [(etcd, options) => etcd.auth.allow("a", "read", "a", options), ""],
  status: [(etcd, options) => etcd.maintenance.status(options), ""],
  renew: [(etcd, options) => etcd.leases.renew(1n, options), ""],
  connect: [
    (_, options) => connect({ endpoints: "127.0.0.1:1", ...(options as object) }).close(),
    "ca caFile cert certFile keyFile",
  ],
};

/** Each warning is emitted once per process, so all tests share this list. */
const warnings: string[] = [];
process.removeAllListeners("warning").on("warning", ({ message }) => warnings.push(message));

/** Returns the message of the call's TypeError. The client is closed, so nothing is sent. */
async function mistakeOf(call: Call, options: object): Promise<string> {
  const etcd = connect(endpoints);
  etcd.close();
  try {
    await call(etcd, options as never);
  } catch (error) {
    if (error instanceof TypeError) return error.message;
  }
  return "";
}

test("a call rejects exactly the foreign options that would be harmful to ignore", async () => {
  assert.ok(
    ["modifiedTo", "caFile", "vacancies", "startRevision"].every((one) => names.includes(one)),
  );
  for (const [call, [run, expected]] of Object.entries(calls)) {
    const refused: string[] = [];
    for (const name of names) {
      if ((await mistakeOf(run, { [name]: true })).includes(`has no option ${name}:`))
        refused.push(name);
    }
    assert.deepEqual(refused, expected.split(" ").filter(Boolean).toSorted(), call);
  }
});

test("a call rejects exactly the extra fields of a range that would be harmful to ignore", async () => {
  const deletes = `${guards} ${filters} ifAbsent ifPresent ifUnchanged limit rangeEnd`;
  const withRange: Readonly<Record<string, readonly [call: Call, refused: string]>> = {
    delete: [(etcd, target) => etcd.delete(target), deletes],
    "op.delete": [(_, target) => op.delete(target), deletes],
    "draft.delete": [(etcd, target) => etcd.transact((draft) => draft.delete(target)), deletes],
    watch: [(etcd, target) => etcd.watch(target), "rangeEnd revision startRevision"],
    history: [(etcd, target) => etcd.history(target), "rangeEnd"],
    list: [(etcd, target) => etcd.list(target), ""],
    count: [(etcd, target) => etcd.count(target), ""],
    "op.list": [(_, target) => op.list(target), ""],
    view: [(etcd, target) => etcd.view(target), ""],
  };
  for (const [call, [run, expected]] of Object.entries(withRange)) {
    const refused: string[] = [];
    for (const name of names) {
      if ((await mistakeOf(run, { [name]: true, ...range })).includes(`${name} in its range:`))
        refused.push(name);
    }
    assert.deepEqual(refused, expected.split(" ").filter(Boolean).toSorted(), call);
  }
  await new Promise(setImmediate);
  assert.equal(warnings.filter((text) => text.startsWith("list ignores limit in its")).length, 1);
});

test("an ignored option that could matter causes one warning", async () => {
  for (const [run] of Object.values(calls))
    for (const name of names) await mistakeOf(run, { [name]: true });
  await new Promise(setImmediate);
  const ignored = warnings.map((text) =>
    /^(\S+) ignores the option (\w+)/.exec(text)?.slice(1).join(" "),
  );
  const expected = [
    "count modifiedTo",
    "get prefix",
    "delete prefix",
    "view revision",
    "observe endpoint",
    "register lease",
    "list maxModRevision",
    "commit ttlSeconds",
  ];
  for (const one of expected) assert.equal(ignored.filter((other) => other === one).length, 1, one);
  assert.deepEqual(
    ignored.filter((one) => / (requestId|iface|username|serializable)$/.test(one ?? "")),
    [],
  );
});

test("options that only ask for what the call does anyway are accepted without a warning", async (t) => {
  const { mock } = t.mock.method(process, "emitWarning", () => {});
  const both = { from: "a", to: "b", timeoutMs: 1 };
  const stored = proto.makeKeyValue({ key: Buffer.from("a"), modRevision: 2, createRevision: 2 });
  const pair = new Pair(proto.encodeKeyValue(stored), new Scope(new Uint8Array()));
  const client = {
    endpoints,
    username: "a",
    password: "b",
    timeoutMs: 1,
    keepalive: { timeMs: 1, timeoutMs: 1 },
  };
  const honest: [Call, object][] = [
    [(etcd, options) => etcd.delete(both, options), both],
    [(etcd, options) => etcd.watch(options, options), { ...range, revision: 1 }],
    [(etcd, options) => etcd.list(options, options), { ...range, limit: 1 }],
    [(etcd, options) => etcd.watch(options, { revision: 2 }), { ...range, revision: 1 }],
    [(etcd, options) => etcd.watch(options), { ...range, revision: 0, requestId: 1 }],
    [(etcd, options) => etcd.delete(options), { ...range, limit: 0, ifAbsent: false }],
    [calls["put"]![0], { overwrite: true, nx: false }],
    [calls["put"]![0], pair],
    [calls["put"]![0], { key: "a", modRevision: 2 }],
    [calls["delete of a key"]![0], pair],
    [calls["delete of a key"]![0], { limit: 10, keysOnly: true }],
    [
      calls["delete of a range"]![0],
      { limit: 0, modifiedTo: undefined, prefix: true, dryRun: false },
    ],
    [calls["watch of a range"]![0], { prefix: true, startRevision: 0 }],
    [calls["put"]![0], { ...client, limit: 1, ifValue: null, from: "ada", to: "bob" }],
    [calls["connect"]![0], { ca: "text", tls: { ca: "text" }, key: "config/a" }],
  ];
  for (const [call, options] of honest) assert.equal(await mistakeOf(call, options), "");
  assert.deepEqual(mock.calls, []);
});

test("guards that are false or zero, and protections inside tls, are refused too", async () => {
  const harmful: [Call, object][] = [
    [calls["put"]![0], { prevExist: false }],
    [calls["put"]![0], { ifRevision: 0 }],
    [calls["put"]![0], { overwrite: false }],
    [calls["put"]![0], { modRevision: 0 }],
    [(etcd, both) => etcd.delete(both, both), { ...range, limit: 1 }],
    [calls["put"]![0], { if_value: "" }],
    [calls["delete of a range"]![0], { max_mod_revision: 5 }],
    [calls["connect"]![0], { ssl: true }],
    [calls["connect"]![0], { tls: {}, caFile: "ca.pem" }],
    [calls["connect"]![0], { tls: { rootCertificate: "text" } }],
    [calls["connect"]![0], { tls: { crl: "text" } }],
  ];
  for (const [call, options] of harmful)
    assert.match(await mistakeOf(call, options), /has no option/);
});
