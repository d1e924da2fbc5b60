// Splits changes into transactions that a server accepts.
import { EtcdError } from "../../client/index.ts";
import { errors } from "../../core/errors/index.ts";

interface Write {
  readonly key: Uint8Array;
  readonly wanted: { readonly value: Uint8Array } | undefined;
}

/** The default of --max-txn-ops. */
export const changesMax = 128;
/** Well below the default of --max-request-bytes. A larger change gets a transaction of its own. */
const bytesMax = 1024 * 1024;

/** Estimates a change's size. Its key appears three times: in the condition and in both branches. */
export const requestBytesOf = ({ key, wanted }: Write): number =>
  3 * key.length + (wanted?.value.length ?? 0);

/** The transactions for a server with default limits. */
export function* batchesOf<Change extends Write>(changes: readonly Change[]): Generator<Change[]> {
  let batch: Change[] = [];
  let bytes = 0;
  for (const change of changes) {
    const size = requestBytesOf(change);
    if (batch.length === changesMax || (batch.length > 0 && bytes + size > bytesMax)) {
      yield batch;
      [batch, bytes] = [[], 0];
    }
    batch.push(change);
    bytes += size;
  }
  if (batch.length > 0) yield batch;
}

export const isTooManyOperations = (error: unknown): boolean =>
  error instanceof EtcdError && error.message === errors.tooManyOps().message;

/** Far above its limit, a request is refused by gRPC before etcd sees it. */
export const isTooLarge = (error: unknown): error is EtcdError =>
  error instanceof EtcdError &&
  (error.message === errors.requestTooLarge().message ||
    error.message.includes("message larger than max"));
