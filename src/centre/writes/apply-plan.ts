import { Code, type Etcd, EtcdError, isOutcomeUnknown } from "../../client/index.ts";
import { OperationError } from "../../connection/index.ts";
import {
  type Change,
  currentOf,
  isSameState,
  type KeyPlan,
  type Report,
  splitText,
} from "../changes/index.ts";
import {
  batchesOf,
  flatOperationsMax,
  isTooLarge,
  isTooManyOperations,
  unitsOf,
  withPairs,
} from "../ranges/index.ts";
import { type RecordWrite, tryCommit, writeOf } from "./guarded-write.ts";
import { checkLimits } from "./limits.ts";
import { tooLargeError } from "./refusals.ts";

export interface ApplyOptions {
  /**
   * What to do when somebody changed a key after the plan read it: stop before its transaction,
   * skip that key, or write it anyway. Default: `stop` for a plan of one transaction, which is then
   * all or nothing, and `skip` for a larger one.
   */
  readonly onConflict?: "stop" | "skip" | "overwrite" | undefined;
  /** A changed key is no conflict if it now has the wanted state, as when two jobs import one file. */
  readonly acceptsWanted?: boolean | undefined;
  /** They are written with the first transaction. */
  readonly records?: readonly RecordWrite[] | undefined;
  /** Returns a record of one transaction's changes, which is written with them. */
  readonly recordOf?: ((changes: readonly Change[]) => RecordWrite) | undefined;
  /** Stops the work between two transactions. */
  readonly signal?: AbortSignal | undefined;
  /** Called after each transaction with the changes that it made. */
  readonly onProgress?: ((changes: readonly Change[]) => void) | undefined;
  /** Called before the first write if a plan of one transaction turns out to need several. */
  readonly onSplit?: (() => void) | undefined;
}

/** After so many conflicts, a plan that skips changed keys continues in smaller transactions. */
const wholeAttemptsMax = 3;

/** After an error with one of these codes, the transaction was not applied, unless the client says otherwise. */
const refusalCodes = new Set<number>([
  Code.InvalidArgument,
  Code.NotFound,
  Code.PermissionDenied,
  Code.ResourceExhausted,
  Code.FailedPrecondition,
  Code.Unauthenticated,
]);

const isRefusal = (error: unknown): boolean =>
  error instanceof EtcdError &&
  (error.isRetryable || (refusalCodes.has(error.code) && !isOutcomeUnknown(error)));

/**
 * Checks the server's limits, then writes the plan in as few transactions as the server accepts. It
 * does not throw: the report says what happened. A new plan for the same request contains the
 * remaining changes.
 */
export async function applyPlan(
  etcd: Etcd,
  plan: KeyPlan,
  options: ApplyOptions = {},
): Promise<Report> {
  const queue = [...batchesOf(plan.changes)];
  const onConflict = options.onConflict ?? (queue.length > 1 ? "skip" : "stop");
  const [done, conflicts, revisions]: [Change[], Change[], number[]] = [[], [], []];
  let uncertain: readonly Change[] = [];
  let error: Error | undefined;
  let conflictCount = 0;
  let isWhole = queue.length === 1;
  const split = (): void => {
    if (isWhole) options.onSplit?.();
    isWhole = false;
    const units = unitsOf(queue[0]!);
    const half = Math.ceil(units.length / 2);
    queue.splice(0, 1, units.slice(0, half).flat(), units.slice(half).flat());
  };
  try {
    if (plan.splitKeys.length > 0) throw new OperationError(splitText(plan)!);
    await checkLimits(etcd, plan);
    while (queue.length > 0) {
      options.signal?.throwIfAborted();
      const batch = queue[0]!;
      const records = revisions.length === 0 ? [...(options.records ?? [])] : [];
      if (options.recordOf !== undefined) records.push(options.recordOf(batch));
      const outcome = await write(etcd, batch, {
        overwrites: onConflict === "overwrite",
        records,
      }).catch((failure: unknown) => {
        if (unitsOf(batch).length > 1 && (isTooManyOperations(failure) || isTooLarge(failure)))
          return "split" as const;
        if (!isRefusal(failure)) uncertain = queue.shift()!;
        throw isTooLarge(failure) ? tooLargeError(batch[0]!, failure) : failure;
      });
      if (outcome === "split") split();
      else if (typeof outcome === "number") {
        done.push(...queue.shift()!);
        revisions.push(outcome);
        options.onProgress?.(batch);
      } else {
        const isSettled = options.acceptsWanted === true && (await haveWantedState(etcd, outcome));
        (isSettled ? done : conflicts).push(...outcome);
        const changed = new Set(outcome);
        const rest = batch.filter((change) => !changed.has(change));
        queue.splice(0, 1, ...(rest.length > 0 ? [rest] : []));
        if (isSettled) continue;
        if (onConflict === "stop") break;
        // Among thousands of busy keys, another one changes during every attempt.
        if (++conflictCount >= wholeAttemptsMax && rest.length > flatOperationsMax) split();
      }
    }
  } catch (failure) {
    error = failure instanceof Error ? failure : new Error(String(failure));
  }
  const isComplete = done.length === plan.changes.length;
  return { isComplete, done, conflicts, uncertain, remaining: queue.flat(), revisions, error };
}

async function haveWantedState(etcd: Etcd, changes: readonly Change[]): Promise<boolean> {
  for await (const [{ wanted }, pair] of withPairs(etcd, changes, {}))
    if (!isSameState(currentOf(pair), wanted)) return false;
  return true;
}

/** Writes one batch in a transaction. Returns its revision, or the changes whose guards failed. */
async function write(
  etcd: Etcd,
  batch: readonly Change[],
  { overwrites, records }: Pick<ApplyOptions, "records"> & { readonly overwrites: boolean },
): Promise<number | Change[]> {
  const writes = batch.map(writeOf);
  const outcome = await tryCommit(etcd, { writes, records }, { overwrites });
  if ("revision" in outcome) return outcome.revision;
  const changed = new Set(outcome.changed);
  const conflicts = new Set(batch.filter((_, at) => changed.has(writes[at]!)));
  return unitsOf(batch)
    .filter((unit) => unit.some((change) => conflicts.has(change)))
    .flat();
}
