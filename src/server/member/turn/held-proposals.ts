// Proposals on their way to the leader: which are taken at all, how many go in one message, and those of
// other members that wait here while this one knows no leader, as etcd's Step has them wait.
import { assert } from "../../../base/index.ts";
import type { InternalRaftRequestRequestCase } from "../../../core/proto/index.ts";
import { encodedSize, type Entry, type Message } from "../../../core/raft/index.ts";

// How far a member may be behind its own commit index and still take proposals (etcdserver's
// exceedsRequestLimit).
const applyGapMax = 5000;

/** Leases that end make an overloaded cluster's work less: a feature gate lets them go twice as far. */
export function exceedsApplyGap(
  gap: number,
  kind: InternalRaftRequestRequestCase,
  prioritizesRevokes: boolean | undefined,
): boolean {
  if (gap <= applyGapMax) return false;
  return !(prioritizesRevokes === true && kind === "leaseRevoke" && gap <= 2 * applyGapMax);
}

// Well below what a post of another member may hold (64 MiB), and about what one append holds.
const messageBytesMax = 1024 * 1024;

/** Parts a turn's proposals, in their order, so that no message grows beyond all bounds. */
export function forwardable(entries: Entry[]): Entry[][] {
  const parts: Entry[][] = [];
  let part: Entry[] = [];
  let bytes = 0;
  for (const entry of entries) {
    if (part.length > 0 && bytes + entry.data.length > messageBytesMax) {
      parts.push(part);
      part = [];
      bytes = 0;
    }
    part.push(entry);
    bytes += entry.data.length;
  }
  if (part.length > 0) parts.push(part);
  return parts;
}

/** Called when raft has accepted a message, or with the reason it has not. */
export type Stepped = (error: Error | undefined) => void;

interface Held {
  readonly message: Message;
  readonly stepped: Stepped | undefined;
  readonly sinceMs: number;
  readonly bytes: number;
}

const heldBytesMax = 64 * 1024 * 1024;
const dropped = "raft proposal dropped";

export class HeldProposals {
  #held: Held[] = [];
  #bytes = 0;

  /** Keeps the message; one that does not fit is refused at once. */
  hold(message: Message, stepped: Stepped | undefined, nowMs: number): void {
    const bytes = encodedSize(message.entries);
    if (this.#bytes + bytes > heldBytesMax) {
      stepped?.(new Error(dropped));
      return;
    }
    this.#bytes += bytes;
    this.#held.push({ message, stepped, sinceMs: nowMs, bytes });
  }

  /** Refuses proposals held since `limitMs` or earlier. Their callers have already timed out. */
  expire(limitMs: number): void {
    while (this.#held.length > 0 && this.#held[0]!.sinceMs <= limitMs) {
      const { stepped, bytes } = this.#held.shift()!;
      this.#bytes -= bytes;
      stepped?.(new Error(dropped));
    }
    assert(this.#bytes >= 0, "no more is let go than was held");
  }

  /** Hands out everything, in the order it came. */
  release(): readonly Held[] {
    const held = this.#held;
    this.#held = [];
    this.#bytes = 0;
    return held;
  }
}
