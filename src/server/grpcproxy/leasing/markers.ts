// Markers: the keys under the leasing prefix that say who owns a key (client/v3/leasing). The marker of
// `k` is `<prefix>k`, attached to its owner's lease. A writer sets it to "REVOKE", and the owner deletes it.
import { emptyBytes, encodeUtf8, equalBytes } from "../../../base/index.ts";
import * as proto from "../../../core/proto/index.ts";
import type { KeyRange } from "../kv/key-ranges.ts";

const revokeValue = encodeUtf8("REVOKE");

export const isRevoked = (marker: proto.KeyValue): boolean => equalBytes(marker.value, revokeValue);

export const compareCreated = (
  range: KeyRange,
  result: "EQUAL" | "LESS",
  value: number,
): proto.Compare =>
  proto.makeCompare({
    ...range,
    target: proto.CompareTarget.CREATE,
    result: proto.CompareResult[result],
    targetUnion: { case: "createRevision", value },
  });

export const rangeOp = (range: KeyRange): proto.RequestOp => ({
  request: { case: "requestRange", value: proto.makeRangeRequest(range) },
});

const putOp = (put: Partial<proto.PutRequest>): proto.RequestOp => ({
  request: { case: "requestPut", value: proto.makePutRequest(put) },
});

/** Returns the range that the operation at `index` has read. */
export function rangeAt(txn: proto.TxnResponse, index: number): proto.RangeResponse {
  const response = txn.responses[index]?.response;
  if (response?.case !== "responseRange") throw new proto.MalformedError("a range is missing");
  return { ...response.value, header: txn.header };
}

/**
 * Builds a transaction that reads a key, and takes ownership if nobody has it. A key with a lease
 * is not taken, because it could expire unnoticed.
 */
export function acquireTxn(
  key: Uint8Array,
  marker: Uint8Array,
  lease: bigint,
): proto.Encoded<"etcdserverpb.TxnRequest"> {
  const hasNoLease = proto.makeCompare({
    key,
    target: proto.CompareTarget.LEASE,
    targetUnion: { case: "lease", value: 0n },
  });
  return proto.encodeTxnRequest({
    compare: [compareCreated({ key: marker }, "EQUAL", 0), hasNoLease],
    success: [rangeOp({ key }), putOp({ key: marker, lease })],
    failure: [rangeOp({ key }), rangeOp({ key: marker })],
  });
}

type Marker = Pick<proto.KeyValue, "key" | "createRevision">;

/** Runs `op` only if the marker has not been replaced. */
const whileExists = (
  { key, createRevision }: Marker,
  op: proto.RequestOp,
): proto.Encoded<"etcdserverpb.TxnRequest"> =>
  proto.encodeTxnRequest({
    compare: [compareCreated({ key }, "EQUAL", createRevision)],
    success: [op],
    failure: [],
  });

export const revokeTxn = (marker: Marker): proto.Encoded<"etcdserverpb.TxnRequest"> =>
  whileExists(marker, putOp({ key: marker.key, value: revokeValue, ignoreLease: true }));

export function releaseTxn(marker: Marker): proto.Encoded<"etcdserverpb.TxnRequest"> {
  const value = proto.makeDeleteRangeRequest({ key: marker.key });
  return whileExists(marker, { request: { case: "requestDeleteRange", value } });
}

/** Returns the events of encoded watch responses. */
export const markerEvents = (
  responses: readonly Uint8Array[],
): { readonly isDeleted: boolean; readonly marker: proto.KeyValue }[] =>
  responses
    .flatMap((body) => proto.decodeWatchResponse(body).events)
    .map((bytes) => proto.decodeEvent(bytes))
    .map(({ type, kv = emptyBytes }) => ({
      isDeleted: type === proto.EventType.DELETE,
      marker: proto.decodeKeyValue(kv),
    }));
