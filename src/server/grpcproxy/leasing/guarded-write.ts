// A write under leasing. It is applied only if no other proxy owns one of its keys.
import { bytesFromLatin1, latin1FromBytes, openEnd } from "../../../base/index.ts";
import * as proto from "../../../core/proto/index.ts";
import { intervalOf, type KeyRange, overlap, writesOf, withPrefix } from "../kv/key-ranges.ts";
import { kvPaths, sleep, type ProxiedCall } from "../kv/unary.ts";
import { UpstreamStream } from "../watch/upstream-stream.ts";
import { compareCreated, markerEvents, rangeAt, rangeOp, revokeTxn } from "./markers.ts";
import type { LeasingDeps, OwnedKeys } from "./owned-keys.ts";

/** etcd's default for --max-txn-ops. The guards of a transaction count towards it. */
const txnOpsMax = 128;
/** How many markers one write revokes at a time. */
const revocationsMax = 64;
const rewatchMs = 100;

/**
 * Applies `request` inside a transaction that checks the markers of its keys. If another proxy owns
 * one, revokes it and retries. Returns the response to `request`, with the transaction's header.
 */
export async function guardedWrite(
  deps: LeasingDeps,
  keys: OwnedKeys,
  request: proto.RequestOpRequest,
  call: ProxiedCall,
): Promise<proto.ResponseOpResponse> {
  const writes = writesOf(request);
  const isExact = writes.length + 1 + widthOf(request) <= txnOpsMax;
  const ranges = isExact ? writes : [covering(writes)];
  const guarded = ranges.map((one) => withPrefix(deps.prefix, one));
  const needed = writes.map((one) => intervalOf(withPrefix(deps.prefix, one)));
  // No marker up to this revision belongs to another proxy.
  let checkedRevision = 0;
  for (;;) {
    const owned = ranges.map((range) => keys.within(range));
    // A single key has at most one marker. If that is ours, the guard can allow everything up to
    // its revision.
    const compare = guarded.map((markers, index) => {
      const own = markers.rangeEnd.length === 0 ? owned[index]![0] : undefined;
      return compareCreated(
        markers,
        "LESS",
        Math.max(checkedRevision, own?.markerRevision ?? 0) + 1,
      );
    });
    const touched = [...new Set(owned.flat())];
    const reread = isExact && touched.length <= writes.length ? touched : [];
    const success = [
      { request },
      ...reread.map(({ name }) => rangeOp({ key: bytesFromLatin1(name) })),
    ];
    const txn = proto.encodeTxnRequest({ compare, success, failure: guarded.map(rangeOp) });
    let answer: proto.TxnResponse;
    for (const key of touched) key.writesUnderWay++;
    try {
      answer = proto.decodeTxnResponse(await call.ask(kvPaths.txn, txn));
    } catch (error) {
      // The write may still be applied later, but its guard fails against any new marker.
      for (const key of touched) keys.release(key);
      throw error;
    } finally {
      for (const key of touched) key.writesUnderWay--;
    }
    const revision = answer.header?.revision ?? 0;
    if (answer.succeeded) {
      for (const key of touched) key.lastWriteRevision = Math.max(key.lastWriteRevision, revision);
      for (const [index, key] of reread.entries()) {
        if (key.markerRevision > 0) keys.update(key, rangeAt(answer, index + 1));
      }
      const response = answer.responses[0]?.response;
      if (response === undefined)
        throw new proto.MalformedError("the response to the write is missing");
      response.value.header = answer.header;
      return response;
    }
    const foreign = guarded
      .flatMap((_, index) => rangeAt(answer, index).kvs)
      .map((record) => proto.decodeKeyValue(record))
      .filter(({ lease }) => lease !== 0n && lease !== deps.session.lease)
      .filter(({ key }) => needed.some((interval) => overlap(interval, intervalOf({ key }))));
    if (await revokeAll(foreign, call)) checkedRevision = revision;
    else await sleep(deps.clock, rewatchMs);
  }
}

/** Returns how much of --max-txn-ops a request uses, as etcd counts it. */
function widthOf(request: proto.RequestOpRequest | undefined): number {
  if (request?.case !== "requestTxn") return 0;
  const { compare, success, failure } = request.value;
  const nested = [...success, ...failure].reduce(
    (max, op) => Math.max(max, widthOf(op.request)),
    0,
  );
  return Math.max(compare.length, success.length, failure.length) + nested;
}

/** Returns the smallest range that holds all of `ranges`. */
function covering(ranges: readonly KeyRange[]): KeyRange {
  const { start, end } = ranges.map(intervalOf).reduce((a, b) => ({
    start: a.start < b.start ? a.start : b.start,
    end: a.end > b.end ? a.end : b.end,
  }));
  return {
    key: bytesFromLatin1(start),
    rangeEnd: end === "\uffff" ? openEnd : bytesFromLatin1(end),
  };
}

/** Asks the owners to give up their keys. Returns true once all markers are known to be gone. */
async function revokeAll(markers: readonly proto.KeyValue[], call: ProxiedCall): Promise<boolean> {
  const distinct = [...new Map(markers.map((one) => [latin1FromBytes(one.key), one])).values()];
  const stream = new UpstreamStream(call, call.request.metadata ?? {});
  try {
    for (let at = 0; at < distinct.length; at += revocationsMax) {
      const some = distinct.slice(at, at + revocationsMax);
      const gone = await Promise.all(some.map((marker) => revoke(marker, call, stream)));
      if (gone.includes(false)) return false;
    }
    return true;
  } finally {
    stream.close();
  }
}

async function revoke(
  marker: proto.KeyValue,
  call: ProxiedCall,
  stream: UpstreamStream,
): Promise<boolean> {
  const answer = proto.decodeTxnResponse(await call.ask(kvPaths.txn, revokeTxn(marker)));
  if (!answer.succeeded) return true;
  const startRevision = (answer.header?.revision ?? 0) + 1;
  return new Promise((resolve) => {
    const watcher = stream.watch(proto.makeWatchCreateRequest({ key: marker.key, startRevision }), {
      onCreated: () => {},
      onBatch: ({ fragments }) => {
        if (!markerEvents(fragments).some(({ isDeleted }) => isDeleted)) return;
        stream.cancel(watcher);
        resolve(true);
      },
      onCanceled: () => resolve(false),
      onLost: () => resolve(false),
    });
  });
}
