// Changes that are only made where nobody has changed the key since it was looked at.
import {
  type Condition,
  type Etcd,
  op,
  type Operation,
  type Pair,
  when,
} from "../../client/index.ts";
import { type Call, ExitError } from "../command-line/index.ts";
import { batchesOf } from "./batches.ts";
import { shown, shownValue } from "./shown.ts";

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

function lineOf({ key, now, value, hadLease }: GuardedChange): string {
  if (value === undefined) return `delete ${shown(key)}  ${shownValue(now!.bytes)}`;
  const lease = hadLease ? "  (without its lease: it will not expire)" : "";
  const note = now === undefined ? lease : `  (now ${shownValue(now.bytes, value)})`;
  return `put    ${shown(key)}  ${shownValue(value, now?.bytes)}${note}`;
}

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
      throw new ExitError(1, "somebody changed one of these keys meanwhile. Try again");
    yield batch.length;
  }
}

/** Makes the changes, or shows them with `--dry-run`. Many or large ones take several transactions. */
export async function carryOut(
  call: Call,
  etcd: Etcd,
  changes: readonly GuardedChange[],
): Promise<number> {
  for (const change of changes) call.out(`${lineOf(change)}\n`);
  if (changes.length === 0) call.err("nothing to do\n");
  if (changes.length === 0 || call.flags.bool("dry-run")) return 0;
  let done = 0;
  try {
    for await (const count of applyGuarded(etcd, changes)) done += count;
  } finally {
    call.err(`${done} ${done === 1 ? "key" : "keys"} changed\n`);
  }
  return 0;
}
