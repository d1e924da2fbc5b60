// Writes an incoming database to disk. It buffers a bounded amount, and pauses the sender while the disk
// is busy.
import type { DatabaseReceiver } from "../../snap/index.ts";

/** Bytes that may wait for the disk before the sender is paused. Also the size of one write. */
const waitingBytesMax = 1024 * 1024;
/**
 * Limits the number of waiting chunks, because each has about 200 bytes of overhead, however short
 * it is.
 */
const waitingChunksMax = 4096;

export interface IntakeEvents {
  /** Called when the buffer is full. The caller must pause until it drains. */
  onFull(): void;
  onDrain(): void;
  /** Called at most once. No callback follows it. */
  onFailed(error: Error): void;
}

export class DatabaseIntake {
  readonly #receiver: DatabaseReceiver;
  readonly #events: IntakeEvents;
  #waiting: Uint8Array[] = [];
  #waitingBytes = 0;
  /** The buffer in which chunks are joined for one write. It is free while no write is running. */
  #joined = new Uint8Array(0);
  #isWriting = false;
  #isFull = false;
  #isOver = false;
  #whenDrained: (() => void) | undefined;
  #bytes = 0;

  constructor(receiver: DatabaseReceiver, events: IntakeEvents) {
    this.#receiver = receiver;
    this.#events = events;
  }

  /** Bytes taken in so far. */
  get bytes(): number {
    return this.#bytes;
  }

  /** Takes ownership of the bytes. */
  add(bytes: Uint8Array): void {
    if (this.#isOver || bytes.length === 0) return;
    this.#waiting.push(bytes);
    this.#waitingBytes += bytes.length;
    this.#bytes += bytes.length;
    const isFull =
      this.#waitingBytes >= waitingBytesMax || this.#waiting.length >= waitingChunksMax;
    if (!this.#isWriting) this.#write();
    else if (isFull && !this.#isFull) {
      this.#isFull = true;
      this.#events.onFull();
    }
  }

  /** Ends the input. `done` is called when the file is synced and has its final name. */
  finish(done: (error: Error | undefined) => void): void {
    this.#whenDrained = () => {
      this.#isOver = true;
      this.#receiver.finish(done);
    };
    if (!this.#isWriting) this.#whenDrained();
  }

  /** Aborts, and deletes the file once no write is running. */
  abort(): void {
    if (this.#isOver) return;
    this.#isOver = true;
    this.#waiting = [];
    if (!this.#isWriting) this.#discard();
  }

  #discard(): void {
    try {
      this.#receiver.abort();
    } catch {
      // The failure is already reported. The next start removes the file.
    }
  }

  #write(): void {
    const bytes = this.#waiting.length === 1 ? this.#waiting[0]! : this.#join();
    this.#waiting = [];
    this.#waitingBytes = 0;
    this.#isWriting = true;
    this.#receiver.write(bytes, (error) => {
      this.#isWriting = false;
      if (this.#isOver) this.#discard();
      else if (error !== undefined) {
        this.abort();
        this.#events.onFailed(error);
      } else this.#written();
    });
  }

  /** Reuses one buffer, because allocating megabytes makes V8 run full collections. */
  #join(): Uint8Array {
    const size = this.#waitingBytes;
    if (this.#joined.length < size) this.#joined = new Uint8Array(Math.max(size, waitingBytesMax));
    let at = 0;
    for (const piece of this.#waiting) {
      this.#joined.set(piece, at);
      at += piece.length;
    }
    return this.#joined.subarray(0, size);
  }

  #written(): void {
    if (this.#waiting.length > 0) this.#write();
    else this.#whenDrained?.();
    if (!this.#isFull) return;
    this.#isFull = false;
    this.#events.onDrain();
  }
}
