// Reads and writes the objects of a store, with their compression, checksums and encryption.
import { type ObjectStore, repeat, retrying, type RetryPolicy } from "../store/object-store.ts";
import { forEachConcurrently } from "../waiting.ts";
import { type Batch, batchesOf, type Mark } from "./batch.ts";
import { DamageError, unseal } from "./envelope.ts";
import { type Changes, changesName, type Snapshot, snapshotName } from "./names.ts";
import { type Stored, type Timeline, timelinesOf } from "./timeline.ts";
import { type ArchiveOptions, LocalFileError, type Upload, uploadTo } from "./upload.ts";

export const parallelRequests = 8;

export class Archive {
  readonly write: Upload;
  readonly #store: ObjectStore;
  readonly #options: ArchiveOptions;
  /** The last merged object that was read. Its other batches are usually asked for next. */
  #lastMerged: { changes: Changes; content: Buffer } | undefined;

  constructor(store: ObjectStore, options: ArchiveOptions, upload = uploadTo(store, options)) {
    this.write = upload;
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
    const all = { ...policy, clock: this.#options.host.clock };
    const shouldRetry: RetryPolicy["shouldRetry"] = (error, failures) =>
      !(error instanceof LocalFileError) && policy.shouldRetry(error, failures);
    return new Archive(retrying(this.#store, all), this.#options, (name, content) =>
      repeat({ ...all, shouldRetry }, () => this.write(name, content)),
    );
  }

  async timelines(): Promise<Timeline[]> {
    return timelinesOf(await this.#store.list());
  }

  async timeline(id: string): Promise<Timeline | undefined> {
    return (await this.timelines()).find((timeline) => timeline.id === id);
  }

  /** Undefined when the object is gone. @throws DamageError, KeyError */
  async find(name: string, expectedBytes?: number): Promise<Buffer | undefined> {
    const stored = await this.#store.get(name);
    if (stored === undefined) return undefined;
    const { content, isCompressed } = unseal(name, stored, this.#options.keys);
    return isCompressed ? await this.#options.codec.decompress(content, expectedBytes) : content;
  }

  async read(name: string, expectedBytes?: number): Promise<Buffer> {
    const content = await this.find(name, expectedBytes);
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

  /**
   * Removes heads and snapshot marks first, so that an interruption leaves none whose data is gone.
   */
  async removeAll(objects: readonly Stored[]): Promise<void> {
    const isMark = ({ kind, ending }: Stored): boolean =>
      kind === "head" || (kind === "snapshot" && ending === "");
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
