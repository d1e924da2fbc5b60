import { latin1FromBytes } from "../../base/index.ts";
import type { Etcd, Target, WatchEvent } from "../../client/index.ts";
import { OperationError } from "../connection/index.ts";
import { escapeBytes } from "../values/index.ts";
import { otherKeysOf } from "./other-keys.ts";
import { splits } from "./split-keys.ts";
import { isSameState, PlanBuilder, stateOf, wantedAs } from "./plan-builder.ts";
import type { Plan, PlanOptions, SplitKey } from "./plan.ts";
import { currentRevision, rangeOf, withPairs } from "./ranges.ts";
import { beforeTermination } from "./stored-history.ts";
import { unreadHistory } from "./notes.ts";
import { type Revisions, searchHistory, type Transaction } from "./transactions.ts";

interface UndoOptions extends PlanOptions {
  /** Undo only these keys of the revision. The plan names the others. Default: all keys. */
  readonly target?: Target | undefined;
  /** Goes on even if later transactions have built on this one. */
  readonly force?: boolean | undefined;
}

export interface UndoPlan extends Plan {
  /** The revision put no key, so excluding one of its keys cannot double or lose a moved value. */
  readonly isDeletion: boolean;
}

/**
 * Plans to make the keys that one revision changed what they were just before it. A deleted
 * Kubernetes object comes back as with `planUndelete`.
 *
 * @throws OperationError if the revision does not exist yet, or the state before it is compacted.
 * @throws EtcdError if the revision itself is compacted.
 */
export async function planUndo(
  etcd: Etcd,
  revision: number,
  options: UndoOptions = {},
): Promise<UndoPlan> {
  const { target = { prefix: "" }, signal } = options;
  const at = options.at ?? (await currentRevision(etcd, target));
  if (revision > at)
    throw new OperationError(`there is no revision ${revision} yet; the newest is ${at}`);
  const touched: { key: Uint8Array; event: WatchEvent }[] = [];
  for await (const event of etcd.history(target, { revision, signal })) {
    if (event.modRevision > revision) break;
    touched.push({ key: event.keyBytes, event });
  }
  const builder = new PlanBuilder(etcd, target, options);
  const overtaken = new Set<string>();
  for await (const [{ key, event }, current] of withPairs(etcd, touched, {
    revision: at,
    signal,
  })) {
    const written = event.type === "put" ? event : undefined;
    if (event.previous === undefined && written?.version !== 1)
      throw new OperationError(
        `what ${escapeBytes(key)} held before revision ${revision} is compacted`,
      );
    const isChangedSince = !isSameState(stateOf(written), stateOf(current));
    if (isChangedSince) overtaken.add(latin1FromBytes(key));
    const isDeletion = written === undefined;
    const before = isDeletion
      ? await beforeTermination(etcd, event.previous!, signal)
      : event.previous;
    if (isDeletion && before === undefined) builder.leaveOut(key, "terminating");
    else await builder.add(wantedAs(key, before), current, isChangedSince);
  }
  const events = new Map(touched.map(({ key, event }) => [latin1FromBytes(key), event]));
  const hasPut = touched.some(({ event }) => event.type === "put");
  let splitKeys: SplitKey[] = builder.leftOut.filter(({ key, reason }) =>
    splits(reason, events.get(latin1FromBytes(key))!, { hasPut }),
  );
  for (const { key, reason } of builder.leftOut)
    if (reason === "excluded") overtaken.delete(latin1FromBytes(key));
  if (hasPut && overtaken.size > 0 && builder.changes.length > 0 && options.force !== true) {
    const later = { first: revision + 1, last: at, signal };
    splitKeys = splitKeys.concat(
      await laterKeysOf(etcd, { target, events, overtaken, ...later }, builder),
    );
  }
  const search = { range: rangeOf(target), changes: builder.changes, signal };
  const otherKeys = await otherKeysOf(etcd, { ...search, first: revision, last: revision });
  return { ...builder.finish(at, otherKeys, splitKeys), isDeletion: !hasPut };
}

interface LaterSearch extends Revisions {
  readonly target: Target;
  /** The events of the undone revision, by the Latin-1 text of their keys. */
  readonly events: ReadonlyMap<string, WatchEvent>;
  /** Those of its keys that have changed again. */
  readonly overtaken: ReadonlySet<string>;
}

/**
 * Returns the further keys that later transactions put while they changed a key of the undone one. If a
 * job moved from a to b and then to c, undoing the first move would leave it in both a and c.
 */
async function laterKeysOf(
  etcd: Etcd,
  search: LaterSearch,
  { warnings }: PlanBuilder,
): Promise<SplitKey[]> {
  const found = new Map<string, SplitKey>();
  const visit = ({ events }: Transaction): void => {
    if (!events.some(({ keyBytes }) => search.overtaken.has(latin1FromBytes(keyBytes)))) return;
    for (const { type, keyBytes } of events) {
      const name = latin1FromBytes(keyBytes);
      if (type === "put" && !search.events.has(name))
        found.set(name, { key: Uint8Array.from(keyBytes), reason: "later" });
    }
  };
  if (!(await searchHistory(etcd, { prefix: "" }, search, visit))) {
    await searchHistory(etcd, search.target, search, visit);
    warnings.push(`whether later transactions built on this one is not known: ${unreadHistory}`);
  }
  return [...found.values()];
}
