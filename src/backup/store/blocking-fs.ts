// The calls of node:fs/promises that a folder store needs, made on the calling thread.
import * as fs from "node:fs";

interface FileHandle {
  write(bytes: Uint8Array): Promise<{ bytesWritten: number }>;
  datasync(): Promise<void>;
  sync(): Promise<void>;
  close(): Promise<void>;
}

export interface FsCalls {
  open(path: string, flags: string, mode?: number): Promise<FileHandle>;
  readFile(path: string): Promise<Uint8Array>;
  rename(from: string, to: string): Promise<void>;
  unlink(path: string): Promise<void>;
  stat(path: string): Promise<fs.Stats>;
  readdir(path: string): Promise<string[]>;
  mkdir(path: string, mode: number): Promise<void>;
  rmdir(path: string): Promise<void>;
}

/**
 * For a worker thread. The calls run at its priority, and stay out of libuv's pool, where the member
 * syncs its WAL.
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
  unlink: async (path) => fs.unlinkSync(path),
  stat: async (path) => fs.statSync(path),
  readdir: async (path) => fs.readdirSync(path),
  mkdir: async (path, mode) => fs.mkdirSync(path, mode),
  rmdir: async (path) => fs.rmdirSync(path),
};
