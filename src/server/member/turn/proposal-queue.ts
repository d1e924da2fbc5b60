// This member's own proposals, from the call until raft takes them. They wait here while there is no
// leader, and while the member is behind with earlier writes.
import { type Entry, payloadSize } from "../../../core/raft/index.ts";
import { isAwaited, type Waiting } from "./wait.ts";

/** etcd has no such limit: there each waiting call costs a goroutine. */
const waitingProposalBytesMax = 256 * 1024 * 1024;
/** Well below what a post of another member may hold (64 MiB), and about what one append holds. */
const messageBytesMax = 1024 * 1024;

const callerOf = ({ tag }: Entry): Waiting<unknown> => tag as Waiting<unknown>;

export class ProposalQueue {
  #entries: Entry[] = [];
  #bytes = 0;
  /** The entries that wait only for a leader. They overtake the others where those must wait. */
  readonly #urgent = new Set<Entry>();

  /** Oldest first. */
  get entries(): readonly Entry[] {
    return this.#entries;
  }
  get isEmpty(): boolean {
    return this.#entries.length === 0;
  }
  get hasUrgent(): boolean {
    return this.#urgent.size > 0;
  }

  fits(bytes: number): boolean {
    return this.#bytes + bytes <= waitingProposalBytesMax;
  }

  add(entry: Entry): void {
    this.#entries.push(entry);
    this.#bytes += entry.data.length;
    if (callerOf(entry).isUrgent) this.#urgent.add(entry);
  }

  /** Adds entries that were taken before, each in its old place. */
  putBack(entries: readonly Entry[]): void {
    for (const entry of entries) this.add(entry);
    this.#entries.sort((a, b) => callerOf(a).suffix - callerOf(b).suffix);
  }

  /** Removes and returns the oldest entries: at least one, and otherwise at most `bytesMax`. */
  take(bytesMax: number): Entry[] {
    const all = this.#entries;
    let [count, bytes] = [all.length, this.#bytes];
    if (bytes > bytesMax) {
      [count, bytes] = [0, 0];
      do bytes += all[count++]!.data.length;
      while (count < all.length && bytes + all[count]!.data.length <= bytesMax);
    }
    this.#entries = count === all.length ? [] : all.slice(count);
    this.#bytes -= bytes;
    const taken = count === all.length ? all : all.slice(0, count);
    if (this.hasUrgent) for (const entry of taken) this.#urgent.delete(entry);
    return taken;
  }

  /** Removes and returns the urgent entries. */
  takeUrgent(): Entry[] {
    const taken = [...this.#urgent];
    this.#keep((entry) => !this.#urgent.has(entry));
    this.#urgent.clear();
    return taken;
  }

  /** Drops the entries whose callers have been answered, so that no leader runs them later. */
  dropSettled(): void {
    this.#keep(({ tag }) => isAwaited(tag));
    for (const entry of this.#urgent) if (!isAwaited(entry.tag)) this.#urgent.delete(entry);
  }

  #keep(isKept: (entry: Entry) => boolean): void {
    this.#entries = this.#entries.filter(isKept);
    this.#bytes = payloadSize(this.#entries);
  }
}

/** Splits proposals, in their order, into the messages that carry them to the leader. */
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
