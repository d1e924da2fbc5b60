// The names of one prefix, as `apply` records them. A list is one name, and so are a name's spellings.
import { hash } from "node:crypto";
import { groupBy, hasPrefix, latin1FromBytes } from "../../../base/index.ts";
import { settingKeyOf, settingKeysOf, storedTypeOf } from "../../../settings/index.ts";
import { type PrefixKey, RelatedNames, stemNameOf } from "../../applications/index.ts";
import type { Change } from "../../changes/index.ts";
import type { FilesPlace } from "../intent.ts";
import { textOf } from "../../values/index.ts";

/** The stored keys of each name. */
export type KeysByName = ReadonlyMap<string, readonly PrefixKey[]>;

/** The version of a name that is not stored. */
export const absent = "";
/** A digest is only ever compared with that of another value of its own name, so 48 bits are enough. */
const digestLength = 8;

/** It covers the keys' spellings, values and types, and depends on no definition. */
export function digestOf(keys: readonly PrefixKey[] | undefined): string {
  if (keys === undefined) return absent;
  const parts: Uint8Array[] = [];
  for (const each of keys.toSorted((a, b) => Buffer.compare(a.name, b.name))) {
    const type = storedTypeOf(each) ?? "";
    parts.push(Buffer.from(`${each.name.length}:`), each.name);
    parts.push(Buffer.from(`${each.value.length}:`), each.value);
    parts.push(Buffer.from(`${type.length}:${type}`));
  }
  return hash("sha256", Buffer.concat(parts), "base64url").slice(0, digestLength);
}

/** The version of a secret that its file is not known to have written or matched. */
export const unknownRevision = "@0";

export const isOfSecret = (version: string): boolean => version.startsWith("@");

/**
 * Whoever reads the record could crack a digest, so the version of a secret is its modification revision. A
 * list also has its length, because a deleted item leaves no revision. `written` is for keys that have none yet.
 */
export function revisionOf(keys: readonly PrefixKey[], written = 0): string {
  const revision = keys.reduce((last, each) => Math.max(last, each.modRevision || written), 0);
  return keys.length === 1 ? `@${revision}` : `@${revision}/${keys.length}`;
}

export class Names {
  readonly place: FilesPlace;
  readonly #prefix: Uint8Array;
  readonly #byKeyName = new Map<string, string>();

  /** `prefix` may also be the one for the secrets of the place. */
  constructor(place: FilesPlace, prefix = place.prefix) {
    this.place = place;
    this.#prefix = Buffer.from(prefix);
  }

  /** Returns the key without the prefix. */
  keyNameOf(key: Uint8Array): string {
    const name = key.subarray(this.#prefix.length);
    return textOf(name) ?? latin1FromBytes(name);
  }

  ofKeyName(keyName: string): string {
    let name = this.#byKeyName.get(keyName);
    if (name === undefined) {
      name = stemNameOf(this.place.application.definition, keyName);
      this.#byKeyName.set(keyName, name);
    }
    return name;
  }

  /** A mark has the name of its key. */
  ofKey(key: Uint8Array): string {
    return this.ofKeyName(this.keyNameOf(settingKeyOf(key)));
  }

  /** Groups the items that are in the prefix. */
  group<Item extends { readonly key: Uint8Array }>(items: readonly Item[]): Map<string, Item[]> {
    return groupBy(this.#within(items), ({ key }) => this.ofKey(key));
  }

  /** Returns what is stored once the changes are written. */
  stored(content: readonly PrefixKey[], changes: readonly Change[] = []): KeysByName {
    const own = this.#within(changes);
    const changed = new Set(own.map(({ key }) => latin1FromBytes(key)));
    const kept =
      own.length === 0 ? content : content.filter(({ key }) => !changed.has(latin1FromBytes(key)));
    const written = own.flatMap(({ key, wanted }): PrefixKey[] => {
      if (wanted === undefined) return [];
      const name = key.subarray(this.#prefix.length);
      return [{ key, name, value: wanted.value, lease: wanted.lease, modRevision: 0 }];
    });
    return this.group(settingKeysOf([...kept, ...written]));
  }

  /** Like `stored`, but it works out only the changed names. */
  storedAfter(
    before: KeysByName,
    content: readonly PrefixKey[],
    changes: readonly Change[],
  ): KeysByName {
    const own = this.#within(changes);
    if (own.length === 0) return before;
    const related = RelatedNames.of(
      this.place.application.definition,
      own.map(({ key }) => key.subarray(this.#prefix.length)),
    );
    const changed = this.stored(
      content.filter(({ name }) => related.has(name)),
      own,
    );
    const after = new Map(before);
    for (const name of this.group(own).keys()) {
      const keys = changed.get(name);
      if (keys === undefined) after.delete(name);
      else after.set(name, keys);
    }
    return after;
  }

  #within<Item extends { readonly key: Uint8Array }>(items: readonly Item[]): Item[] {
    return items.filter(({ key }) => hasPrefix(key, this.#prefix));
  }
}
