// Turns the bytes of a file into text. An encoding other than UTF-8 needs a byte order mark or a name.
import { escapeForTerminal } from "../../base/index.ts";
import { OperationError } from "../../connection/index.ts";

export interface EncodingOptions {
  /** A label of the WHATWG Encoding Standard, such as `gbk`. A byte order mark overrides it. */
  readonly encoding?: string | undefined;
  /** Java's properties are ISO 8859-1 by tradition. */
  readonly mayBeLatin1: boolean;
}

export interface Decoded {
  readonly text: string;
  readonly note?: string | undefined;
  /** Set if the text cannot be used. `at` is the position of the first wrong character. */
  readonly fault?: { readonly at: number; readonly what: string };
}

/** Windows PowerShell redirects output as UTF-16. */
const marks = [
  ["efbbbf", "utf-8"],
  ["fffe", "utf-16le"],
  ["feff", "utf-16be"],
] as const;

export function decodeFile(bytes: Uint8Array, { encoding, mayBeLatin1 }: EncodingOptions): Decoded {
  const named = encoding === undefined ? undefined : encodingOf(encoding);
  const start = Buffer.from(bytes.subarray(0, 3)).toString("hex");
  const chosen = marks.find(([mark]) => start.startsWith(mark))?.[1] ?? named ?? "utf-8";
  const text = decode(bytes, chosen, { fatal: false });
  if (text.includes("\uFFFD") && !isValid(bytes, chosen)) {
    // A file that also has valid UTF-8 is a damaged UTF-8 file.
    if (mayBeLatin1 && named === undefined && !/\0|[^\p{ASCII}\uFFFD]/u.test(text)) {
      const latin1 = Buffer.from(bytes).toString("latin1");
      const note = "this is not UTF-8, so it is read as ISO 8859-1, as in Java";
      if (looksWestern(latin1)) return { text: latin1, note };
    }
    return { text, fault: { at: text.indexOf("\uFFFD"), what: `this is not ${chosen} text` } };
  }
  if (text.includes("\0"))
    return { text, fault: { at: text.indexOf("\0"), what: "this line has a zero byte" } };
  const isAlsoUtf8 = chosen !== "utf-8" && /\P{ASCII}/u.test(text) && isValid(bytes, "utf-8");
  const note = `this file is read as ${chosen}, as requested, although it looks like UTF-8`;
  return { text, note: isAlsoUtf8 && chosen === named ? note : undefined };
}

function encodingOf(label: string): string {
  try {
    return new TextDecoder(label).encoding;
  } catch {
    throw new OperationError(
      `unknown encoding "${escapeForTerminal(label)}". Supported encodings include utf-8, ` +
        "utf-16le, latin1, windows-1251, gbk, gb18030, big5, shift_jis and euc-kr",
    );
  }
}

function decode(bytes: Uint8Array, encoding: string, options: { fatal: boolean }): string {
  const decoder = new TextDecoder(encoding, options);
  if (encoding === "utf-8") return decoder.decode(bytes);
  // Without `stream`, some versions of Node read windows-1252 as ISO 8859-1, and lose the euro sign.
  return decoder.decode(bytes, { stream: true }) + decoder.decode();
}

function isValid(bytes: Uint8Array, encoding: string): boolean {
  try {
    decode(bytes, encoding, { fatal: true });
    return true;
  } catch {
    return false;
  }
}

/**
 * Returns true if the text is plausible as ISO 8859-1. Any bytes are valid in that encoding, so
 * only their pattern can tell. Western languages have a few accented letters among ASCII ones, as
 * in "Größe". Cyrillic or Greek has whole words of other bytes, and Chinese, Japanese or Korean has
 * them in pairs: 中文 in GBK would be read as "ÖÐÎÄ".
 */
function looksWestern(latin1: string): boolean {
  const hasControls = /[\x80-\x9f]/.test(latin1);
  const hasForeignWord = /[À-ÿ]{4}|(?<![a-z])[À-ÿ]{3}(?![a-z])/i.test(
    latin1.replaceAll(/[×÷]/g, " "),
  );
  if (hasControls || hasForeignWord) return false;
  const hasOnlyPairs = !/[\xa0-\xff]/.test(
    latin1.replaceAll(/[\xa1-\xfe][\x40-\x7e\xa0-\xfe]/g, ""),
  );
  const outsideWords = latin1.replaceAll(/(?<=[a-zA-Z])[À-ÿ]+|[À-ÿ]{1,3}(?=[a-zA-Z])/g, " ");
  return !hasOnlyPairs || !/[\xa1-\xff]{2}/.test(outsideWords);
}
