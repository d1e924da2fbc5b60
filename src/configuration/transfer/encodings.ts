// Turns the bytes of a file into text. An encoding other than UTF-8 needs a byte order mark or a name.
import { decodeUtf8, escapeForTerminal } from "../../base/index.ts";
import { OperationError } from "../../connection/index.ts";

export type Decoded =
  /** `isAlsoUtf8` means that the bytes are valid UTF-8 too, and give another text in it. */
  | { readonly text: string; readonly isAlsoUtf8: boolean }
  /** `line` has the first bytes that are not text. */
  | { readonly problem: string; readonly line: number };

/** Windows PowerShell redirects output as UTF-16. */
const marks = [
  ["efbbbf", "utf-8"],
  ["fffe", "utf-16le"],
  ["feff", "utf-16be"],
] as const;

/** @param label A label of the WHATWG Encoding Standard, such as `gbk`. A byte order mark overrides it. */
export function decodeFile(bytes: Uint8Array, label = "utf-8"): Decoded {
  const named = encodingOf(label);
  const start = Buffer.from(bytes.subarray(0, 3)).toString("hex");
  const encoding = marks.find(([mark]) => start.startsWith(mark))?.[1] ?? named;
  let text: string;
  try {
    text = decode(bytes, encoding, { fatal: true });
  } catch {
    const line = lineOf("\uFFFD", decode(bytes, encoding, { fatal: false }));
    return { problem: `this is not ${encoding} text`, line };
  }
  if (text.includes("\0"))
    return { problem: "this line has a zero byte", line: lineOf("\0", text) };
  const isOtherThanUtf8 = encoding !== "utf-8" && bytes.some((byte) => byte > 0x7f);
  return { text, isAlsoUtf8: isOtherThanUtf8 && decodeUtf8(bytes) !== undefined };
}

const lineOf = (character: string, text: string): number =>
  text.slice(0, text.indexOf(character)).split(/\r\n?|\n/).length;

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
