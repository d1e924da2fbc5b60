// The log entries and the snapshot that are not yet known to be on disk.
import { assert } from "../../../base/index.ts";
import { type Entry, type Snapshot, snapshotIndex, snapshotTerm } from "../messages.ts";
import { EntryRun } from "./entry-run.ts";
import { noLimit } from "./entry-size.ts";

export class Unstable {
  /** A received snapshot, which replaces the log before `offset`. */
  #snapshot: Snapshot | undefined;
  #snapshotInProgress = false;
  readonly #entries: EntryRun;
  /** The entries before this index are being written. Invariant: offset <= inProgress <= next. */
  #inProgress: number;

  /** `next` is the index the first unstable entry will have. */
  constructor(next: number) {
    this.#entries = new EntryRun(next);
    this.#inProgress = next;
  }

  /** The index of the first unstable entry, whether it exists yet or not. */
  get offset(): number {
    return this.#entries.first;
  }

  get isEmpty(): boolean {
    return this.#entries.isEmpty;
  }

  /** The snapshot received, being written or not. */
  get snapshot(): Snapshot | undefined {
    return this.#snapshot;
  }

  /** The snapshot, unless it is already being written. */
  get nextSnapshot(): Snapshot | undefined {
    return this.#snapshotInProgress ? undefined : this.#snapshot;
  }

  get hasNextEntries(): boolean {
    return this.#inProgress < this.#entries.next;
  }

  /** The entries whose write has not begun. */
  nextEntries(): Entry[] {
    return this.#entries.slice(this.#inProgress, this.#entries.next, noLimit);
  }

  /** The last index known here, if any is. */
  lastIndex(): number | undefined {
    if (!this.#entries.isEmpty) return this.#entries.next - 1;
    return this.#snapshot === undefined ? undefined : snapshotIndex(this.#snapshot);
  }

  term(index: number): number | undefined {
    if (index >= this.#entries.first) {
      return index < this.#entries.next ? this.#entries.termAt(index) : undefined;
    }
    const snapshot = this.#snapshot;
    if (snapshot === undefined || snapshotIndex(snapshot) !== index) return undefined;
    return snapshotTerm(snapshot);
  }

  slice(low: number, high: number, sizeMax: number): Entry[] {
    return this.#entries.slice(low, high, sizeMax);
  }

  /** Marks all entries and the snapshot as being written. */
  acceptInProgress(): void {
    this.#inProgress = this.#entries.next;
    if (this.#snapshot !== undefined) this.#snapshotInProgress = true;
  }

  /**
   * Marks the log as durable up to `index`. Does nothing if that entry no longer has `term`, which
   * means it was replaced during the write.
   */
  stableTo(index: number, term: number): void {
    if (index < this.#entries.first || this.term(index) !== term) return;
    this.#entries.release(index + 1);
    this.#inProgress = Math.max(this.#inProgress, index + 1);
    this.#check();
  }

  stableSnapshotTo(index: number): void {
    if (this.#snapshot === undefined || snapshotIndex(this.#snapshot) !== index) return;
    this.#snapshot = undefined;
    this.#snapshotInProgress = false;
  }

  /** Drops all entries and continues after the snapshot. */
  restore(snapshot: Snapshot): void {
    this.#entries.reset(snapshotIndex(snapshot) + 1);
    this.#inProgress = this.#entries.first;
    this.#snapshot = snapshot;
    this.#snapshotInProgress = false;
  }

  /** Appends entries[from, length), replacing the existing ones from their first index on. */
  truncateAndAppend(entries: readonly Entry[], from: number): void {
    const first = entries[from]!.index;
    if (first < this.#entries.first) {
      // Stable entries from `first` on will be overwritten, so that range is unstable again.
      this.#entries.reset(first);
    } else {
      this.#entries.truncate(first);
    }
    this.#inProgress = Math.min(this.#inProgress, first);
    this.#entries.append(entries, from);
    this.#check();
  }

  #check(): void {
    assert(
      this.#entries.first <= this.#inProgress,
      "what is being written is not yet stable",
      this.#entries.first,
      this.#inProgress,
    );
    assert(
      this.#inProgress <= this.#entries.next,
      "only entries that exist are being written",
      this.#inProgress,
      this.#entries.next,
    );
  }
}
