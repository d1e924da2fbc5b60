// Closes deleted files on another thread. The last close frees a file's space and blocks: half a second
// for a gigabyte, 20 ms for a log segment.
import { close, closeSync, constants, fstatSync, openSync, statSync } from "node:fs";

/** Less is taken back at once. */
const largeBytes = 1024 * 1024;
/** One after the other: the pool's other threads are for syncs. */
const waiting: number[] = [];

/** Closes a descriptor that is no longer used. */
export function giveBack(descriptor: number): void {
  const { nlink, size } = fstatSync(descriptor);
  if (nlink > 0 || size < largeBytes) return closeSync(descriptor);
  waiting.push(descriptor);
  if (waiting.length === 1) closeNext(descriptor);
}

function closeNext(descriptor: number): void {
  // Nothing of the file is wanted any more, so that no error matters.
  close(descriptor, () => {
    waiting.shift();
    const next = waiting[0];
    if (next !== undefined) closeNext(next);
  });
}

/** What `run` takes the name `path` away from goes at once, and its room by and by. */
export function freeing(path: string, run: () => void): void {
  const held = holdLarge(path);
  try {
    run();
  } finally {
    if (held !== undefined) giveBack(held);
  }
}

function holdLarge(path: string): number | undefined {
  try {
    const found = statSync(path, { throwIfNoEntry: false });
    if (found?.isFile() !== true || found.size < largeBytes) return undefined;
    return openSync(path, constants.O_RDONLY);
  } catch {
    // A file may be removed without being readable.
    return undefined;
  }
}
