// Closes deleted files on another thread. The last close frees a file's space and blocks: half a second
// for a gigabyte. A small file may wait as long, behind a large one or for the file system's journal.
import { closeSync, constants, fstatSync, openSync, statSync } from "node:fs";
import type { BackgroundIo } from "./background-io.ts";

interface Closing {
  readonly descriptor: number;
  readonly io: BackgroundIo;
}

/** Each waiting file holds a descriptor. Further files are closed at once. */
const waitingFilesMax = 128;
/** Files close one at a time, to leave the other threads for syncs. */
const waiting: Closing[] = [];

/** Closes a descriptor, in the background if its file was deleted. */
export function closeFile(descriptor: number, io: BackgroundIo): void {
  const { nlink, blocks } = fstatSync(descriptor);
  if (nlink > 0 || blocks === 0 || waiting.length === waitingFilesMax) return closeSync(descriptor);
  waiting.push({ descriptor, io });
  if (waiting.length === 1) closeNext({ descriptor, io });
}

function closeNext({ descriptor, io }: Closing): void {
  // The file is deleted, so errors do not matter.
  io.close(descriptor, () => {
    waiting.shift();
    const next = waiting[0];
    if (next !== undefined) closeNext(next);
  });
}

/** Keeps `path` open while `run` removes or replaces it, so its space is freed in the background. */
export function freeingInBackground(path: string, io: BackgroundIo, run: () => void): void {
  // Windows refuses to replace an open file.
  const held = process.platform === "win32" ? undefined : hold(path);
  try {
    run();
  } finally {
    if (held !== undefined) closeFile(held, io);
  }
}

function hold(path: string): number | undefined {
  try {
    const isFile = statSync(path, { throwIfNoEntry: false })?.isFile() === true;
    return isFile ? openSync(path, constants.O_RDONLY) : undefined;
  } catch {
    // A file may be removed without being readable.
    return undefined;
  }
}
