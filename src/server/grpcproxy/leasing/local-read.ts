// Serves reads from the state of owned keys, as a member would. Unusual requests are left to a
// member.
import { compareBytes, emptyBytes } from "../../../base/index.ts";
import * as proto from "../../../core/proto/index.ts";

/** Returns a key's current state, or undefined if the proxy does not know it. */
type Lookup = (key: Uint8Array) => proto.RangeResponse | undefined;

/** Whether a request asks for one key as it is now, without sorting or filters. */
export const isPlainRead = (request: proto.RangeRequest): boolean =>
  request.key.length > 0 &&
  request.rangeEnd.length === 0 &&
  [
    request.revision,
    request.sortOrder,
    request.sortTarget,
    request.minModRevision,
    request.maxModRevision,
    request.minCreateRevision,
    request.maxCreateRevision,
  ].every((field) => field === 0);

export function answerOf(
  { countOnly, keysOnly }: proto.RangeRequest,
  state: proto.RangeResponse,
): proto.RangeResponse {
  if (countOnly) return { ...state, kvs: [] };
  if (!keysOnly) return state;
  const kvs = state.kvs.map((record) =>
    proto.encodeKeyValue({ ...proto.decodeKeyValue(record), value: emptyBytes }),
  );
  return { ...state, kvs };
}

/** Evaluates a transaction that only reads, if all keys in it are known. */
export function readTxn(txn: proto.TxnRequest, lookup: Lookup): proto.TxnResponse | undefined {
  const headers: proto.ResponseHeader[] = [];
  const stateOf: Lookup = (key) => {
    const state = lookup(key);
    if (state?.header !== undefined) headers.push(state.header);
    return state;
  };
  const outcomes = txn.compare.map((compare) => holds(compare, stateOf(compare.key)));
  const [success, failure] = [txn.success, txn.failure].map((ops) =>
    ops.map(({ request }) => {
      if (request?.case !== "requestRange" || !isPlainRead(request.value)) return undefined;
      const state = stateOf(request.value.key);
      return state && answerOf(request.value, state);
    }),
  );
  if ([...outcomes, ...success!, ...failure!].includes(undefined)) return undefined;
  const header = headers.toSorted((a, b) => b.revision - a.revision)[0];
  const succeeded = !outcomes.includes(false);
  const responses = (succeeded ? success! : failure!).map((value) => ({
    response: { case: "responseRange", value: { ...value!, header } } as const,
  }));
  return header && { header, succeeded, responses };
}

const targets = {
  version: proto.CompareTarget.VERSION,
  createRevision: proto.CompareTarget.CREATE,
  modRevision: proto.CompareTarget.MOD,
  value: proto.CompareTarget.VALUE,
};

function holds(
  compare: proto.Compare,
  state: proto.RangeResponse | undefined,
): boolean | undefined {
  const union = compare.targetUnion;
  if (state === undefined || compare.rangeEnd.length > 0) return undefined;
  if (union === undefined || union.case === "lease") return undefined;
  if (targets[union.case] !== compare.target) return undefined;
  // Every comparison with the value of a missing key fails.
  if (union.case === "value" && state.kvs.length === 0) return false;
  const actual = proto.decodeKeyValue(state.kvs[0] ?? emptyBytes);
  const order =
    union.case === "value"
      ? compareBytes(actual.value, union.value)
      : actual[union.case] - union.value;
  const { EQUAL, GREATER, LESS, NOT_EQUAL } = proto.CompareResult;
  const results: Readonly<Record<number, boolean>> = {
    [EQUAL]: order === 0,
    [GREATER]: order > 0,
    [LESS]: order < 0,
    [NOT_EQUAL]: order !== 0,
  };
  return results[compare.result];
}
