// An overdraft lets a waiting call receive its message although the memory budget has no room for it.
// Without overdrafts, two half-sent uploads could each wait for the other's memory for ever, and a message
// that is longer than the budget would never pass. Three rules bound the memory that this costs:
//
// 1. Only one call overdraws at a time. The grants rotate between the call that has waited longest, the
//    newest call, and the call with the shortest message. Each choice covers a weakness of the others. The
//    oldest keeps a long message from starving, but after a flood of half-sent uploads it is one of them.
//    The newest serves clients that came after the flood. The shortest serves a small put in the middle of it.
// 2. A call that is found waiting for its client is slow. It keeps its overdraft, but another call may get
//    one too, so a slow client does not hold up the others. If the slow clients' remaining bytes would use
//    up the budget, a further overdraft is given only when all of them have stopped sending.
// 3. Once 16 slow calls have overdrafts, only a call that began after all of them gets another. At 32, no
//    call gets one.
import type { Holder } from "./holder.ts";

/**
 * The limit of rule 3. An upload is charged only as its bytes arrive, so the budget alone would not
 * limit the number of overdrafts.
 */
const slowCallsMax = 16;
/** A client that has neither sent nor read for this many checks counts as stopped. */
const stoppedChecks = 2;

interface Overdraft {
  /** The bytes that the call will hold once the whole message has arrived. */
  readonly wholeBytes: number;
  /**
   * True once the call has released all its memory. It may not have finished: a call also holds
   * nothing for a moment between its request and its response.
   */
  isSpent: boolean;
  /** True once a check has found the call waiting for its client (rule 2). */
  isSlow: boolean;
}

export class Overdrafts {
  readonly #open = new Map<Holder, Overdraft>();
  #grants = 0;

  /** Returns true if the holder has an unspent overdraft, which admits a message of any length. */
  covers(holder: Holder): boolean {
    return this.#open.get(holder)?.isSpent === false;
  }

  /** Records that the holder has released all its memory. */
  spend(holder: Holder): void {
    const overdraft = this.#open.get(holder);
    if (overdraft !== undefined) overdraft.isSpent = true;
  }

  /**
   * Grants an overdraft to one of `waiters`, if the rules allow it. They must be ordered oldest
   * first.
   */
  grant<Waiter extends { readonly holder: Holder; readonly bytes: number }>(
    waiters: ReadonlySet<Waiter>,
    { freeBytes, shortest }: { readonly freeBytes: number; readonly shortest: Waiter },
  ): Waiter | undefined {
    const open = this.#open;
    const isFull = this.#comingBytes() >= freeBytes;
    for (const [holder, { isSpent, isSlow }] of open) {
      if (isSpent && holder.bytes === 0) open.delete(holder);
      else if (!isSlow || (isFull && holder.idleChecks < stoppedChecks)) return undefined;
    }
    if (open.size >= 2 * slowCallsMax) return undefined;
    const isCrowded = open.size >= slowCallsMax;
    const [oldest] = waiters;
    const rotation = this.#grants % 3;
    let next = rotation === 0 ? oldest! : shortest;
    if (isCrowded || rotation === 1) next = newestOf(waiters);
    if (isCrowded && [...open.keys()].some(({ serial }) => serial >= next.holder.serial))
      return undefined;
    this.#grants++;
    open.set(next.holder, {
      wholeBytes: next.holder.bytes + next.bytes,
      isSpent: false,
      isSlow: false,
    });
    return next;
  }

  /** Returns the bytes still expected under open overdrafts, ignoring clients that have stopped. */
  #comingBytes(): number {
    let bytes = 0;
    for (const [holder, { wholeBytes, isSpent }] of this.#open) {
      if (!isSpent && holder.idleChecks < stoppedChecks)
        bytes += Math.max(0, wholeBytes - holder.bytes);
    }
    return bytes;
  }

  /**
   * Called after each check for stalls. Marks slow calls, and closes the overdrafts of empty
   * holders.
   */
  check(): void {
    for (const [holder, overdraft] of this.#open) {
      overdraft.isSlow ||= holder.progress !== undefined;
      if (holder.bytes === 0) this.#open.delete(holder);
    }
  }
}

const newestOf = <Waiter extends { readonly holder: Holder }>(waiters: Iterable<Waiter>): Waiter =>
  [...waiters].reduce((a, b) => (a.holder.serial > b.holder.serial ? a : b));
