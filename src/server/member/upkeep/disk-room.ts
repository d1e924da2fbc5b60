// Decides what a member with a full disk does. etcd's exits at once. Ours exits after some seconds if
// the others form a quorum, because they serve its clients better. Otherwise it stays: NOSPACE then
// blocks writes on all members, and reads are still answered.
import type { Id64 } from "../../../base/index.ts";
import { AlarmType } from "../../../core/proto/index.ts";
import type { MemberState } from "../member-state.ts";
import type { ServerParts } from "../server-parts.ts";

type Place = Pick<
  MemberState,
  "memberId" | "cluster" | "alarms" | "backend" | "clock" | "member"
> & {
  readonly raft: Pick<MemberState["raft"], "basicStatus">;
  readonly peers: Pick<NonNullable<MemberState["peers"]>, "isConnectedSince"> | undefined;
};

/** Time for space to be freed, by log rotation or by an operator. */
const patienceMs = 10_000;
/** Members end in turns: on disks that fill together the last ones see that they are needed. */
const turnMs = 1000;
/** Time for broken connections to return and for peers to report their commit index. */
const graceMs = 2000;

export class DiskRoom {
  readonly #place: Place;
  readonly #parts: Pick<ServerParts, "booted" | "fail">;
  #fullSinceMs: number | undefined;

  constructor(place: Place, parts: Pick<ServerParts, "booted" | "fail">) {
    this.#place = place;
    this.#parts = parts;
  }

  /** A full log blocks this member even if no local client writes. */
  look(): void {
    if (this.#parts.booted.wal.isFull) this.refusesWrites();
  }

  /** Whether to refuse writes for lack of space. Stops the member if the others form a quorum. */
  refusesWrites(): boolean {
    const { cluster, memberId, alarms, clock, backend, member } = this.#place;
    const { booted, fail } = this.#parts;
    if (!booted.wal.isFull && backend.isDiskFull?.() !== true) {
      this.#fullSinceMs = undefined;
      return false;
    }
    const members = cluster.members();
    if (members.length <= 1 || alarms.isRaised(AlarmType.NOSPACE)) return true;
    // Without a leader nothing is written, and a freshly started member has no connections yet.
    if (member.lead === 0n) {
      this.#fullSinceMs = undefined;
      return false;
    }
    const nowMs = clock.nowMs();
    this.#fullSinceMs ??= nowMs;
    const waitedMs = nowMs - this.#fullSinceMs;
    if (!this.#othersAreEnough(nowMs)) return waitedMs >= graceMs;
    const turn = members.filter(({ id }) => id < memberId).length;
    if (waitedMs >= patienceMs + turn * turnMs) {
      fail(new Error("no space left on device; the other members go on without this one"));
    }
    return false;
  }

  #othersAreEnough(nowMs: number): boolean {
    const { cluster, memberId, peers, raft } = this.#place;
    const { hardState, applied } = raft.basicStatus();
    // What they commit while this member cannot write it, they commit without it.
    if (this.#parts.booted.wal.isFull && hardState.commit <= applied) return false;
    const voters = cluster.members().filter(({ isLearner }) => !isLearner);
    const isThere = (id: Id64): boolean =>
      id !== memberId && peers?.isConnectedSince(id, nowMs) === true;
    return voters.filter(({ id }) => isThere(id)).length > voters.length / 2;
  }
}
