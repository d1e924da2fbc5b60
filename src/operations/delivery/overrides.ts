// Finds the keys of later prefixes that override keys of a change. A report cannot say so, because it names no keys.
import { compareBytes, concatBytes, encodeUtf8, equalBytes } from "../../base/index.ts";
import type { Etcd } from "../../client/index.ts";
import { contains, type RangeSet, withPairs } from "../history/index.ts";
import { keysBelow } from "./keys-below.ts";
import type { Report } from "./report.ts";

/** How many keys are looked up in one read. */
const lookupsMax = 10_000;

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

export class Overrides {
  readonly #etcd: Etcd;
  readonly #options: OverrideOptions;
  /** For each list of prefixes in the last read, the overriding keys and the newest reported revision. */
  #found = new Map<string, { readonly keys: Uint8Array[]; readonly revision: number }>();
  /** True once a key could not be looked up, because of the user's roles or the limit. */
  isIncomplete = false;

  constructor(etcd: Etcd, options: OverrideOptions) {
    this.#etcd = etcd;
    this.#options = { ...options, changed: options.changed.toSorted(compareBytes) };
  }

  of(prefixes: readonly string[]): readonly Uint8Array[] {
    return this.#found.get(JSON.stringify(prefixes))?.keys ?? [];
  }

  /**
   * Reads the current overrides of each list of prefixes that is new, or whose renderers report a new
   * revision. They do so when an override is created or deleted.
   */
  async read(reports: readonly Pick<Report, "prefixes" | "revision">[]): Promise<void> {
    const { changed, signal } = this.#options;
    const lookups: { key: Uint8Array; found: Uint8Array[] }[] = [];
    const known = this.#found;
    this.#found = new Map();
    let lookupsLeft = lookupsMax;
    for (const { prefixes, revision } of reports.toSorted((a, b) => b.revision - a.revision)) {
      const id = JSON.stringify(prefixes);
      if (this.#found.has(id)) continue;
      const last = known.get(id);
      const isCurrent = last?.revision === revision;
      const found = isCurrent ? last.keys : [];
      this.#found.set(id, { keys: found, revision });
      if (isCurrent) continue;
      for (const key of candidatesOf(prefixes, changed)) {
        if (lookupsLeft === 0) {
          this.isIncomplete = true;
          break;
        }
        lookupsLeft--;
        if (this.#isChanged(key)) continue;
        if (this.#mayRead(key)) lookups.push({ key, found });
        else this.isIncomplete = true;
      }
    }
    const pairs = withPairs(this.#etcd, lookups, { keysOnly: true, signal });
    for await (const [{ key, found }, pair] of pairs) if (pair !== undefined) found.push(key);
  }

  /** A change that sets both keys is not overridden by itself. */
  #isChanged(key: Uint8Array): boolean {
    const [first] = keysBelow(this.#options.changed, key);
    return first !== undefined && equalBytes(first, key);
  }

  #mayRead(key: Uint8Array): boolean {
    return this.#options.readable?.some((range) => contains(range, key)) ?? true;
  }
}
