// Quotes text as Go's `%q` does (strconv.Quote). etcd's tools print keys, values and arguments this way.
import { latin1FromBytes } from "./bytes.ts";

const named: Readonly<Record<string, string>> = {
  "\x07": "\\a",
  "\b": "\\b",
  "\f": "\\f",
  "\n": "\\n",
  "\r": "\\r",
  "\t": "\\t",
  "\v": "\\v",
  '"': '\\"',
  "\\": "\\\\",
};

/** Mirrors strconv.IsPrint, for which the ASCII space is the only printable space. */
const isPrintable = (character: string): boolean =>
  /^[\p{L}\p{M}\p{N}\p{P}\p{S} ]$/u.test(character);

function escaped(character: string): string {
  const name = named[character];
  if (name !== undefined) return name;
  if (isPrintable(character)) return character;
  const code = character.codePointAt(0)!;
  if (code < 0x20 || code === 0x7f) return `\\x${code.toString(16).padStart(2, "0")}`;
  if (code >= 0xd800 && code <= 0xdfff) return "\ufffd";
  return code < 0x10000
    ? `\\u${code.toString(16).padStart(4, "0")}`
    : `\\U${code.toString(16).padStart(8, "0")}`;
}

export function quoteText(text: string): string {
  if (/^[ !#-[\]-~]*$/.test(text)) return `"${text}"`;
  let quoted = '"';
  for (const character of text) quoted += escaped(character);
  return `${quoted}"`;
}

/** One character in single quotes, as `%q` prints a rune. */
export const quoteCharacter = (character: string): string =>
  character === "'" ? String.raw`'\''` : character === '"' ? `'"'` : `'${escaped(character)}'`;

/** A pattern for one valid UTF-8 sequence outside ASCII, in text that has one character for each byte. */
export const multibyteSequence =
  "[\\xc2-\\xdf][\\x80-\\xbf]|\\xe0[\\xa0-\\xbf][\\x80-\\xbf]|" +
  "\\xed[\\x80-\\x9f][\\x80-\\xbf]|[\\xe1-\\xec\\xee\\xef][\\x80-\\xbf]{2}|" +
  "\\xf0[\\x90-\\xbf][\\x80-\\xbf]{2}|[\\xf1-\\xf3][\\x80-\\xbf]{3}|" +
  "\\xf4[\\x80-\\x8f][\\x80-\\xbf]{2}";

// Matches one UTF-8 sequence or one invalid byte.
const sequence = new RegExp(`[\\x00-\\x7f]|${multibyteSequence}|([\\x80-\\xff])`, "g");

/** Quotes bytes. Each byte that is not valid UTF-8 prints as `\xNN`. */
export function quoteBytes(bytes: Uint8Array): string {
  const octets = latin1FromBytes(bytes);
  if (/^[ !#-[\]-~]*$/.test(octets)) return `"${octets}"`;
  let quoted = '"';
  for (const [octet, alone] of octets.matchAll(sequence)) {
    if (alone !== undefined) quoted += `\\x${alone.charCodeAt(0).toString(16)}`;
    else quoted += octet.length === 1 ? escaped(octet) : escaped(characterOf(octet));
  }
  return `${quoted}"`;
}

function characterOf(octets: string): string {
  const lead = octets.charCodeAt(0);
  let code = lead & (0xff >> (octets.length + 1));
  for (let at = 1; at < octets.length; at++) code = (code << 6) | (octets.charCodeAt(at) & 0x3f);
  return String.fromCodePoint(code);
}

/** A JSON string as Go's encoder writes it: HTML characters escaped. */
export const goString = (text: string): string => escapeHtml(JSON.stringify(text));

export const goList = (items: readonly string[]): string => `[${items.map(goString).join(",")}]`;

/** Escapes characters that are special in HTML, as encoding/json does. */
export const escapeHtml = (json: string): string =>
  json.replaceAll(/[<>&\u2028\u2029]/g, (character) => {
    return `\\u${character.charCodeAt(0).toString(16).padStart(4, "0")}`;
  });
