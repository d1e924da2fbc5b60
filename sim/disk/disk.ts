// A disk in memory that can lose unsynced changes in a power loss.
import { assert, type RandomSource } from "../../src/base/index.ts";
import type { Extent } from "../../src/io/host/index.ts";
import {
  type DirectoryNode,
  type DiskFault,
  type DiskNode,
  type DiskOperation,
  MemoryDisk,
  type MemoryDiskOptions,
  type SparseBytes,
} from "../../src/io/memory-disk/index.ts";
import { CrashChoices } from "./disk-crash.ts";

export type { DiskFault, DiskOperation };
export type SimDiskOptions = Omit<MemoryDiskOptions, "tracksUnsynced">;

export class SimDisk extends MemoryDisk {
  /** Operations that reached the disk, for counting and for crash points. */
  operations = 0;
  readonly #options: SimDiskOptions;
  #halted = false;

  constructor(options: SimDiskOptions, root?: DirectoryNode) {
    super({ ...options, tracksUnsynced: true }, root);
    this.#options = options;
  }

  /** Cuts the power. Every further call fails, and no pending callback runs. */
  halt(): void {
    this.#halted = true;
  }

  /** Returns the possible outcomes of a power loss right now. The disk keeps working. */
  crashChoices(): CrashChoices {
    return new CrashChoices(this.root);
  }

  /** Returns the disk after a power loss with the outcome selected in `choices`. */
  restarted(choices: CrashChoices, options: SimDiskOptions = this.#options): SimDisk {
    return new SimDisk(options, choices.build());
  }

  /** Returns the disk for the next process after a kill. The machine stays up, so nothing is lost. */
  reopened(options: SimDiskOptions): SimDisk {
    this.halt();
    return new SimDisk(options, this.root);
  }

  /** Simulates a power loss with a random outcome. */
  crash(random: RandomSource, options: SimDiskOptions = this.#options): SimDisk {
    const choices = this.crashChoices();
    choices.takeRandom(random);
    this.halt();
    return this.restarted(choices, options);
  }

  /** Makes all pending changes durable, as the starting point of an enumeration. */
  settleEverything(): void {
    const settle = (node: DiskNode): void => {
      node.settle(node.pending.length);
      if (node.kind === "directory") for (const child of node.visible.values()) settle(child);
    };
    settle(this.root);
  }

  /** Corrupts a file silently. `change` modifies its content in place. */
  corrupt(path: string, change: (bytes: Uint8Array) => void): void {
    const node = this.fileAt("corrupt", path);
    const bytes = node.visible.slice(0, node.visible.size);
    change(bytes);
    node.visible.write(bytes, 0);
    node.durable = node.visible.clone();
    node.pending = [];
  }

  /** Copies a file's content without reading its holes. */
  copyOf(path: string): SparseBytes {
    return this.fileAt("open", path).visible.clone();
  }

  /** Creates or replaces a file with such a copy, as if it had been synced. */
  putBack(path: string, content: SparseBytes): void {
    this.open(path, { create: true }).close();
    const node = this.fileAt("open", path);
    node.visible = content.clone();
    node.durable = content.clone();
    node.pending = [];
  }

  override faultOf(operation: DiskOperation, path: string, extent?: Extent): DiskFault | undefined {
    assert(!this.#halted, "a disk without power is not used");
    this.operations++;
    return super.faultOf(operation, path, extent);
  }

  override later(operation: DiskOperation, fn: () => void): void {
    super.later(operation, () => {
      if (!this.#halted) fn();
    });
  }

  /** The server might handle an EBADF and so hide the bug. */
  override refuseClosedFile(): never {
    assert(false, "a closed file is not used");
  }
}
