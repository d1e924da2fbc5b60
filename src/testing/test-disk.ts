// The disk of a test's member. It lies in memory, and the test can fill it.
import { MemoryDisk } from "../io/memory-disk/index.ts";

/** With so little free space, a member reports a full disk. */
const fullDiskFreeBytes = 1024;

export class TestDisk extends MemoryDisk {
  /** While it is set, no file can grow. Space that a file already has can still be written. */
  isFull = false;

  constructor() {
    super({ defer: (fn) => setImmediate(fn) });
    this.fault = (operation, path, extent) => {
      if (!this.isFull || operation !== "write" || extent === undefined) return undefined;
      const growth = extent.position + extent.length - (this.stat(path)?.size ?? Infinity);
      return growth > fullDiskFreeBytes ? { code: "ENOSPC" } : undefined;
    };
  }

  override freeBytes(): number {
    return this.isFull ? fullDiskFreeBytes : 2 ** 40;
  }
}
