import { decodeUtf8, encodeUtf8 } from "./utf8.ts";

/** The words of a command, quoted for a shell. */
export const shellLine = (words: readonly (string | Uint8Array)[]): string =>
  words.map(shellWord).join(" ");

function shellWord(word: string | Uint8Array): string {
  const bytes = typeof word === "string" ? encodeUtf8(word) : word;
  const text = decodeUtf8(bytes);
  if (text === undefined || /\p{C}/u.test(text))
    return `$'${Array.from(bytes, escapeByte).join("")}'`;
  return /^[\w./-][\w./:,=-]*$/.test(text) ? text : `'${text.replaceAll("'", String.raw`'\''`)}'`;
}

function escapeByte(byte: number): string {
  const character = String.fromCharCode(byte);
  return /[\w ./-]/.test(character) ? character : `\\x${byte.toString(16).padStart(2, "0")}`;
}
