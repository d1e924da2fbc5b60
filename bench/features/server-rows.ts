// A member and a gRPC proxy against Go's. The cost is the CPU time of the member or the proxy.
import assert from "node:assert/strict";
import { setTimeout as pause } from "node:timers/promises";
import { connect, type Etcd } from "../../src/client/index.ts";
import { methods, Wire } from "../../src/client/wire/index.ts";
import * as proto from "../../src/core/proto/index.ts";
import { startProxy } from "../../test/proxy/proxy-process.ts";
import { costTo, type Group, repeat, type Row, type Side } from "./row.ts";
import { fill, keyOf, type Server, startServer, timeoutMs, valueOf } from "./stage.ts";

/** `wire` sends a request as it is, where the client would split or check it. */
type Target = Server & { readonly wire: Wire };
type Stage = Readonly<Record<Side, Target>>;
type Work = (target: Target, n: number) => Promise<unknown>;
type Sampler = Row<Stage>["sample"];

const sizes = { small: 1000, large: 100_000 };
const allKeys = { key: Buffer.from("keys/"), rangeEnd: Buffer.from("keys0") };
/** Both servers commit their writes to the database file up to 100 ms later. */
const commitMs = 110;

/** The cost of one read. Small reads are repeated, so that they take long enough to measure. */
const reads =
  (work: Work): Sampler =>
  async (stage, side, n) => {
    const target = stage[side];
    const times = n === sizes.small ? 20 : 1;
    const { cost, elapsedMs, result } = await costTo(target.pid, async () => {
      await repeat(times - 1, () => work(target, n), 1);
      return work(target, n);
    });
    return { cost: cost / times, elapsedMs: elapsedMs! / times, result };
  };

const writes =
  (work: Work, before?: Work): Sampler =>
  async (stage, side, n) => {
    const target = stage[side];
    if (before !== undefined) await before(target, n).then(() => pause(commitMs));
    const sample = await costTo(target.pid, () => work(target, n).then(() => pause(commitMs)));
    return { cost: sample.cost, elapsedMs: sample.elapsedMs! - commitMs };
  };

const range = (options: Partial<proto.RangeRequest>): Sampler =>
  reads(async ({ wire }, n) => {
    const { count, kvs } = await wire.call(methods.range, { ...allKeys, ...options });
    assert.deepEqual([count, kvs.length], [n, options.countOnly === true ? 0 : n]);
    // The order of keys with equal revisions is not defined.
    const last = kvs.length === 0 ? undefined : proto.decodeKeyValue(kvs.at(-1)!);
    return options.sortTarget === proto.SortTarget.MOD ? last?.modRevision : last?.key.join();
  });

const sorted = (sortTarget: proto.SortTarget): Sampler =>
  range({ sortTarget, sortOrder: proto.SortOrder.DESCEND });

/** The put keeps a server from repeating its last answer. Hash's messages are a part of HashKV's. */
const hash = (method: "Hash" | "HashKV"): Sampler =>
  reads(async ({ etcd, wire }) => {
    await etcd.put("changed", "");
    const path = `/etcdserverpb.Maintenance/${method}`;
    const answer = await wire.call({ ...methods.hashKV, path }, {});
    assert.notEqual(answer.hash, 0);
    return method === "HashKV" ? answer.hash : undefined;
  });

async function post({ endpoint }: Target, path: string, body: object): Promise<unknown> {
  const request = { method: "POST", body: JSON.stringify(body) };
  const response = await fetch(`http://${endpoint}/v3/${path}`, request);
  assert.equal(response.status, 200);
  return response.json();
}

async function receive(events: AsyncIterable<unknown>, count: number): Promise<void> {
  let left = count;
  for await (const _ of events) if (--left === 0) return;
  assert.fail(`${left} events are missing`);
}

/** Writes 8,192 keys in transactions of N. Above 128 they are nested, as etcd's limit demands. */
const transactions = (isGuarded: boolean): Sampler =>
  writes(async ({ wire }, n) => {
    const flat = (first: number, length: number): proto.TxnRequest => {
      const keys = Array.from({ length }, (_, at) => Buffer.from(keyOf("txn/", first + at)));
      const compare = (key: Buffer) =>
        proto.makeCompare({
          key,
          target: proto.CompareTarget.MOD,
          result: proto.CompareResult.LESS,
          targetUnion: { case: "modRevision", value: 2 ** 40 },
        });
      const put = (key: Buffer): proto.RequestOp => ({
        request: { case: "requestPut", value: proto.makePutRequest({ key, value: key }) },
      });
      const guards = isGuarded ? keys.map(compare) : [];
      return proto.makeTxnRequest({ compare: guards, success: keys.map(put) });
    };
    const nested = (): proto.RequestOp[] =>
      Array.from({ length: n / 64 }, (_, at) => ({
        request: { case: "requestTxn", value: flat(64 * at, 64) },
      }));
    const request = n <= 128 ? flat(0, n) : { success: nested() };
    const send = async () => assert.ok((await wire.call(methods.txn, request)).succeeded);
    await repeat(8192 / n, send, 1);
  });

const gets: Work = ({ etcd }, n) =>
  repeat(n, async (at) => assert.ok(await etcd.get(keyOf("keys/", at % sizes.small))));

const watchers: Work = async ({ etcd }, n) => {
  const watches = Array.from({ length: n }, () => etcd.watch({ prefix: "watched/" }));
  await Promise.all(watches.map(({ ready }) => ready));
  const written = repeat(20, (at) => etcd.put(`watched/${at}`, "value"), 1);
  await Promise.all([written, ...watches.map((watch) => receive(watch, 20))]);
};

async function addRoles({ auth }: Etcd, count: number): Promise<void> {
  for (const user of ["root", "ann"]) await auth.addUser(user, "secret");
  await auth.grantRole("root", "root");
  await repeat(count, async (at) => {
    await auth.addRole(`role${at}`);
    await auth.allow(`role${at}`, "readwrite", { prefix: `auth/${at}/` });
    await auth.grantRole("ann", `role${at}`);
  });
  await auth.enable();
}

const authenticated: Sampler = async (stage, side, n) => {
  const { endpoint, etcd } = stage[side];
  const login = { endpoints: endpoint, timeoutMs, username: "ann", password: "secret" };
  if (!(await etcd.auth.users().catch(() => ["root"])).includes("root")) await addRoles(etcd, n);
  await using ann = connect(login);
  await assert.rejects(ann.put("other", ""), /permission denied/);
  return await writes(() => repeat(1000, (at) => ann.put(`auth/${at % n}/`, "")))(stage, side, n);
};

const calls = { small: 100, large: 3000 };
const one = { large: { atMost: 1 } };

// The reads come first, while both stores are equal. The row that turns auth on comes last.
const rows: readonly Row<Stage>[] = [
  { name: "range", title: "a range of N keys", sample: range({}) },
  { name: "count", title: "a count of N keys", sample: range({ countOnly: true }) },
  { name: "keys-only", title: "N keys without values", sample: range({ keysOnly: true }) },
  {
    name: "pages",
    title: "N keys in pages",
    sample: reads(({ etcd }, n) => receive(etcd.list({ prefix: "keys/" }), n)),
  },
  { name: "sort-revision", title: "N keys by revision", sample: sorted(proto.SortTarget.MOD) },
  {
    name: "sort-value",
    title: "N keys by value",
    goals: one,
    sample: sorted(proto.SortTarget.VALUE),
  },
  { name: "hash", title: "Hash of N keys", goals: one, sample: hash("Hash") },
  { name: "hashkv", title: "HashKV of N keys", goals: one, sample: hash("HashKV") },
  {
    name: "snapshot",
    title: "a snapshot of N keys",
    sample: reads(async ({ etcd }, n) => {
      let bytes = 0;
      for await (const chunk of etcd.maintenance.snapshot()) bytes += chunk.length;
      assert.ok(bytes > 64 * n);
    }),
  },
  {
    name: "catch-up",
    title: "a watch of N past events",
    sample: async (stage, side, n) => {
      const { pid, etcd } = stage[side];
      return costTo(pid, () => receive(etcd.watch({ prefix: "keys/" }, { revision: 1 }), n));
    },
  },
  {
    name: "json-range",
    title: "JSON gateway: a range of N keys",
    sizes: { small: 1000, large: 20_000 },
    sample: reads(async (target, n) => {
      const request = { key: btoa("keys/"), range_end: btoa(keyOf("keys/", n)) };
      assert.equal(((await post(target, "kv/range", request)) as { kvs: [] }).kvs.length, n);
    }),
  },
  {
    name: "json-put",
    title: "JSON gateway: 300 puts of N bytes",
    sizes: { small: 100, large: 10_000 },
    sample: writes((target, n) => {
      const value = btoa(valueOf(0, n));
      return repeat(300, (at) => post(target, "kv/put", { key: btoa(`json/${at}`), value }), 10);
    }),
  },
  {
    name: "get",
    title: "N gets",
    sizes: calls,
    sample: (stage, side, n) => costTo(stage[side].pid, () => gets(stage[side], n)),
  },
  {
    name: "put",
    title: "1,000 puts of N bytes",
    sizes: { small: 100, large: 10_000 },
    sample: writes(({ etcd }, n) => {
      const value = valueOf(0, n);
      return repeat(1000, (at) => etcd.put(`put/${at}`, value));
    }),
  },
  {
    name: "txn",
    title: "8,192 puts in transactions of N",
    sizes: { small: 128, large: 4096 },
    sample: transactions(false),
  },
  {
    name: "guarded-txn",
    title: "8,192 compares and puts in transactions of N",
    sizes: { small: 128, large: 4096 },
    sample: transactions(true),
  },
  {
    name: "delete-range",
    title: "a deletion of N keys",
    sizes: { small: 100, large: 10_000 },
    sample: writes(
      async ({ etcd }, n) => assert.equal((await etcd.delete({ prefix: "gone/" })).deleted, n),
      ({ etcd }, n) => fill(etcd, "gone/", n),
    ),
  },
  {
    name: "watchers",
    title: "N new watchers get 20 events",
    sizes: { small: 10, large: 1000 },
    sample: writes(watchers),
  },
  {
    name: "leases",
    title: "N leases are granted, used and revoked",
    sizes: { small: 100, large: 1000 },
    sample: writes(async ({ etcd }, n) => {
      await repeat(n, async (at) => {
        await using lease = await etcd.lease({ ttlSeconds: 600 });
        await etcd.put(`leased/${at}`, "", { lease });
      });
      assert.equal(await etcd.count({ prefix: "leased/" }), 0);
    }),
  },
  {
    name: "locks",
    title: "N clients take one lock in turn",
    sizes: { small: 10, large: 100 },
    sample: writes(async ({ etcd }, n) => {
      const holds = async () => assert.ok(await etcd.get(keyOf("keys/", 0)));
      await repeat(n, () => etcd.withLock("lock", holds), n);
    }),
  },
  {
    name: "auth",
    title: "1,000 puts by a user with N roles",
    sizes: { small: 10, large: 300 },
    sample: authenticated,
  },
];

function targetOf({ pid, endpoint }: Omit<Server, "etcd">, owner: AsyncDisposableStack): Target {
  const wire = owner.adopt(new Wire({ endpoints: [endpoint] }), (each) => each.close());
  return { pid, endpoint, wire, etcd: owner.use(connect({ endpoints: endpoint, timeoutMs })) };
}

export const server: Group<Stage> = {
  name: "server",
  title: "A member",
  peer: "etcd",
  sizes,
  warmUps: { small: 2, large: 1 },
  rows,
  async start(n, owner) {
    const [peer, ours] = [await startServer("etcd", owner), await startServer("quorate", owner)];
    await Promise.all([peer, ours].map(({ etcd }) => fill(etcd, "keys/", n)));
    return { peer: targetOf(peer, owner), ours: targetOf(ours, owner) };
  },
};

export const proxy: Group<Stage> = {
  name: "proxy",
  title: "The gRPC proxy, in front of Go's etcd",
  peer: "etcd grpc-proxy",
  sizes: { small: sizes.small, large: 20_000 },
  warmUps: server.warmUps,
  rows: rows
    .filter(({ name }) => ["range", "get", "put", "watchers"].includes(name))
    .map((row) => ({ ...row, name: `proxy-${row.name}` })),
  async start(n, owner) {
    const member = await startServer("etcd", owner);
    await fill(member.etcd, "keys/", n);
    const start = async (kind: "etcd" | "quorate"): Promise<Target> => {
      const ends = { after: (end: () => void) => owner.defer(end) };
      const { child, address } = await startProxy(ends, kind, member.endpoint);
      return targetOf({ pid: child.pid!, endpoint: address }, owner);
    };
    return { peer: await start("etcd"), ours: await start("quorate") };
  },
};
