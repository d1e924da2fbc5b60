// The authors of revisions, in memory. They are kept in ascending blocks, so that growing copies nothing.
import { type Budget, firstIndex, type Job } from "../../../base/index.ts";

/** The author of a revision that revoked a lease in root's name. No user has an empty name. */
export const endOfLease = "";

const bytesPerRevision = 10;
/** The most that a name takes in a block, in memory or in the file. */
const bytesOfName = (name: string): number => 32 + 3 * name.length;

/** Ascending revisions and their authors. Each block lists its own names, which are freed with it. */
export class AuthorBlock {
  readonly revisions: Float64Array;
  /** The position in `names` of each revision's author. */
  readonly nameIndexes: Uint16Array;
  readonly names: string[] = [];
  length = 0;
  bytes = 0;

  constructor(lengthMax: number) {
    this.revisions = new Float64Array(lengthMax);
    this.nameIndexes = new Uint16Array(lengthMax);
  }

  get lastRevision(): number {
    return this.revisions[this.length - 1]!;
  }

  authorAt(position: number): string {
    return this.names[this.nameIndexes[position]!]!;
  }

  /** Returns the position of the first revision that is not below this one. */
  positionOf(revision: number): number {
    let low = 0;
    let high = this.length;
    while (low < high) {
      const middle = (low + high) >>> 1;
      if (this.revisions[middle]! < revision) low = middle + 1;
      else high = middle;
    }
    return low;
  }
}

export class AuthorTable {
  readonly #blockLength: number;
  #blocks: AuthorBlock[] = [];
  /** The positions of the last block's names. */
  readonly #nameIndexes = new Map<string, number>();
  #bytes = 0;

  constructor(blockLength: number) {
    this.#blockLength = blockLength;
  }

  /** The size that the bounds of the record apply to. */
  get bytes(): number {
    return this.#bytes;
  }

  /** 0 if the table is empty. */
  get lastRevision(): number {
    return this.#blocks.at(-1)?.lastRevision ?? 0;
  }

  /** The revision must be above `lastRevision`. */
  add(revision: number, author: string): void {
    let block = this.#blocks[this.#blocks.length - 1];
    if (block === undefined || block.length === this.#blockLength) {
      block = new AuthorBlock(this.#blockLength);
      this.#blocks.push(block);
      this.#nameIndexes.clear();
    }
    let bytes = bytesPerRevision;
    let nameIndex = this.#nameIndexes.get(author);
    if (nameIndex === undefined) {
      nameIndex = block.names.push(author) - 1;
      this.#nameIndexes.set(author, nameIndex);
      bytes += bytesOfName(author);
    }
    block.revisions[block.length] = revision;
    block.nameIndexes[block.length++] = nameIndex;
    block.bytes += bytes;
    this.#bytes += bytes;
  }

  authorOf(revision: number): string | undefined {
    const block = this.blockFrom(revision);
    if (block === undefined) return undefined;
    const position = block.positionOf(revision);
    return block.revisions[position] === revision ? block.authorAt(position) : undefined;
  }

  /** Returns the first block that has this revision or a later one. */
  blockFrom(revision: number): AuthorBlock | undefined {
    return this.#blocks[firstIndex(this.#blocks, (block) => block.lastRevision >= revision)];
  }

  /** Takes over the blocks of a table whose revisions are all above `lastRevision`. */
  append(later: AuthorTable): void {
    this.#setBlocks([...this.#blocks, ...later.#blocks]);
  }

  dropAfter(revision: number): void {
    if (this.lastRevision <= revision) return;
    const at = firstIndex(this.#blocks, (block) => block.lastRevision > revision);
    const cut = this.#blocks[at]!;
    const kept = this.#blocks.slice(0, at);
    this.#setBlocks(kept);
    for (let position = 0; cut.revisions[position]! <= revision; position++) {
      this.add(cut.revisions[position]!, cut.authorAt(position));
    }
  }

  /** Returns the oldest revision from which on the table has at most this many bytes. */
  oldestWithin(bytesMax: number): number {
    let bytes = 0;
    const beyond = this.#blocks.findLast((block) => (bytes += block.bytes) > bytesMax);
    return beyond === undefined ? 0 : beyond.lastRevision + 1;
  }

  /**
   * Drops the revisions below `revision`, except for the newest `keptBytesMax` of those that `markKept`
   * names. It leaves the block of that revision and the last block whole. Revisions may be added
   * between its steps.
   */
  *pruning(
    { revision, keptBytesMax }: { readonly revision: number; readonly keptBytesMax: number },
    markKept: (keep: (revision: number) => void) => Job,
    budget: Budget,
  ): Job {
    const old = this.#blocks.slice(0, -1).filter((block) => block.lastRevision < revision);
    if (old.length === 0) return;
    const marks = old.map((block) => new Uint8Array(block.length));
    yield* markKept((kept) => {
      const at = firstIndex(old, (block) => block.lastRevision >= kept);
      const block = old[at];
      if (block === undefined) return;
      const position = block.positionOf(kept);
      if (block.revisions[position] === kept) marks[at]![position] = 1;
    });
    const rest = new AuthorTable(this.#blockLength);
    for (const [at, block] of old.entries()) {
      const isKept = marks[at]!;
      for (let position = 0; position < block.length; position++) {
        if (isKept[position] === 1) rest.add(block.revisions[position]!, block.authorAt(position));
      }
      yield* budget.pause();
    }
    const oldest = rest.oldestWithin(keptBytesMax);
    const kept = rest.#blocks.filter((block) => block.lastRevision >= oldest);
    this.#setBlocks([...kept, ...this.#blocks.slice(old.length)]);
  }

  #setBlocks(blocks: AuthorBlock[]): void {
    this.#blocks = blocks;
    this.#bytes = blocks.reduce((sum, block) => sum + block.bytes, 0);
    this.#nameIndexes.clear();
    for (const [at, name] of (blocks.at(-1)?.names ?? []).entries())
      this.#nameIndexes.set(name, at);
  }
}
