// Reads old entries from the files of a log that is open for appending. It works in short steps,
// and has the system load the bytes first, so that the calling thread does not wait for the disk.
import { assert, type Job } from "../../base/index.ts";
import type { Entry } from "../../core/proto/index.ts";
import { calledBack, type DiskFile } from "../host/index.ts";
import { LogOutline, type Part } from "./outline.ts";
import { readEntry, readSnapshot } from "./payload.ts";
import { RecordType } from "./record.ts";
import { RecordDecoder } from "./record-decoder.ts";
import type { SegmentName } from "./segment-name.ts";
import type { Wal } from "./wal.ts";
import { WalError, walErrors } from "./wal-error.ts";

/** Scanning stays this far behind what is loaded. That covers a step, and an entry of the default limit. */
const loadedAheadBytes = 4 * 1024 * 1024;

export interface HistoryOptions<Note> {
  /** The segment at which the reading begins. */
  readonly first: SegmentName;
  /** The size of a step, and of the entries that are returned together. */
  readonly partBytes: number;
  readonly noteOf: (entry: Entry) => Note | undefined;
}

/** Its jobs throw a WalError for damage, or a DiskError. It must not be used after that. */
export class LogHistory<Note> {
  readonly outline: LogOutline<Note>;
  /** The segment that was opened last, to which an error refers. */
  segment: SegmentName;
  /** Counts the steps, so that a slow job can be told from a hanging one. */
  steps = 0;
  readonly #wal: Wal;
  readonly #options: HistoryOptions<Note>;
  /** Where the next scan begins. */
  #next: { readonly segment: SegmentName; readonly offset: number; readonly crc: number };

  constructor(wal: Wal, options: HistoryOptions<Note>) {
    this.#wal = wal;
    this.#options = options;
    this.outline = new LogOutline(options.partBytes);
    this.segment = options.first;
    this.#next = { segment: options.first, offset: 0, crc: 0 };
  }

  /** Adds all records that are synced when the job begins to the outline. */
  *scanning(): Job {
    const synced = this.#wal.synced;
    const segments = this.#wal.segments();
    for (;;) {
      const { segment } = this.#next;
      const isLast = segment.name === synced.segment;
      yield* this.#scanningSegment(isLast ? synced.offset : undefined);
      if (isLast) return;
      const following = segments.find(({ sequence }) => sequence === segment.sequence + 1);
      if (following === undefined) throw walErrors.fileNotFound();
      this.#next = { segment: following, offset: 0, crc: this.#next.crc };
    }
  }

  /** Returns the entries from `index` to the end of its part, which is in the outline. */
  *reading(index: number): Job<Entry[]> {
    const part = this.outline.partOf(index);
    assert(part !== undefined, "only entries of the outline are read", index);
    const file = this.#open(part.segment);
    try {
      yield* this.#loading(file, part.start, part.end);
      return this.#entriesOf(file, part).slice(index - part.firstIndex);
    } finally {
      file.close();
    }
  }

  #entriesOf(file: DiskFile, { start, end, crc, firstIndex, lastIndex }: Part): Entry[] {
    const decoder = RecordDecoder.within(file, { start, end, crc });
    const entries: Entry[] = [];
    while (firstIndex + entries.length <= lastIndex) {
      if (!decoder.next()) throw endsEarly(file, decoder.lastOffset);
      if (decoder.type !== RecordType.entry) continue;
      const entry = readEntry(decoder);
      const isExpected =
        entry.index === firstIndex + entries.length &&
        entry.term === this.outline.term(entry.index);
      if (!isExpected) throw walErrors.malformed("entry");
      entries.push(entry);
    }
    return entries;
  }

  /** Without `syncedEnd`, the segment is finished. The next one's checksum shows whether it was whole. */
  *#scanningSegment(syncedEnd: number | undefined): Job {
    const { segment, offset, crc } = this.#next;
    const file = this.#open(segment);
    try {
      const end = syncedEnd ?? file.size();
      const decoder = RecordDecoder.within(file, { start: offset, end, crc });
      let loadedEnd = offset;
      do {
        if (loadedEnd < Math.min(end, decoder.lastOffset + loadedAheadBytes)) {
          const from = loadedEnd;
          loadedEnd = Math.min(end, decoder.lastOffset + 2 * loadedAheadBytes);
          yield* this.#loading(file, from, loadedEnd);
        } else yield;
      } while (this.#scanStep(decoder, segment));
      if (decoder.lastOffset < (syncedEnd ?? 1)) throw endsEarly(file, decoder.lastOffset);
      this.#next = { segment, offset: decoder.lastOffset, crc: decoder.crc };
    } finally {
      file.close();
    }
  }

  /** Returns false at the end of the records. */
  #scanStep(decoder: RecordDecoder, segment: SegmentName): boolean {
    const { partBytes, noteOf } = this.#options;
    this.steps++;
    for (const stepEnd = decoder.lastOffset + partBytes; decoder.lastOffset < stepEnd;) {
      const { lastOffset: start, crc } = decoder;
      if (!decoder.next()) return false;
      if (decoder.type === RecordType.crc) decoder.acceptCrc();
      else if (decoder.type === RecordType.snapshot)
        this.outline.addSnapshot(readSnapshot(decoder));
      else if (decoder.type === RecordType.entry) {
        const entry = readEntry(decoder);
        this.outline.addEntry(
          entry,
          { segment, start, end: decoder.lastOffset, crc },
          noteOf(entry),
        );
      } else if (decoder.type !== RecordType.hardState && decoder.type !== RecordType.metadata) {
        throw walErrors.unexpectedBlock(decoder.type);
      }
    }
    return true;
  }

  #open(segment: SegmentName): DiskFile {
    this.segment = segment;
    return this.#wal.openSegment(segment);
  }

  *#loading(file: DiskFile, start: number, end: number): Job {
    const extents = [{ position: start, length: end - start }];
    if (file.prefetch === undefined) yield;
    else yield* calledBack<void>((done) => file.prefetch!(extents, done));
    this.steps++;
  }
}

const endsEarly = ({ path }: DiskFile, offset: number): WalError =>
  new WalError("lost", `wal: synced records are missing in file '${path}' at offset ${offset}`);
