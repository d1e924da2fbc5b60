// Decides what a member does when its disk is full. etcd exits immediately. We exit after a few
// seconds if the other members form a quorum, because they can serve our clients better. Otherwise
// the member keeps running: NOSPACE then blocks writes on all members, and reads are still served.
import type { Id64 } from "../../../base/index.ts";
import { AlarmType } from "../../../core/proto/index.ts";
import type { MemberState } from "../member-state.ts";
import type { MemberDeps } from "../member-deps.ts";

type FullDiskDeps = Pick<
  MemberState,
  "memberId" | "cluster" | "alarms" | "backend" | "clock" | "loop"
> & {
  readonly raft: Pick<MemberState["raft"], "basicStatus">;
  readonly peers: Pick<NonNullable<MemberState["peers"]>, "isConnectedSince"> | undefined;
};

/** Time for space to be freed, by log rotation or by an operator. */
const exitDelayMs = 10_000;
/**
 * Members exit this far apart. If their disks fill together, the last ones then see that they are
 * needed for the quorum.
 */
const rankDelayMs = 1000;
/** Time for broken connections to return and for peers to report their commit index. */
const graceMs = 2000;

export class FullDiskPolicy {
  readonly #deps: FullDiskDeps;
  readonly #host: Pick<MemberDeps, "booted" | "fail">;
  #fullSinceMs: number | undefined;

  constructor(deps: FullDiskDeps, host: Pick<MemberDeps, "booted" | "fail">) {
    this.#deps = deps;
    this.#host = host;
  }

  /** Whether to refuse writes for lack of space. */
  refusesWrites(): boolean {
    if (!this.#isFull()) return false;
    if (this.#hasNoWritablePeer()) return true;
    const nowMs = this.#deps.clock.nowMs();
    const waitedMs = nowMs - (this.#fullSinceMs ?? nowMs);
    return waitedMs >= graceMs && !this.#othersAreEnough(nowMs);
  }

  /**
   * Tracks how long the disk has been full, and stops the member if the others can continue without
   * it. Must be called in each turn. If only the database's disk is full, the member stops only
   * while it is receiving writes.
   */
  poll({ hasWrites }: { readonly hasWrites: boolean }): void {
    const { cluster, memberId, clock, loop } = this.#deps;
    const isBlocked = hasWrites || this.#host.booted.wal.isFull;
    if (!isBlocked && this.#fullSinceMs === undefined) return;
    // Without a leader nothing is written, and a freshly started member has no connections yet.
    if (!this.#isFull() || loop.lead === 0n) {
      this.#fullSinceMs = undefined;
      return;
    }
    if (!isBlocked || this.#hasNoWritablePeer()) return;
    const nowMs = clock.nowMs();
    this.#fullSinceMs ??= nowMs;
    const rank = cluster.members().filter(({ id }) => id < memberId).length;
    if (nowMs - this.#fullSinceMs < exitDelayMs + rank * rankDelayMs) return;
    if (!this.#othersAreEnough(nowMs)) return;
    this.#host.fail(
      new Error("no space left on device; the other members continue without this one"),
    );
  }

  #isFull(): boolean {
    return this.#host.booted.wal.isFull || this.#deps.backend.isDiskFull?.() === true;
  }

  /** Whether no other member could take the writes either. */
  #hasNoWritablePeer(): boolean {
    const { cluster, alarms } = this.#deps;
    return cluster.members().length <= 1 || alarms.isRaised(AlarmType.NOSPACE);
  }

  #othersAreEnough(nowMs: number): boolean {
    const { cluster, memberId, peers, raft } = this.#deps;
    const { hardState, applied } = raft.basicStatus();
    // With a full log, only a commit that we have not applied proves that the others can do without us.
    if (this.#host.booted.wal.isFull && hardState.commit <= applied) return false;
    const voters = cluster.members().filter(({ isLearner }) => !isLearner);
    const isConnected = (id: Id64): boolean =>
      id !== memberId && peers?.isConnectedSince(id, nowMs) === true;
    return voters.filter(({ id }) => isConnected(id)).length > voters.length / 2;
  }
}
