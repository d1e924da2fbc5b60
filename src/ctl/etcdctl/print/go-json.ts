// JSON as Go's encoding/json writes it: integers of 64 bits in full, bytes as base64, and characters
// that mean something to HTML escaped.
import { goString } from "../../../base/index.ts";

export const base64Of = (bytes: Uint8Array): string =>
  Buffer.from(bytes.buffer, bytes.byteOffset, bytes.byteLength).toString("base64");

/** Returns a value's JSON. It is called only when that is written, so that the text is short-lived. */
type JsonText = () => string;

export type GoJson =
  | JsonText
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

/** Omits undefined fields. It writes in pieces, because the whole may be longer than a string can be. */
export function writeGoJson(
  value: GoJson,
  write: (text: string) => void,
  quoted: Quote = goString,
): void {
  if (typeof value === "string") return write(quoted(value));
  if (typeof value === "function") return write(value());
  if (typeof value !== "object" || value === null) return write(String(value));
  if (value instanceof Uint8Array) return write(`"${base64Of(value)}"`);
  const isList = Array.isArray(value);
  let separator = "";
  write(isList ? "[" : "{");
  for (const [name, item] of isList ? (value as GoJson[]).entries() : Object.entries(value)) {
    if (!isList && item === undefined) continue;
    write(typeof name === "string" ? `${separator}${quoted(name)}:` : separator);
    writeGoJson(item, write, quoted);
    separator = ",";
  }
  write(isList ? "]" : "}");
}

/** Logs pass `quoted`, to write strings as JSON.stringify does. */
export function goJson(value: GoJson, quoted: Quote = goString): string {
  let whole = "";
  writeGoJson(value, (text) => (whole += text), quoted);
  return whole;
}
