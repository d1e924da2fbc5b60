// JSON as Go's encoding/json writes it: integers of 64 bits in full, bytes as base64, and characters
// that mean something to HTML escaped.
import { goString } from "../../base/index.ts";
import { JsonBytes } from "../../io/json-bytes/index.ts";

/** Writes a value's JSON itself. Large outputs use it to do without an object for each item. */
type JsonWriter = (json: JsonBytes) => void;

export type GoJson =
  | JsonWriter
  | string
  | number
  | bigint
  | boolean
  | null
  | undefined
  | Uint8Array
  | readonly GoJson[]
  | { readonly [name: string]: GoJson };

type Quote = (text: string) => string;

/** Omits undefined fields. */
export function writeGoJson(value: GoJson, json: JsonBytes, quoted: Quote = goString): void {
  if (typeof value === "string") return json.text(quoted(value));
  if (typeof value === "function") return value(json);
  if (typeof value !== "object" || value === null) return json.text(String(value));
  if (value instanceof Uint8Array) {
    json.text('"');
    json.base64(value, 0, value.length);
    return json.text('"');
  }
  const isList = Array.isArray(value);
  let separator = "";
  json.text(isList ? "[" : "{");
  for (const [name, item] of isList ? (value as GoJson[]).entries() : Object.entries(value)) {
    if (!isList && item === undefined) continue;
    json.text(typeof name === "string" ? `${separator}${quoted(name)}:` : separator);
    writeGoJson(item, json, quoted);
    separator = ",";
  }
  json.text(isList ? "]" : "}");
}

/** Logs pass `quoted`, to write strings as JSON.stringify does. */
export function goJson(value: GoJson, quoted: Quote = goString): string {
  const json = new JsonBytes(256);
  writeGoJson(value, json, quoted);
  return json.takeText();
}
