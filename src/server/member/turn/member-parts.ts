// The settings and ports that a RaftLoop is built from.
import type { Id64 } from "../../../base/index.ts";
import type { Applier, Outcome } from "../../../core/apply/index.ts";
import type { EtcdError } from "../../../core/errors/index.ts";
import type { MemoryStorage, Message, RawNode, Snapshot } from "../../../core/raft/index.ts";
import type { Clock, Failpoint, Log } from "../../../io/host/index.ts";
import type { Wal } from "../../../io/wal/index.ts";

/** What a proposer gets: the answer, or the error it was refused with. */
export type Settled = Outcome;

export interface MemberSettings {
  readonly id: Id64;
  readonly clusterId: Id64;
  readonly heartbeatMs: number;
  readonly requestTimeoutMs: number;
  readonly maxRequestBytes: number;
  readonly snapshotCatchUpEntries: number;
  readonly snapshotCount: number;
  /** --warning-apply-duration; without it nothing is too slow. */
  readonly warningApplyMs?: number | undefined;
  /** Between two steps of a large change; a simulator leaves time for others to come in. */
  readonly applyPauseMs?: number | undefined;
  /** The feature gate PriorityRequest: clients' revocations of leases do not wait behind other writes. */
  readonly prioritizesRevokes?: boolean | undefined;
}

export interface MemberParts {
  readonly settings: MemberSettings;
  readonly raft: RawNode;
  readonly storage: MemoryStorage;
  readonly wal: Wal;
  readonly applier: Applier;
  /** The last entry the state holds that raft will not give out again. */
  readonly appliedIndex: number;
  readonly clock: Clock;
  readonly log: Log;
  /** Peer messages; a member alone has none to send. */
  readonly send: (messages: readonly Message[]) => void;
  /** Whether the database is so far behind with its commits that further writes must wait. */
  readonly isBacklogged: () => boolean;
  /** The end of a turn: watches are delivered, connections write. */
  readonly endTurn: () => void;
  /** Stops the member after a disk failure or a broken invariant. */
  readonly fail: (error: Error) => void;
  readonly leaderChanged: (isLeader: boolean) => void;
  readonly failpoint?: Failpoint | undefined;
  /** While a failpoint holds the member up, it takes no turn. */
  readonly hold?: { readonly isHeld: boolean } | undefined;
  /** A write found the backend over its quota: `answer` when the alarm about it is raised. */
  readonly raiseNoSpace: (answer: () => void) => void;
  /** A leader's first entry was applied: everything before it is. */
  readonly termBegan: () => void;
  /** The error for a request that began at `sinceMs` and timed out (EtcdServer.parseProposeCtxErr). */
  readonly timeoutError: (sinceMs: number) => EtcdError;
  /** Makes a snapshot that came durable, its record in the log included. */
  readonly saveSnapshot: (snapshot: Snapshot, done: (error: Error | undefined) => void) => void;
  /** Puts the state that came with a snapshot in place of ours. */
  readonly installSnapshot: (snapshot: Snapshot) => void;
  /** The log in memory keeps the entries after this index, for the receivers of snapshots. */
  readonly logNeededAfter: () => number;
}
