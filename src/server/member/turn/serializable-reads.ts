// Serializable reads. A client may ask a follower for a write the leader just answered. So a follower
// first takes a turn, and then waits a moment for its disk if it knows of commits that it has not applied.
import type { Cancel, Clock } from "../../../io/host/index.ts";
import type { RaftLoopDeps } from "./raft-loop-deps.ts";

interface Loop {
  readonly isLeader: boolean;
  readonly isStopped: boolean;
  readonly committedIndex: number;
  readonly appliedIndex: number;
  wake(): void;
}

type Deps = Pick<RaftLoopDeps, "hold"> & { readonly clock: Pick<Clock, "after"> };

/** Reads that wait until `index` is applied. */
interface Batch {
  readonly index: number;
  readonly reads: readonly (() => void)[];
  readonly cancelTimeout: Cancel;
}

/** etcd's guide asks for a disk that syncs within this time in 99 cases of 100. */
const catchUpMsMax = 10;

export class SerializableReads {
  readonly #loop: Loop;
  readonly #deps: Deps;
  /** Reads that came since the last turn. */
  #arrived: (() => void)[] = [];
  /** Oldest first. */
  readonly #batches: Batch[] = [];
  /** Set after a wait has timed out. No read waits again until the member has caught up. */
  #isLagging = false;

  constructor(loop: Loop, deps: Deps) {
    this.#loop = loop;
    this.#deps = deps;
  }

  /** Whether `read` calls back synchronously. */
  get #isImmediate(): boolean {
    const { isLeader, isStopped } = this.#loop;
    return isLeader || isStopped || this.#deps.hold?.isHeld === true;
  }

  read(done: () => void): void {
    if (this.#isImmediate) return done();
    this.#arrived.push(done);
    this.#loop.wake();
  }

  /** Called at the end of each turn. */
  settle(): void {
    const { appliedIndex, committedIndex: index, isStopped } = this.#loop;
    if (appliedIndex >= index) this.#isLagging = false;
    const readable = isStopped || this.#isLagging ? Infinity : appliedIndex;
    this.#release(readable);
    const reads = this.#arrived;
    if (reads.length === 0) return;
    this.#arrived = [];
    if (index <= readable) {
      for (const done of reads) done();
      return;
    }
    const cancelTimeout = this.#deps.clock.after(catchUpMsMax, () => {
      this.#isLagging = true;
      this.#release(Infinity);
    });
    this.#batches.push({ index, reads, cancelTimeout });
  }

  #release(upTo: number): void {
    while (this.#batches.length > 0 && this.#batches[0]!.index <= upTo) {
      const { reads, cancelTimeout } = this.#batches.shift()!;
      cancelTimeout();
      for (const done of reads) done();
    }
  }
}
