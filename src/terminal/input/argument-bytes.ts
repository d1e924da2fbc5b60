// Keys and values on the command line are bytes, but Node decodes them as UTF-8 and loses invalid ones. So
// each invalid byte is kept in the text as a lone surrogate (U+DC80 for 0x80), and is converted back here.
import { readFileSync } from "node:fs";

const lost = "\ufffd";
const escapedByte = /[\udc80-\udcff]/u;

/** Returns the original arguments, if Node has replaced invalid UTF-8 in its own. */
export function exactArguments(argv: readonly string[]): readonly string[] {
  if (!argv.some((argument) => argument.includes(lost))) return argv;
  try {
    const latin1 = readFileSync("/proc/self/cmdline").toString("latin1").split("\0").slice(0, -1);
    const own = latin1.slice(latin1.length - argv.length);
    const isSame = own.every((text, at) => Buffer.from(text, "latin1").toString() === argv[at]);
    return isSame ? own.map(escapeInvalidBytes) : argv;
  } catch {
    return argv;
  }
}

const character =
  /[\xc2-\xdf][\x80-\xbf]|[\xe0-\xef][\x80-\xbf]{2}|[\xf0-\xf4][\x80-\xbf]{3}|[\x80-\xff]/g;

function escapeInvalidBytes(latin1: string): string {
  return latin1.replaceAll(character, (part) => {
    const text = Buffer.from(part, "latin1").toString();
    if (!text.includes(lost) || part === "\xef\xbf\xbd") return text;
    return part.replaceAll(/[^]/g, (byte) => String.fromCharCode(0xdc00 + byte.charCodeAt(0)));
  });
}

/** Decodes bytes so that `bytesOf` gives them back, even if they are not UTF-8. */
export function exactText(bytes: Buffer): string {
  const text = bytes.toString();
  return text.includes(lost) ? escapeInvalidBytes(bytes.toString("latin1")) : text;
}

export function bytesOf(text: string): Uint8Array {
  if (!escapedByte.test(text)) return Buffer.from(text);
  const parts = text
    .split(/([\udc80-\udcff])/u)
    .map((part) =>
      /^[\udc80-\udcff]$/.test(part) ? Buffer.of(part.charCodeAt(0) - 0xdc00) : Buffer.from(part),
    );
  return Buffer.concat(parts);
}
