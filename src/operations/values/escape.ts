// Escapes stored data as one line of text. It cannot move the cursor, hide anything or pass for our own
// output.
import { escapeForTerminal, hexOf } from "../../base/index.ts";

const decoder = new TextDecoder("utf-8", { fatal: true, ignoreBOM: true });

export const shownText = escapeForTerminal;

/** Undefined for bytes that are not UTF-8. */
export function textOf(bytes: Uint8Array): string | undefined {
  try {
    return decoder.decode(bytes);
  } catch {
    return undefined;
  }
}

/** Bytes that are no text are shown in hexadecimal, like etcdctl's `--hex`. */
export function shown(bytes: Uint8Array): string {
  const text = textOf(bytes);
  return text === undefined ? hexOf(bytes).replaceAll(/../g, "\\x$&") : shownText(text);
}

const valueBytesMax = 200;
const contextBytes = 40;

/** A value, cut where it is long. The part shown holds its first difference from `other`. */
export function shownValue(bytes: Uint8Array, other?: Uint8Array): string {
  if (bytes.length <= valueBytesMax) return shown(bytes);
  const same = other === undefined ? 0 : commonLength(bytes, other);
  const from = same < valueBytesMax - contextBytes ? 0 : same - contextBytes;
  const [start, end] = [characterStart(bytes, from), characterStart(bytes, from + valueBytesMax)];
  const part = shown(bytes.subarray(start, end));
  return `${start > 0 ? "…" : ""}${part}${end < bytes.length ? "…" : ""} (${bytes.length} bytes)`;
}

function commonLength(a: Uint8Array, b: Uint8Array): number {
  let length = 0;
  while (length < a.length && a[length] === b[length]) length++;
  return length;
}

/** Steps back over UTF-8's continuation bytes, so that a cut splits no character. */
function characterStart(bytes: Uint8Array, position: number): number {
  let at = position;
  while (at > Math.max(0, position - 3) && ((bytes[at] ?? 0) & 0xc0) === 0x80) at--;
  return at;
}
