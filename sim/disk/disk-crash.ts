// The possible states of a disk after a power loss. Each sector, file length and directory can be
// old, new or at a version in between, in any combination.
import type { RandomSource } from "../../src/base/index.ts";
import {
  applyChange,
  applyNameChange,
  DirectoryNode,
  type FileChange,
  FileNode,
  sectorBytes,
  type DiskNode,
} from "../../src/io/memory-disk/index.ts";

/** One independent choice: the number of possible outcomes, and the chosen one. */
interface Unit {
  readonly ways: number;
  chosen: number;
}

/** The units of one file, in the order they are applied. */
interface FileUnits {
  readonly node: FileNode;
  readonly size: Unit & { readonly sizes: readonly number[] };
  readonly sectors: readonly (Unit & {
    readonly sector: number;
    readonly images: readonly (Uint8Array | undefined)[];
  })[];
}

interface DirectoryUnits {
  readonly node: DirectoryNode;
  /** How many pending changes survived. A journaling file system keeps their order. */
  readonly happened: Unit;
}

/** The possible outcomes for a directory tree if the power fails now. */
export class CrashChoices {
  readonly #root: DirectoryNode;
  readonly #files = new Map<FileNode, FileUnits>();
  readonly #directories = new Map<DirectoryNode, DirectoryUnits>();
  readonly #units: Unit[] = [];

  constructor(root: DirectoryNode) {
    this.#root = root;
    this.#collect(root);
  }

  /** The number of possible outcomes. It can overflow to Infinity. */
  get count(): number {
    return this.#units.reduce((product, unit) => product * unit.ways, 1);
  }

  /** Selects an outcome from 0 to count - 1. Outcome 0 loses all unsynced changes. */
  takeNumber(number: number): void {
    let rest = number;
    for (const unit of this.#units) {
      unit.chosen = rest % unit.ways;
      rest = Math.floor(rest / unit.ways);
    }
  }

  /**
   * Selects a random outcome in a pattern that real disks produce: nothing kept, all kept, most
   * kept, most lost, or each unit independently.
   */
  takeRandom(random: RandomSource): void {
    const keepPercent = [0, 100, 95, 5, 50][random.below(5)]!;
    for (const unit of this.#units) {
      if (random.below(100) < keepPercent) unit.chosen = unit.ways - 1;
      else unit.chosen = keepPercent === 50 ? random.below(unit.ways) : 0;
    }
  }

  /** Builds the tree that the next start finds. It shares no mutable state with the original. */
  build(): DirectoryNode {
    return this.#buildDirectory(this.#root, new Map());
  }

  #collect(node: DiskNode): void {
    if (this.#files.has(node as FileNode) || this.#directories.has(node as DirectoryNode)) return;
    if (node.kind === "file") {
      const units = unitsOfFile(node);
      this.#files.set(node, units);
      for (const unit of [units.size, ...units.sectors]) if (unit.ways > 1) this.#units.push(unit);
      return;
    }
    const happened: Unit = { ways: node.pending.length + 1, chosen: 0 };
    this.#directories.set(node, { node, happened });
    if (happened.ways > 1) this.#units.push(happened);
    for (const child of node.durable.values()) this.#collect(child);
    for (const change of node.pending) if (change.node !== undefined) this.#collect(change.node);
  }

  #buildDirectory(node: DirectoryNode, built: Map<DiskNode, DiskNode>): DirectoryNode {
    const names = new Map(node.durable);
    const { happened } = this.#directories.get(node)!;
    for (const change of node.pending.slice(0, happened.chosen)) applyNameChange(names, change);
    const copy = new DirectoryNode(node.inode, node.mode);
    for (const [name, child] of names) {
      let made = built.get(child);
      if (made === undefined) {
        made = child.kind === "file" ? this.#buildFile(child) : this.#buildDirectory(child, built);
        built.set(child, made);
      }
      copy.visible.set(name, made);
      copy.durable.set(name, made);
    }
    return copy;
  }

  #buildFile(node: FileNode): FileNode {
    const { size, sectors } = this.#files.get(node)!;
    const copy = new FileNode(node.inode, node.mode);
    copy.durable = node.durable.clone();
    const chosenSize = size.sizes[size.chosen]!;
    if (node.pending.length > 0) {
      copy.durable.size = Math.max(copy.durable.size, chosenSize);
      for (const { sector, images, chosen } of sectors) {
        const image = images[chosen];
        if (image !== undefined) copy.durable.write(image, sector * sectorBytes);
      }
      copy.durable.truncate(chosenSize);
    }
    copy.visible = copy.durable.clone();
    return copy;
  }
}

/** Collects every length of the file and every version of its sectors since the last sync. */
function unitsOfFile(node: FileNode): FileUnits {
  const sizes = [node.durable.size];
  const images = new Map<number, (Uint8Array | undefined)[]>();
  const now = node.durable.clone();
  for (const change of node.pending) {
    const before = now.size;
    applyChange(now, change);
    if (change.kind === "size") {
      if (sizes.at(-1) !== change.size) sizes.push(change.size);
      forgetCutSectors(node, images, change.size, before);
    } else keepImages(change, images);
  }
  return {
    node,
    size: { ways: sizes.length, chosen: 0, sizes },
    sectors: [...images].map(([sector, versions]) => ({
      sector,
      images: versions,
      ways: versions.length,
      chosen: 0,
    })),
  };
}

function keepImages(
  change: FileChange & { kind: "sectors" },
  images: Map<number, (Uint8Array | undefined)[]>,
): void {
  for (let at = 0; at < change.image.length; at += sectorBytes) {
    const sector = change.first + at / sectorBytes;
    let versions = images.get(sector);
    // The first version is what is durable.
    if (versions === undefined) images.set(sector, (versions = [undefined]));
    versions.push(change.image.subarray(at, at + sectorBytes));
  }
}

const zeroSector = new Uint8Array(sectorBytes);

/** Truncated sectors read as zeros after the file regrows, or keep their data if the truncation is lost. */
function forgetCutSectors(
  node: FileNode,
  images: Map<number, (Uint8Array | undefined)[]>,
  size: number,
  before: number,
): void {
  if (size >= before) return;
  const first = Math.ceil(size / sectorBytes);
  const last = Math.ceil(Math.max(before, node.durable.size) / sectorBytes);
  for (let sector = first; sector < last; sector++) {
    const versions = images.get(sector);
    if (versions !== undefined) versions.push(zeroSector);
    else if (!node.durable.isZero(sector * sectorBytes, sectorBytes))
      images.set(sector, [undefined, zeroSector]);
  }
}
