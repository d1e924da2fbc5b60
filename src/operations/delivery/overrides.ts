// Finds the keys of later prefixes that override keys of a change. A report cannot say so, because it names no keys.
import { compareBytes, concatBytes, encodeUtf8, equalBytes } from "../../base/index.ts";
import { type Etcd, isCompacted } from "../../client/index.ts";
import { contains, type RangeSet, withPairs } from "../history/index.ts";
import { keysBelow } from "./keys-below.ts";
import { isFailing, type Report } from "./report.ts";

/** How many keys are looked up in one read. */
const lookupsMax = 10_000;
const openingBracket = "[".charCodeAt(0);

/** The keys that would override the changed keys if they existed. They have the same name in a later prefix. */
function* candidatesOf(prefixes: readonly string[], changed: readonly Uint8Array[]) {
  const all = prefixes.map(encodeUtf8);
  for (const [index, prefix] of all.slice(0, -1).entries()) {
    for (const key of keysBelow(changed, prefix)) {
      const name = key.subarray(prefix.length);
      for (const later of all.slice(index + 1)) yield concatBytes([later, name]);
    }
  }
}

interface OverrideOptions {
  readonly changed: readonly Uint8Array[];
  /** Undefined if the user may read every key. */
  readonly readable: RangeSet | undefined;
  readonly signal?: AbortSignal | undefined;
}

interface Found {
  /** The newest revision that these renderers had reported. */
  readonly revision: number;
  readonly keys: Uint8Array[];
}

/** A failing renderer keeps the overrides of its old revision. The others follow the present ones. */
const revisionOf = (report: Report): number | undefined =>
  isFailing(report) ? report.revision : undefined;

/** Renderers with the same ID have the same overrides. */
const idOf = (report: Report): string => JSON.stringify([report.prefixes, revisionOf(report)]);

export class Overrides {
  readonly #etcd: Etcd;
  readonly #options: OverrideOptions;
  #found = new Map<string, Found>();
  /** True once an override could not be ruled out: because of the user's roles, the limit, a list or a compaction. */
  isIncomplete = false;

  constructor(etcd: Etcd, options: OverrideOptions) {
    this.#etcd = etcd;
    this.#options = { ...options, changed: options.changed.toSorted(compareBytes) };
  }

  of(report: Report): readonly Uint8Array[] {
    return this.#found.get(idOf(report))?.keys ?? [];
  }

  /**
   * Reads the overrides of the renderers that are new, or that report a new revision. They do so when
   * an override is created or deleted.
   */
  async read(reports: readonly Report[]): Promise<void> {
    const lookups = new Map<number | undefined, { key: Uint8Array; found: Found }[]>();
    const known = this.#found;
    this.#found = new Map();
    let lookupsLeft = lookupsMax;
    for (const report of reports.toSorted((a, b) => b.revision - a.revision)) {
      const id = idOf(report);
      if (this.#found.has(id)) continue;
      const last = known.get(id);
      const found =
        last?.revision === report.revision ? last : { revision: report.revision, keys: [] };
      this.#found.set(id, found);
      if (found === last) continue;
      const batch = lookups.get(revisionOf(report)) ?? [];
      lookups.set(revisionOf(report), batch);
      for (const key of candidatesOf(report.prefixes, this.#options.changed)) {
        if (lookupsLeft-- <= 0) {
          this.isIncomplete = true;
          break;
        }
        // A change that sets both keys is not overridden by itself.
        if (this.#isChanged(key)) continue;
        const mayRead = this.#options.readable?.some((range) => contains(range, key)) ?? true;
        if (mayRead) batch.push({ key, found });
        // An item of a list is also overridden by a later list that has no such item.
        if (!mayRead || key.includes(openingBracket)) this.isIncomplete = true;
      }
    }
    for (const [revision, batch] of lookups) await this.#lookUp(batch, revision);
  }

  #isChanged(key: Uint8Array): boolean {
    const [first] = keysBelow(this.#options.changed, key);
    return first !== undefined && equalBytes(first, key);
  }

  async #lookUp(
    batch: readonly { key: Uint8Array; found: Found }[],
    revision: number | undefined,
  ): Promise<void> {
    const options = { keysOnly: true, revision, signal: this.#options.signal };
    try {
      for await (const [{ key, found }, pair] of withPairs(this.#etcd, batch, options))
        if (pair !== undefined) found.keys.push(key);
    } catch (error) {
      if (!isCompacted(error)) throw error;
      this.isIncomplete = true;
    }
  }
}
