// The settings and injected interfaces that a RaftLoop is built from.
import type { Id64 } from "../../../base/index.ts";
import type { Applier, Outcome } from "../../../core/apply/index.ts";
import type { EtcdError } from "../../../core/errors/index.ts";
import type {
  ConfState,
  MemoryStorage,
  Message,
  RawNode,
  Snapshot,
} from "../../../core/raft/index.ts";
import type { Clock, Failpoint, Log } from "../../../io/host/index.ts";
import type { Wal } from "../../../io/wal/index.ts";

/** What a proposal's callback receives: the result of applying it, or an error. */
export type Settled = Outcome;

export interface MemberSettings {
  readonly id: Id64;
  readonly heartbeatMs: number;
  readonly electionMs: number;
  readonly requestTimeoutMs: number;
  readonly maxRequestBytes: number;
  readonly snapshotCatchUpEntries: number;
  /** Applied entries beyond this size leave the memory early. Default: no limit. */
  readonly memoryBytesMax?: number | undefined;
  readonly snapshotCount: number;
  /** --warning-apply-duration. If it is undefined, slow requests are not logged. */
  readonly warningApplyMs?: number | undefined;
  /** The pause between two steps of a large change. The simulator uses it to interleave other work. */
  readonly applyPauseMs?: number | undefined;
  /** The feature gate PriorityRequest: clients' revocations of leases do not wait behind other writes. */
  readonly prioritizesRevokes?: boolean | undefined;
  /** --quorate-early-commit. */
  readonly commitsEarly?: boolean | undefined;
}

export interface RaftLoopDeps {
  readonly settings: MemberSettings;
  readonly raft: RawNode;
  readonly storage: MemoryStorage;
  readonly wal: Wal;
  readonly applier: Applier;
  /** The index after which raft hands out entries to apply. */
  readonly appliedIndex: number;
  readonly clock: Clock;
  readonly log: Log;
  /** Sends messages to peers. */
  readonly send: (messages: readonly Message[]) => void;
  /** Whether the database is so far behind with its commits that further writes must wait. */
  readonly isBacklogged: () => boolean;
  /** Called at the end of each turn, to deliver watch events and flush the connections. */
  readonly endTurn: () => void;
  /** Stops the member after a disk failure or a broken invariant. */
  readonly fail: (error: Error) => void;
  readonly leaderChanged: (isLeader: boolean) => void;
  readonly failpoint?: Failpoint | undefined;
  /** No turn runs while a failpoint is pausing the member. */
  readonly hold?: { readonly isHeld: boolean } | undefined;
  /** Raises NOSPACE for a write that exceeded the quota, and then calls `answer`. */
  readonly raiseNoSpace: (answer: () => void) => void;
  /** Called when a leader's first entry, and so every earlier one, has been applied. */
  readonly termBegan: () => void;
  /** The error for a request that began at `sinceMs` and timed out (EtcdServer.parseProposeCtxErr). */
  readonly timeoutError: (sinceMs: number) => EtcdError;
  /** Makes a received snapshot durable, including its record in the log. */
  readonly saveSnapshot: (snapshot: Snapshot, done: (error: Error | undefined) => void) => void;
  /** Replaces the member's state by that of a received snapshot. Returns that state's configuration. */
  readonly installSnapshot: (snapshot: Snapshot) => ConfState;
  /**
   * Returns the index after which entries must stay in memory, for members that are receiving a
   * snapshot.
   */
  readonly logNeededAfter: () => number;
  /** Returns the index up to which entries may leave the memory early. Default: none may. */
  readonly releasableIndex?: () => number;
}
