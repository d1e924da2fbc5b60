// Reads and writes the objects in the backup storage, handling their compression, checksums and
// encryption.
import {
  mayBeFull,
  type ObjectStore,
  repeat,
  type RetryPolicy,
  UnreadableError,
} from "../store/object-store.ts";
import { type Batch, batchesOf, type Mark } from "./batch.ts";
import { DamagedObjectError, idOf, unseal } from "./envelope.ts";
import type { ListOptions } from "./listing.ts";
import { type Changes, changesName, type Snapshot, snapshotName } from "./names.ts";
import { type Timeline, timelinesOf } from "./timeline.ts";
import { type ArchiveOptions, LocalFileError, type Upload } from "./upload.ts";
import { type StoreMethod, type StoreCalls, storeCalls, localCalls } from "./store-calls.ts";

/**
 * Removals are retried only a few times. The storage may never allow them, and that must not block
 * the next snapshot.
 */
const removalAttemptsMax = 3;
const removals = new Set<StoreMethod>(["remove", "prune", "removeIncomplete", "removeTimeline"]);
const briefAttemptsMax = 5;

export class Archive {
  readonly store: StoreCalls;
  /** The number of objects that `recent` has listed so far. */
  listed = 0;
  withoutRetries: Archive = this;
  readonly #options: ArchiveOptions;
  /**
   * The last merged object that was read. It is cached because its other batches are usually read
   * next.
   */
  #lastMerged: { changes: Changes; content: Buffer } | undefined;

  constructor(store: ObjectStore | StoreCalls, options: ArchiveOptions) {
    this.store = "call" in store ? store : localCalls(store, options);
    this.#options = options;
  }

  get location(): string {
    return this.store.location;
  }

  get isEncrypted(): boolean {
    return this.#options.keys.length > 0;
  }

  /** The id of the key that encrypts, in hex; empty without one. */
  get keyId(): string {
    const [key] = this.#options.keys;
    return key === undefined ? "" : idOf(key).toString("hex");
  }

  /** Returns an archive for the same storage that retries failed calls. */
  retrying(policy: Omit<RetryPolicy, "clock">): Archive {
    const shouldRetry: RetryPolicy["shouldRetry"] = (error, failures) =>
      !(error instanceof LocalFileError || error instanceof UnreadableError) &&
      policy.shouldRetry(error, failures);
    const all = { ...policy, shouldRetry, clock: this.#options.host.clock };
    const store = storeCalls(this.location, (method, ...values) =>
      repeat<unknown>(
        all,
        () => this.store.call(method, ...(values as [never])),
        removals.has(method) ? removalAttemptsMax : Infinity,
      ),
    );
    return this.#with(store);
  }

  /** Returns an archive that gives up after seconds, for work that must not hold up other work. */
  retryingBriefly(signal: AbortSignal | undefined): Archive {
    const shouldRetry = (_: unknown, failures: number): boolean => failures < briefAttemptsMax;
    return this.withoutRetries.retrying({ ...(signal && { signal }), shouldRetry });
  }

  /** Returns an archive that calls `freeSpace` if the storage may be full, and then repeats the upload once. */
  whenFull(freeSpace: (refusal: unknown) => Promise<void>): Archive {
    const store = storeCalls(this.location, async (method, ...values) => {
      const call = (): Promise<unknown> => this.store.call(method, ...(values as [never]));
      try {
        return await call();
      } catch (error) {
        if (method !== "upload" || !mayBeFull(error)) throw error;
        await freeSpace(error);
      }
      return await call();
    });
    return this.#with(store);
  }

  readonly write: Upload = (name, content) => this.store.call("upload", name, content);

  /**
   * Lists all timelines. This loads the whole listing into memory, so commands may call it, but
   * writers must not.
   */
  async timelines(options: ListOptions = {}): Promise<Timeline[]> {
    return timelinesOf(await this.store.call("listStored", "", options));
  }

  /** Lists one timeline in full. Like `timelines`, it is not for writers. */
  async timeline(id: string): Promise<Timeline | undefined> {
    return timelinesOf(await this.store.call("listStored", `${id}/`, {}))[0];
  }

  /** Lists only the recent part of a timeline, which takes a bounded amount of memory. */
  async recent(id: string): Promise<Timeline | undefined> {
    const { objects, listed } = await this.store.call("listRecent", id);
    this.listed += listed;
    return timelinesOf(objects)[0];
  }

  /**
   * Reads an object, or returns undefined if it does not exist. @throws DamagedObjectError,
   * KeyError
   */
  async find(name: string, expectedBytes?: number): Promise<Buffer | undefined> {
    const stored = await this.store.call("get", name).catch((error: unknown) => {
      throw error instanceof UnreadableError ? new DamagedObjectError(error.message) : error;
    });
    if (stored === undefined) return undefined;
    const { content, isCompressed } = unseal(name, stored, this.#options.keys);
    return isCompressed ? await this.#options.codec.decompress(content, expectedBytes) : content;
  }

  async read(name: string, expectedBytes?: number): Promise<Buffer> {
    const content = await this.find(name, expectedBytes);
    if (content === undefined) throw new DamagedObjectError(`${name} is missing`);
    return content;
  }

  async readMark(snapshot: Snapshot): Promise<Mark> {
    return JSON.parse((await this.read(snapshotName(snapshot))).toString()) as Mark;
  }

  /**
   * Reads the batches of an object, even if their writer has merged them into a larger object since
   * the listing.
   */
  async readBatches(changes: Changes): Promise<Batch[]> {
    if (changes.isSummary)
      throw new DamagedObjectError("the backup process does not read old changes");
    const content = (await this.find(changesName(changes))) ?? (await this.#readMerged(changes));
    return [...batchesOf(content)].filter(
      ({ head }) => head.sequence >= changes.first && head.sequence <= changes.last,
    );
  }

  remove(name: string): Promise<void> {
    return this.store.call("remove", name);
  }

  #with(store: StoreCalls): Archive {
    const archive = new Archive(store, this.#options);
    archive.withoutRetries = this.withoutRetries;
    return archive;
  }

  async #readMerged(wanted: Changes): Promise<Buffer> {
    const covers = ({ run, first, last, isSummary }: Changes): boolean =>
      !isSummary && run.id === wanted.run.id && first <= wanted.first && last >= wanted.last;
    if (this.#lastMerged !== undefined && covers(this.#lastMerged.changes))
      return this.#lastMerged.content;
    const changes = (await this.recent(wanted.run.timeline))?.changes.find(covers) ?? wanted;
    const content = await this.read(changesName(changes));
    this.#lastMerged = { changes, content };
    return content;
  }
}
