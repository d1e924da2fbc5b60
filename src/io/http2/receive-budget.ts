// Limits the incomplete messages of all connections together.
//
// - `granted` is window promised to messages past their first one. Connections queue for it, one
//   message at a time. The queue prefers the fewest slow messages, then the fewest held bytes, then the
//   longest wait. Every other grant ignores held bytes, or busy connections would starve.
// - While any wait, a granted message is slow after `silentTicksMax` silent seconds, or after
//   `grantTimeoutMs` plus its transfer time at `slowestBytesPerMs`. It then counts as `overdue`
//   instead, and is refused only if that would exceed `overdueBytesMax`.
// - `ungranted` is data within first windows. Above `scarceBytes`, each connection is limited to
//   `scarceHeldBytes` and `scarceWindowBytes`. Above `ungrantedBytesMax`, the largest holder loses its
//   newest messages, down to `sparedBytes`. That protects a thousand clients that each begin one large
//   message. Above `ungrantedBytesHardMax`, nothing is spared.
import { assert } from "../../base/index.ts";

export interface BudgetLimits {
  readonly grantedBytesMax: number;
  readonly grantTimeoutMs: number;
  readonly slowestBytesPerMs: number;
  readonly silentTicksMax: number;
  readonly overdueBytesMax: number;
  readonly scarceBytes: number;
  readonly scarceWindowBytes: number;
  readonly scarceHeldBytes: number;
  readonly ungrantedBytesMax: number;
  readonly ungrantedBytesHardMax: number;
  readonly sparedBytes: number;
  /** Budget for oversized header blocks, which must be read to keep the HPACK tables in step. */
  readonly longHeadBytesMax: number;
}

const KiB = 1024;
const MiB = 1024 * KiB;
export const defaultBudgetLimits: BudgetLimits = {
  grantedBytesMax: 8 * MiB,
  grantTimeoutMs: 10_000,
  slowestBytesPerMs: 256,
  silentTicksMax: 2,
  overdueBytesMax: 32 * MiB,
  scarceBytes: 4 * MiB,
  scarceWindowBytes: 128 * KiB,
  scarceHeldBytes: 256 * KiB,
  ungrantedBytesMax: 96 * MiB,
  ungrantedBytesHardMax: 160 * MiB,
  sparedBytes: 128 * KiB,
  longHeadBytesMax: 16 * MiB,
};
/** Growth before scanning all connections again, after a scan that freed nothing. */
const rescanBytes = MiB;

/** What the budget needs from a connection's receive windows. */
export interface BudgetUser {
  /** Buffered bytes of messages that have no grant. */
  readonly ungranted: number;
  /** How many of its granted messages were slow. */
  readonly slowMessages: number;
  /** Refuses its newest messages until `ungranted` is at most `ungrantedBytesMax`. */
  giveUp(ungrantedBytesMax: number): void;
  /** Called when this connection may be next for a grant. */
  grantNext(): void;
}

export class ReceiveBudget {
  readonly limits: BudgetLimits;
  readonly #users = new Set<BudgetUser>();
  readonly #queue = new Set<BudgetUser>();
  #isShort = false;
  #prefersSmall = true;
  #scanAboveBytes: number;
  granted = 0;
  overdue = 0;
  ungranted = 0;
  /** Bytes of oversized header blocks. The header readers maintain it. */
  longHeads = 0;
  /** While this returns true, nothing is granted. `resume` must follow. */
  isPaused: () => boolean = () => false;

  constructor(limits: BudgetLimits = defaultBudgetLimits) {
    this.limits = limits;
    this.#scanAboveBytes = limits.ungrantedBytesMax;
  }

  join(user: BudgetUser): void {
    this.#users.add(user);
  }

  leave(user: BudgetUser): void {
    assert(user.ungranted === 0, "a connection without streams holds nothing of theirs");
    this.#users.delete(user);
    this.#queue.delete(user);
    this.#serve();
  }

  /** Whether every connection is held to `scarceHeldBytes`. */
  get isScarce(): boolean {
    return this.ungranted >= this.limits.scarceBytes;
  }

  /** Whether any connection waits for a grant. */
  get isAwaited(): boolean {
    return this.#queue.size > 0;
  }

  /** Grants `bytes` for a message of this connection, or queues the connection. */
  grant(user: BudgetUser, bytes: number): boolean {
    const fits = this.granted === 0 || this.granted + bytes <= this.limits.grantedBytesMax;
    this.#queue.add(user);
    this.#isShort = !fits || this.isPaused() || this.#first() !== user;
    if (this.#isShort) return false;
    this.#queue.delete(user);
    this.#prefersSmall = !this.isAwaited || !this.#prefersSmall;
    this.granted += bytes;
    return true;
  }

  /** Removes a connection from the queue. */
  withdraw(user: BudgetUser): void {
    this.#queue.delete(user);
  }

  giveBack(bytes: number): void {
    this.granted -= bytes;
    assert(this.granted >= 0, "no more is given back than was granted");
    if (bytes > 0) this.#serve();
  }

  /** Grants what waited during a pause. */
  resume(): void {
    this.#serve();
  }

  /** Frees a slow message's grant for others. Returns false if too many are slow already. */
  moveToOverdue(bytes: number): boolean {
    if (this.overdue + bytes > this.limits.overdueBytesMax) return false;
    this.overdue += bytes;
    this.giveBack(bytes);
    return true;
  }

  addUngranted(bytes: number): void {
    this.ungranted += bytes;
  }

  /** Ends messages of the largest holder if the total is over the limit. */
  relieve(): void {
    const { ungrantedBytesMax, ungrantedBytesHardMax, sparedBytes } = this.limits;
    if (this.ungranted <= ungrantedBytesMax) this.#scanAboveBytes = ungrantedBytesMax;
    while (this.ungranted > this.#scanAboveBytes) {
      const worst = this.#worst();
      const kept = this.ungranted > ungrantedBytesHardMax ? 0 : sparedBytes;
      if (worst === undefined || worst.ungranted <= kept) {
        this.#scanAboveBytes = this.ungranted + rescanBytes;
        return;
      }
      const { ungranted } = worst;
      worst.giveUp(Math.max(kept, ungranted - (this.ungranted - ungrantedBytesMax)));
      // Complete messages that wait for their handler cannot be dropped.
      if (worst.ungranted === ungranted) this.#scanAboveBytes = this.ungranted + rescanBytes;
    }
  }

  #serve(): void {
    for (let user = this.#first(); user !== undefined; user = this.#first()) {
      this.#isShort = false;
      user.grantNext();
      if (this.#isShort && this.#first() === user) return;
      // The connection's own limit blocks it. It asks again when that changes.
      if (!this.#isShort) this.#queue.delete(user);
    }
  }

  /** Returns the connection that is next for a grant. */
  #first(): BudgetUser | undefined {
    let first: BudgetUser | undefined;
    for (const user of this.#queue) {
      if (first === undefined || user.slowMessages < first.slowMessages) first = user;
      else if (
        this.#prefersSmall &&
        user.slowMessages === first.slowMessages &&
        user.ungranted < first.ungranted
      )
        first = user;
    }
    return first;
  }

  #worst(): BudgetUser | undefined {
    let worst: BudgetUser | undefined;
    for (const user of this.#users) {
      if (user.ungranted > (worst?.ungranted ?? 0)) worst = user;
    }
    return worst;
  }
}
