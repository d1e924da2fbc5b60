// Turns the keys of prefixes into settings, and refuses those that cannot have a name.
import { escapeForTerminal, OperationError } from "../base/index.ts";
import { textOf } from "../io/text/index.ts";
import { combineLayers, type Removal, type Spelling, spellingOf } from "./combine.ts";
import type { Layer, StoredKey } from "./layers.ts";
import { memoized } from "./memoized.ts";
import { type NameOf, pathOf, quotedKey, variableNameOf } from "./names.ts";
import type { TypedBytes } from "./type-marks.ts";
import type { TypedText } from "./typed-values.ts";
import { checkWholeMaps } from "./whole-maps.ts";

export interface Setting extends TypedBytes {
  readonly key: Uint8Array;
  /** The parts of the key after its prefix. */
  readonly path: readonly string[];
  readonly name: string;
  /** The index of the layer that the value comes from. */
  readonly layer: number;
}

type StoredEntry = Setting & Spelling;

export interface Naming {
  readonly separator: string;
  readonly nameOf: NameOf;
}

/** Says whether a format writes settings as environment variables. */
export const hasVariables = (format: string): boolean => format === "env" || format === "plain-env";

const ownName: NameOf = (property) => property;
const upperCaseVariable: NameOf = (property) => variableNameOf(property);
const ownCaseVariable: NameOf = (property) => variableNameOf(property, { keepsCase: true });

/** Returns the function that names the settings of a format. Overrides compare these names. */
export function nameInFormat(options: { format: string; keepsCase: boolean }): NameOf {
  if (!hasVariables(options.format)) return ownName;
  return options.keepsCase ? ownCaseVariable : upperCaseVariable;
}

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

const entryOf = memoized(
  (stored: StoredKey, layer: number, separator: string, nameOf: NameOf): StoredEntry => {
    const text = textOf(stored.name) ?? refuse(stored, "is not UTF-8 text");
    if (text === "") refuse(stored, "has no name after its prefix");
    const path = pathOf(text, separator);
    const { property, name, stem } = spellingOf(path, nameOf);
    const { key, value, type } = stored;
    return { key, path, value, type, layer, property, name, stem };
  },
);

function entriesOf(keys: Layer, layer: number, { separator, nameOf }: Naming): StoredEntry[] {
  const entries: StoredEntry[] = [];
  const names = new Set<string>();
  for (const stored of keys) {
    const entry = entryOf(stored, layer, separator, nameOf);
    if (names.add(entry.name).size === entries.length) {
      const other = entries.find(({ name }) => name === entry.name)!;
      const name = escapeForTerminal(entry.name);
      refuse(stored, `collides with ${quotedKey(other)}: both are named ${name}`);
    }
    entries.push(entry);
  }
  return entries;
}

const withPath = memoized((entry: StoredEntry, path: readonly string[]) => ({ ...entry, path }));

export interface Settings {
  /** Sorted by name. An unchanged key gives the same object again, so functions of it can be memoized. */
  readonly settings: readonly Setting[];
  readonly removals: readonly Removal<StoredEntry>[];
  readonly notes: readonly string[];
}

export function settingsOf(layers: readonly Layer[], naming: Naming): Settings {
  const entries = layers.map((keys, layer) => entriesOf(keys, layer, naming));
  checkWholeMaps(entries, naming.separator);
  const combined = combineLayers(entries, naming.nameOf, (entry) => entry);
  return {
    settings: combined.settings
      .map(({ entry, first }) => (entry === first ? entry : withPath(entry, first.path)))
      .sort((a, b) => (a.name < b.name ? -1 : 1)),
    removals: combined.removals,
    get notes() {
      return combined.warnings.map(({ text }) => text);
    },
  };
}
