// Escapes stored bytes as one line of text. It cannot move the cursor, hide anything or pass for our own
// output.
import { encodeUtf8, escapeForTerminal, hexOf } from "../../base/index.ts";

const decoder = new TextDecoder("utf-8", { fatal: true, ignoreBOM: true });

/** Undefined for bytes that are not UTF-8. */
export function textOf(bytes: Uint8Array): string | undefined {
  try {
    return decoder.decode(bytes);
  } catch {
    return undefined;
  }
}

/** Bytes that are not text are shown in hexadecimal, like etcdctl's `--hex`. */
export function escapeBytes(bytes: Uint8Array): string {
  const text = textOf(bytes);
  return text === undefined ? hexOf(bytes).replaceAll(/../g, "\\x$&") : escapeForTerminal(text);
}

/** Shows a text as `escapeBytes` shows its UTF-8 form, so that it matches the name of a key. */
export const escapeText = (text: string): string => escapeBytes(encodeUtf8(text));
