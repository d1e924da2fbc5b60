// Escapes stored bytes as one line of text. It cannot move the cursor, hide anything or pass for our own
// output.
import {
  bytesFromLatin1,
  encodeUtf8,
  escapeForTerminal,
  latin1FromBytes,
  multibyteSequence,
} from "../../base/index.ts";

const decoder = new TextDecoder("utf-8", { fatal: true, ignoreBOM: true });

/** Undefined for bytes that are not UTF-8. */
export function textOf(bytes: Uint8Array): string | undefined {
  try {
    return decoder.decode(bytes);
  } catch {
    return undefined;
  }
}

/** Matches printable ASCII, a valid longer UTF-8 sequence, or else one byte, in text with a character for each byte. */
const part = new RegExp(`([ -~]+|${multibyteSequence})|[^]`, "g");

/** If the bytes are not UTF-8, each invalid byte and each ASCII control character is shown in hexadecimal. */
export function escapeBytes(bytes: Uint8Array): string {
  const text = textOf(bytes);
  if (text !== undefined) return escapeForTerminal(text);
  return latin1FromBytes(bytes).replaceAll(part, (byte, valid?: string) =>
    valid === undefined
      ? `\\x${byte.charCodeAt(0).toString(16).padStart(2, "0")}`
      : escapeForTerminal(decoder.decode(bytesFromLatin1(valid))),
  );
}

/** Shows a text as `escapeBytes` shows its UTF-8 form, so that it matches the name of a key. */
export const escapeText = (text: string): string => escapeBytes(encodeUtf8(text));
