// The calls of node:fs/promises that a folder store needs, made on the calling thread.
import * as fs from "node:fs";
import { setImmediate } from "node:timers/promises";

interface FileHandle {
  write(bytes: Uint8Array): Promise<{ bytesWritten: number }>;
  datasync(): Promise<void>;
  sync(): Promise<void>;
  close(): Promise<void>;
}

interface Directory {
  /** The next names; none at the end. */
  read(count: number): Promise<string[]>;
  close(): void;
}

export interface FsCalls {
  open(path: string, flags: string, mode?: number): Promise<FileHandle>;
  readFile(path: string): Promise<Uint8Array>;
  rename(from: string, to: string): Promise<void>;
  unlink(path: string): Promise<void>;
  stat(path: string): Promise<fs.Stats>;
  openDirectory(path: string): Promise<Directory>;
  mkdir(path: string, mode: number): Promise<void>;
  rmdir(path: string): Promise<void>;
}

/**
 * Synchronous file calls for a worker thread. They run at that thread's priority, and stay out of
 * libuv's pool, where the member syncs its WAL. The calls that can be made millions of times yield
 * first, so that the thread still handles its messages.
 */
export const blockingFs: FsCalls = {
  async open(path, flags, mode) {
    const descriptor = fs.openSync(path, flags, mode);
    return {
      write: async (bytes) => ({ bytesWritten: fs.writeSync(descriptor, bytes) }),
      datasync: async () => fs.fdatasyncSync(descriptor),
      sync: async () => fs.fsyncSync(descriptor),
      close: async () => fs.closeSync(descriptor),
    };
  },
  readFile: async (path) => fs.readFileSync(path),
  rename: async (from, to) => fs.renameSync(from, to),
  unlink: (path) => setImmediate().then(() => fs.unlinkSync(path)),
  stat: async (path) => fs.statSync(path),
  async openDirectory(path) {
    const directory = fs.opendirSync(path);
    return {
      async read(count) {
        await setImmediate();
        const names: string[] = [];
        for (let entry; names.length < count && (entry = directory.readSync()) !== null;)
          names.push(entry.name);
        return names;
      },
      close: () => directory.closeSync(),
    };
  },
  mkdir: async (path, mode) => fs.mkdirSync(path, mode),
  rmdir: async (path) => fs.rmdirSync(path),
};
