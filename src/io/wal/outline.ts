// Which entries a stretch of the log's records leaves, and where they are. The rules are those of
// docs/adr/0042-catch-up-from-log-files.md.
import type { SegmentName } from "./segment-name.ts";

interface EntryId {
  readonly index: number;
  readonly term: number;
}

/** The bytes [start, end) of a segment, with the checksum of the log before them. */
export interface Place {
  readonly segment: SegmentName;
  readonly start: number;
  end: number;
  readonly crc: number;
}

/** Records that are read together. Their entries are consecutive, and those up to `lastIndex` count. */
export interface Part extends Place {
  readonly firstIndex: number;
  lastIndex: number;
}

/** One range of consecutive entries. A `Note` is what the reader wants to know about a rare entry. */
export class LogOutline<Note> {
  readonly #partBytes: number;
  readonly #parts: Part[] = [];
  /** The first entry of each term. */
  readonly #terms: EntryId[] = [];
  readonly #notes: { readonly index: number; readonly note: Note }[] = [];

  /** A part ends when it has reached `partBytes`. */
  constructor(partBytes: number) {
    this.#partBytes = partBytes;
  }

  /** Infinity if there is no entry. */
  get firstIndex(): number {
    return this.#parts[0]?.firstIndex ?? Infinity;
  }

  /** 0 if there is no entry. */
  get lastIndex(): number {
    return this.#parts.at(-1)?.lastIndex ?? 0;
  }

  term(index: number): number | undefined {
    if (index > this.lastIndex) return undefined;
    return this.#terms.findLast((first) => first.index <= index)?.term;
  }

  /** The highest index up to `index` whose term is at most `term`, or is not known. */
  findConflictByTerm(index: number, term: number): number {
    if (index > this.lastIndex) return index;
    const later = this.#terms.find((first) => first.term > term);
    return Math.min(index, (later?.index ?? Infinity) - 1);
  }

  partOf(index: number): Part | undefined {
    return this.#parts.find((part) => part.firstIndex <= index && index <= part.lastIndex);
  }

  /** The size of the parts that have entries after `index`. */
  bytesAfter(index: number): number {
    return this.#parts
      .filter(({ lastIndex }) => lastIndex > index)
      .reduce((sum, { start, end }) => sum + end - start, 0);
  }

  notesAfter(index: number): { readonly index: number; readonly note: Note }[] {
    return this.#notes.filter((noted) => noted.index > index);
  }

  addEntry({ index, term }: EntryId, place: Place, note: Note | undefined): void {
    const isAppended = index === this.lastIndex + 1;
    if (!isAppended) this.#discardFrom(index);
    if (index !== this.lastIndex + 1 || term < (this.#terms.at(-1)?.term ?? 0))
      this.#discardFrom(0);
    const part = this.#parts.at(-1);
    if (isAppended && part?.segment === place.segment && part.end - part.start < this.#partBytes) {
      part.end = place.end;
      part.lastIndex = index;
    } else this.#parts.push({ ...place, firstIndex: index, lastIndex: index });
    if (this.#terms.at(-1)?.term !== term) this.#terms.push({ index, term });
    if (note !== undefined) this.#notes.push({ index, note });
  }

  /** A snapshot from a leader may have replaced entries that were never committed, without a gap. */
  addSnapshot({ index, term }: EntryId): void {
    if (index >= this.firstIndex && this.term(index) !== term) this.#discardFrom(0);
  }

  #discardFrom(index: number): void {
    while ((this.#parts.at(-1)?.firstIndex ?? -1) >= index) this.#parts.pop();
    while ((this.#terms.at(-1)?.index ?? -1) >= index) this.#terms.pop();
    while ((this.#notes.at(-1)?.index ?? -1) >= index) this.#notes.pop();
    const part = this.#parts.at(-1);
    if (part !== undefined) part.lastIndex = Math.min(part.lastIndex, index - 1);
  }
}
