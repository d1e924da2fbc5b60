// Finds the keys of later prefixes that override keys of a change. A report cannot say so, because it names no keys.
import { compareBytes, concatBytes, encodeUtf8, equalBytes } from "../../base/index.ts";
import type { Etcd } from "../../client/index.ts";
import { contains, type RangeSet, withPairs } from "../history/index.ts";
import { keysBelow } from "./keys-below.ts";

/** How many keys are looked up for one change. */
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
  /** For each list of prefixes in the last read, the overriding keys. */
  #found = new Map<string, Uint8Array[]>();
  #lookupsLeft = lookupsMax;
  /** True once a key could not be looked up, because of the user's roles or the limit. */
  isIncomplete = false;

  constructor(etcd: Etcd, options: OverrideOptions) {
    this.#etcd = etcd;
    this.#options = { ...options, changed: options.changed.toSorted(compareBytes) };
  }

  of(prefixes: readonly string[]): readonly Uint8Array[] {
    return this.#found.get(JSON.stringify(prefixes)) ?? [];
  }

  /** Reads the current overrides of each list of prefixes that is new. */
  async read(prefixLists: readonly (readonly string[])[]): Promise<void> {
    const { changed, signal } = this.#options;
    const lookups: { key: Uint8Array; found: Uint8Array[] }[] = [];
    const known = this.#found;
    this.#found = new Map();
    for (const prefixes of prefixLists) {
      const id = JSON.stringify(prefixes);
      if (this.#found.has(id)) continue;
      const found = known.get(id) ?? [];
      this.#found.set(id, found);
      if (known.has(id)) continue;
      for (const key of candidatesOf(prefixes, changed)) {
        if (this.#lookupsLeft === 0) {
          this.isIncomplete = true;
          break;
        }
        this.#lookupsLeft--;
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
