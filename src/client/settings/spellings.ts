// Finds settings that a schema has passed over because of their spelling, such as `DB_POOL` for `db/pool`.
import { escapeForTerminal } from "../../base/index.ts";
import {
  jsonValueOf,
  memoized,
  quotedKey,
  type Setting,
  type Tree,
  typedTextOf,
} from "../../settings/index.ts";
import { isObject } from "../options.ts";
import type { SettingsDocument } from "./document.ts";

interface Field {
  readonly parent: Field | undefined;
  readonly name: string;
  readonly value: unknown;
  /** What the settings have at this path. It is `inside` the value of a setting further up. */
  readonly source: Setting | Tree<Setting> | "inside" | "nothing";
}

const pathOf = ({ parent, name }: Field): string[] => (parent ? [...pathOf(parent), name] : []);

const lettersOf = (path: readonly string[]): string =>
  path
    .join("")
    .replaceAll(/[-_./[\]]/g, "")
    .toLowerCase();

/** `list` has the letters before the first index, if the name has one. */
const lettersOfSetting = memoized(({ path }: Setting) => {
  const spelling = path.join("/");
  const index = spelling.search(/\[\d+\]/);
  const list = index > 0 ? lettersOf([spelling.slice(0, index)]) : undefined;
  return { whole: lettersOf([spelling]), list };
});

const isSetting = (source: Field["source"]): source is Setting =>
  typeof source !== "string" && !(source instanceof Map);

function sourceBelow({ source }: Field, name: string): Field["source"] {
  if (!(source instanceof Map)) return source === "nothing" ? source : "inside";
  const node = source.get(name);
  return node === undefined ? "nothing" : (node.children ?? node.setting);
}

/** Lists the fields of nested plain objects. A schema's result can be anything, also a cycle. */
function fieldsOf(result: unknown, tree: Tree<Setting>): Field[] {
  const fields: Field[] = [{ parent: undefined, name: "", value: result, source: tree }];
  const visited = new Set<unknown>();
  for (const parent of fields) {
    const object = parent.value;
    if (!isPlain(object) || visited.has(object)) continue;
    visited.add(object);
    for (const name of Object.getOwnPropertyNames(object)) {
      const value: unknown = Object.getOwnPropertyDescriptor(object, name)?.value;
      fields.push({ parent, name, value, source: sourceBelow(parent, name) });
    }
  }
  return fields;
}

function byLetters(fields: readonly Field[]): Map<string, Field> {
  const found = new Map<string, Field>();
  for (const field of fields) {
    const { source } = field;
    found.set(isSetting(source) ? lettersOfSetting(source).whole : lettersOf(pathOf(field)), field);
  }
  return found;
}

/** This avoids `Object.prototype`, because a test runner's sandbox has its own. */
function isPlain(value: unknown): value is object {
  if (!isObject(value)) return false;
  const prototype: unknown = Object.getPrototypeOf(value);
  return prototype === null || Object.getPrototypeOf(prototype) === null;
}

/** A schema may rename a setting on purpose, and the result then has its value. */
function hasValue({ value }: Field, setting: Setting): boolean {
  const typed = typedTextOf(setting);
  if (typeof value === "string") return value === typed.text;
  try {
    const json = typed.type === undefined ? typed.text : jsonValueOf(typed);
    return JSON.stringify(value) === JSON.stringify(JSON.parse(json));
  } catch {
    return false;
  }
}

/** In JSON, `hosts[0]` is a name of its own, and not an item of `hosts`. */
function itemWarning(setting: Setting, field: Field, separator: string): string | undefined {
  // A schema may collect the items on purpose.
  const items: unknown[] = Array.isArray(field.value) ? field.value : [];
  if (items.some((value) => hasValue({ ...field, value }, setting))) return undefined;
  const name = escapeForTerminal(pathOf(field).join(separator));
  return `the key ${quotedKey(setting)} does not set "${name}" of the schema. Store the whole list in one key, as JSON`;
}

function warningOf(
  setting: Setting,
  candidates: ReadonlyMap<string, Field>,
  separator: string,
): string | undefined {
  if (candidates.size === 0) return undefined;
  const { whole, list } = lettersOfSetting(setting);
  const field = candidates.get(whole);
  if (field === undefined) {
    const listField = list === undefined ? undefined : candidates.get(list);
    return listField && itemWarning(setting, listField, separator);
  }
  if (hasValue(field, setting)) return undefined;
  const name = escapeForTerminal(pathOf(field).join(separator));
  const spelling = escapeForTerminal(setting.path.join(separator));
  return `the key ${quotedKey(setting)} does not set "${name}" of the schema, because it is spelt "${spelling}"`;
}

/** Returns a warning for each such setting. They name keys and no values. */
export function spellingWarnings(document: SettingsDocument, result: unknown): string[] {
  const { settings, separator, tree } = document;
  const fields = fieldsOf(result, tree);
  const kept = fields.map(({ source }) => source).filter(isSetting);
  // Usually the schema keeps every setting.
  const keptSet = kept.length === settings.length ? undefined : new Set(kept);
  const anyField = byLetters(keptSet ? fields : []);
  // ArkType keeps the names that it does not know, so there the sign is a name that no key has supplied.
  const defaultField = byLetters(fields.filter(({ source }) => source === "nothing"));
  const warnings: string[] = [];
  for (const setting of settings) {
    const candidates = keptSet?.has(setting) === false ? anyField : defaultField;
    const warning = warningOf(setting, candidates, separator);
    if (warning !== undefined && document.find(setting.path) === setting) warnings.push(warning);
  }
  return warnings;
}
