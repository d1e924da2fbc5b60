// Decides whether a member is sent its missed entries from the log's files, or a snapshot. The reasons
// are in docs/adr/0042-catch-up-from-log-files.md.
import type { Id64 } from "../../../base/index.ts";
import {
  AlarmAction,
  decodeAlarmRequest,
  decodeClusterMemberAttrSetRequest,
  decodeInternalRaftRequest,
  legacyRequestOf,
  MalformedError,
} from "../../../core/proto/index.ts";
import { type Entry, EntryType } from "../../../core/raft/index.ts";
import { isLessMinor } from "../cluster/cluster-version.ts";

/** What the rules must know about an entry. An ID is that of a member that publishes its URLs. */
export type EntryNote = "version" | "alarm" | Id64;

export function noteOf({ type, data }: Entry): EntryNote | undefined {
  if (type !== EntryType.EntryNormal || data.length === 0) return undefined;
  try {
    if (legacyRequestOf(data) !== undefined) return "version";
    const { request } = decodeInternalRaftRequest(data);
    if (request === undefined || request.case === "clusterVersionSet") return "version";
    if (request.case === "clusterMemberAttrSet")
      return decodeClusterMemberAttrSetRequest(request.value).memberID;
    if (request.case !== "alarm") return undefined;
    // Health checks list the alarms through the log.
    return decodeAlarmRequest(request.value).action === AlarmAction.GET ? undefined : "alarm";
  } catch (error) {
    // Only another version can have applied it.
    if (error instanceof MalformedError) return "version";
    throw error;
  }
}

/** What the leader knew when it began to read. */
export interface LeaderFacts {
  readonly clusterVersion: string | undefined;
  /** An index at which the member had published its URLs, or Infinity. */
  readonly publishedIndex: number;
  /** The database's largest size since the range began. */
  readonly peakBytes: number;
  /** 0 or less means no quota. */
  readonly quotaBytes: number;
  /** The cost above which a snapshot is cheaper. */
  readonly costMax: number;
}

/** The entries that a member lacks, up to the end of the synced log. */
export interface MissedRange {
  readonly member: Id64;
  /** The term of the entry before the range. */
  readonly previousTerm: number;
  readonly entries: number;
  readonly bytes: number;
  readonly notes: readonly { readonly index: number; readonly note: EntryNote }[];
}

/**
 * The work of sending and applying entries, as the size of a snapshot that takes as much. The member
 * writes an entry to its log and to its database, and a snapshot only once.
 */
export const replayCost = (bytes: number, entries = 0): number => 2 * bytes + 1024 * entries;

export const costsMore = "a snapshot is cheaper";
export const isNew = "the member has no entry of an elected leader";

/** Returns the reason for a snapshot, or undefined if the range may be sent. */
export function refusalOf(range: MissedRange, leader: LeaderFacts): string | undefined {
  const { member, previousTerm, entries, bytes, notes } = range;
  const { publishedIndex, peakBytes, quotaBytes, costMax } = leader;
  if (previousTerm <= 1) return isNew;
  const isFirstPublication = notes.some(
    ({ index, note }) => note === member && index <= publishedIndex,
  );
  if (publishedIndex === Infinity || isFirstPublication)
    return "the member is not known to have run in this cluster before";
  if (replayCost(bytes, entries) > costMax) return costsMore;
  // Values can leave half of each page empty.
  if (quotaBytes > 0 && peakBytes + 2 * bytes >= quotaBytes)
    return "the entries could take the member beyond the quota";
  return refusalToContinue(range, leader);
}

/** The rules that also hold for a member that is already being sent entries. */
export function refusalToContinue(
  { notes }: MissedRange,
  { clusterVersion }: LeaderFacts,
): string | undefined {
  const isOld = clusterVersion === undefined || isLessMinor(clusterVersion, "3.7.0");
  if (isOld || notes.some(({ note }) => note === "version"))
    return "the entries may be from a cluster version before 3.7";
  if (notes.some(({ note }) => note === "alarm")) return "the entries raise or clear an alarm";
  return undefined;
}
