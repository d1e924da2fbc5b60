// Serializable reads. A commit notice and a read of that write may arrive together. A follower
// therefore answers at the end of its next turn, after it has processed its inbox.

import type { MemberParts } from "./member-parts.ts";

interface Loop {
  readonly isLeader: boolean;
  readonly isStopped: boolean;
  wake(): void;
}

export class CurrentReads {
  readonly #member: Loop;
  readonly #hold: MemberParts["hold"];
  #waiting: (() => void)[] = [];

  constructor(member: Loop, hold: MemberParts["hold"]) {
    this.#member = member;
    this.#hold = hold;
  }

  /** Whether `read` calls back at once: then a request may be looked at where it lies. */
  get isNow(): boolean {
    const { isLeader, isStopped } = this.#member;
    return isLeader || isStopped || this.#hold?.isHeld === true;
  }

  read(done: () => void): void {
    if (this.isNow) return done();
    this.#waiting.push(done);
    this.#member.wake();
  }

  /** Everything that has come is looked at. */
  settle(): void {
    if (this.#waiting.length === 0) return;
    const waiting = this.#waiting;
    this.#waiting = [];
    for (const done of waiting) done();
  }
}
