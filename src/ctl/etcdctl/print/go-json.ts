// JSON as Go's encoding/json writes it: integers of 64 bits in full, bytes as base64, and characters
// that mean something to HTML escaped.
import { goString } from "../../../base/index.ts";

export type GoJson =
  | string
  | number
  | bigint
  | boolean
  | null
  | undefined
  | Uint8Array
  | readonly GoJson[]
  | { readonly [name: string]: GoJson };

/** Omits undefined fields. Logs pass `quoted`, to write strings as JSON.stringify does. */
export function goJson(value: GoJson, quoted: (text: string) => string = goString): string {
  if (typeof value === "string") return quoted(value);
  if (typeof value !== "object" || value === null) return String(value);
  if (value instanceof Uint8Array) {
    return `"${Buffer.from(value.buffer, value.byteOffset, value.byteLength).toString("base64")}"`;
  }
  if (Array.isArray(value)) return `[${value.map((item) => goJson(item, quoted)).join(",")}]`;
  const fields = Object.entries(value).filter(([, field]) => field !== undefined);
  return `{${fields.map(([name, field]) => `${quoted(name)}:${goJson(field, quoted)}`).join(",")}}`;
}
