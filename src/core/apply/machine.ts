// The replicated state of one member, and the callbacks that applying an entry makes.
import type { Id64 } from "../../base/index.ts";
import type { AuthStore } from "../auth/index.ts";
import type { Lessor } from "../lease/index.ts";
import type { Cluster, Member } from "../membership/index.ts";
import type { Changes, Store, StoreEvent } from "../mvcc/index.ts";
import type { AlarmMember } from "../proto/index.ts";
import type { Alarms } from "./alarms.ts";
import type { ClusterRecords } from "./cluster-records.ts";

/** The keys from `key` to `end`. Without an `end`, all keys from `key` on. */
export interface KeyRange {
  readonly key: Uint8Array;
  readonly end: Uint8Array | undefined;
}

/** Callbacks during applying. They must not change replicated state. */
export interface Effects {
  /** Reports a new revision. Watchers must get it before anything else reads the store. */
  published(revision: number, events: readonly StoreEvent[]): void;
  /** Like `published`, for a large revision: its events, all within `range`, are read from the store. */
  publishedLarge(revision: number, range: KeyRange): void;
  /** Everything up to this entry is applied; its effects go into the next backend commit. */
  applied(index: number, term: number): void;
  alarmChanged(alarm: AlarmMember, raised: boolean): void;
  /** `member` is undefined after a removal. `previous` is set if its peer URLs or its role changed. */
  memberChanged(id: Id64, member: Member | undefined, isNew: boolean, previous?: Member): void;
  clusterVersionChanged(version: string, previous: string | undefined): void;
  /** The host must now delete the compacted records, in steps. */
  compactionAccepted(revision: number): void;
  /** Reports a request of etcd 3.5 or older that has no effect on this version. */
  legacyDropped(request: string): void;
}

export interface Machine {
  /** Both are replaced when a snapshot is installed. */
  readonly store: Store;
  readonly records: ClusterRecords;
  readonly lessor: Lessor;
  readonly cluster: Cluster;
  readonly alarms: Alarms;
  readonly auth: AuthStore;
  readonly effects: Effects;
  /**
   * Called before a compaction, so that watchers that are still behind it can keep their history.
   */
  readonly beforeCompaction?: (revision: number) => void;
  /** Whether the cluster is so far past this entry that etcd would have sent a snapshot instead. */
  readonly isLongPast?: (index: number) => boolean;
  /** Reports the user whose entry has made a revision. It is not called while auth is off. */
  readonly authored?:
    | ((revision: number, username: string, isRevocation: boolean) => void)
    | undefined;
  /** Whether a v2 write is skipped. Otherwise it stops the member. */
  readonly discardsV2Data?: boolean | undefined;
  /** Keys changed in one step of a large change. Default: `stepKeysDefault`. */
  readonly stepKeys?: number | undefined;
  /** Overrides how many bytes of a large transaction's response are cached in memory. */
  readonly cachedBytesMax?: number | undefined;
  /** Whether this many more bytes would exceed the quota. */
  isOverQuota(bytes: number): boolean;
  /** The local clock. Only the primary lessor uses it, so members may differ. */
  nowMs(): number;
}

/** Attaches a transaction's keys to their leases, and publishes its events. */
export function publishChanges(machine: Machine, changes: Changes): void {
  for (const { key, attached } of changes.leaseChanges) machine.lessor.setLease(key, attached);
  if (changes.events.length > 0) machine.effects.published(changes.revision, changes.events);
}
