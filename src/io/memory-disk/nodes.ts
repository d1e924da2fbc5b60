// The files and directories of a disk in memory. Each has a visible state, a durable state, and a
// list of the unsynced changes between the two.
import { SparseBytes } from "./sparse-bytes.ts";

export const sectorBytes = 512;

/** An unsynced change to a file. */
export type FileChange =
  /** Whole sectors as they were after the write. */
  | { readonly kind: "sectors"; readonly first: number; readonly image: Uint8Array }
  | { readonly kind: "size"; readonly size: number };

export class FileNode {
  readonly kind = "file";
  readonly inode: number;
  mode: number;
  /** What reads see. */
  visible = new SparseBytes();
  /** The content that is certain to survive a power loss. */
  durable = new SparseBytes();
  pending: FileChange[] = [];
  /** How often writes were lost. Each open descriptor reports a loss once, at its next sync. */
  losses = 0;

  constructor(inode: number, mode: number) {
    this.inode = inode;
    this.mode = mode;
  }

  write(bytes: Uint8Array, position: number): void {
    const before = this.visible.size;
    this.visible.write(bytes, position);
    // Record the length first, or sectors past the old end would be truncated again.
    if (this.visible.size !== before) this.pending.push({ kind: "size", size: this.visible.size });
    const first = Math.floor(position / sectorBytes);
    const last = Math.ceil((position + bytes.length) / sectorBytes);
    const image = this.visible.slice(first * sectorBytes, (last - first) * sectorBytes);
    this.pending.push({ kind: "sectors", first, image });
  }

  truncate(size: number): void {
    const before = this.visible.size;
    this.visible.truncate(size);
    this.pending.push({ kind: "size", size });
    // A partly truncated sector keeps its first bytes.
    if (size < before && size % sectorBytes !== 0) {
      const first = Math.floor(size / sectorBytes);
      const image = this.visible.slice(first * sectorBytes, sectorBytes);
      this.pending.push({ kind: "sectors", first, image });
    }
  }

  /** Makes the first `count` changes durable. */
  settle(count: number): void {
    for (const change of this.pending.splice(0, count)) applyChange(this.durable, change);
  }

  /** The first `count` changes will never be written, though reads still see them. */
  lose(count: number): void {
    this.losses++;
    this.pending.splice(0, count);
  }
}

export function applyChange(bytes: SparseBytes, change: FileChange): void {
  if (change.kind === "size") {
    bytes.truncate(change.size);
    return;
  }
  const size = bytes.size;
  bytes.write(change.image, change.first * sectorBytes);
  // Writing whole sectors must not extend the file: its length is a separate change.
  if (bytes.size !== size) bytes.truncate(size);
}

/** An unsynced change to a directory entry. */
export interface NameChange {
  readonly name: string;
  readonly node: DiskNode | undefined;
  /** For a rename within the directory: the old name, which is removed atomically. */
  readonly gone?: string;
}

export class DirectoryNode {
  readonly kind = "directory";
  readonly inode: number;
  readonly mode: number;
  visible = new Map<string, DiskNode>();
  durable = new Map<string, DiskNode>();
  pending: NameChange[] = [];

  constructor(inode: number, mode: number) {
    this.inode = inode;
    this.mode = mode;
  }

  change(change: NameChange): void {
    applyNameChange(this.visible, change);
    this.pending.push(change);
  }

  settle(count: number): void {
    for (const change of this.pending.splice(0, count)) applyNameChange(this.durable, change);
  }
}

export type DiskNode = FileNode | DirectoryNode;

export function applyNameChange(names: Map<string, DiskNode>, change: NameChange): void {
  if (change.gone !== undefined) names.delete(change.gone);
  if (change.node === undefined) names.delete(change.name);
  else names.set(change.name, change.node);
}
