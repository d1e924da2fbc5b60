// Delays a follower's serializable reads until the end of its next turn.
//
// A client may read from a follower right after the leader has acknowledged its write. By then, the
// commit has usually reached the follower's socket, but has not been applied. Running a turn first
// lets the read see it.
import type { RaftLoopDeps } from "./raft-loop-deps.ts";

interface Loop {
  readonly isLeader: boolean;
  readonly isStopped: boolean;
  wake(): void;
}

type Deps = Pick<RaftLoopDeps, "hold">;

export class SerializableReads {
  readonly #loop: Loop;
  readonly #deps: Deps;
  /** Reads that came since the last turn. */
  #arrived: (() => void)[] = [];

  constructor(loop: Loop, deps: Deps) {
    this.#loop = loop;
    this.#deps = deps;
  }

  read(done: () => void): void {
    const { isLeader, isStopped } = this.#loop;
    if (isLeader || isStopped || this.#deps.hold?.isHeld === true) return done();
    this.#arrived.push(done);
    this.#loop.wake();
  }

  /** Called at the end of each turn. */
  settle(): void {
    const reads = this.#arrived;
    if (reads.length === 0) return;
    this.#arrived = [];
    for (const done of reads) done();
  }
}
