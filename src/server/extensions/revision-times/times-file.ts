// The file member/db.times. Each span is a fixed-size record of four float64 values and a checksum.
//
// Each record is valid by itself, so the file needs no sync. The spans end at the first record that
// is damaged or does not continue the previous one. The anchors follow the spans, in records whose
// first field is 0.
import { crc32c } from "../../../base/index.ts";
import { type Disk, type DiskFile, existsOn, type Synced } from "../../../io/host/index.ts";
import { type Anchor, anchorsMax } from "./anchors.ts";
import { type Span, spansMax } from "./timeline.ts";

const fieldsBytes = 32;
const recordBytes = fieldsBytes + 4;

export interface StoredTimes {
  readonly spans: Span[];
  readonly anchors: Anchor[];
}

export class TimesFile {
  readonly #disk: Disk;
  readonly #path: string;
  readonly #seed: number;
  #file: DiskFile | undefined;
  #sizeBytes = 0;

  /** `seed` begins each checksum, so that the file of another cluster reads as empty. */
  constructor(disk: Disk, path: string, seed: number) {
    this.#disk = disk;
    this.#path = path;
    this.#seed = seed;
  }

  read(): StoredTimes {
    if (!existsOn(this.#disk, this.#path)) return { spans: [], anchors: [] };
    const file = this.#open();
    const bytes = new Uint8Array(Math.min(this.#sizeBytes, (spansMax + anchorsMax) * recordBytes));
    const length = file.readInto(bytes, 0, bytes.length, 0);
    const view = new DataView(bytes.buffer);
    const spans: Span[] = [];
    const anchors: Anchor[] = [];
    for (let at = 0; at + recordBytes <= length; at += recordBytes) {
      const span = {
        firstRevision: view.getFloat64(at),
        lastRevision: view.getFloat64(at + 8),
        earliestMs: view.getFloat64(at + 16),
        latestMs: view.getFloat64(at + 24),
      };
      if (view.getUint32(at + fieldsBytes) !== this.#checksum(bytes, at)) continue;
      if (span.firstRevision === 0) {
        anchors.push({ revision: view.getFloat64(at + 8), sum: view.getFloat64(at + 16) });
      } else if (at === spans.length * recordBytes && follows(span, spans.at(-1))) spans.push(span);
    }
    return { spans, anchors };
  }

  /** Makes these spans and anchors the end of the file, from record `position` on. One write at a time. */
  write(position: number, { spans, anchors }: StoredTimes, done: Synced): void {
    const start = position * recordBytes;
    const bytes = this.#encode([
      ...spans.map((one) => [one.firstRevision, one.lastRevision, one.earliestMs, one.latestMs]),
      ...anchors.map(({ revision, sum }) => [0, revision, sum]),
    ]);
    const end = start + bytes.length;
    try {
      const file = this.#open();
      this.#sizeBytes = Math.max(this.#sizeBytes, end);
      file.writeInBackground(bytes, start, (error) => {
        if (error !== undefined || end === this.#sizeBytes) return done(error);
        this.#sizeBytes = end;
        file.truncateInBackground(end, done);
      });
    } catch (error) {
      done(error as Error);
    }
  }

  close(): void {
    this.#file?.close();
  }

  #open(): DiskFile {
    if (this.#file === undefined) {
      this.#file = this.#disk.open(this.#path, { create: true });
      this.#sizeBytes = this.#file.size();
    }
    return this.#file;
  }

  #encode(records: readonly (readonly number[])[]): Uint8Array {
    const bytes = new Uint8Array(records.length * recordBytes);
    const view = new DataView(bytes.buffer);
    let at = 0;
    for (const fields of records) {
      for (const [index, field] of fields.entries()) view.setFloat64(at + 8 * index, field);
      view.setUint32(at + fieldsBytes, this.#checksum(bytes, at));
      at += recordBytes;
    }
    return bytes;
  }

  #checksum(bytes: Uint8Array, at: number): number {
    return crc32c(this.#seed, bytes, at, at + fieldsBytes) >>> 0;
  }
}

const follows = (span: Span, previous: Span | undefined): boolean =>
  previous === undefined ||
  (span.firstRevision === previous.lastRevision + 1 &&
    span.earliestMs >= previous.earliestMs &&
    span.latestMs >= previous.latestMs);
