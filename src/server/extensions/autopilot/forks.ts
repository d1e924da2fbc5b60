// --force-new-cluster forks a cluster's lineage and keeps its id. Both sides may then commit different
// entries at the same index and term, so Raft cannot tell them apart. The forced member therefore records
// where it forked, and the members that join it copy that record.
import { zeroId } from "../../../base/index.ts";
import {
  decodeInternalRaftRequest,
  type InternalRaftRequestRequestCase,
  legacyRequestOf,
} from "../../../core/proto/index.ts";
import { type Entry, EntryType } from "../../../core/raft/index.ts";
import type { Booted, EtcdMember } from "../../member/index.ts";
import { type Fork, hasMember, type Report } from "./report.ts";

type Storage = Booted["storage"];

/** Requests that change no key, lease, user or role. */
const harmless = new Set<InternalRaftRequestRequestCase | undefined>([
  "range",
  "compaction",
  "alarm",
  "leaseCheckpoint",
  "authenticate",
  "authStatus",
  "authUserGet",
  "authUserList",
  "authRoleGet",
  "authRoleList",
  "clusterVersionSet",
  "clusterMemberAttrSet",
  "downgradeInfoSet",
]);

const isWrite = ({ type, data }: Entry): boolean =>
  type === EntryType.EntryNormal &&
  data.length > 0 &&
  legacyRequestOf(data) === undefined &&
  !harmless.has(decodeInternalRaftRequest(data).request?.case);

/**
 * Returns true if the log has a write after `index`. Uncommitted entries count too, because another
 * member may have acknowledged them.
 */
function logHasWriteAfter(index: number, storage: Storage): boolean {
  const first = Math.max(index + 1, storage.firstIndex());
  return first <= storage.lastIndex() && entriesFrom(first, storage).some(isWrite);
}

const entriesFrom = (first: number, storage: Storage): Entry[] =>
  storage.entries(first, storage.lastIndex() + 1, Infinity)!;

/**
 * Returns a summary of the data that changes with every write that has an effect. It is compared in
 * place of entries that have been compacted out of the log.
 */
function stateOf({ store, auth, lessor }: EtcdMember): string {
  const leases = lessor.ids().reduce((sum, id) => sum + id, 0n);
  return `${store.currentRevision} ${auth.revision} ${auth.isEnabled} ${leases}`;
}

/**
 * The last entry that a forced member shares with the others, or 0 if that is not known. Call it before
 * the member starts.
 */
export function lastSharedIndex(
  { storage, uncommittedAfter }: Pick<Booted, "storage" | "uncommittedAfter">,
  { repeatsForce }: { readonly repeatsForce: boolean },
): number {
  // The interrupted start may have saved a commit index that covers entries which only this member has.
  if (uncommittedAfter !== undefined && repeatsForce) return 0;
  const first = storage.firstIndex();
  const entries = first <= storage.lastIndex() ? entriesFrom(first, storage) : [];
  // A forced start appends member removals to the log, even if a crash interrupts it. So the shared
  // part ends with the last normal entry.
  const last = entries.findLast(({ type }) => type === EntryType.EntryNormal)?.index ?? first - 1;
  return Math.min(last, uncommittedAfter ?? Infinity);
}

/** Describes the fork of a forced member that is about to serve. `index` is 0 if it is not known. */
export function forkAt(index: number, member: EtcdMember, storage: Storage): Fork {
  const isUnchanged = storage.firstIndex() <= index + 1 && !logHasWriteAfter(index, storage);
  const state = index > 0 && isUnchanged ? stateOf(member) : undefined;
  return { id: member.memberId, wallMs: Math.floor(member.clock.wallMs()), index, state };
}

/** Whether this member is proved to hold no write that came after the fork. */
export const holdsNothingAfter = (fork: Fork, member: EtcdMember, storage: Storage): boolean =>
  !logHasWriteAfter(fork.index, storage) &&
  (storage.firstIndex() <= fork.index + 1 || stateOf(member) === fork.state);

const missingFrom = (known: readonly Fork[], forks: readonly Fork[]): Fork[] =>
  forks.filter(({ id, wallMs }) => !known.some((one) => one.id === id && one.wallMs === wallMs));

export const hasEveryFork = (known: readonly Fork[], forks: readonly Fork[]): boolean =>
  missingFrom(known, forks).length === 0;

/**
 * If the lineage `theirs` takes precedence over `ours`, returns the fork at which the two parted. The
 * side that an operator has forced last takes precedence.
 */
export function supersedingFork(ours: readonly Fork[], theirs: readonly Fork[]): Fork | undefined {
  const [onlyOurs, onlyTheirs] = [missingFrom(theirs, ours), missingFrom(ours, theirs)];
  const [ourLast, theirLast] = [onlyOurs.at(-1), onlyTheirs.at(-1)];
  if (theirLast === undefined) return undefined;
  if (ourLast !== undefined && (ourLast.wallMs - theirLast.wallMs || ourLast.id - theirLast.id) > 0)
    return undefined;
  return [...onlyOurs, ...onlyTheirs].toSorted((a, b) => a.index - b.index)[0];
}

/**
 * Returns the forks that `self` should copy from a member of its cluster, if any. Its stored file
 * may lack the forks from before it joined.
 */
export function forksToCopy(self: Report, { forks, cluster }: Report): readonly Fork[] | undefined {
  const { leaderId } = self.cluster!;
  const hasSameLeader = leaderId !== zeroId && cluster!.leaderId === leaderId;
  const isComplete = hasMember(cluster, self.id) && hasEveryFork(forks, self.forks);
  return hasSameLeader && isComplete ? forks : undefined;
}
