// The leader's replication state and flow control for one follower.
import { assert, type Id64, InvariantError, unreachable } from "../../../base/index.ts";
import type { Inflights } from "./inflights.ts";

/**
 * How the leader replicates to a follower (tracker/state.go):
 * - "probe": the end of its log is unknown, so it gets at most one append per heartbeat.
 * - "replicate": appends are sent optimistically, up to the in-flight limit.
 * - "snapshot": the entries it needs are compacted, so appends wait for a snapshot to arrive.
 */
export type ProgressState = "probe" | "replicate" | "snapshot";

/** The leader's view of one follower. The leader also keeps one for itself. */
export class Progress {
  readonly id: Id64;
  /** The follower's log equals the leader's up to here. Invariant: match < next. */
  match = 0;
  /** The next entry to send; those between match and next are in flight. */
  next: number;
  state: ProgressState = "probe";
  /** In state "snapshot", the index of the snapshot sent, which is `next` - 1. Otherwise zero. */
  pendingSnapshot = 0;
  /** Whether the follower has responded since the last quorum check. */
  recentActive = false;
  /** Set while no append may be sent until the follower responds to a heartbeat. */
  appendPaused = false;
  isLearner: boolean;
  readonly inflights: Inflights;
  /** The highest commit index sent to the follower. It is lowered when `next` moves back. */
  #sentCommit = 0;

  constructor(id: Id64, next: number, inflights: Inflights, isLearner: boolean) {
    this.id = id;
    this.next = next;
    this.inflights = inflights;
    this.isLearner = isLearner;
  }

  /** A copy whose role may change without touching this one; the window is shared. */
  clone(): Progress {
    const copy = new Progress(this.id, this.next, this.inflights, this.isLearner);
    copy.match = this.match;
    copy.state = this.state;
    copy.pendingSnapshot = this.pendingSnapshot;
    copy.recentActive = this.recentActive;
    copy.appendPaused = this.appendPaused;
    copy.#sentCommit = this.#sentCommit;
    return copy;
  }

  /** Resets everything except the learner flag for a new term, and starts probing. */
  restart(match: number, next: number): void {
    this.match = match;
    this.next = next;
    this.recentActive = false;
    this.#sentCommit = 0;
    this.#enter("probe");
    this.#check();
  }

  becomeProbe(): void {
    // A delivered snapshot brings the follower to its index, even if the acknowledgement is lost.
    const from =
      this.state === "snapshot" ? Math.max(this.match, this.pendingSnapshot) : this.match;
    this.#enter("probe");
    this.next = from + 1;
    this.#sentCommit = Math.min(this.#sentCommit, this.next - 1);
    this.#check();
  }

  becomeReplicate(): void {
    this.#enter("replicate");
    this.next = this.match + 1;
  }

  becomeSnapshot(index: number): void {
    this.#enter("snapshot");
    this.pendingSnapshot = index;
    this.next = index + 1;
    this.#sentCommit = index;
    this.#check();
  }

  /** Records that an append with `count` entries and `bytes` of payload was sent. */
  sentEntries(count: number, bytes: number): void {
    switch (this.state) {
      case "replicate":
        if (count > 0) {
          this.next += count;
          this.inflights.add(this.next - 1, bytes);
        }
        // Once the window is full, this message acts as a probe and sending pauses.
        this.appendPaused = this.inflights.isFull();
        break;
      case "probe":
        if (count > 0) this.appendPaused = true;
        break;
      case "snapshot":
        throw new InvariantError("nothing is appended to a follower that waits for a snapshot");
      default:
        unreachable(this.state);
    }
  }

  sentCommit(commit: number): void {
    this.#sentCommit = commit;
  }

  /** Whether telling the follower `commit` now could move its commit index. */
  canBumpCommit(commit: number): boolean {
    return commit > this.#sentCommit && this.#sentCommit < this.next - 1;
  }

  /** Records an acknowledgement up to `index`. Returns false if it is stale. */
  maybeUpdate(index: number): boolean {
    if (index <= this.match) return false;
    this.match = index;
    this.next = Math.max(this.next, index + 1);
    this.appendPaused = false;
    return true;
  }

  /**
   * Lowers `next` after the follower rejected the append following index `rejected`. The logs may
   * match at `hint`. Returns false if the rejection is stale.
   */
  maybeDecrease(rejected: number, hint: number): boolean {
    if (this.state === "replicate") {
      if (rejected <= this.match) return false;
      this.next = this.match + 1;
    } else {
      // Probes are sent one at a time, so a current rejection names the entry before `next`.
      if (this.next - 1 !== rejected) return false;
      this.next = Math.max(Math.min(rejected, hint + 1), this.match + 1);
      this.appendPaused = false;
    }
    this.#sentCommit = Math.min(this.#sentCommit, this.next - 1);
    this.#check();
    return true;
  }

  isPaused(): boolean {
    return this.state === "snapshot" || this.appendPaused;
  }

  #enter(state: ProgressState): void {
    this.appendPaused = false;
    this.pendingSnapshot = 0;
    this.state = state;
    this.inflights.clear();
  }

  #check(): void {
    assert(this.match >= 0, "a match index is never negative", this.match);
    assert(
      this.match < this.next,
      "a follower is never sent what it already has",
      this.match,
      this.next,
    );
  }
}
