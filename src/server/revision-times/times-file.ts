// member/db.times: one fixed-size record a span, four float64 and a checksum. Each record is true by itself,
// so the file needs no sync. Reading stops at the first record that is damaged or does not fit.
import { crc32c } from "../../base/index.ts";
import { type Disk, type DiskFile, existsOn, type Synced } from "../../io/host/index.ts";
import { type Span, spansMax } from "./timeline.ts";

const fieldsBytes = 32;
const recordBytes = fieldsBytes + 4;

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

  read(): Span[] {
    if (!existsOn(this.#disk, this.#path)) return [];
    const file = this.#open();
    const bytes = new Uint8Array(Math.min(this.#sizeBytes, spansMax * recordBytes));
    const length = file.readInto(bytes, 0, bytes.length, 0);
    const view = new DataView(bytes.buffer);
    const spans: Span[] = [];
    for (let at = 0; at + recordBytes <= length; at += recordBytes) {
      const span = {
        firstRevision: view.getFloat64(at),
        lastRevision: view.getFloat64(at + 8),
        earliestMs: view.getFloat64(at + 16),
        latestMs: view.getFloat64(at + 24),
      };
      if (view.getUint32(at + fieldsBytes) !== this.#checksum(bytes, at)) break;
      if (!follows(span, spans.at(-1))) break;
      spans.push(span);
    }
    return spans;
  }

  /** Makes `spans` the end of the file, from record `position` on. One write at a time. */
  write(position: number, spans: readonly Span[], done: Synced): void {
    const start = position * recordBytes;
    const end = start + spans.length * recordBytes;
    try {
      const file = this.#open();
      this.#sizeBytes = Math.max(this.#sizeBytes, end);
      file.writeInBackground(this.#encode(spans), start, (error) => {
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

  #encode(spans: readonly Span[]): Uint8Array {
    const bytes = new Uint8Array(spans.length * recordBytes);
    const view = new DataView(bytes.buffer);
    let at = 0;
    for (const span of spans) {
      view.setFloat64(at, span.firstRevision);
      view.setFloat64(at + 8, span.lastRevision);
      view.setFloat64(at + 16, span.earliestMs);
      view.setFloat64(at + 24, span.latestMs);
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
