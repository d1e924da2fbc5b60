// A disk in memory. It is deterministic: its owner decides when background work completes, and what fails.
import {
  type Disk,
  DiskError,
  type DiskFile,
  type DiskLock,
  type Extent,
  type FileStat,
  type OpenOptions,
  parentDirectory,
  type Synced,
} from "../host/index.ts";
import type { DiskFault, DiskOperation, FaultInjector } from "./faults.ts";
import { type FileOwner, MemoryFile } from "./memory-file.ts";
import { DirectoryNode, type DiskNode, FileNode } from "./nodes.ts";
import { pageBytes } from "./sparse-bytes.ts";

export interface MemoryDiskOptions {
  /** Schedules `fn`, which completes a sync, a background write or a directory sync. */
  readonly defer: (fn: () => void, operation: DiskOperation) => void;
  /** The capacity for file contents. Space is allocated in pages of 4096 bytes. */
  readonly capacityBytes?: number;
  readonly fault?: FaultInjector;
  /** Keeps each file's durable content and unsynced changes, so that a power loss can be simulated. */
  readonly tracksUnsynced?: boolean;
}

export class MemoryDisk implements Disk, FileOwner {
  fault: FaultInjector | undefined;
  /** It changes when other programs fill the disk, or free it. */
  capacityBytes: number;
  protected readonly root: DirectoryNode;
  readonly #options: MemoryDiskOptions;
  readonly #locks = new Map<number, number>();
  #nextInode = 1;
  #usedPages = 0;

  constructor(options: MemoryDiskOptions, root: DirectoryNode = new DirectoryNode(0, 0o755)) {
    this.#options = options;
    this.fault = options.fault;
    this.capacityBytes = options.capacityBytes ?? Number.MAX_SAFE_INTEGER;
    this.root = root;
    this.#measure(root, new Set());
  }

  open(path: string, options: OpenOptions = {}): DiskFile {
    this.#enter("open", path);
    let node = this.#find(path);
    if (node === undefined) {
      if (!options.create) throw new DiskError("open", path, "ENOENT");
      const parent = this.#directory("open", parentDirectory(path));
      node = new FileNode(this.#nextInode++, options.mode ?? 0o600);
      parent.change({ name: baseName(path), node });
    } else if (options.create && options.exclusive) throw new DiskError("open", path, "EEXIST");
    if (node.kind === "directory") throw new DiskError("open", path, "EISDIR");
    if (options.truncate && node.visible.size > 0) this.truncateNode(node, 0);
    return new MemoryFile(this, path, node, options.readOnly ?? false);
  }

  rename(from: string, to: string): void {
    this.#enter("rename", from);
    const node = this.#find(from);
    if (node === undefined) throw new DiskError("rename", from, "ENOENT");
    const source = this.#directory("rename", parentDirectory(from));
    const target = this.#directory("rename", parentDirectory(to));
    const replaced = this.#find(to);
    if (replaced?.kind === "directory") {
      if (node.kind === "file") throw new DiskError("rename", from, "EISDIR");
      if (replaced.visible.size > 0) throw new DiskError("rename", from, "ENOTEMPTY");
    }
    if (source === target) source.change({ name: baseName(to), node, gone: baseName(from) });
    else {
      target.change({ name: baseName(to), node });
      source.change({ name: baseName(from), node: undefined });
    }
  }

  unlink(path: string): void {
    this.#enter("remove", path);
    const node = this.#find(path);
    if (node === undefined) throw new DiskError("remove", path, "ENOENT");
    if (node.kind === "directory") throw new DiskError("remove", path, "EISDIR");
    this.#drop(path, node);
  }

  mkdir(path: string, mode = 0o700): void {
    this.#enter("mkdir", path);
    let directory = this.root;
    for (const name of namesIn(path)) {
      let next = directory.visible.get(name);
      if (next === undefined) {
        next = new DirectoryNode(this.#nextInode++, mode);
        directory.change({ name, node: next });
      }
      if (next.kind === "file") throw new DiskError("mkdir", path, "ENOTDIR");
      directory = next;
    }
  }

  rmtree(path: string): void {
    this.#enter("remove", path);
    const node = this.#find(path);
    if (node === undefined) return;
    const remove = (at: string, what: DiskNode): void => {
      if (what.kind === "directory") {
        for (const [name, child] of what.visible) remove(`${at}/${name}`, child);
      }
      this.#drop(at, what);
    };
    remove(path, node);
  }

  readdir(path: string): string[] {
    this.#enter("read", path);
    return [...this.#directory("open", path).visible.keys()].toSorted();
  }

  stat(path: string): FileStat | undefined {
    this.#enter("read", path);
    const node = this.#find(path);
    if (node === undefined) return undefined;
    const isDirectory = node.kind === "directory";
    const size = node.kind === "file" ? node.visible.size : 0;
    return { size, isDirectory, mode: node.mode, identity: `sim:${node.inode}` };
  }

  syncDirectory(path: string, done: Synced): void {
    const node = this.#directory("open", path);
    const fault = this.faultOf("syncDirectory", path);
    const count = node.pending.length;
    this.later("syncDirectory", () => {
      if (fault === undefined) node.settle(Math.min(count, node.pending.length));
      done(fault && new DiskError("sync", path, fault.code));
    });
  }

  syncDirectoryNow(path: string): void {
    const node = this.#directory("open", path);
    this.#enter("syncDirectory", path);
    node.settle(node.pending.length);
  }

  freeBytes(_path: string): number {
    return this.#freeBytes();
  }

  #freeBytes(): number {
    return Math.max(0, this.capacityBytes - this.#usedPages * pageBytes);
  }

  /** Counts the holders: -1 is one exclusive, n > 0 are n shared. */
  tryLock(path: string, mode: "exclusive" | "shared" = "exclusive"): DiskLock | undefined {
    this.#enter("open", path);
    const node = this.#find(path);
    if (node === undefined) throw new DiskError("open", path, "ENOENT");
    const holders = this.#locks.get(node.inode) ?? 0;
    if (holders < 0 || (mode === "exclusive" && holders > 0)) return undefined;
    this.#locks.set(node.inode, mode === "exclusive" ? -1 : holders + 1);
    let held = true;
    return {
      release: () => {
        if (!held) return;
        held = false;
        const left = mode === "exclusive" ? 0 : (this.#locks.get(node.inode) ?? 1) - 1;
        this.#locks.set(node.inode, left);
      },
    };
  }

  // The methods below are for MemoryFile and for subclasses.

  writeNode(node: FileNode, path: string, bytes: Uint8Array, position: number): void {
    const fault = this.faultOf("write", path, { position, length: bytes.length });
    const asked = fault === undefined ? bytes.length : bytesBefore(fault, position);
    const pages = node.visible.newPages(position, bytes.length);
    const freePages = Math.floor(this.#freeBytes() / pageBytes);
    // A full disk takes what still fits and refuses the rest.
    const fits =
      pages <= freePages
        ? bytes.length
        : Math.max(0, freePages * pageBytes - (position % pageBytes));
    const count = Math.min(asked, fits, bytes.length);
    if (count > 0) {
      const before = node.visible.pageCount;
      this.#contentOf(node).write(bytes.subarray(0, count), position);
      this.#usedPages += node.visible.pageCount - before;
    }
    if (fault !== undefined) throw new DiskError("write", path, fault.code);
    if (count < bytes.length) throw new DiskError("write", path, "ENOSPC");
  }

  truncateNode(node: FileNode, size: number): void {
    const before = node.visible.pageCount;
    this.#contentOf(node).truncate(size);
    this.#usedPages += node.visible.pageCount - before;
  }

  faultOf(operation: DiskOperation, path: string, extent?: Extent): DiskFault | undefined {
    return this.fault?.(operation, path, extent);
  }

  later(operation: DiskOperation, fn: () => void): void {
    this.#options.defer(fn, operation);
  }

  refuseClosedFile(operation: string, path: string): never {
    throw new DiskError(operation, path, "EBADF");
  }

  #contentOf(node: FileNode): Pick<FileNode, "write" | "truncate"> {
    return this.#options.tracksUnsynced === true ? node : node.visible;
  }

  #enter(operation: DiskOperation, path: string): void {
    const fault = this.faultOf(operation, path);
    if (fault !== undefined) throw new DiskError(operation, path, fault.code);
  }

  #find(path: string): DiskNode | undefined {
    let node: DiskNode = this.root;
    for (const name of namesIn(path)) {
      if (node.kind === "file") return undefined;
      const next = node.visible.get(name);
      if (next === undefined) return undefined;
      node = next;
    }
    return node;
  }

  #directory(operation: string, path: string): DirectoryNode {
    const node = this.#find(path);
    if (node === undefined) throw new DiskError(operation, path, "ENOENT");
    if (node.kind === "file") throw new DiskError(operation, path, "ENOTDIR");
    return node;
  }

  protected fileAt(operation: string, path: string): FileNode {
    const node = this.#find(path);
    if (node?.kind !== "file") throw new DiskError(operation, path, "ENOENT");
    return node;
  }

  #drop(path: string, node: DiskNode): void {
    const parent = this.#directory("remove", parentDirectory(path));
    parent.change({ name: baseName(path), node: undefined });
    if (node.kind === "file") this.#usedPages -= node.visible.pageCount;
  }

  #measure(node: DiskNode, known: Set<DiskNode>): void {
    if (known.has(node)) return;
    known.add(node);
    this.#nextInode = Math.max(this.#nextInode, node.inode + 1);
    if (node.kind === "file") this.#usedPages += node.visible.pageCount;
    else for (const child of node.visible.values()) this.#measure(child, known);
  }
}

/** Returns how many bytes a write at `position` completes before it fails. */
function bytesBefore(fault: DiskFault, position: number): number {
  if ("writtenBytes" in fault) return fault.writtenBytes;
  return "stopsAtPage" in fault ? pageBytes - (position % pageBytes) : 0;
}

const namesIn = (path: string): string[] =>
  path.split("/").filter((part) => part !== "" && part !== ".");
const baseName = (path: string): string => namesIn(path).at(-1) ?? "";
