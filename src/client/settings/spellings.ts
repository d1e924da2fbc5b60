// Finds settings that a schema has passed over because of their spelling, such as `DB_POOL` for `db/pool`.
import { escapeForTerminal } from "../../base/index.ts";
import { quotedKey, jsonValueOf, type Setting, typedTextOf } from "../../settings/index.ts";
import { isObject } from "../options.ts";
import type { SettingsDocument } from "./document.ts";

interface Field {
  readonly path: readonly string[];
  readonly value: unknown;
}

const lettersOf = (path: readonly string[]): string =>
  path
    .join("")
    .replaceAll(/[-_./[\]]/g, "")
    .toLowerCase();

const idOf = (path: readonly string[]): string => JSON.stringify(path);

/** Lists the fields of nested plain objects. A schema's result can be anything, also a cycle. */
function fieldsOf(result: unknown): Field[] {
  const fields: Field[] = [{ path: [], value: result }];
  const visited = new Set<unknown>();
  for (const { path, value } of fields) {
    if (!isPlain(value) || visited.has(value)) continue;
    visited.add(value);
    for (const [name, { value: child }] of Object.entries(Object.getOwnPropertyDescriptors(value)))
      fields.push({ path: [...path, name], value: child });
  }
  return fields;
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
function itemWarnings(
  setting: Setting,
  candidates: ReadonlyMap<string, Field>,
  separator: string,
): string[] {
  const spelling = setting.path.join("/");
  const index = spelling.search(/\[\d+\]/);
  const field = index > 0 ? candidates.get(lettersOf([spelling.slice(0, index)])) : undefined;
  if (field === undefined) return [];
  // A schema may collect the items on purpose.
  const items: unknown[] = Array.isArray(field.value) ? field.value : [];
  if (items.some((value) => hasValue({ ...field, value }, setting))) return [];
  const name = escapeForTerminal(field.path.join(separator));
  return [
    `the key ${quotedKey(setting)} does not set "${name}" of the schema. Store the whole list in one key, as JSON`,
  ];
}

/** Returns a warning for each such setting. They name keys and no values. */
export function spellingWarnings(document: SettingsDocument, result: unknown): string[] {
  const fields = fieldsOf(result);
  const kept = new Set(fields.map(({ path }) => idOf(path)));
  // ArkType keeps the names that it does not know, so there the sign is a name that no key has supplied.
  const defaults = fields.filter(({ path }) => document.find(path) === "nothing");
  const anyField = new Map(fields.map((field) => [lettersOf(field.path), field]));
  const defaultField = new Map(defaults.map((field) => [lettersOf(field.path), field]));
  return document.settings.flatMap((setting) => {
    const candidates = kept.has(idOf(setting.path)) ? defaultField : anyField;
    const field = candidates.get(lettersOf(setting.path));
    if (field === undefined) return itemWarnings(setting, candidates, document.separator);
    if (hasValue(field, setting)) return [];
    const name = escapeForTerminal(field.path.join(document.separator));
    const spelling = escapeForTerminal(setting.path.join(document.separator));
    return `the key ${quotedKey(setting)} does not set "${name}" of the schema, because it is spelt "${spelling}"`;
  });
}
