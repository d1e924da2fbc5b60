// An overdraft lets a waiting call receive its message although the memory budget has no room for it.
// Without overdrafts, two half-sent uploads could each wait for the other's memory for ever, and a message
// that is longer than the budget would never pass. Three rules bound the memory that this costs:
//
// 1. Only one call overdraws at a time. The grants rotate between the call that has waited longest, the
//    newest call, and the call with the shortest message.
// 2. A call that is found waiting for its client is slow. It keeps its overdraft, but another call may get
//    one too, so a slow client does not hold up the others. If the slow clients' remaining bytes would use
//    up the budget, a further overdraft is given only when all of them have stopped sending.
// 3. Once 16 slow calls have overdrafts, only a call that began after all of them gets another. At 32, no
//    call gets one.
import type { Holder } from "./holder.ts";

/** An upload that overdraws is charged only as it arrives, so their number needs a limit. */
const slowCallsMax = 16;
/** A client that has moved nothing for this many checks has stopped. */
const stoppedChecks = 2;

interface Overdraft {
  /** What its call holds when the whole message is there. */
  readonly wholeBytes: number;
  /** Its call has given back all that it held. That may be only the moment between request and answer. */
  isSpent: boolean;
  /** A check has found it waiting for its client. */
  isSlow: boolean;
}

export class Overdrafts {
  readonly #open = new Map<Holder, Overdraft>();
  #grants = 0;

  /** Whether any message fits for this holder. */
  covers(holder: Holder): boolean {
    return this.#open.get(holder)?.isSpent === false;
  }

  /** The holder has given back all that it held. */
  spend(holder: Holder): void {
    const overdraft = this.#open.get(holder);
    if (overdraft !== undefined) overdraft.isSpent = true;
  }

  /** Gives an overdraft to one of the waiters, which come oldest first, if the rules allow it. */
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
    const next =
      isCrowded || rotation === 1 ? newestOf(waiters) : rotation === 0 ? oldest! : shortest;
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

  /** What the clients that have not stopped will still send. */
  #comingBytes(): number {
    let bytes = 0;
    for (const [holder, { wholeBytes, isSpent }] of this.#open) {
      if (!isSpent && holder.idleChecks < stoppedChecks)
        bytes += Math.max(0, wholeBytes - holder.bytes);
    }
    return bytes;
  }

  /** Follows each check of the holders. */
  check(): void {
    for (const [holder, overdraft] of this.#open) {
      overdraft.isSlow ||= holder.progress !== undefined;
      if (holder.bytes === 0) this.#open.delete(holder);
    }
  }
}

const newestOf = <Waiter extends { readonly holder: Holder }>(waiters: Iterable<Waiter>): Waiter =>
  [...waiters].reduce((a, b) => (a.holder.serial > b.holder.serial ? a : b));
