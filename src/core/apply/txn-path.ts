import type { RequestOp, TxnRequest } from "../proto/index.ts";

/** Yields the chosen branches, in the order in which the nested transactions run. */
export class PathReader {
  readonly #path: readonly boolean[];
  #at = 0;

  constructor(path: readonly boolean[]) {
    this.#path = path;
  }

  next(): boolean {
    return this.#path[this.#at++]!;
  }

  rewind(): void {
    this.#at = 0;
  }
}

// Which transactions can be answered without the log.
/** Whether both branches contain only ranges. A nested transaction does not count as one. */
export const isReadOnlyTxn = (request: TxnRequest): boolean =>
  request.success.every(isRange) && request.failure.every(isRange);

/** Whether the transaction is read-only and all its ranges are serializable. */
export const isSerializableTxn = (request: TxnRequest): boolean =>
  request.success.every(isSerializable) && request.failure.every(isSerializable);

const isRange = ({ request }: RequestOp): boolean => request?.case === "requestRange";

const isSerializable = ({ request }: RequestOp): boolean =>
  request?.case === "requestRange" && request.value.serializable;
