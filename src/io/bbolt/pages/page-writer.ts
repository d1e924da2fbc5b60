import { wordsOf } from "../format/page.ts";
import type { DiskFile } from "../../host/index.ts";

const stageBytes = 256 * 1024;

/**
 * Combines adjacent pages into one write. Pages are built in place: `stage` reserves space in
 * `bytes`, and the page must be complete before the next `stage` or `flush`.
 */
export class PageWriter {
  readonly #file: DiskFile;
  readonly #pageBytes: number;
  #stage: { bytes: Buffer; words: Uint32Array } | undefined;
  bytes: Buffer = Buffer.alloc(0);
  words: Uint32Array = new Uint32Array(0);
  #firstId = 0;
  #filled = 0;

  constructor(file: DiskFile, pageBytes: number) {
    this.#file = file;
    this.#pageBytes = pageBytes;
  }

  /** Returns the offset in `bytes` at which to build pages [id, id + pages). The space is not zeroed. */
  stage(id: number, pages: number): number {
    const length = pages * this.#pageBytes;
    const follows = id * this.#pageBytes === this.#firstId * this.#pageBytes + this.#filled;
    if (!follows || this.#filled + length > this.bytes.length) {
      this.flush();
      this.#firstId = id;
      this.#reserve(length);
    }
    const start = this.#filled;
    this.#filled += length;
    return start;
  }

  #reserve(length: number): void {
    if (length > stageBytes) {
      this.bytes = Buffer.allocUnsafeSlow(length);
      this.words = wordsOf(this.bytes);
      return;
    }
    if (this.#stage === undefined) {
      const bytes = Buffer.allocUnsafeSlow(stageBytes);
      this.#stage = { bytes, words: wordsOf(bytes) };
    }
    this.bytes = this.#stage.bytes;
    this.words = this.#stage.words;
  }

  /** Writes the staged pages. If the write throws, they are discarded. */
  flush(): void {
    const filled = this.#filled;
    this.#filled = 0;
    if (filled === 0) return;
    const whole = filled === this.bytes.length;
    this.#file.write(
      whole ? this.bytes : this.bytes.subarray(0, filled),
      this.#firstId * this.#pageBytes,
    );
  }

  /** Drops the staged pages. */
  discard(): void {
    this.#filled = 0;
  }
}
