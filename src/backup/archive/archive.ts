// A store of backups, read and written through envelopes.
import type { Host } from "../../io/host/index.ts";
import { type ObjectStore, retrying, type RetryPolicy } from "../store/object-store.ts";
import { forEachConcurrently } from "../waiting.ts";
import { type Batch, batchesOf, type Mark } from "./batch.ts";
import { type Codec, lengthOf } from "./compression.ts";
import { DamageError, sealer, unseal } from "./envelope.ts";
import { type Changes, changesName, type Snapshot, snapshotName } from "./names.ts";
import { type Stored, type Timeline, timelinesOf } from "./timeline.ts";

/** After so many bytes of hashing or encryption, other work gets its turn. */
const sliceBytes = 128 * 1024;
export const parallelRequests = 8;

/** Smaller objects gain nothing from compression. */
const compressedBytesMin = 512;

export interface ArchiveOptions {
  /** The first key encrypts, and every key decrypts. Without keys, objects are stored in plain. */
  readonly keys: readonly Uint8Array[];
  readonly host: Pick<Host, "clock" | "random">;
  readonly codec: Codec;
  /** Whether new objects are compressed. Default: true. */
  readonly compresses?: boolean;
}

export class Archive {
  readonly #store: ObjectStore;
  readonly #options: ArchiveOptions;
  /** The neighbours of a merged batch are usually asked for next. */
  #lastMerged: { changes: Changes; content: Buffer } | undefined;

  constructor(store: ObjectStore, options: ArchiveOptions) {
    this.#store = store;
    this.#options = options;
  }

  get location(): string {
    return this.#store.location;
  }

  get isEncrypted(): boolean {
    return this.#options.keys.length > 0;
  }

  retrying(policy: Omit<RetryPolicy, "clock">): Archive {
    const { clock } = this.#options.host;
    return new Archive(retrying(this.#store, { ...policy, clock }), this.#options);
  }

  async timelines(): Promise<Timeline[]> {
    return timelinesOf(await this.#store.list());
  }

  async timeline(id: string): Promise<Timeline | undefined> {
    return (await this.timelines()).find((timeline) => timeline.id === id);
  }

  /** Returns the length of the content, and that of the object. */
  async write(
    name: string,
    content: Iterable<Uint8Array> | AsyncIterable<Uint8Array>,
  ): Promise<{ bytes: number; storedBytes: number }> {
    const { host, keys, codec, compresses = true } = this.#options;
    const plain: Uint8Array[] = [];
    for await (const piece of content) plain.push(piece);
    const bytes = lengthOf(plain);
    const packed = compresses && bytes >= compressedBytesMin ? await codec.compress(plain) : plain;
    // A small gain is not worth the time that a restore spends on it.
    const isCompressed = lengthOf(packed) < 0.9 * bytes;
    const seal = sealer(name, { key: keys[0], random: host.random, isCompressed });
    const pieces = [seal.head];
    let sliced = 0;
    for (const piece of isCompressed ? packed : plain) {
      pieces.push(seal.update(piece));
      sliced += piece.length;
      if (sliced < sliceBytes) continue;
      sliced = 0;
      await new Promise<void>((resolve) => host.clock.later(resolve));
    }
    pieces.push(seal.end());
    const storedBytes = lengthOf(pieces);
    await this.#store.put(name, storedBytes < sliceBytes ? [Buffer.concat(pieces)] : pieces);
    return { bytes, storedBytes };
  }

  /** Undefined when the object is gone. @throws DamageError, KeyError */
  async find(name: string): Promise<Buffer | undefined> {
    const stored = await this.#store.get(name);
    if (stored === undefined) return undefined;
    const { content, isCompressed } = unseal(name, stored, this.#options.keys);
    return isCompressed ? await this.#options.codec.decompress(content) : content;
  }

  async read(name: string): Promise<Buffer> {
    const content = await this.find(name);
    if (content === undefined) throw new DamageError(`${name} is missing`);
    return content;
  }

  async readMark(snapshot: Snapshot): Promise<Mark> {
    return JSON.parse((await this.read(snapshotName(snapshot))).toString()) as Mark;
  }

  /** Also finds batches that their writer has merged into a larger object since the listing. */
  async readBatches(changes: Changes): Promise<Batch[]> {
    const content = (await this.find(changesName(changes))) ?? (await this.#readMerged(changes));
    return [...batchesOf(content)].filter(
      ({ head }) => head.sequence >= changes.first && head.sequence <= changes.last,
    );
  }

  remove(name: string): Promise<void> {
    return this.#store.remove(name);
  }

  /** Snapshots go first, so that an interrupted removal leaves none that looks whole and is not. */
  async removeAll(objects: readonly Stored[]): Promise<void> {
    const isMark = ({ kind, ending }: Stored): boolean => kind === "snapshot" && ending === "";
    for (const group of [objects.filter(isMark), objects.filter((object) => !isMark(object))]) {
      await forEachConcurrently(group, parallelRequests, ({ name }) => this.remove(name));
    }
  }

  async #readMerged(wanted: Changes): Promise<Buffer> {
    const covers = ({ run, first, last }: Changes): boolean =>
      run.id === wanted.run.id && first <= wanted.first && last >= wanted.last;
    if (this.#lastMerged !== undefined && covers(this.#lastMerged.changes))
      return this.#lastMerged.content;
    const changes = (await this.timeline(wanted.run.timeline))?.changes.find(covers) ?? wanted;
    const content = await this.read(changesName(changes));
    this.#lastMerged = { changes, content };
    return content;
  }
}
