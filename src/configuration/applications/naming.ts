// The names of an application's settings, by the rules of `render` with the options of its definition.
import {
  type Definition,
  nameInFormat,
  type NameOf,
  pathOf,
  propertyOf,
} from "../../settings/index.ts";

export const namingOf = ({ format, keepCase }: Definition): NameOf =>
  nameInFormat({ format, keepsCase: keepCase });

export const nameOfPath = (definition: Definition, path: readonly string[]): string =>
  namingOf(definition)(propertyOf(path));

/** Returns the name, such as `db.host` or `DB_HOST`, of a key without its prefix. */
export const settingNameOf = (definition: Definition, keyName: string): string =>
  nameOfPath(definition, pathOf(keyName, definition.separator));

/** Returns a test for the names of the settings that hold a whole file. */
export function fileRuleOf(definition: Definition): (name: string) => boolean {
  const names = new Set(definition.files.map((file) => settingNameOf(definition, file)));
  return (name) => definition.format === "raw" || names.has(name);
}

/** All spellings of a name have the same letters, such as `db/max-size`, `DB_MAX_SIZE` and `db.maxSize`. */
export const lettersOf = (name: string): string =>
  name.toLowerCase().replaceAll(/[^\p{L}\p{N}]/gu, "");

/** True for a JSON object, and for a text of several lines. */
export const mayBeFile = (text: string): boolean => /^\s*\{|\n./.test(text);
