// Reads etcd's keys and rendered files as the model's values, by the rules of docs/reference/render.md.
import { type Keys, settingOf } from "./state.ts";
import { definitionKey, type Settings, type Value } from "./steps.ts";

/** All keys of the cluster with their texts, except the machines' statuses. */
export type Stored = ReadonlyMap<string, string>;

const mark = /~(string|number|boolean|null|array|object)\/$/;
const item = /\[\d+\]$/;

/** The model's key for a stored one, which may be a type mark or an item of a list. */
export const modelKeyOf = (key: string): string => key.replace(mark, "").replace(item, "[]");

export const isModelKey = (key: string): boolean =>
  /^(shop\/|secrets\/shop\/|_quorate\/applications\/shop\/.*(definition|schema)$)/.test(key);

export const orphanedMarks = (stored: Stored): string[] =>
  [...stored.keys()].filter((key) => mark.test(key) && !stored.has(key.replace(mark, "")));

function valueOf(stored: Stored, key: string): Value {
  const text = stored.get(key)!;
  if (stored.has(`${key}~string/`)) return JSON.stringify(text);
  if (stored.has(`${key}~null/`) && text === "") return "null";
  if (stored.has(`${key}~number/`) && /^-?\d+(\.\d+)?$/.test(text)) return text;
  const hasOwnType = /^(true|false|0|-?[1-9]\d{0,14}|\d\.\d*[1-9]|\[.*\])$/.test(text);
  return hasOwnType ? text : JSON.stringify(text);
}

/** Adds a value, or the next item of a list. */
function add(values: Map<string, Value>, key: string, value: Value): void {
  if (!item.test(key)) return void values.set(key, value);
  const list = key.replace(item, "[]");
  const earlier = values.get(list)?.slice(0, -1).concat(",") ?? "[";
  values.set(list, `${earlier}${value}]`);
}

export function keysOf(stored: Stored): Keys {
  const keys = new Map<string, Value>();
  for (const [key, text] of stored) {
    if (!isModelKey(key) || mark.test(key)) continue;
    if (key === definitionKey) {
      const { environments } = JSON.parse(text) as { environments: { name: string }[] };
      keys.set(key, JSON.stringify(environments.map(({ name }) => name)));
    } else add(keys, key, key.startsWith("_quorate/") ? text : valueOf(stored, key));
  }
  return keys;
}

/** A JSON file with these settings. */
export function fileOf(settings: Settings): string {
  const fields = Object.entries(settings).flatMap(([name, value]) => {
    if (!name.endsWith("[]")) return [`${JSON.stringify(name)}: ${value}`];
    const items = JSON.parse(value) as unknown[];
    return items.map((each, at) => `"${name.slice(0, -2)}[${at}]": ${JSON.stringify(each)}`);
  });
  return `{${fields.join(", ")}}\n`;
}

/** Node has these, and TypeScript's library does not declare them yet. */
const exactJson = JSON as unknown as {
  parse(
    text: string,
    revive: (key: string, value: unknown, at: { source: string }) => unknown,
  ): object;
  rawJSON(text: string): object;
  isRawJSON(value: unknown): boolean;
};

/** Parses JSON, and keeps the spelling of its numbers. */
export const parseExactly = (text: string): object =>
  exactJson.parse(text, (_, value, { source }) =>
    typeof value === "number" ? exactJson.rawJSON(source) : value,
  );

/** A delivered object in the form of `deliveredTo`. */
export function linesOf(delivered: object): string[] {
  const values = new Map<string, Value>();
  const visit = (path: string, value: unknown): void => {
    const isMap = typeof value === "object" && value !== null && !Array.isArray(value);
    if (!isMap || exactJson.isRawJSON(value)) return add(values, path, JSON.stringify(value));
    for (const [name, inner] of Object.entries(value)) visit(`${path}/${name}`, inner);
  };
  visit("", delivered);
  return [...values].map(([path, value]) => `${settingOf(path.slice(1))}=${value}`).toSorted();
}
