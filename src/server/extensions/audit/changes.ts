// The keys that a request changes, as fields of a line.
import { decodeUtf8, hexOf, type Id64, id64Hex } from "../../../base/index.ts";
import type { Lessor } from "../../../core/lease/index.ts";
import {
  decodeDeleteRangeResponse,
  decodeTxnResponse,
  type DeleteRangeRequest,
  type PutRequest,
  type TxnRequest,
  type TxnResponse,
} from "../../../core/proto/index.ts";

export type Fields = Readonly<Record<string, unknown>>;

const changesMax = 1024;
const keyBytesMax = 1024;

/** `name` for text, `name_hex` for other bytes, and `name_bytes` if they were cut. */
function bytesFields(name: string, bytes: Uint8Array): Fields {
  const kept = bytes.subarray(0, keyBytesMax);
  const text = decodeUtf8(kept);
  const field = text === undefined ? { [`${name}_hex`]: hexOf(kept) } : { [name]: text };
  return kept.length < bytes.length ? { ...field, [`${name}_bytes`]: bytes.length } : field;
}

export const rangeFields = ({
  key,
  rangeEnd,
}: Pick<DeleteRangeRequest, "key" | "rangeEnd">): Fields => ({
  ...bytesFields("key", key),
  ...(rangeEnd.length > 0 && bytesFields("range_end", rangeEnd)),
});

export const putChange = ({ key, lease }: PutRequest): Fields => ({
  op: "put",
  ...bytesFields("key", key),
  lease: lease === 0n ? undefined : id64Hex(lease),
});

export const deleteFields = (request: DeleteRangeRequest, answer?: Uint8Array): Fields => ({
  changes: [
    {
      op: "delete",
      ...rangeFields(request),
      deleted: answer && decodeDeleteRangeResponse(answer).deleted,
    },
  ],
});

export function txnFields(request: TxnRequest, answer?: Uint8Array): Fields {
  const response = answer && decodeTxnResponse(answer);
  return { succeeded: response?.succeeded, ...listed(txnChanges(request, response)) };
}

/** Follows the branches that were taken. Without a response it lists both, marked `conditional`. */
function* txnChanges(txn: TxnRequest, answer: TxnResponse | undefined): Generator<Fields> {
  const succeeded = txn.compare.length === 0 || answer?.succeeded;
  const taken = succeeded === true ? txn.success : txn.failure;
  const mark = succeeded === undefined && { conditional: true };
  for (const [at, { request }] of (mark ? [...txn.success, ...txn.failure] : taken).entries()) {
    const response = answer?.responses[at]?.response;
    if (request?.case === "requestPut") yield { ...putChange(request.value), ...mark };
    if (request?.case === "requestDeleteRange") {
      const deleted = response?.case === "responseDeleteRange" ? response.value.deleted : undefined;
      yield { op: "delete", ...rangeFields(request.value), deleted, ...mark };
    }
    if (request?.case === "requestTxn") {
      const inner = response?.case === "responseTxn" ? response.value : undefined;
      for (const change of txnChanges(request.value, inner)) yield { ...change, ...mark };
    }
  }
}

/** The keys that the lease holds now. */
export function leaseFields(lessor: Lessor, id: Id64): Fields {
  function* deletions(): Generator<Fields> {
    for (const key of lessor.eachKeyOf(id)) yield { op: "delete", ...bytesFields("key", key) };
  }
  return { lease: id64Hex(id), ...listed(deletions()) };
}

function listed(all: Iterable<Fields>): Fields {
  const changes: Fields[] = [];
  for (const change of all) {
    if (changes.length === changesMax) return { changes, more: true };
    changes.push(change);
  }
  return { changes };
}
