// Reads and writes the objects of a store, with their compression, checksums and encryption.
import { equalBytes } from "../../base/index.ts";
import { listAll, type ObjectStore, repeat, type RetryPolicy } from "../store/object-store.ts";
import { type Batch, batchesOf, eventsOf, type Mark } from "./batch.ts";
import { type Change, changeOf } from "./change.ts";
import { DamageError, idOf, unseal } from "./envelope.ts";
import { type ListOptions, listRecent, listStored, listTimelines } from "./listing.ts";
import {
  type Changes,
  changesName,
  manifestName,
  type Run,
  type Snapshot,
  snapshotName,
} from "./names.ts";
import { prune, type Pruning, removeTimeline } from "./retention.ts";
import { type Timeline, timelinesOf } from "./timeline.ts";
import { type ArchiveOptions, LocalFileError, type Upload, uploadTo } from "./upload.ts";

/** A store may never allow removal. That must not hold up the next snapshot. */
const removalAttemptsMax = 3;
const removals = new Set<StoreMethod>(["remove", "prune", "removeTimeline"]);

export class Archive {
  readonly store: StoreCalls;
  /** How many objects `recent` has gone through so far. */
  listed = 0;
  readonly #options: ArchiveOptions;
  /** The last merged object that was read. Its other batches are usually asked for next. */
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

  /** The same archive, with failed calls repeated. */
  retrying(policy: Omit<RetryPolicy, "clock">): Archive {
    const shouldRetry: RetryPolicy["shouldRetry"] = (error, failures) =>
      !(error instanceof LocalFileError) && policy.shouldRetry(error, failures);
    const all = { ...policy, shouldRetry, clock: this.#options.host.clock };
    const store = storeCalls(this.location, (method, ...values) =>
      repeat<unknown>(
        all,
        () => this.store.call(method, ...(values as [never])),
        removals.has(method) ? removalAttemptsMax : Infinity,
      ),
    );
    return new Archive(store, this.#options);
  }

  readonly write: Upload = (name, content) => this.store.call("upload", name, content);

  /** The whole store in memory, which only a command may ask for. */
  async timelines(options: ListOptions = {}): Promise<Timeline[]> {
    return timelinesOf(await this.store.call("listStored", "", options));
  }

  /** A whole timeline in memory, likewise. */
  async timeline(id: string): Promise<Timeline | undefined> {
    return timelinesOf(await this.store.call("listStored", `${id}/`, {}))[0];
  }

  /** The recent part of a timeline, whose size does not depend on the timeline's. */
  async recent(id: string): Promise<Timeline | undefined> {
    const { objects, listed } = await this.store.call("listRecent", id);
    this.listed += listed;
    return timelinesOf(objects)[0];
  }

  /** Undefined when the object is gone. @throws DamageError, KeyError */
  async find(name: string, expectedBytes?: number): Promise<Buffer | undefined> {
    const stored = await this.store.call("get", name);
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
    if (changes.isSummary) throw new DamageError("old changes are not read by a writer");
    const content = (await this.find(changesName(changes))) ?? (await this.#readMerged(changes));
    return [...batchesOf(content)].filter(
      ({ head }) => head.sequence >= changes.first && head.sequence <= changes.last,
    );
  }

  remove(name: string): Promise<void> {
    return this.store.call("remove", name);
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

// What an archive asks of its store. Arguments and results are plain data, so that a writer can make these
// calls on another thread.
const callsOf = (store: ObjectStore, options: ArchiveOptions) => ({
  upload: uploadTo(store, options),
  get: (name: string) => store.get(name),
  remove: (name: string) => store.remove(name),
  folders: () => store.folders(),
  listAll: (prefix: string) => listAll(store, prefix),
  listStored: (prefix: string, how: ListOptions) => listStored(store, prefix, how),
  listTimelines: () => listTimelines(store),
  listRecent: (id: string) => listRecent(store, id),
  prune: (pruning: Pruning) => prune(store, pruning),
  removeTimeline: (id: string) => removeTimeline(store, id),
});

type Calls = ReturnType<typeof callsOf>;
export type StoreMethod = keyof Calls;

interface StoreCalls {
  readonly location: string;
  call<Method extends StoreMethod>(
    method: Method,
    ...values: Parameters<Calls[Method]>
  ): ReturnType<Calls[Method]>;
}

/** Gives one function for all methods the types of each. */
export const storeCalls = (
  location: string,
  call: (method: StoreMethod, ...values: never[]) => Promise<unknown>,
): StoreCalls => ({ location, call: call as unknown as StoreCalls["call"] });

/** Makes the calls on this thread. */
export function localCalls(store: ObjectStore, options: ArchiveOptions): StoreCalls {
  const calls: Record<StoreMethod, (...values: never[]) => Promise<unknown>> = callsOf(
    store,
    options,
  );
  return storeCalls(store.location, (method, ...values) => calls[method](...values));
}

// Reads stored changes for comparisons. Two clusters that were equal when the second joined a timeline can
// go on differently. The timeline has then forked, and a restore must not choose a branch by itself.
/** A comparison reads the newest objects until it has this many changes, or this many objects. */
const comparedChanges = 1000;
const comparedObjects = 8;

interface Fork {
  /** The runs may differ in any revision after this one. */
  readonly revision: number;
  readonly runs: readonly [Run, Run];
}

/**
 * The last changes in `objects` up to a revision, in whole revisions and without a gap. They end early at
 * an object that is damaged or missing, so the result may be empty.
 */
export async function changesUpTo(
  archive: Archive,
  objects: readonly Changes[],
  { last, after = 0 }: { last: number; after?: number },
): Promise<Change[]> {
  let found: Change[] = [];
  let wanted = last;
  for (let reads = 0; reads < comparedObjects; reads++) {
    if (found.length >= comparedChanges || wanted <= after) break;
    // The first object that reaches a revision holds its events.
    const object = objects.find(({ revision, run }) => revision >= wanted && run.revision < wanted);
    const all = object === undefined ? [] : await changesIn(archive, object);
    const older = all.filter(({ revision }) => revision <= wanted);
    if (older.at(-1)?.revision !== wanted) break;
    found = [...older, ...found];
    wanted = older[0]!.revision - 1;
  }
  const first = Math.max(after + 1, found.at(-comparedChanges)?.revision ?? 0);
  return found.filter(({ revision }) => revision >= first);
}

async function changesIn(archive: Archive, object: Changes): Promise<Change[]> {
  try {
    const batches = await archive.readBatches(object);
    return batches.flatMap((batch) => Array.from(eventsOf(batch), ({ event }) => changeOf(event)));
  } catch (error) {
    if (error instanceof DamageError) return [];
    throw error;
  }
}

/**
 * Compares the end of each run with the other runs that stored the same revisions, and returns the earliest
 * fork. `agreed` remembers the pairs that were equal, so that a second call reads only what is new.
 */
export async function findFork(
  archive: Archive,
  timeline: Timeline,
  agreed = new Set<string>(),
): Promise<Fork | undefined> {
  const runs = timeline.changesOfRuns().map((objects) => ({ objects, ...objects.at(-1)! }));
  runs.sort((a, b) => a.revision - b.revision);
  const forks: Fork[] = [];
  for (const [at, shorter] of runs.entries()) {
    for (const longer of runs.slice(at + 1)) {
      const after = Math.max(shorter.run.revision, longer.run.revision);
      if (shorter.revision <= after) continue;
      const range = { after, last: shorter.revision };
      const pair = `${shorter.run.id} ${longer.run.id} ${range.last}`;
      if (agreed.has(pair)) continue;
      const one = await changesUpTo(archive, shorter.objects, range);
      const other = await changesUpTo(archive, longer.objects, range);
      if (endAlike(one, other)) agreed.add(pair);
      else forks.push({ revision: after, runs: [shorter.run, longer.run] });
    }
  }
  return forks.toSorted((a, b) => a.revision - b.revision)[0];
}

const endAlike = (one: readonly Change[], other: readonly Change[]): boolean =>
  Array.from({ length: Math.min(one.length, other.length) }).every((_, back) =>
    equalBytes(one.at(-1 - back)!.event, other.at(-1 - back)!.event),
  );

// A manifest: a small object in which a writer names itself and its cluster.
export interface Manifest {
  /** The cluster's state when the run began. */
  readonly mark: Mark;
  /** The names of the cluster's members. */
  readonly members: readonly string[];
  /** A member's name, or a command and its host. */
  readonly writer: string;
  /** How often the writer uploads changes; absent for `backup save`. */
  readonly intervalMs?: number | undefined;
  /** The writer keeps a head, so its absence is a loss. */
  readonly keepsHead?: boolean;
  /** When a writer last found that a part of the history cannot be restored; 0 for never. */
  readonly lastGapMs: number;
  /** The first revision of each hole that has been reported. */
  readonly holes: readonly number[];
}

/**
 * The manifest of the run that wrote last. Undefined in a timeline of release 0.2.
 * @throws DamageError, KeyError
 */
export async function readManifest(
  archive: Archive,
  { manifests, lastWrite }: Timeline,
): Promise<Manifest | undefined> {
  const named = manifests.findLast(({ run }) => run.id === lastWrite.run.id) ?? manifests.at(-1);
  const content = named && (await archive.find(manifestName(named)));
  return content && (JSON.parse(content.toString()) as Manifest);
}
