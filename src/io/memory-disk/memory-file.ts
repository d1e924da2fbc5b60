// An open file of a disk in memory.
import { DiskError, type DiskFile, type Extent, type Synced } from "../host/index.ts";
import type { DiskFault, DiskOperation } from "./faults.ts";
import type { FileNode } from "./nodes.ts";
import { pageBytes } from "./sparse-bytes.ts";

/** What a file needs from its disk. */
export interface FileOwner {
  writeNode(node: FileNode, path: string, bytes: Uint8Array, position: number): void;
  truncateNode(node: FileNode, size: number): void;
  faultOf(operation: DiskOperation, path: string, extent?: Extent): DiskFault | undefined;
  later(operation: DiskOperation, fn: () => void): void;
  refuseClosedFile(operation: string, path: string): never;
}

export class MemoryFile implements DiskFile {
  readonly path: string;
  readonly #disk: FileOwner;
  readonly #node: FileNode;
  readonly #readOnly: boolean;
  #closed = false;
  /** The number of write losses already reported to this descriptor. */
  #lossesReported: number;

  constructor(disk: FileOwner, path: string, node: FileNode, readOnly: boolean) {
    this.path = path;
    this.#disk = disk;
    this.#node = node;
    this.#readOnly = readOnly;
    this.#lossesReported = node.losses;
  }

  readInto(target: Uint8Array, targetStart: number, length: number, position: number): number {
    this.#checkOpen("read");
    const fault = this.#disk.faultOf("read", this.path, { position, length });
    if (fault !== undefined) throw new DiskError("read", this.path, fault.code);
    return this.#node.visible.read(target, targetStart, length, position);
  }

  write(bytes: Uint8Array, position: number): void {
    this.#checkWritable();
    this.#disk.writeNode(this.#node, this.path, bytes, position);
  }

  writeInBackground(bytes: Uint8Array, position: number, done: Synced): void {
    this.#checkWritable();
    this.#afterwards(() => this.#disk.writeNode(this.#node, this.path, bytes, position), done);
  }

  #afterwards(change: () => void, done: Synced): void {
    this.#disk.later("write", () => {
      let failed: Error | undefined;
      try {
        change();
      } catch (error) {
        failed = error as Error;
      }
      done(failed);
    });
  }

  sync(done: Synced): void {
    this.#checkOpen("sync");
    const node = this.#node;
    const covered = [...node.pending];
    const fault = this.#disk.faultOf("sync", this.path);
    this.#disk.later("sync", () => {
      // A concurrent sync may already have covered the first of these changes.
      const left = covered.findIndex((change) => change === node.pending[0]);
      const count = left < 0 ? 0 : covered.length - left;
      if (fault === undefined) node.settle(count);
      else if ("losesPages" in fault) node.lose(count);
      const code = this.#unreportedLoss() ?? fault?.code;
      done(code === undefined ? undefined : new DiskError("sync", this.path, code));
    });
  }

  syncNow(): void {
    this.#checkOpen("sync");
    const node = this.#node;
    const fault = this.#disk.faultOf("sync", this.path);
    if (fault === undefined) node.settle(node.pending.length);
    else if ("losesPages" in fault) node.lose(node.pending.length);
    const code = this.#unreportedLoss() ?? fault?.code;
    if (code !== undefined) throw new DiskError("sync", this.path, code);
  }

  /** Linux reports lost writes once to every descriptor, no matter which one's sync hit the error. */
  #unreportedLoss(): string | undefined {
    if (this.#lossesReported === this.#node.losses) return undefined;
    this.#lossesReported = this.#node.losses;
    return "EIO";
  }

  truncate(size: number): void {
    this.#checkWritable();
    const fault = this.#disk.faultOf("truncate", this.path);
    if (fault !== undefined) throw new DiskError("truncate", this.path, fault.code);
    this.#disk.truncateNode(this.#node, size);
  }

  truncateInBackground(size: number, done: Synced): void {
    this.#checkWritable();
    this.#afterwards(() => this.truncate(size), done);
  }

  size(): number {
    this.#checkOpen("stat");
    return this.#node.visible.size;
  }

  allocatedBytes(): number {
    this.#checkOpen("stat");
    return this.#node.visible.pageCount * pageBytes;
  }

  allocate(size: number): void {
    if (this.size() < size) this.truncate(size);
  }

  close(): void {
    this.#closed = true;
  }

  #checkOpen(operation: string): void {
    if (this.#closed) this.#disk.refuseClosedFile(operation, this.path);
  }

  #checkWritable(): void {
    this.#checkOpen("write");
    if (this.#readOnly) throw new DiskError("write", this.path, "EBADF");
  }
}
