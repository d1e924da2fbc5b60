// Changes that are only made where nobody has changed the key since it was looked at.
import {
  type Condition,
  type Etcd,
  op,
  type Operation,
  type Pair,
  when,
} from "../../client/index.ts";
import { OperationError } from "../connection/index.ts";
import { batchesOf } from "./batches.ts";

/** A key's new state and its expected old state. Undefined means that the key is absent. */
export interface GuardedChange {
  readonly key: Uint8Array;
  readonly now: Pair | undefined;
  readonly value: Uint8Array | undefined;
  /** The version that comes back was attached to a lease. */
  readonly hadLease: boolean;
}

const conditionOf = ({ key, now }: GuardedChange): Condition =>
  now === undefined ? when.absent(key) : when.unchanged(now);

/** A key that is there keeps its lease. */
const operationOf = ({ key, now, value }: GuardedChange): Operation<unknown> =>
  value === undefined ? op.delete(key) : op.put(key, value, { keepLease: now !== undefined });

/** Yields the number of keys that each transaction changed. */
export async function* applyGuarded(
  etcd: Etcd,
  changes: readonly GuardedChange[],
): AsyncGenerator<number> {
  for (const batch of batchesOf(changes)) {
    const { succeeded } = await etcd
      .txn()
      .if(...batch.map(conditionOf))
      .then(...batch.map(operationOf))
      .commit();
    if (!succeeded)
      throw new OperationError("somebody changed one of these keys meanwhile. Try again");
    yield batch.length;
  }
}
