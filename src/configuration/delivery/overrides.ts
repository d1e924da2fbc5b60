// Finds the keys of later prefixes that override keys of a change. A report cannot say so, because it
// names no keys. So this file reads the keys that the renderer has read, and asks `settings`.
import { compareBytes, encodeUtf8, latin1FromBytes } from "../../base/index.ts";
import { type Etcd, isCompacted } from "../../client/index.ts";
import { covers, rangeOf, type RangeSet } from "../history/index.ts";
import { renderFormats } from "../render/index.ts";
import {
  allowTestOf,
  hashOfKey,
  isFolder,
  type LayerEntry,
  nameInFormat,
  overridingEntries,
  pathOf,
  type Report,
} from "../../settings/index.ts";
import { keysBelow } from "./keys-below.ts";

/** These limit the work for one response. A key counts whenever it is read or combined. */
const readsMax = 10_000;
const keysMax = 1_000_000;

/** The keys of a prefix at one revision. */
interface Listing {
  readonly id: string;
  /** Without the keys that mark folders, which `count` includes. */
  readonly keys: Uint8Array[];
  count: number;
  createRevisionMax: number;
}

/** The overriding entries, or undefined if they could not be determined. */
type Found = readonly LayerEntry[] | undefined;

interface OverrideOptions {
  /** Undefined if the user may read every key. */
  readonly readable: RangeSet | undefined;
  readonly signal?: AbortSignal | undefined;
}

/** One pass over the reports. Renderers that have read the same keys share the work. */
class Search {
  readonly #etcd: Etcd;
  readonly #options: OverrideOptions;
  readonly #changed: readonly Uint8Array[];
  readonly #listings = new Map<string, Listing | undefined>();
  readonly #results = new Map<string, Found>();
  #changedHashes: ReadonlySet<string> | undefined;
  #keysLeft = keysMax;

  constructor(etcd: Etcd, options: OverrideOptions, changed: readonly Uint8Array[]) {
    this.#etcd = etcd;
    this.#options = options;
    this.#changed = changed.toSorted(compareBytes);
  }

  async find(report: Report): Promise<Found> {
    const { prefixes, keyHashes, keyCounts, revision, separator, keepsCase = false } = report;
    if (keyHashes.length > 0) return this.#findRaw(report);
    if (!prefixes.slice(0, -1).some((prefix) => this.#hasChangeBelow(prefix))) return [];
    const format = renderFormats.find((each) => each === report.format);
    const isAllowed = allowTestOf(report);
    if (format === undefined || separator === undefined || isAllowed === undefined)
      return undefined;
    const layers: { prefix: string; listing: Listing }[] = [];
    for (const [index, prefix] of prefixes.entries()) {
      const listing = await this.#listAsRead(prefix, { revision, count: keyCounts?.[index] });
      if (listing === undefined) return undefined;
      if (listing.count > 0 || this.#hasChangeBelow(prefix)) layers.push({ prefix, listing });
    }
    const id = JSON.stringify([
      format,
      separator,
      keepsCase,
      report.envPrefix,
      report.allowHashes,
      layers.map(({ listing }) => listing.id),
    ]);
    if (!this.#results.has(id) && this.#keysLeft > 0) {
      const entries = layers.map(({ prefix, listing }) =>
        this.#entriesOf(prefix, listing, separator).filter(({ path }) => isAllowed(path)),
      );
      this.#results.set(id, overridingEntries(entries, nameInFormat({ format, keepsCase })));
    }
    return this.#results.get(id);
  }

  /** In the format raw, each key is a layer with the same single setting. */
  #findRaw({ keyHashes, keyCounts }: Report): Found {
    const changed = (this.#changedHashes ??= new Set(this.#changed.map(hashOfKey)));
    if (!keyHashes.slice(0, -1).some((hash) => changed.has(hash))) return [];
    if (keyCounts === undefined) return undefined;
    const layers = keyHashes
      .map((key, index) => ({
        key,
        isChanged: changed.has(key),
        isDeleted: keyCounts[index] === 0,
      }))
      .filter(({ isChanged, isDeleted }) => isChanged || !isDeleted)
      .map((entry) => [{ ...entry, path: ["file"] }]);
    return overridingEntries(layers, (name) => name);
  }

  #hasChangeBelow(prefix: string): boolean {
    return keysBelow(this.#changed, encodeUtf8(prefix)).next().done !== true;
  }

  /** Includes the keys that the change has deleted, because an override also hides a deletion. */
  #entriesOf(prefix: string, { keys }: Listing, separator: string): LayerEntry[] {
    const start = encodeUtf8(prefix);
    const changed = [...keysBelow(this.#changed, start)];
    const ids = new Set(changed.map((key) => latin1FromBytes(key)));
    const existing = new Set(keys.map((key) => latin1FromBytes(key)));
    const all = [...changed, ...keys.filter((key) => !ids.has(latin1FromBytes(key)))];
    this.#keysLeft -= all.length;
    return all.map((key, index) => ({
      key,
      path: pathOf(String(Buffer.from(key.subarray(start.length))), separator),
      isChanged: index < changed.length,
      isDeleted: !existing.has(latin1FromBytes(key)),
    }));
  }

  /**
   * Returns the keys that a renderer has read. They are the present keys if none of those is newer
   * and their number is the same. This usual case needs no history, so it survives a compaction.
   */
  async #listAsRead(
    prefix: string,
    { revision, count }: { revision: number; count: number | undefined },
  ): Promise<Listing | undefined> {
    const present = await this.#list(prefix);
    if (present === undefined) return undefined;
    const isSame = present.count === count && present.createRevisionMax <= revision;
    return isSame ? present : this.#list(prefix, revision);
  }

  async #list(prefix: string, revision?: number): Promise<Listing | undefined> {
    const { readable, signal } = this.#options;
    const id = JSON.stringify([prefix, revision]);
    if (this.#listings.has(id)) return this.#listings.get(id);
    if (this.#listings.size >= readsMax || this.#keysLeft <= 0) return undefined;
    if (readable !== undefined && !covers(readable, rangeOf({ prefix }))) return undefined;
    this.#listings.set(id, undefined);
    const listing: Listing = { id, keys: [], count: 0, createRevisionMax: 0 };
    try {
      for await (const pair of this.#etcd.list({ prefix }, { revision, signal })) {
        if (this.#keysLeft-- <= 0) return undefined;
        listing.count++;
        listing.createRevisionMax = Math.max(listing.createRevisionMax, pair.createRevision);
        const key = Uint8Array.from(pair.keyBytes);
        if (!isFolder({ key, value: pair.bytes })) listing.keys.push(key);
      }
    } catch (error) {
      if (!isCompacted(error)) throw error;
      return undefined;
    }
    this.#listings.set(id, listing);
    return listing;
  }
}

export class Overrides {
  readonly #etcd: Etcd;
  readonly #options: OverrideOptions;
  #found = new Map<Report, Found>();
  #changedCount = 0;

  constructor(etcd: Etcd, options: OverrideOptions) {
    this.#etcd = etcd;
    this.#options = options;
  }

  /** True if an override could not be ruled out: because of the user's roles, a limit, a compaction or an older renderer. */
  get isIncomplete(): boolean {
    return [...this.#found.values()].includes(undefined);
  }

  has(report: Report): boolean {
    return (this.#found.get(report) ?? []).length > 0;
  }

  /** Empty for the format raw, whose keys are known only by their hashes. */
  keysOf(report: Report): Uint8Array[] {
    return (this.#found.get(report) ?? []).flatMap(({ key }) =>
      typeof key === "string" ? [] : [key],
    );
  }

  /** Checks the reports that are new since the last call. `changed` may only lose keys between calls. */
  async read(reports: readonly Report[], changed: readonly Uint8Array[]): Promise<void> {
    if (changed.length !== this.#changedCount) this.#found.clear();
    this.#changedCount = changed.length;
    const search = new Search(this.#etcd, this.#options, changed);
    const known = this.#found;
    this.#found = new Map();
    for (const report of reports)
      this.#found.set(report, known.has(report) ? known.get(report) : await search.find(report));
  }
}
