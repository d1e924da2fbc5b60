// The names of an application's settings, by the rules of `render` with the options of its definition.
import { hasPrefix } from "../../base/index.ts";
import {
  type Definition,
  indexesOf,
  nameInFormat,
  type NameOf,
  pathOf,
  propertyOf,
} from "../../settings/index.ts";
import { textOf } from "../values/index.ts";

export const namingOf = ({ format, keepCase }: Definition): NameOf =>
  nameInFormat({ format, keepsCase: keepCase });

export const nameOfPath = (definition: Definition, path: readonly string[]): string =>
  namingOf(definition)(propertyOf(path));

/** Says whether a key without its prefix holds a whole file. The name of such a setting is that key. */
export const isWholeFile = ({ format, files }: Definition, keyName: string): boolean =>
  format === "raw" || files.includes(keyName);

/**
 * Returns the name, such as `db.host` or `DB_HOST`, of a key without its prefix. A machine asks for a whole
 * file by its exact key, so no other key has the name of one.
 */
export function settingNameOf(definition: Definition, keyName: string): string {
  const name = nameOfPath(definition, pathOf(keyName, definition.separator));
  return isWholeFile(definition, keyName) || isWholeFile(definition, name) ? keyName : name;
}

/** All spellings of a name have the same letters, such as `db/max-size`, `DB_MAX_SIZE` and `db.maxSize`. */
export const lettersOf = (name: string): string =>
  name.toLowerCase().replaceAll(/[^\p{L}\p{N}]/gu, "");

/** True for a JSON object, and for a text of several lines. */
export const mayBeFile = (text: string): boolean => /^\s*\{|\n./.test(text);

/** Returns the name of the outermost list that contains the setting, or else the setting's own. */
export const stemOf = (path: readonly string[]): string =>
  indexesOf(propertyOf(path))[0]?.stem ?? propertyOf(path);

/** Like `stemOf`, but all spellings of a name give the same result. A whole file is alone in its group. */
export const stemNameOf = (definition: Definition, keyName: string): string =>
  isWholeFile(definition, keyName)
    ? `\0${keyName}`
    : nameOfPath(definition, [stemOf(pathOf(keyName, definition.separator))]);

/** Returns the key without the prefix, or undefined if it is not a setting there. */
export function keyNameIn(prefix: string, key: Uint8Array): string | undefined {
  const start = Buffer.from(prefix);
  return hasPrefix(key, start) ? textOf(key.subarray(start.length)) || undefined : undefined;
}
