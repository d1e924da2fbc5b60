// Counts the missed entries that a follower has accepted, but not yet applied. The leader sends them as
// fast as they are synced, which can be much faster than they are applied, as with a cold page cache.
import { encodedSize, type Message } from "../../../core/raft/index.ts";

const unappliedBytesMax = 32 * 1024 * 1024;
/** The approximate heap size of an entry, excluding its data. */
const entryBytes = 200;

export class MissedAppends {
  /** Oldest first. */
  readonly #appends: { readonly lastIndex: number; readonly bytes: number }[] = [];
  #bytes = 0;

  /** Counts an append only if it was committed without this member, so ordinary writes never wait. */
  accepted({ index, commit, entries }: Message): void {
    const lastIndex = index + entries.length;
    if (entries.length === 0 || commit < lastIndex) return;
    const bytes = encodedSize(entries) + entries.length * entryBytes;
    this.#appends.push({ lastIndex, bytes });
    this.#bytes += bytes;
  }

  /** Whether further appends must wait until more is applied. */
  isFull({
    applied,
    committed,
  }: {
    readonly applied: number;
    readonly committed: number;
  }): boolean {
    // Once nothing is left to apply, the rest are appends that Raft has rejected.
    const isOver = (lastIndex: number): boolean => lastIndex <= applied || applied >= committed;
    while (this.#appends.length > 0 && isOver(this.#appends[0]!.lastIndex))
      this.#bytes -= this.#appends.shift()!.bytes;
    return this.#bytes >= unappliedBytesMax;
  }
}
