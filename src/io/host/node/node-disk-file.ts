import { fdatasyncSync, fstatSync, ftruncateSync, readSync, writeSync } from "node:fs";
import { assert } from "../../../base/index.ts";
import { asDiskError, withDiskError } from "../disk-error.ts";
import type { DiskFile, Extent, Synced } from "../disk.ts";
import { errorCodeOf, linuxAddon } from "./addon.ts";
import { closeFile } from "./background-close.ts";
import type { BackgroundIo } from "./background-io.ts";
import { nodeClock } from "./node-clock.ts";
import { prefetch } from "./prefetch.ts";
import { SlowReads } from "./slow-reads.ts";

/** One open file descriptor. Closing it is deferred until no background operation uses it. */
export class NodeDiskFile implements DiskFile {
  readonly path: string;
  readonly #io: BackgroundIo;
  #descriptor: number;
  #background = 0;
  #closing = false;
  /** Set once the system or the file system has proved unable to read without waiting. */
  #slowReads: SlowReads | undefined;

  constructor(path: string, descriptor: number, io: BackgroundIo) {
    this.path = path;
    this.#io = io;
    this.#descriptor = descriptor;
  }

  readInto(target: Uint8Array, targetStart: number, length: number, position: number): number {
    let read = 0;
    try {
      while (read < length) {
        const at = targetStart + read;
        const count = readSync(this.#open(), target, at, length - read, position + read);
        if (count === 0) break;
        read += count;
      }
    } catch (error) {
      throw asDiskError("read", this.path, error);
    }
    return read;
  }

  readCached(
    target: Uint8Array,
    start: number,
    length: number,
    position: number,
  ): number | undefined {
    const addon = this.#slowReads === undefined ? linuxAddon() : undefined;
    if (addon === undefined) return this.#readUnlessSlow(target, start, length, position);
    for (let read = 0; read < length;) {
      const rest = length - read;
      const count = addon.readCached(this.#open(), target, start + read, rest, position + read);
      // Linux 5.9 and 5.10 may report the end of the file too early.
      if (count === 0) return this.readInto(target, start, length, position);
      if (count > 0) read += count;
      else if (errorCodeOf(count) === "EAGAIN") return undefined;
      else return this.#readUnlessSlow(target, start, length, position);
    }
    return length;
  }

  #readUnlessSlow(
    target: Uint8Array,
    start: number,
    length: number,
    position: number,
  ): number | undefined {
    const slowReads = (this.#slowReads ??= new SlowReads());
    const startMs = nodeClock.nowMs();
    if (slowReads.isCold({ position, length }, startMs)) return undefined;
    const read = this.readInto(target, start, length, position);
    slowReads.read(length, startMs, nodeClock.nowMs());
    return read;
  }

  prefetch(extents: readonly Extent[], done: () => void): void {
    const descriptor = this.#open();
    this.#background++;
    prefetch({ descriptor, extents }, this.#io, () => {
      for (const extent of extents) this.#slowReads?.prefetched(extent);
      this.#finish(undefined, done);
    });
  }

  write(bytes: Uint8Array, position: number): void {
    let written = 0;
    try {
      while (written < bytes.length) {
        const rest = bytes.length - written;
        written += writeSync(this.#open(), bytes, written, rest, position + written);
      }
    } catch (error) {
      throw asDiskError("write", this.path, error);
    }
  }

  writeInBackground(bytes: Uint8Array, position: number, done: Synced): void {
    this.#background++;
    this.#io.write(this.#open(), bytes, position, (error) => {
      this.#finish(error ? asDiskError("write", this.path, error) : undefined, done);
    });
  }

  sync(done: Synced): void {
    this.#background++;
    this.#io.fdatasync(this.#open(), (error) => {
      this.#finish(error ? asDiskError("sync", this.path, error) : undefined, done);
    });
  }

  syncNow(): void {
    withDiskError("sync", this.path, () => fdatasyncSync(this.#open()));
  }

  truncate(size: number): void {
    withDiskError("truncate", this.path, () => ftruncateSync(this.#open(), size));
  }

  truncateInBackground(size: number, done: Synced): void {
    const descriptor = this.#open();
    this.#background++;
    this.#io.truncate(descriptor, size, (error) => {
      this.#finish(error ? asDiskError("truncate", this.path, error) : undefined, done);
    });
  }

  size(): number {
    return fstatSync(this.#open()).size;
  }

  allocatedBytes(): number {
    return 512 * fstatSync(this.#open()).blocks;
  }

  allocate(size: number): void {
    if (this.size() < size) this.truncate(size);
  }

  close(): void {
    if (this.#closing) return;
    this.#closing = true;
    if (this.#background === 0) this.#release();
  }

  #open(): number {
    assert(!this.#closing, "a closed file is not used");
    return this.#descriptor;
  }

  #finish(error: Error | undefined, done: Synced): void {
    this.#background--;
    if (this.#closing && this.#background === 0) this.#release();
    done(error);
  }

  // Invalidates the descriptor at once, because the system may reuse its number for another file.
  #release(): void {
    closeFile(this.#descriptor, this.#io);
    this.#descriptor = -1;
  }
}
