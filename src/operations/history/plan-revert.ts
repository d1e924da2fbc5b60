import {
  bytesFromLatin1,
  compareBytes,
  equalBytes,
  escapeForTerminal,
  latin1FromBytes,
} from "../../base/index.ts";
import {
  type Etcd,
  isCompacted,
  type Pair,
  type Target,
  type WatchEvent,
} from "../../client/index.ts";
import { OperationError } from "../connection/index.ts";
import { escapeBytes, kubernetesMetadata } from "../values/index.ts";
import { isLeftOutByRule, otherKeysOf, splitKeysOf } from "./other-keys.ts";
import { isSameState, noOtherKeys, PlanBuilder, stateOf, wantedAs } from "./plan-builder.ts";
import type { Plan, PlanOptions } from "./plan.ts";
import { beforeTermination, currentRevision, isOneKey, rangeOf, withPairs } from "./ranges.ts";

/**
 * Plans to make the keys of a target what they were at revision `to`, with their leases.
 *
 * @throws EtcdError if `to` is in the future or compacted. A single key can go back to a compacted
 * revision as long as its version of that time is still stored.
 * @example
 * const plan = await planRevert(etcd, { prefix: "app/" }, { to: 42 });
 * const report = await applyPlan(etcd, plan);
 */
export async function planRevert(
  etcd: Etcd,
  target: Target,
  options: PlanOptions & { readonly to: number },
): Promise<Plan> {
  const { to, signal } = options;
  const range = rangeOf(target);
  const at = options.at ?? (await currentRevision(etcd, target));
  const builder = new PlanBuilder(etcd, target, options);
  let first = to + 1;
  try {
    for await (const [old, current] of changesBetween(etcd, target, to, at, signal))
      await builder.add(wantedAs((old ?? current)!.keyBytes, old), current);
  } catch (error) {
    if (!isCompacted(error) || !isOneKey(range)) throw error;
    const oldest = await etcd.maintenance.oldestRevision(range.from);
    const kept: Pair | undefined = await etcd.get(range.from, { revision: oldest, signal });
    // A version that was written by `to` and outlived the compaction is the one of that time.
    if (kept === undefined || kept.modRevision > to) throw error;
    const current = await etcd.get(range.from, { revision: at, signal });
    await builder.add(wantedAs(range.from, kept), current);
    first = oldest + 1;
  }
  const { changes } = builder;
  const otherKeys = await otherKeysOf(etcd, { range, changes, first, last: at, signal });
  const splitKeys = await splitKeysOf(etcd, target, builder, { to, at, signal });
  return builder.finish(at, otherKeys, splitKeys);
}

interface UndoOptions extends PlanOptions {
  /** Undo only these keys of the revision. The plan names the others. Default: all keys. */
  readonly target?: Target | undefined;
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
): Promise<Plan> {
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
    const isDeletion = written === undefined;
    const before = isDeletion
      ? await beforeTermination(etcd, event.previous!, signal)
      : event.previous;
    if (isDeletion && before === undefined) builder.leaveOut(key, "terminating");
    else await builder.add(wantedAs(key, before), current, isChangedSince);
  }
  const splitKeys = builder.leftOut.filter(isLeftOutByRule);
  if (options.target === undefined) return builder.finish(at, noOtherKeys, splitKeys);
  const search = { range: rangeOf(target), changes: builder.changes, signal };
  const otherKeys = await otherKeysOf(etcd, { ...search, first: revision, last: revision });
  return builder.finish(at, otherKeys, splitKeys);
}

// The keys whose values or leases differ between two revisions.
export type Difference = readonly [before: Pair | undefined, after: Pair | undefined];

/** Between near revisions, the history names the few keys to read. */
const nearRevisionsMax = 2000;
const touchedKeysMax = 1000;

const differs = ([before, after]: Difference): boolean =>
  before === undefined || after === undefined
    ? before !== after
    : before.lease !== after.lease || !equalBytes(before.bytes, after.bytes);

/**
 * Yields the differences in key order. `to` is the current revision by default.
 *
 * @throws EtcdError if one of the revisions is compacted or in the future.
 */
export async function* changesBetween(
  etcd: Etcd,
  target: Target,
  from: number,
  to?: number,
  signal?: AbortSignal,
): AsyncGenerator<Difference, void, undefined> {
  const revisions = [from, to ?? (await currentRevision(etcd, target))] as const;
  const keys = await touchedKeys(etcd, target, revisions, signal);
  const all =
    keys === undefined
      ? sideBySide(etcd, target, revisions, { signal })
      : readAtBoth(etcd, keys, revisions, signal);
  for await (const difference of all) if (differs(difference)) yield difference;
}

type Revisions = readonly [from: number, to: number];

/** Returns the keys that changed between the revisions, or undefined if listing both states is cheaper. */
async function touchedKeys(
  etcd: Etcd,
  target: Target,
  revisions: Revisions,
  signal: AbortSignal | undefined,
): Promise<Uint8Array[] | undefined> {
  const [first, last] = [Math.min(...revisions), Math.max(...revisions)];
  const range = rangeOf(target);
  if (last - first > nearRevisionsMax || isOneKey(range)) return undefined;
  // These reads fail for a revision that cannot be read, even if no key was touched.
  for (const revision of revisions) await etcd.count(range.from, { revision, signal });
  const keys = new Set<string>();
  const events = etcd.history(target, { revision: first + 1, previous: false, signal });
  for await (const { keyBytes, modRevision } of events) {
    if (modRevision > last) break;
    if (keys.add(latin1FromBytes(keyBytes)).size > touchedKeysMax) return undefined;
  }
  return [...keys].toSorted().map(bytesFromLatin1);
}

async function* readAtBoth(
  etcd: Etcd,
  keys: readonly Uint8Array[],
  [from, to]: Revisions,
  signal: AbortSignal | undefined,
): AsyncGenerator<Difference> {
  const items = keys.map((key) => ({ key }));
  const newer = withPairs(etcd, items, { revision: to, signal });
  for await (const [, before] of withPairs(etcd, items, { revision: from, signal })) {
    const next = await newer.next();
    yield [before, next.done === true ? undefined : next.value[1]];
  }
}

/** Merges both states in key order, without holding either in memory. */
async function* sideBySide(
  etcd: Etcd,
  target: Target,
  [from, to]: Revisions,
  options: { readonly keysOnly?: boolean; readonly signal: AbortSignal | undefined },
): AsyncGenerator<Difference> {
  const older = etcd.list(target, { ...options, revision: from })[Symbol.asyncIterator]();
  const newer = etcd.list(target, { ...options, revision: to })[Symbol.asyncIterator]();
  let before = (await older.next()).value ?? undefined;
  let after = (await newer.next()).value ?? undefined;
  while (before !== undefined || after !== undefined) {
    const order = orderOf(before, after);
    yield [order <= 0 ? before : undefined, order >= 0 ? after : undefined];
    if (order <= 0) before = (await older.next()).value ?? undefined;
    if (order >= 0) after = (await newer.next()).value ?? undefined;
  }
}

/** Below 0 when the key of `before` comes first or alone. */
function orderOf(before: Pair | undefined, after: Pair | undefined): number {
  if (before === undefined) return 1;
  if (after === undefined) return -1;
  return compareBytes(before.keyBytes, after.keyBytes);
}

// Brings a Kubernetes namespace back. kube-apiserver stores a namespaced object at
// ROOT/RESOURCE/NAMESPACE/NAME, where RESOURCE may have two parts, such as `services/specs`.
interface NamespaceOptions extends PlanOptions {
  readonly to: number;
  /** kube-apiserver's --etcd-prefix. Default: /registry. */
  readonly root?: string | undefined;
}

/** These describe what runs right now. An old version would be wrong. */
const liveResources = new Set(["leases", "events"]);
/** The same is true of these, if a controller made them. */
const derivedResources = new Set(["pods", "endpointslices"]);

/**
 * Plans to make a namespace and its objects what they were at revision `to`. Objects outside any
 * namespace, such as nodes and persistent volumes, stay as they are.
 *
 * @throws OperationError if the namespace did not exist then, or was being deleted.
 * @throws EtcdError if `to` is compacted or in the future.
 */
export async function planNamespace(
  etcd: Etcd,
  namespace: string,
  options: NamespaceOptions,
): Promise<Plan> {
  const { to, signal } = options;
  const root = (options.root ?? "/registry").replace(/\/*$/, "/");
  const ownKey = Buffer.from(`${root}namespaces/${namespace}`);
  const at = options.at ?? (await currentRevision(etcd, ownKey));
  const [then, now] = await Promise.all(
    [to, at].map((revision) => etcd.get(ownKey, { revision, signal })),
  );
  if (then === undefined || isTerminating(then)) {
    const state =
      then === undefined ? `did not exist below ${escapeForTerminal(root)}` : "was being deleted";
    throw new OperationError(
      `at revision ${to} the namespace ${escapeForTerminal(namespace)} ${state}`,
    );
  }
  const builder = new PlanBuilder(etcd, undefined, options);
  if (now !== undefined && isTerminating(now))
    builder.warnings.push(
      "Kubernetes is still deleting the namespace and may delete more. Repeat this until " +
        "nothing is left to do",
    );
  // First, so that the namespace's controller stops deleting.
  await builder.add(wantedAs(ownKey, then), now);
  const partsOf = (key: Uint8Array): string[] =>
    latin1FromBytes(key.subarray(Buffer.byteLength(root))).split("/");
  const keys: Uint8Array[] = [];
  for await (const [old, current] of sideBySide(etcd, { prefix: root }, [to, at], {
    keysOnly: true,
    signal,
  })) {
    const key = (old ?? current)!.keyBytes;
    const parts = partsOf(key);
    const isInside = parts.length >= 3 && parts.at(-2) === namespace;
    if (isInside && old?.modRevision !== current?.modRevision) keys.push(Uint8Array.from(key));
  }
  const found: Difference[] = [];
  for await (const [old, current] of readAtBoth(etcd, keys, [to, at], signal)) {
    const { keyBytes, bytes } = (old ?? current)!;
    const [resource = ""] = partsOf(keyBytes);
    const metadata = kubernetesMetadata(bytes);
    // The key of a custom object outside any namespace has its resource's name in that position.
    if (metadata !== undefined && metadata.namespace !== namespace) continue;
    const isDerived = derivedResources.has(resource) && metadata?.hasController !== false;
    if (isDerived || liveResources.has(resource)) builder.leaveOut(keyBytes, "controlled");
    else if (old !== undefined && isTerminating(old)) builder.leaveOut(keyBytes, "terminating");
    else found.push([old, current]);
  }
  for (const [old, current] of ownersFirst(found))
    await builder.add(wantedAs((old ?? current)!.keyBytes, old), current);
  return builder.finish(at);
}

const isTerminating = ({ bytes }: Pair): boolean =>
  kubernetesMetadata(bytes)?.isTerminating === true;

/**
 * The garbage collector deletes an object whose owner is missing. An owner is created before what it
 * owns, so the order of creation is safe. Deletions come last.
 */
const ownersFirst = (found: readonly Difference[]): Difference[] =>
  found.toSorted(
    ([a], [b]) =>
      (a?.createRevision ?? Number.MAX_SAFE_INTEGER) -
      (b?.createRevision ?? Number.MAX_SAFE_INTEGER),
  );
