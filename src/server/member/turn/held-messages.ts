// Messages of other members that raft cannot take yet: proposals while there is no leader, and proposals
// or appends while this member is behind with its writes.
import { assert } from "../../../base/index.ts";
import { encodedSize, type Message } from "../../../core/raft/index.ts";

/** Called when raft has accepted a message, or with the reason it has not. */
export type Stepped = (error: Error | undefined) => void;

interface Held {
  readonly message: Message;
  readonly stepped: Stepped | undefined;
  readonly sinceMs: number;
  readonly bytes: number;
}

const heldBytesMax = 64 * 1024 * 1024;
/** About what a message takes on the heap, beside its entries. */
const messageBytes = 512;

export const proposalDropped = (): Error => new Error("raft proposal dropped");

export class HeldMessages {
  #held: Held[] = [];
  #bytes = 0;

  get isEmpty(): boolean {
    return this.#held.length === 0;
  }

  /** Keeps the message. Returns false if it does not fit. */
  hold(message: Message, stepped: Stepped | undefined, nowMs: number): boolean {
    const bytes = messageBytes + encodedSize(message.entries);
    if (this.#bytes + bytes > heldBytesMax) return false;
    this.#bytes += bytes;
    this.#held.push({ message, stepped, sinceMs: nowMs, bytes });
    return true;
  }

  /** Drops the messages held since `limitMs` or earlier. */
  expire(limitMs: number): void {
    while (this.#held.length > 0 && this.#held[0]!.sinceMs <= limitMs) {
      const { stepped, bytes } = this.#held.shift()!;
      this.#bytes -= bytes;
      stepped?.(proposalDropped());
    }
    assert(this.#bytes >= 0, "no more bytes are released than were held");
  }

  /** Removes and returns all messages, oldest first. */
  release(): readonly Held[] {
    const held = this.#held;
    this.#held = [];
    this.#bytes = 0;
    return held;
  }
}
