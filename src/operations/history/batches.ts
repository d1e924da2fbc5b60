// Splits changes into transactions that a server with default limits accepts.

/** --max-txn-ops. */
const changesMax = 128;
/** Well below --max-request-bytes. A larger change goes alone. */
const bytesMax = 1024 * 1024;

interface Sized {
  readonly key: Uint8Array;
  readonly value: Uint8Array | undefined;
}

export function* batchesOf<Change extends Sized>(changes: readonly Change[]): Generator<Change[]> {
  let batch: Change[] = [];
  let bytes = 0;
  for (const change of changes) {
    // The key stands in the condition, too.
    const size = 2 * change.key.length + (change.value?.length ?? 0);
    if (batch.length === changesMax || (batch.length > 0 && bytes + size > bytesMax)) {
      yield batch;
      [batch, bytes] = [[], 0];
    }
    batch.push(change);
    bytes += size;
  }
  if (batch.length > 0) yield batch;
}
