import type { FileImage, ReadTransaction } from "../bbolt/index.ts";

/**
 * A copy of the whole file as of one commit, read in chunks while writes continue (backend.go
 * `Snapshot`). The owner must close it. Until then, none of its pages is reused.
 */
export class BackendSnapshot {
  readonly #reader: ReadTransaction;
  readonly #image: FileImage;

  constructor(reader: ReadTransaction) {
    this.#reader = reader;
    this.#image = reader.image();
  }

  /** The total size in bytes. */
  get size(): number {
    return this.#image.size;
  }
  get remaining(): number {
    return this.#image.remaining;
  }

  /** Returns true if the next bytes are still on the disk. `done` is called when they are loaded. */
  prefetch(done: () => void): boolean {
    return this.#image.prefetch(done);
  }

  /** Fills `target` with the next bytes; returns how many, 0 at the end. */
  read(target: Uint8Array): number {
    return this.#image.read(target);
  }

  /** Returns the next chunk, valid until the next call and empty at the end. */
  next(bytesMax: number): Uint8Array {
    return this.#image.next(bytesMax);
  }

  close(): void {
    this.#reader.close();
  }

  [Symbol.dispose](): void {
    this.close();
  }
}
