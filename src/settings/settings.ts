// Turns the keys of prefixes into settings, and refuses those that cannot have a name.
import { escapeForTerminal, OperationError } from "../base/index.ts";
import { textOf } from "../io/text/index.ts";
import { combineLayers, type Removal } from "./combine.ts";
import type { Layer, StoredKey } from "./layers.ts";
import { type NameOf, pathOf, propertyOf, quotedKey, variableNameOf } from "./names.ts";
import type { TypedBytes } from "./type-marks.ts";
import type { TypedText } from "./typed-values.ts";
import { checkWholeMaps } from "./whole-maps.ts";

interface StoredEntry extends TypedBytes {
  readonly key: Uint8Array;
  /** The parts of the key after its prefix. */
  readonly path: readonly string[];
}

export interface Setting extends StoredEntry {
  readonly name: string;
  /** The index of the layer that the value comes from. */
  readonly layer: number;
}

export interface Naming {
  readonly separator: string;
  readonly nameOf: NameOf;
}

/** Says whether a format writes settings as environment variables. */
export const hasVariables = (format: string): boolean => format === "env" || format === "plain-env";

/** Returns the function that names the settings of a format. Overrides compare these names. */
export const nameInFormat = (options: { format: string; keepsCase: boolean }): NameOf =>
  hasVariables(options.format)
    ? (property) => variableNameOf(property, options)
    : (property) => property;

/** A message never quotes the value, which may be a secret. */
export function refuse(stored: Pick<StoredKey, "key">, why: string): never {
  throw new OperationError(`the key ${quotedKey(stored)} ${why}`);
}

export const valueText = (setting: Setting): string =>
  textOf(setting.value) ??
  refuse(setting, "has a value that is not UTF-8 text. Only the raw format supports such values");

export const typedTextOf = (setting: Setting): TypedText => ({
  text: valueText(setting),
  type: setting.type,
});

function entriesOf(keys: Layer, naming: Naming): StoredEntry[] {
  const entries = new Map<string, StoredEntry>();
  for (const stored of keys) {
    const text = textOf(stored.name) ?? refuse(stored, "is not UTF-8 text");
    if (text === "") refuse(stored, "has no name after its prefix");
    const path = pathOf(text, naming.separator);
    const name = naming.nameOf(propertyOf(path));
    const other = entries.get(name);
    if (other !== undefined)
      refuse(
        stored,
        `collides with ${quotedKey(other)}: both are named ${escapeForTerminal(name)}`,
      );
    entries.set(name, { key: stored.key, path, value: stored.value, type: stored.type });
  }
  return [...entries.values()];
}

export interface Settings {
  /** Sorted by name. */
  readonly settings: readonly Setting[];
  readonly removals: readonly Removal<StoredEntry>[];
  readonly notes: readonly string[];
}

export function settingsOf(layers: readonly Layer[], naming: Naming): Settings {
  const entries = layers.map((layer) => entriesOf(layer, naming));
  checkWholeMaps(entries, naming.separator);
  const { settings, removals, warnings } = combineLayers(entries, naming.nameOf);
  return {
    settings: settings
      .map(({ entry, first, name, layer }) => ({ ...entry, path: first.path, name, layer }))
      .sort((a, b) => (a.name < b.name ? -1 : 1)),
    removals,
    notes: warnings.map(({ text }) => text),
  };
}
