// Maps keys to the names of a format, and then lets later layers override earlier ones.
import { escapeForTerminal } from "../../base/index.ts";
import { OperationError } from "../connection/index.ts";
import { escapeBytes, textOf } from "../values/index.ts";
import type { Layer, StoredKey } from "./layers.ts";

export interface Setting {
  readonly key: Uint8Array;
  /** The parts of the key after its prefix. */
  readonly path: readonly string[];
  readonly name: string;
  readonly value: Uint8Array;
  /** The index of the layer that the value comes from. */
  readonly layer: number;
}

export interface Naming {
  readonly separator: string;
  /** Maps a name with dots, such as `db.hosts[0]`, to the format's name. */
  readonly nameOf: (property: string) => string;
}

export const quotedKey = ({ key }: Pick<StoredKey, "key">): string => `"${escapeBytes(key)}"`;

/** A message never quotes the value, which may be a secret. */
export function refuse(stored: Pick<StoredKey, "key">, why: string): never {
  throw new OperationError(`the key ${quotedKey(stored)} ${why}`);
}

export const valueText = (setting: Setting): string =>
  textOf(setting.value) ??
  refuse(setting, "has a value that is not UTF-8 text. Only the raw format supports such values");

/** Spring writes a name that contains special characters in brackets, as in `cors/[/api/**]/origin`. */
function pathOf(name: string, separator: string): string[] {
  const path = [""];
  for (const [index, piece] of name.split(/(\[[^[\]]*\])/).entries()) {
    const [first, ...rest] = index % 2 === 1 ? [piece] : piece.split(separator);
    path[path.length - 1] += first!;
    for (const part of rest) path.push(part);
  }
  return path;
}

const propertyOf = (path: readonly string[]): string =>
  path.reduce((name, part) => (part.startsWith("[") ? name + part : `${name}.${part}`));

export const mappedName = (name: string, { nameOf, separator }: Naming): string =>
  nameOf(propertyOf(pathOf(name, separator)));

function settingsOf(keys: Layer, layer: number, naming: Naming): Setting[] {
  const settings = new Map<string, Setting>();
  for (const stored of keys) {
    const text = textOf(stored.name) ?? refuse(stored, "is not UTF-8 text");
    if (text === "") refuse(stored, "has no name after its prefix");
    const path = pathOf(text, naming.separator);
    const name = naming.nameOf(propertyOf(path));
    const other = settings.get(name);
    if (other !== undefined)
      refuse(
        stored,
        `collides with ${quotedKey(other)}: both are named ${escapeForTerminal(name)}`,
      );
    settings.set(name, { key: stored.key, path, name, value: stored.value, layer });
  }
  return [...settings.values()];
}

/**
 * Returns the settings sorted by name. The rules are those of Spring profiles in an import: a list such as
 * `a[0]`, `a[1]` is replaced as a whole, and a setting keeps the path of its first spelling.
 */
export function mergeLayers(layers: readonly Layer[], naming: Naming): Setting[] {
  const stemOf = ({ path }: Setting): string =>
    naming.nameOf(propertyOf(path).replace(/\[\d+\].*/s, ""));
  let merged: Setting[] = [];
  for (const [index, layer] of layers.entries()) {
    const later = settingsOf(layer, index, naming);
    const replaced = new Set(later.map(stemOf));
    const paths = new Map(merged.map(({ name, path }) => [name, path]));
    const kept = merged.filter((setting) => !replaced.has(stemOf(setting)));
    const byName = new Map(kept.map((setting) => [setting.name, setting]));
    for (const setting of later)
      byName.set(setting.name, { ...setting, path: paths.get(setting.name) ?? setting.path });
    merged = [...byName.values()];
  }
  return merged.sort((a, b) => (a.name < b.name ? -1 : 1));
}

/** Spring takes `max-size` and `maxSize` for one setting, and other readers for two. */
export function spellingNotes(settings: readonly Setting[]): string[] {
  const earliest = new Map<string, Setting>();
  const notes: string[] = [];
  for (const setting of settings.toSorted((a, b) => a.layer - b.layer)) {
    const relaxed = setting.name.replaceAll(/\[\d+\].*|[-_]/gs, "").toLowerCase();
    const other = earliest.get(relaxed) ?? setting;
    earliest.set(relaxed, other);
    if (other.layer < setting.layer)
      notes.push(
        `${quotedKey(setting)} does not override ${quotedKey(other)}, ` +
          "so Spring may use either value. If they are the same setting, spell them the same way",
      );
  }
  return notes;
}

/** In JSON and YAML, only Spring reads the name `hosts[0]` as an item of the list `hosts`. */
export function replacedListNotes(
  layers: readonly Layer[],
  settings: readonly Setting[],
  naming: Naming,
): string[] {
  const stems = new Map(settings.map((each) => [each.name.replace(/\[\d+\].*/s, ""), each]));
  return layers
    .slice(0, -1)
    .flatMap((layer, index) => settingsOf(layer, index, naming))
    .flatMap((list) => {
      const item = stems.get(list.name);
      if (item === undefined || item.name === list.name || item.layer <= list.layer) return [];
      return (
        `${quotedKey(item)} removes all of ${quotedKey(list)}, and only Spring reads it as a list item. ` +
        "For other programs, override the whole list"
      );
    });
}
