// Parses a Go string literal (strconv.Unquote). An escaped byte that is not UTF-8 becomes a lone surrogate
// (argument-bytes.ts).

export interface Quoted {
  readonly text: string;
  /** What follows the closing quote. */
  readonly rest: string;
}

const plain: Readonly<Record<string, string>> = {
  a: "\x07",
  b: "\b",
  f: "\f",
  n: "\n",
  r: "\r",
  t: "\t",
  v: "\v",
  "\\": "\\",
  '"': '"',
};

const escape =
  /\\(?:([abfnrtv\\"])|x([\da-fA-F]{2})|([0-3][0-7]{2})|u([\da-fA-F]{4})|U([\da-fA-F]{8}))|\\[^]/g;

/** Returns undefined if the text does not begin with a quoted string. */
export function readQuoted(source: string): Quoted | undefined {
  const raw = /^`([^`]*)`/.exec(source);
  if (raw !== null)
    return { text: raw[1]!.replaceAll("\r", ""), rest: source.slice(raw[0].length) };
  const [whole, inner] = /^"((?:[^"\\\n]|\\.)*)"/.exec(source) ?? [];
  if (whole === undefined || inner === undefined) return undefined;
  let isValid = true;
  const text = inner.replaceAll(escape, (...found: (string | undefined)[]) => {
    const [, name, hex, octal, short, long] = found;
    if (name !== undefined) return plain[name]!;
    if (hex !== undefined || octal !== undefined) {
      const byte = hex === undefined ? Number.parseInt(octal!, 8) : Number.parseInt(hex, 16);
      return String.fromCharCode(byte < 0x80 ? byte : 0xdc00 + byte);
    }
    const code = Number.parseInt(short ?? long ?? "", 16);
    if (Number.isNaN(code) || code > 0x10ffff || (code >= 0xd800 && code <= 0xdfff)) {
      isValid = false;
      return "";
    }
    return String.fromCodePoint(code);
  });
  return isValid ? { text, rest: source.slice(whole.length) } : undefined;
}
