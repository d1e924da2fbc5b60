// A disk in memory, for servers that need not outlive their process. Nothing is ever lost, every sync
// succeeds at once, and its owner sets how much space is free.
import { dirname } from "node:path";
import {
  type Disk,
  DiskError,
  type DiskFile,
  type DiskLock,
  type FileStat,
  type OpenOptions,
  type Synced,
} from "../io/host/index.ts";
import { MemoryFile } from "./memory-file.ts";

const freeBytesDefault = 2 ** 40;

interface Node {
  readonly file: MemoryFile | undefined;
  readonly identity: string;
  readonly mode: number;
}

export class MemoryDisk implements Disk {
  /** Bytes that may still be written. */
  free = freeBytesDefault;
  readonly #nodes = new Map<string, Node>();
  readonly #locks = new Map<string, { readonly shared: boolean; holders: number }>();
  #made = 0;

  constructor() {
    this.#make("/", undefined, 0o700);
  }

  open(path: string, options: OpenOptions = {}): DiskFile {
    let node = this.#nodes.get(path);
    if (node === undefined) {
      if (options.create !== true) throw new DiskError("open", path, "ENOENT");
      this.#directory("open", path);
      node = this.#make(path, new MemoryFile(), options.mode ?? 0o600);
    } else if (options.create === true && options.exclusive === true) {
      throw new DiskError("open", path, "EEXIST");
    }
    if (node.file === undefined) throw new DiskError("open", path, "EISDIR");
    if (options.truncate === true) node.file.truncate(0);
    return new OpenFile(path, node.file, this, options.readOnly === true);
  }

  rename(from: string, to: string): void {
    const node = this.#nodes.get(from);
    if (node === undefined) throw new DiskError("rename", from, "ENOENT");
    this.#directory("rename", to);
    for (const [path, inside] of this.#below(from)) {
      this.#nodes.delete(path);
      this.#nodes.set(to + path.slice(from.length), inside);
    }
    this.#nodes.delete(from);
    this.#nodes.set(to, node);
  }

  unlink(path: string): void {
    if (!this.#nodes.delete(path)) throw new DiskError("unlink", path, "ENOENT");
  }

  mkdir(path: string, mode = 0o700): void {
    if (this.#nodes.has(path)) return;
    const above = dirname(path);
    if (above !== path) this.mkdir(above, mode);
    this.#make(path, undefined, mode);
  }

  rmtree(path: string): void {
    for (const [inside] of this.#below(path)) this.#nodes.delete(inside);
    this.#nodes.delete(path);
  }

  readdir(path: string): string[] {
    if (!this.#nodes.has(path)) throw new DiskError("open", path, "ENOENT");
    const names = this.#below(path).map(([inside]) => inside.slice(path.length + 1));
    return names.filter((name) => !name.includes("/")).toSorted();
  }

  stat(path: string): FileStat | undefined {
    const node = this.#nodes.get(path);
    if (node === undefined) return undefined;
    const { file, identity, mode } = node;
    return { size: file?.size ?? 0, isDirectory: file === undefined, mode, identity };
  }

  syncDirectory(_path: string, done: Synced): void {
    setImmediate(done, undefined);
  }

  syncDirectoryNow(): void {}

  freeBytes(): number {
    return this.free;
  }

  tryLock(path: string, mode: "exclusive" | "shared" = "exclusive"): DiskLock | undefined {
    const { identity } = this.#nodes.get(path) ?? { identity: undefined };
    if (identity === undefined) throw new DiskError("open", path, "ENOENT");
    const shared = mode === "shared";
    const held = this.#locks.get(identity);
    if (held !== undefined && !(held.shared && shared)) return undefined;
    const lock = held ?? { shared, holders: 0 };
    lock.holders++;
    this.#locks.set(identity, lock);
    let isHeld = true;
    return {
      release: () => {
        if (isHeld && --lock.holders === 0) this.#locks.delete(identity);
        isHeld = false;
      },
    };
  }

  #make(path: string, file: MemoryFile | undefined, mode: number): Node {
    const node = { file, mode, identity: `memory:${++this.#made}` };
    this.#nodes.set(path, node);
    return node;
  }

  #directory(operation: string, path: string): void {
    const above = dirname(path);
    if (!this.#nodes.has(above)) throw new DiskError(operation, path, "ENOENT");
  }

  #below(path: string): [string, Node][] {
    const start = path === "/" ? path : `${path}/`;
    return [...this.#nodes].filter(([inside]) => inside.startsWith(start) && inside !== path);
  }
}

class OpenFile implements DiskFile {
  readonly path: string;
  readonly #file: MemoryFile;
  readonly #disk: MemoryDisk;
  readonly #isReadOnly: boolean;
  #isClosed = false;

  constructor(path: string, file: MemoryFile, disk: MemoryDisk, isReadOnly: boolean) {
    this.path = path;
    this.#file = file;
    this.#disk = disk;
    this.#isReadOnly = isReadOnly;
  }

  readInto(target: Uint8Array, targetStart: number, length: number, position: number): number {
    this.#check("read");
    return this.#file.read(target, targetStart, length, position);
  }

  write(bytes: Uint8Array, position: number): void {
    this.#check("write", true);
    const grows = Math.max(0, position + bytes.length - this.#file.size);
    if (grows > this.#disk.free) throw new DiskError("write", this.path, "ENOSPC");
    this.#disk.free -= grows;
    this.#file.write(bytes, position);
  }

  writeInBackground(bytes: Uint8Array, position: number, done: Synced): void {
    this.#later(() => this.write(bytes, position), done);
  }

  sync(done: Synced): void {
    this.#later(() => this.#check("sync"), done);
  }

  syncNow(): void {
    this.#check("sync");
  }

  truncate(size: number): void {
    this.#check("truncate", true);
    this.#file.truncate(size);
  }

  truncateInBackground(size: number, done: Synced): void {
    this.#later(() => this.truncate(size), done);
  }

  size(): number {
    this.#check("stat");
    return this.#file.size;
  }

  allocate(size: number): void {
    if (size > this.size()) this.truncate(size);
  }

  close(): void {
    this.#isClosed = true;
  }

  #check(operation: string, writes = false): void {
    if (this.#isClosed) throw new DiskError(operation, this.path, "EBADF");
    if (writes && this.#isReadOnly) throw new DiskError(operation, this.path, "EBADF");
  }

  #later(run: () => void, done: Synced): void {
    let failure: Error | undefined;
    try {
      run();
    } catch (error) {
      failure = error as Error;
    }
    setImmediate(done, failure);
  }
}
