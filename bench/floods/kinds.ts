// The floods, and the data that they read.
import { randomBytes } from "node:crypto";
import { encodeUtf8 } from "../../src/base/index.ts";
import * as proto from "../../src/core/proto/index.ts";
import { Connection, list, MiB, prefixRange, times } from "../../test/overload/connection.ts";
import { abandoned, calls, loops, posts, type Run, smallCalls, together } from "./loops.ts";

export interface Flood {
  /** The methods that the log may blame. */
  readonly method: RegExp;
  readonly run: Run;
}

const pods = "/registry/pods/";
const podBytes = 10_000;
/** A thousand pods, or 10 MB. */
const oneNamespace = `${pods}0/`;
const hotKey = "/registry/events/hot";
const crowdedLease = { ID: 2n, TTL: 3600 };

const put = (key: string, bytes: number, lease = 0n): proto.PutRequest =>
  proto.makePutRequest({ key: encodeUtf8(key), value: randomBytes(bytes), lease });
const putOp = (value: proto.PutRequest): proto.RequestOp => ({
  request: { case: "requestPut", value },
});
const rangeOp = (value: proto.RangeRequest): proto.RequestOp => ({
  request: { case: "requestRange", value },
});
const txn = (success: proto.RequestOp[]): Uint8Array =>
  proto.encodeTxnRequest({ compare: [], success, failure: [] });
const watch = (prefix: string, startRevision = 0): Uint8Array => {
  const { key, rangeEnd } = prefixRange(prefix);
  const value = proto.makeWatchCreateRequest({ key, rangeEnd, startRevision });
  return proto.encodeWatchRequest({ requestUnion: { case: "createRequest", value } });
};

/** Stores so many pods of 10 kB, which share one lease. */
export async function storePods(endpoint: string, count: number): Promise<void> {
  using loader = new Connection(endpoint);
  await loader.call("Lease/LeaseGrant", proto.encodeLeaseGrantRequest(crowdedLease));
  const pod = (at: number): proto.RequestOp =>
    putOp(put(`${pods}${Math.floor(at / 1000)}/${at}`, podBytes, crowdedLease.ID));
  for (let first = 0; first < count; first += 50) {
    const { code, message } = await loader.call("KV/Txn", txn(times(50, (at) => pod(first + at))));
    if (code !== 0) throw new Error(`could not store the pods: ${message}`);
  }
}

const ranges = (connections: number, workers: number, request: Uint8Array): Flood => ({
  method: /^Range$/,
  run: loops(connections, workers, calls("KV/Range", request)),
});

const eventPuts = (connections: number, workers: number, bytes: number, key?: string): Run =>
  smallCalls(connections, workers, "KV/Put", (worker) =>
    proto.encodePutRequest(put(key ?? `/registry/events/${worker}`, bytes)),
  );

const base64 = (text: string | Uint8Array): string => Buffer.from(text).toString("base64");
const byValue = { sortTarget: proto.SortTarget.VALUE, sortOrder: proto.SortOrder.DESCEND };
const writeAndList = txn([putOp(put("/marker", 0)), rangeOp(prefixRange(oneNamespace))]);
const empty = new Uint8Array(0);

/** A run without `--only` measures these. */
export const mainFloods: Readonly<Record<string, Flood>> = {
  lists: ranges(1, 50, list(oneNamespace)),
  "lists-wide": ranges(1000, 1, list(oneNamespace)),
  "lists-unread": {
    method: /^Range$/,
    run: loops(10, 50, abandoned("KV/Range", list(pods), 2000)),
  },
  sorts: ranges(1, 50, list(pods, { ...byValue, limit: 1 })),
  pages: ranges(1, 500, list(pods, { limit: 20 })),
  transactions: { method: /^Txn$/, run: loops(1, 50, calls("KV/Txn", writeAndList)) },
  "small-puts": { method: /^Put$/, run: eventPuts(1, 2000, 1000) },
  "large-puts": { method: /^Put$/, run: eventPuts(10, 5, MiB) },
  "json-uploads": {
    method: /^Put$/,
    run: posts(1000, "/v3/kv/put", () => ({
      key: base64(hotKey),
      value: base64(randomBytes(MiB)),
    })),
  },
  replays: {
    method: /^Watch$/,
    run: loops(1, 500, abandoned("Watch/Watch", watch(pods, 1), 2000)),
  },
};

/** Opens so many watchers on each stream, and reads their events. */
const watchers = (streams: number, each: number, request: Uint8Array): Run =>
  loops(streams, 1, (connection) => connection.watch(request, each));

async function putAndDelete(connection: Connection, worker: number) {
  const prefix = `/registry/events/${worker}/`;
  await connection.call("KV/Txn", txn(times(100, (at) => putOp(put(`${prefix}${at}`, podBytes)))));
  const { key, rangeEnd } = prefixRange(prefix);
  const request = proto.encodeDeleteRangeRequest({ key, rangeEnd, prevKv: true });
  return connection.call("KV/DeleteRange", request);
}

const churn: Run = (endpoint) =>
  loops(1, 100, async () => {
    using connection = new Connection(endpoint);
    return await connection.call("KV/Range", list(hotKey));
  })(endpoint);

const manyRanges = (more: Partial<proto.RangeRequest>): proto.RequestOp[] =>
  times(127, () => rangeOp(prefixRange(pods, more)));
const grants = smallCalls(1, 2000, "Lease/LeaseGrant", () =>
  proto.encodeLeaseGrantRequest({ ID: 0n, TTL: 3 }),
);
const small = (method: RegExp, path: string, request: Uint8Array, workers = 500): Flood => ({
  method,
  run: smallCalls(1, workers, path, () => request),
});
const leaseKeys = proto.encodeLeaseTimeToLiveRequest({ ID: crowdedLease.ID, keys: true });
const { key: podsKey, rangeEnd: podsEnd } = prefixRange(pods);
const jsonPods = { key: base64(podsKey), range_end: base64(podsEnd) };

function comparing(count: number, success: proto.RequestOp[]): Uint8Array {
  const exists = { target: proto.CompareTarget.MOD, result: proto.CompareResult.GREATER };
  const compare = times(count, () =>
    proto.makeCompare({ key: podsKey, rangeEnd: podsEnd, ...exists }),
  );
  return proto.encodeTxnRequest({ compare, success, failure: [] });
}

export const floods: Readonly<Record<string, Flood>> = {
  ...mainFloods,
  gets: {
    method: /^Range$/,
    run: smallCalls(16, 64, "KV/Range", () => list(hotKey, { rangeEnd: empty })),
  },
  counts: small(/^Range$/, "KV/Range", list("/", { countOnly: true, revision: 100 })),
  keys: ranges(1, 200, list("/", { keysOnly: true })),
  "many-ranges": {
    method: /^Txn$/,
    run: loops(1, 50, calls("KV/Txn", txn(manyRanges({ limit: 100 })))),
  },
  "writing-sorts": {
    method: /^Txn$/,
    run: loops(
      1,
      20,
      calls("KV/Txn", txn([putOp(put("/marker", 0)), ...manyRanges({ ...byValue, limit: 1 })])),
    ),
  },
  comparisons: { method: /^Txn$/, run: loops(1, 50, calls("KV/Txn", comparing(128, []))) },
  "writing-comparisons": {
    method: /^Txn$/,
    run: loops(1, 50, calls("KV/Txn", comparing(16, [putOp(put("/marker", 0))]))),
  },
  deletes: { method: /^(Txn|DeleteRange)$/, run: loops(1, 50, putAndDelete) },
  "range-streams": {
    method: /^RangeStream$/,
    run: loops(200, 2, calls("KV/RangeStream", list(pods))),
  },
  "range-streams-unread": {
    method: /^RangeStream$/,
    run: loops(1000, 1, abandoned("KV/RangeStream", list(pods), 60_000)),
  },
  "replays-read": { method: /^Watch$/, run: watchers(100, 20, watch(pods, 1)) },
  "replays-wide": {
    method: /^Watch$/,
    run: loops(1000, 1, abandoned("Watch/Watch", watch(pods, 1), 60_000)),
  },
  "hot-key": {
    method: /^(Watch|Put)$/,
    run: together(watchers(50, 200, watch(hotKey)), eventPuts(1, 50, 1000, hotKey)),
  },
  "watchers-unread": {
    method: /^(Watch|Put)$/,
    run: together(
      loops(1000, 2, abandoned("Watch/Watch", watch(hotKey), 60_000)),
      eventPuts(1, 5, 100_000, hotKey),
    ),
  },
  "lease-grants": { method: /^LeaseGrant$/, run: grants },
  "lease-keys": {
    method: /^LeaseTimeToLive$/,
    run: loops(1, 1000, calls("Lease/LeaseTimeToLive", leaseKeys)),
  },
  "lease-lists": {
    method: /^Lease/,
    run: together(grants, loops(1, 500, calls("Lease/LeaseLeases", empty))),
  },
  snapshots: { method: /^Snapshot$/, run: loops(100, 2, calls("Maintenance/Snapshot", empty)) },
  hashes: small(/^Hash$/, "Maintenance/Hash", empty, 200),
  "kv-hashes": small(/^HashKV$/, "Maintenance/HashKV", empty, 200),
  churn: { method: /^Range$/, run: churn },
  "json-lists": {
    method: /^Range$/,
    run: posts(1000, "/v3/kv/range", () => ({ ...jsonPods, limit: 20 })),
  },
  "json-replays": {
    method: /^Watch$/,
    run: posts(1000, "/v3/watch", () => ({ create_request: { ...jsonPods, start_revision: 1 } }), {
      reads: false,
    }),
  },
};
