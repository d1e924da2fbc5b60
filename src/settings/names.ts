// How a key becomes the name of a setting.
import { escapeForTerminal } from "../base/index.ts";
import { escapeBytes } from "../io/text/index.ts";

/** A setting of a document, a file or a prefix. */
export interface Entry {
  /** What a message calls the setting. */
  readonly key: Uint8Array | string;
  /** The parts of the key after its prefix. */
  readonly path: readonly string[];
}

/** The levels of a setting, which is also the limit of an import. */
export const depthMax = 100;

/** Maps a name with dots, such as `db.hosts[0]`, to the name in a format. */
export type NameOf = (property: string) => string;

export const quotedKey = ({ key }: Pick<Entry, "key">): string =>
  `"${typeof key === "string" ? escapeForTerminal(key) : escapeBytes(key)}"`;

const quotedKeysMax = 20;

export function quotedKeys(entries: readonly Pick<Entry, "key">[]): string {
  const names = entries.slice(0, quotedKeysMax).map(quotedKey);
  const more = entries.length > names.length ? ` and ${entries.length - names.length} more` : "";
  return names.join(", ") + more;
}

/** Spring writes a name that contains special characters in brackets, as in `cors/[/api/**]/origin`. */
export function pathOf(name: string, separator: string): string[] {
  if (!name.includes("[")) return name.split(separator);
  const path = [""];
  for (const [index, piece] of name.split(/(\[[^[\]]*\])/).entries()) {
    const [first, ...rest] = index % 2 === 1 ? [piece] : piece.split(separator);
    path[path.length - 1] += first!;
    for (const part of rest) path.push(part);
  }
  return path;
}

/** Returns the name that Spring gives a path. */
export const propertyOf = (path: readonly string[]): string =>
  path.reduce((name, part) => (part.startsWith("[") ? name + part : `${name}.${part}`));

/** Returns the name that a property has in a .env file or an environment. */
export function variableNameOf(property: string, { keepsCase } = { keepsCase: false }): string {
  const name = property.replaceAll(/\[(\d+)\]/g, "_$1").replaceAll(/[./-]/g, "_");
  // Only ASCII is converted, because the upper case of some other letters is ASCII, such as SS for ß.
  return keepsCase ? name : name.replaceAll(/[ -~]+/g, (word) => word.toUpperCase());
}

/** A number in brackets, which is an item of a list or an entry of a map. */
export interface Index {
  /** The part of the name before the brackets. */
  readonly stem: string;
  readonly number: number;
}

/**
 * Limits the indexes that are considered in a name. A name can have any length, and the work grows
 * with the square of their number.
 */
const indexesMax = 16;

/** `a[1].b[2]` has the index 1 after `a`, and the index 2 after `a[1].b`. */
export function indexesOf(property: string): Index[] {
  const indexes: Index[] = [];
  if (!property.includes("[")) return indexes;
  for (const match of property.matchAll(/\[(\d+)\]/g)) {
    indexes.push({ stem: property.slice(0, match.index), number: Number(match[1]) });
    if (indexes.length === indexesMax) break;
  }
  return indexes;
}

/** Spring treats `max-size` and `maxSize` as the same name, and also `pages[404]`, `pages.[404]` and `pages.404`. */
export const relaxedName = (name: string): string =>
  name
    .replaceAll(/[.[\]]+/g, ".")
    .replaceAll(/[-_]|\.$/g, "")
    .toLowerCase();

/** Says whether a property makes Spring apply its document only under a profile or on a platform. */
export function conditionKindOf(property: string): "profile" | "platform" | undefined {
  // `spring.profiles` is the form from before Spring Boot 2.4.
  if (/^spring\.(?:config\.activate\.on[-_]?profile|profiles)(?:\[\d+\])?$/i.test(property))
    return "profile";
  const isPlatform = /^spring\.config\.activate\.on[-_]?cloud[-_]?platform$/i.test(property);
  return isPlatform ? "platform" : undefined;
}

/** Spring follows the imports of each document, and ranks them just above it. A rendered file has only one document. */
export function configImportNotes(entry: Pick<Entry, "key">, property: string): string[] {
  if (!/^spring\.config\.import(?:\[\d+\])?$/i.test(property)) return [];
  return [
    `${quotedKey(entry)} makes Spring load other sources, which override every rendered setting, even a profile's. ` +
      'See "Limits with Spring" in docs/reference/render.md',
  ];
}
