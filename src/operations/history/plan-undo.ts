import { latin1FromBytes } from "../../base/index.ts";
import type { Etcd, Pair, Target, WatchEvent } from "../../client/index.ts";
import { OperationError } from "../connection/index.ts";
import { escapeBytes } from "../values/index.ts";
import {
  furtherKeysOf,
  keysPutIn,
  nameOf,
  searchLater,
  withoutRepeats,
} from "./later-transactions.ts";
import { otherKeysOf } from "./other-keys.ts";
import { splits } from "./split-keys.ts";
import { isSameState, PlanBuilder, stateOf, wantedAs } from "./plan-builder.ts";
import type { Plan, PlanOptions, SplitKey } from "./plan.ts";
import { currentRevision, rangeOf, withPairs } from "./ranges.ts";
import { beforeTermination } from "./stored-history.ts";
import type { Revisions } from "./transactions.ts";

interface UndoOptions extends PlanOptions {
  /** Undo only these keys of the revision. The plan names the others. Default: all keys. */
  readonly target?: Target | undefined;
}

export interface UndoPlan extends Plan {
  /** The revision put no key, so excluding one of its keys cannot double or lose a moved value. */
  readonly isDeletion: boolean;
}

/**
 * Plans to make the keys that one revision changed what they were just before it. A deleted
 * Kubernetes object comes back as with `planUndelete`. If the revision only deleted, a key that was
 * put again and then moved is left out. An interrupted undo can then resume without restoring
 * jobs that workers have since finished.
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
  const events = new Map(touched.map(({ event }) => [nameOf(event), event]));
  const hasPut = touched.some(({ event }) => event.type === "put");
  const later = { first: revision + 1, last: at, signal };
  // A deleted key that is absent now may have been put and deleted again, as a job that was done meanwhile.
  const deleted = touched.filter(({ event }) => event.type === "delete").map(({ key }) => key);
  const overtaken = await keysPutIn(etcd, deleted, later);
  const currents = new Map<string, Pair | undefined>();
  for await (const [{ key, event }, current] of withPairs(etcd, touched, {
    revision: at,
    signal,
  })) {
    const written = event.type === "put" ? event : undefined;
    if (event.previous === undefined && written?.version !== 1)
      throw new OperationError(
        `what ${escapeBytes(key)} held before revision ${revision} is compacted`,
      );
    currents.set(nameOf(event), current);
    if (!isSameState(stateOf(written), stateOf(current))) overtaken.add(nameOf(event));
  }
  const { uses, warnings } = await laterUsesOf(etcd, { target, events, overtaken, ...later });
  const moved = new Set(
    uses
      .filter(({ name, kind }) => !hasPut && kind === "delete" && currents.get(name) === undefined)
      .map(({ name }) => name),
  );
  const builder = new PlanBuilder(etcd, target, options);
  for (const [name, { type, keyBytes: key, previous }] of events) {
    const isDeletion = type === "delete";
    const before = isDeletion ? await beforeTermination(etcd, previous!, signal) : previous;
    if (moved.has(name)) builder.leaveOut(key, "moved");
    else if (isDeletion && before === undefined) builder.leaveOut(key, "terminating");
    else await builder.add(wantedAs(key, before), currents.get(name), overtaken.has(name));
  }
  const { changes, leftOut } = builder;
  if (changes.length > 0) builder.warnings.push(...warnings);
  const changed = new Set(changes.map(({ key }) => latin1FromBytes(key)));
  const excluded = builder.excludedNames();
  // After a deletion, a key that stays as it is matters only for the transaction that took its place.
  const matters = ({ name, kind }: LaterUse): boolean =>
    !excluded.has(name) &&
    (hasPut ||
      changed.has(name) ||
      (kind === "create" && events.get(name)!.previous!.lease === 0n));
  const splitKeys = [
    ...leftOut.filter(
      ({ key, reason }) =>
        reason !== "moved" && splits(reason, events.get(latin1FromBytes(key))!, { hasPut }),
    ),
    ...withoutRepeats([...new Set(uses.filter(matters).map(({ further }) => further))].flat()),
  ];
  const search = { range: rangeOf(target), changes, signal };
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

/** What a transaction that built on the undone one did to one of its keys. */
interface LaterUse {
  readonly name: string;
  readonly kind: "create" | "update" | "delete";
  readonly further: readonly SplitKey[];
}

async function laterUsesOf(
  etcd: Etcd,
  search: LaterSearch,
): Promise<{ uses: LaterUse[]; warnings: string[] }> {
  const uses: LaterUse[] = [];
  if (search.overtaken.size === 0) return { uses, warnings: [] };
  const warnings = await searchLater(etcd, search.target, search, (transaction) => {
    const further = furtherKeysOf(transaction, (name) => search.events.has(name));
    for (const event of further.length > 0 ? transaction.events : []) {
      const kind = event.type === "delete" ? "delete" : event.version === 1 ? "create" : "update";
      if (search.overtaken.has(nameOf(event))) uses.push({ name: nameOf(event), kind, further });
    }
  });
  return { uses, warnings };
}
