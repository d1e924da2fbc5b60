// Reads the JSON object in a key that a script has stored.
import { textOf } from "../io/text/index.ts";

/** Why a value is not valid. The text quotes nothing from the value. */
export interface Invalid {
  readonly problem: string;
}

export type Fields = Readonly<Record<string, unknown>>;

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

/** The parser gives a position for some mistakes. A line's number helps only if there are several. */
function placeOf({ message }: SyntaxError, json: string): string {
  const position = /in JSON at position (\d+)/.exec(message)?.[1];
  if (position === undefined || !json.trim().includes("\n")) return "";
  return ` in line ${json.slice(0, Number(position)).split("\n").length}`;
}

export function parseObject(bytes: Uint8Array): { readonly fields: Fields } | Invalid {
  const text = textOf(bytes);
  if (text === undefined || text.includes("\0")) return { problem: "it is not UTF-8 text" };
  if (text.trim() === "") return { problem: "it is empty" };
  const json = withoutByteOrderMark(text);
  try {
    const fields: unknown = JSON.parse(json);
    return isObject(fields) ? { fields } : { problem: "it is not a JSON object" };
  } catch (error) {
    if (!(error instanceof SyntaxError)) throw error;
    return { problem: `it is not valid JSON${placeOf(error, json)}` };
  }
}
