// Finds the keys of a change that a renderer reads, but that its `--allow` keeps out of the file.
import { compareBytes, encodeUtf8 } from "../../base/index.ts";
import { allowTestOf, pathOf, type Report } from "../../settings/index.ts";
import { keysBelow } from "./keys-below.ts";

/** Renderers with the same options share the work. */
export class SkippedKeys {
  readonly #changed: readonly Uint8Array[];
  readonly #results = new Map<string, Uint8Array[] | undefined>();

  constructor(changed: readonly Uint8Array[]) {
    this.#changed = changed.toSorted(compareBytes);
  }

  /** Returns undefined if the report leaves out its list. */
  of(report: Report): readonly Uint8Array[] | undefined {
    const { prefixes, separator, keepsCase, envPrefix, allowHashes } = report;
    if (allowHashes === undefined) return [];
    const changedPrefixes = prefixes.filter((prefix) => this.#below(prefix).next().done !== true);
    if (changedPrefixes.length === 0) return [];
    const id = JSON.stringify([changedPrefixes, separator, keepsCase, envPrefix, allowHashes]);
    if (!this.#results.has(id)) this.#results.set(id, this.#find(report));
    return this.#results.get(id);
  }

  #below(prefix: string): Generator<Uint8Array> {
    return keysBelow(this.#changed, encodeUtf8(prefix));
  }

  #find(report: Report): Uint8Array[] | undefined {
    const { prefixes, separator = "/" } = report;
    const isAllowed = allowTestOf(report);
    if (isAllowed === undefined) return undefined;
    // A key below two nested prefixes has two names, and reaches the file if either is allowed.
    const reaches = new Map<Uint8Array, boolean>();
    for (const prefix of prefixes) {
      for (const key of this.#below(prefix)) {
        const name = String(Buffer.from(key.subarray(Buffer.byteLength(prefix))));
        reaches.set(key, reaches.get(key) === true || isAllowed(pathOf(name, separator)));
      }
    }
    return [...reaches.keys()].filter((key) => reaches.get(key) === false);
  }
}
