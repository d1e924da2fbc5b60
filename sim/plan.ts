// Everything a run depends on, as plain data: the same plan is the same run. A seed becomes a plan; a
// plan can be kept, shortened and run again.
import type { ThresholdSizes } from "../src/io/host/index.ts";
import type { CatchUpSizes } from "../src/server/member/index.ts";

/** Chances are out of a million. */
export interface BytesPlan {
  /** The chance that a send is split at a random byte, with the rest arriving later. */
  readonly splitPpm: number;
  /** The most bytes that may be sent but unread. */
  readonly windowBytes: number;
  /** The bytes a sender may buffer before backpressure starts. */
  readonly sendBufferBytes: number;
  /** The bandwidth in each direction between two members. Unlimited if absent. */
  readonly bytesPerSecond?: number;
  /** The chance that a dial is refused. */
  readonly refusePpm: number;
  /** The chance that an end misses a reset, which leaves the connection half open. */
  readonly halfOpenPpm: number;
  readonly readTimeoutMs: number;
  readonly writeTimeoutMs: number;
  readonly postTimeoutMs: number;
  readonly snapshotStallMs: number;
}

export interface ClusterPlan {
  readonly heartbeatMs: number;
  readonly electionMs: number;
  readonly preVote: boolean;
  /** Members repair damaged files. */
  readonly heals?: true;
  readonly snapshotCount: number;
  /** How many applied entries stay in memory. If absent, all do. */
  readonly catchUpEntries?: number;
  /** Lets leaders send from their log files although few entries stay in memory. */
  readonly catchUpSizes?: CatchUpSizes;
  /**
   * Members sometimes send a database under an older index, as this version of Go's etcd does. With
   * 3.5, the cluster has that version too.
   */
  readonly labelsLike?: "3.5" | "3.6";
  readonly segmentBytes: number;
  readonly compactionSleepMs: number;
  /** How many records a compaction scans between pauses. Defaults to etcd's value. */
  readonly compactionBatchLimit?: number;
  /**
   * Requests that change more than `keys` keys apply in steps, `pauseMs` apart. Defaults as in production.
   */
  readonly applySteps?: { readonly keys: number; readonly pauseMs: number };
  /** The interval of lease checkpoints. If absent, there are none. */
  readonly leaseCheckpointMs?: number;
  readonly watchProgressMs: number;
  /** A token's lifetime since its last use. Present only in runs with auth. */
  readonly tokenTtlMs?: number;
  /** The chance, in percent, that a member has --quorate-early-commit. It is drawn at each start. */
  readonly earlyCommitPercent?: number;
  /** Members record the authors of changes. */
  readonly recordsAuthors?: true;
  /** Each member's clock speed, relative to simulated time. */
  readonly clockRates: readonly number[];
}

/** Chances are out of a million, for each message. */
export interface NetworkPlan {
  readonly delayUsMin: number;
  readonly delayUsMax: number;
  readonly heavyTailPpm: number;
  readonly dropPpm: number;
  readonly duplicatePpm: number;
  /** The chance that a message bypasses the streams, so that it can be reordered. */
  readonly reorderPpm: number;
}

/** A network that only delays messages, for tests that add their own faults. */
export const faultlessNetwork: NetworkPlan = {
  delayUsMin: 10,
  delayUsMax: 500,
  heavyTailPpm: 0,
  dropPpm: 0,
  duplicatePpm: 0,
  reorderPpm: 0,
};

export interface ThresholdsPlan {
  readonly sizes: ThresholdSizes;
  /** The first quota, or 0 for none. An operator raises it after each alarm. */
  readonly quotaBytes: number;
  readonly batchLimit: number;
  /** Whether small batches wait longer for their commit, as they do unless a flag sets the interval. */
  readonly delaysSmallBatches: boolean;
  /** The interval at which the system and the member drop their cached pages of the database. */
  readonly coolingMs: number;
}

export interface DiskPlan {
  readonly syncUsMin: number;
  readonly syncUsMax: number;
  /** The chance that a sync takes a hundred times as long. */
  readonly slowSyncPpm: number;
}

/** A revision counted back from the newest the client has seen; forward where negative. */
export interface Ago {
  readonly ago: number;
}

export interface PlannedCompare {
  readonly key: string;
  readonly end?: string;
  readonly target: "version" | "create" | "mod" | "value" | "lease";
  readonly result: number;
  readonly number?: number;
  readonly ago?: number;
  readonly text?: string;
}

export type AuthMethod =
  | "authEnable"
  | "authDisable"
  | "authStatus"
  | "authUserAdd"
  | "authUserDelete"
  | "authUserChangePassword"
  | "authUserGrantRole"
  | "authUserRevokeRole"
  | "authUserGet"
  | "authRoleAdd"
  | "authRoleDelete"
  | "authRoleGrantPermission"
  | "authRoleRevokePermission"
  | "authRoleGet";

/** An auth request. Each method uses only some of the fields. */
export interface PlannedAuth {
  readonly kind: "auth";
  readonly method: AuthMethod;
  readonly name?: string;
  readonly password?: string;
  readonly role?: string;
  readonly key?: string;
  readonly end?: string;
  /** A PermissionType. */
  readonly access?: 0 | 1 | 2;
}

export type PlannedAction =
  | PlannedAuth
  | {
      readonly kind: "put";
      readonly key: string;
      readonly value: string;
      readonly lease?: number;
      readonly prevKv?: boolean;
      readonly ignoreValue?: boolean;
      readonly ignoreLease?: boolean;
    }
  | {
      readonly kind: "range";
      readonly key: string;
      readonly end?: string;
      readonly revision?: Ago;
      readonly serializable?: boolean;
      readonly limit?: number;
      readonly countOnly?: boolean;
      readonly keysOnly?: boolean;
      readonly descending?: boolean;
      readonly minMod?: Ago;
      readonly maxCreate?: Ago;
    }
  | {
      readonly kind: "delete";
      readonly key: string;
      readonly end?: string;
      readonly prevKv?: boolean;
    }
  | {
      readonly kind: "txn";
      readonly compare: readonly PlannedCompare[];
      readonly success: readonly PlannedAction[];
      readonly failure: readonly PlannedAction[];
    }
  | { readonly kind: "compact"; readonly revision: Ago; readonly physical?: boolean }
  | { readonly kind: "grant"; readonly lease: number; readonly ttl: number }
  | { readonly kind: "revoke"; readonly lease: number }
  | { readonly kind: "renew"; readonly lease: number };

/** A client runs its operations in order, and none before its `atMs`. */
export interface PlannedOp {
  readonly atMs: number;
  readonly client: number;
  readonly member: number;
  /** The user, who must log in if auth is enabled. If absent, the call is anonymous. */
  readonly user?: string;
  /** Sends the client's previous token instead of the current one. */
  readonly isStale?: true;
  readonly action: PlannedAction;
}

export interface PlannedWatcher {
  readonly atMs: number;
  readonly key: string;
  readonly end?: string;
  /** If absent, the watch starts at the current revision. */
  readonly start?: Ago;
  readonly noPut?: boolean;
  readonly noDelete?: boolean;
  readonly prevKv?: boolean;
  readonly progress?: boolean;
  readonly cancelAtMs?: number;
}

/** A watching client: one stream, reopened elsewhere when its member dies. */
export interface PlannedStream {
  readonly member: number;
  readonly watchers: readonly PlannedWatcher[];
  /** It asks for progress at these times. */
  readonly progressAtMs: readonly number[];
  /** It does not read between these times. */
  readonly stalls: readonly { readonly atMs: number; readonly ms: number }[];
}

/** Crashes the process or the machine after a number of disk operations of a repair. */
export interface Interruption {
  readonly operations: number;
  readonly power: boolean;
}

/** One fault in one file. The seed chooses the place. */
export interface Damage {
  readonly kind: "damage";
  readonly member: number;
  readonly file: "log" | "database" | "other";
  readonly how:
    | "flipped bit"
    | "zeroed sector"
    | "misplaced sector"
    | "cut short"
    | "lost file"
    | "lost folder";
  readonly when: "running" | "killed" | "without power";
  /** The delay before the member restarts. */
  readonly ms: number;
  readonly interruption?: Interruption;
}

export type Fault = { readonly atMs: number } &
  /** A crash happens after `operations` more disk operations, or at once. `ms` is the restart delay. */
  (
    | {
        readonly kind: "crash";
        readonly member: number;
        readonly power: boolean;
        readonly operations?: number;
        readonly ms: number;
      }
    | { readonly kind: "stop"; readonly member: number; readonly ms: number }
    | { readonly kind: "crash all"; readonly power: boolean; readonly ms: number }
    | { readonly kind: "pause"; readonly member: number; readonly ms: number }
    | {
        readonly kind: "partition";
        readonly side: readonly number[];
        readonly oneWay: boolean;
        readonly ms: number;
        /** The partition toggles with this period. 0 keeps it constant. */
        readonly flapMs: number;
      }
    | {
        readonly kind: "isolate leader";
        readonly oneWay: boolean;
        readonly ms: number;
        /** Its connections are reset and new ones refused, as by a firewall. Otherwise it falls silent. */
        readonly rejects?: boolean;
      }
    | { readonly kind: "pause leader"; readonly ms: number }
    | {
        readonly kind: "slow link";
        readonly from: number;
        readonly to: number;
        readonly delayMs: number;
        readonly ms: number;
      }
    | { readonly kind: "reset"; readonly from: number; readonly to: number }
    | {
        readonly kind: "slow disk";
        readonly member: number;
        readonly syncMs: number;
        readonly ms: number;
      }
    | {
        readonly kind: "disk error";
        readonly member: number;
        readonly operation: "write" | "sync";
        readonly code: "EIO" | "ENOSPC";
        readonly losesPages: boolean;
        readonly ms: number;
      }
    | {
        readonly kind: "clock rate";
        readonly member: number;
        readonly rate: number;
        readonly ms: number;
      }
    | { readonly kind: "wall jump"; readonly member: number; readonly jumpMs: number }
    | {
        readonly kind: "full disk";
        readonly member: number;
        readonly freeBytes: number;
        readonly ms: number;
      }
    | Damage
    | { readonly kind: "transfer"; readonly to: number }
    | { readonly kind: "defragment"; readonly member: number }
    | { readonly kind: "learner"; readonly action: "add" | "promote" | "remove" }
  );

export interface Plan {
  readonly version: 1;
  readonly seed: number;
  readonly members: number;
  /** Faults and load end at `healAtMs`. The cluster must have recovered by `endMs`. */
  readonly healAtMs: number;
  readonly endMs: number;
  /** The features that the seed enabled, for display only. */
  readonly features: readonly string[];
  readonly cluster: ClusterPlan;
  readonly network: NetworkPlan;
  readonly disk: DiskPlan;
  /** If absent, members have the sizes of production, and no quota. */
  readonly thresholds?: ThresholdsPlan;
  /** If present, members use the real transport over byte streams. Otherwise they exchange messages. */
  readonly bytes?: BytesPlan;
  /** Clients use only single-key operations, and their history is recorded. */
  readonly isHistoryKept?: true;
  readonly ops: readonly PlannedOp[];
  readonly streams: readonly PlannedStream[];
  readonly faults: readonly Fault[];
}

/** Derives a separate seed per purpose, so that one use of randomness does not shift another. */
export function seedFor(seed: number, purpose: string): number {
  let mixed = (seed ^ 0x9e3779b9) >>> 0;
  for (const character of purpose) {
    mixed = Math.imul(mixed ^ character.charCodeAt(0), 0x85ebca6b) >>> 0;
    mixed ^= mixed >>> 13;
  }
  return Math.imul(mixed, 0xc2b2ae35) >>> 0;
}
