// JSON as Go's encoding/json writes it: integers of 64 bits in full, bytes as base64, and characters
// that mean something to HTML escaped.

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

const special = /[<>&\u2028\u2029]/g;

const forHtml = (text: string): string =>
  JSON.stringify(text).replaceAll(
    special,
    (character) => `\\u${character.charCodeAt(0).toString(16).padStart(4, "0")}`,
  );

/** Omits undefined fields. Logs pass `quoted`, to write strings as JSON.stringify does. */
export function goJson(value: GoJson, quoted: (text: string) => string = forHtml): string {
  if (typeof value === "string") return quoted(value);
  if (typeof value !== "object" || value === null) return String(value);
  if (value instanceof Uint8Array) {
    return `"${Buffer.from(value.buffer, value.byteOffset, value.byteLength).toString("base64")}"`;
  }
  if (Array.isArray(value)) return `[${value.map((item) => goJson(item, quoted)).join(",")}]`;
  const fields = Object.entries(value).filter(([, field]) => field !== undefined);
  return `{${fields.map(([name, field]) => `${quoted(name)}:${goJson(field, quoted)}`).join(",")}}`;
}
