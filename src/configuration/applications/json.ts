// Reads the JSON object in a key that a script has stored.
import { textOf } from "../../values/index.ts";

export type Fields = Readonly<Record<string, unknown>>;

/** Why a stored definition or schema cannot be used. */
export interface Invalid {
  readonly problem: string;
}

export const isObject = (value: unknown): value is Fields =>
  typeof value === "object" && value !== null && !Array.isArray(value);

/** Returns undefined if the text is not JSON. The parser's message is dropped, because it quotes the text. */
export function jsonOf(text: string): unknown {
  try {
    return JSON.parse(text);
  } catch (error) {
    if (!(error instanceof SyntaxError)) throw error;
    return undefined;
  }
}

/** Editors on Windows begin a UTF-8 file with a byte order mark. */
export const withoutByteOrderMark = (text: string): string => text.replace(/^\uFEFF/, "");

export function parseObject(bytes: Uint8Array): { readonly fields: Fields } | Invalid {
  const text = textOf(bytes);
  if (text === undefined || text.includes("\0")) return { problem: "it is not UTF-8 text" };
  if (text.trim() === "") return { problem: "it is empty" };
  const fields = jsonOf(withoutByteOrderMark(text));
  if (fields === undefined) return { problem: "it is not valid JSON" };
  return isObject(fields) ? { fields } : { problem: "it is not a JSON object" };
}
