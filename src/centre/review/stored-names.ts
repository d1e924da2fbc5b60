// Finds what a prefix stores under a name: all its spellings, and the items of its list.
import { groupBy } from "../../base/index.ts";
import { settingKeysOf } from "../../settings/index.ts";
import {
  contentOf,
  isOfSecrets,
  layerPrefixesOf,
  namesRelatedTo,
  type Place,
  type PrefixKey,
  stemNameOf,
} from "../applications/index.ts";
import { textOf } from "../values/index.ts";
import { isBlank } from "./secret-verdict.ts";
import type { Snapshot } from "./snapshot.ts";

export type StoredSetting = PrefixKey & { readonly keyName: string };

/** It answers only for the names of the given keys, so it need not work out the others. */
export class StoredNames {
  readonly #snapshot: Snapshot;
  readonly #keys: readonly { readonly key: Uint8Array }[];
  readonly #stems = new Map<string, ReadonlyMap<string, StoredSetting[]> | "unread">();

  constructor(snapshot: Snapshot, keys: readonly { readonly key: Uint8Array }[]) {
    this.#snapshot = snapshot;
    this.#keys = keys;
  }

  /** `prefix` is one of the environment's. */
  in(place: Place, prefix: string, keyName: string): readonly StoredSetting[] | "unread" {
    const { application, environment } = place;
    const id = `${application.name}/${environment.name}/${prefix}`;
    const stems = this.#stems.get(id) ?? this.#stemsOf(place, prefix);
    this.#stems.set(id, stems);
    return stems === "unread"
      ? stems
      : (stems.get(stemNameOf(application.definition, keyName)) ?? []);
  }

  /** Returns nothing for a prefix that could not be read. */
  knownIn(place: Place, prefix: string, keyName: string): readonly StoredSetting[] {
    const stored = this.in(place, prefix, keyName);
    return stored === "unread" ? [] : stored;
  }

  /** Returns the keys that give this name its value, if it is a secret. The prefixes after `last` do not count. */
  secretIn(
    { application, environment }: Place,
    keyName: string,
    last?: string,
  ): readonly StoredSetting[] {
    const prefixes = layerPrefixesOf(environment);
    const end = last === undefined ? prefixes.length : prefixes.indexOf(last) + 1;
    for (const prefix of prefixes.slice(0, end).toReversed()) {
      const reader = { application, environment, prefix };
      const stored = this.knownIn(reader, prefix, keyName);
      const isSecret = (each: StoredSetting): boolean =>
        !isBlank(each) && this.#snapshot.secrets.isSecret(reader, each.key, each.value);
      if (stored.length > 0) return isOfSecrets(reader) || stored.some(isSecret) ? stored : [];
    }
    return [];
  }

  #stemsOf(place: Place, prefix: string): Map<string, StoredSetting[]> | "unread" {
    const content = namesRelatedTo(place, this.#keys).select(contentOf(this.#snapshot, prefix));
    if (typeof content === "string") return "unread";
    const named = settingKeysOf(content).map((each) => ({
      ...each,
      keyName: textOf(each.name) ?? "",
    }));
    return groupBy(named, ({ keyName }) => stemNameOf(place.application.definition, keyName));
  }
}
