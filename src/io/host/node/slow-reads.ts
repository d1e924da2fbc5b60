// Guesses whether a read would wait for the disk, on systems that cannot tell.
import type { Extent } from "../disk.ts";

/** A read from the system's cache takes a small part of this. */
const slowMs = 0.08;
const slowMsPerByte = 1e-6;
/** One slow read may be caused by the scheduler. Two within this many reads are blamed on the disk. */
const nearReads = 16;
const coldForMs = 1000;
const chunkBytes = 4096;
/** The latest 64 MiB or more of what was prefetched are remembered. */
const chunksMax = 16_384;

/**
 * After slow reads, treats the whole file as uncached for a second, except for what was just
 * prefetched.
 */
export class SlowReads {
  #readsSinceSlow = nearReads;
  #coldUntilMs = 0;
  #loaded = new Set<number>();
  #loadedBefore = new Set<number>();

  /** Notes a read of the calling thread. */
  read(bytes: number, startMs: number, endMs: number): void {
    this.#readsSinceSlow++;
    if (endMs - startMs < slowMs + bytes * slowMsPerByte) return;
    if (this.#readsSinceSlow <= nearReads) this.#coldUntilMs = endMs + coldForMs;
    this.#readsSinceSlow = 0;
  }

  prefetched({ position, length }: Extent): void {
    const end = position + Math.min(length, chunksMax * chunkBytes);
    for (let chunk = Math.floor(position / chunkBytes); chunk * chunkBytes < end; chunk++) {
      if (this.#loaded.add(chunk).size < chunksMax) continue;
      [this.#loadedBefore, this.#loaded] = [this.#loaded, new Set()];
    }
  }

  isCold({ position, length }: Extent, nowMs: number): boolean {
    if (nowMs >= this.#coldUntilMs) return false;
    const end = position + length;
    for (let chunk = Math.floor(position / chunkBytes); chunk * chunkBytes < end; chunk++) {
      if (!this.#loaded.has(chunk) && !this.#loadedBefore.has(chunk)) return true;
    }
    return false;
  }
}
