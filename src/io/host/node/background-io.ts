// The file operations that run off the main thread, and their usual implementation on libuv's pool.
import { close, fdatasync, fsync, ftruncate, readv, write } from "node:fs";
import type { Extent } from "../disk.ts";

/** Receives an error of node:fs, or null. */
export type IoDone = (error: Error | null) => void;

/** A descriptor must stay open until `done`. Operations may finish in any order. */
export interface BackgroundIo {
  /** Writes all of `bytes`, which must not change until `done`. */
  write(descriptor: number, bytes: Uint8Array, position: number, done: IoDone): void;
  /** Reads a part of a file into the system's cache. */
  load(descriptor: number, extent: Extent, done: IoDone): void;
  fdatasync(descriptor: number, done: IoDone): void;
  fsync(descriptor: number, done: IoDone): void;
  truncate(descriptor: number, size: number, done: IoDone): void;
  close(descriptor: number, done: IoDone): void;
}

export const scratchBytes = 128 * 1024;
/** The buffer for `load`. Its content is never used, so concurrent reads may share it. */
let scratch: Uint8Array | undefined;

function writeAll(descriptor: number, bytes: Uint8Array, position: number, done: IoDone): void {
  write(descriptor, bytes, 0, bytes.length, position, (error, count) => {
    if (error !== null || count === bytes.length) return done(error);
    writeAll(descriptor, bytes.subarray(count), position + count, done);
  });
}

function load(descriptor: number, { position, length }: Extent, done: IoDone): void {
  const bytes = (scratch ??= new Uint8Array(scratchBytes));
  const targets = Array.from({ length: Math.ceil(length / scratchBytes) }, (_, at) =>
    bytes.subarray(0, length - at * scratchBytes),
  );
  readv(descriptor, targets, position, done);
}

/** Uses libuv's pool, which is the cheapest way for a process that has the pool to itself. */
export const poolIo: BackgroundIo = {
  write: writeAll,
  load,
  fdatasync: (descriptor, done) => fdatasync(descriptor, done),
  fsync: (descriptor, done) => fsync(descriptor, done),
  truncate: (descriptor, size, done) => ftruncate(descriptor, size, done),
  close: (descriptor, done) => close(descriptor, done),
};
