// Classifies the transactions that can be served without going through the Raft log.
import type { RequestOp, TxnRequest } from "../proto/index.ts";

/** Whether both branches contain only ranges. A nested transaction does not count as one. */
export const isReadOnlyTxn = (request: TxnRequest): boolean =>
  request.success.every(isRange) && request.failure.every(isRange);

/** Whether the transaction is read-only and all its ranges are serializable. */
export const isSerializableTxn = (request: TxnRequest): boolean =>
  request.success.every(isSerializable) && request.failure.every(isSerializable);

const isRange = ({ request }: RequestOp): boolean => request?.case === "requestRange";

const isSerializable = ({ request }: RequestOp): boolean =>
  request?.case === "requestRange" && request.value.serializable;
