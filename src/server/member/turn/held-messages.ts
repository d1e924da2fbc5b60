// Holds the peers' messages that Raft cannot accept yet: proposals while there is no leader, and
// proposals or appends while this member is behind with its writes.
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
/** The approximate heap size of a message, excluding its entries. */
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

  /** There must be one, and nobody may be waiting for it to be stepped. */
  takeOldest(): Message {
    const { message, bytes } = this.#held.shift()!;
    this.#bytes -= bytes;
    return message;
  }

  /** Drops the messages held since `limitMs` or earlier. */
  expire(limitMs: number): void {
    for (const { stepped } of this.release(limitMs)) stepped?.(proposalDropped());
  }

  /** Removes and returns the messages held since `limitMs` or earlier, oldest first. */
  release(limitMs = Infinity): readonly Held[] {
    const kept = this.#held.findIndex(({ sinceMs }) => sinceMs > limitMs);
    const released = this.#held.splice(0, kept < 0 ? this.#held.length : kept);
    for (const { bytes } of released) this.#bytes -= bytes;
    assert(this.#bytes >= 0, "no more bytes are released than were held", this.#bytes);
    return released;
  }
}
