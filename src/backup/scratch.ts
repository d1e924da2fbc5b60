// A local scratch folder that one process holds exclusively.
import type { Disk, DiskLock } from "../io/host/index.ts";

const scratchFoldersMax = 16;

/**
 * The folder names are fixed, so that the next process finds and can clear what an interrupted one
 * left.
 */
export class Scratch implements Disposable {
  readonly disk: Disk;
  readonly folder: string;
  readonly #lock: DiskLock;

  /** Takes the first of `stem-0`, `stem-1`, … that no other process holds. */
  constructor(disk: Disk, stem: string) {
    this.disk = disk;
    for (let slot = 0; slot < scratchFoldersMax; slot++) {
      this.folder = `${stem}-${slot}`;
      disk.mkdir(this.folder);
      const lock = disk.tryLock(this.folder);
      if (lock === undefined) continue;
      this.#lock = lock;
      return;
    }
    throw new Error(
      `${scratchFoldersMax} other processes are using the scratch directories ${stem}-*`,
    );
  }

  clear(): void {
    for (const name of this.disk.readdir(this.folder)) this.disk.rmtree(`${this.folder}/${name}`);
  }

  [Symbol.dispose](): void {
    this.#lock.release();
  }
}
