// Tokenises one syntactically valid JSON value as protojson does, with its errors for invalid strings.
import { JsonError } from "./json-values.ts";
import { decodeLongBase64, longBytesMin } from "./long-base64.ts";

export type TokenKind = "{" | "}" | "[" | "]" | "string" | "number" | "bool" | "null";

const utf8 = new TextDecoder("utf-8", { fatal: true, ignoreBOM: true });
const loneSurrogate =
  /\\u(?:d[c-f][\da-f]{2}|d[89ab][\da-f]{2}(?!\\ud[c-f][\da-f]{2}))([\s\S]{0,6})/i;
const loose = new TextDecoder("utf-8", { ignoreBOM: true });

/** Longer text goes to the native decoder, which is faster for it. */
const plainTextBytesMax = 256;

/** Short text in ASCII without escapes; undefined for any other. */
function plainText(bytes: Buffer, start: number, end: number): string | undefined {
  if (end - start > plainTextBytesMax) return undefined;
  for (let at = start; at < end; at++) {
    const octet = bytes[at]!;
    if (octet >= 0x80 || octet === 0x5c) return undefined;
  }
  return bytes.toString("latin1", start, end);
}

/**
 * `JsonValues` rejects truncated text earlier. This error ensures that reading terminates even if
 * some gets through.
 */
const cutOff = (): JsonError => new JsonError("proto: unexpected EOF");

export class JsonTokens {
  readonly #bytes: Buffer;
  #at = 0;
  /** The token read last: its first octet and the one after its last. */
  start = 0;
  end = 0;
  /** The offset at which the reader next yields. */
  pauseAt = 0;

  constructor({ buffer, byteOffset, byteLength }: Uint8Array) {
    this.#bytes = Buffer.from(buffer, byteOffset, byteLength);
  }

  /** The next token's kind, without consuming it. */
  peek(): TokenKind {
    this.#skipSpace();
    const octet = this.#bytes[this.#at]!;
    switch (octet) {
      case 0x7b:
        return "{";
      case 0x7d:
        return "}";
      case 0x5b:
        return "[";
      case 0x5d:
        return "]";
      case 0x22:
        return "string";
      case 0x74:
      case 0x66:
        return "bool";
      case 0x6e:
        return "null";
      default:
        if (this.#at >= this.#bytes.length) throw cutOff();
        return "number";
    }
  }

  /** Reads the next token; commas and colons are skipped. */
  read(): TokenKind {
    const kind = this.peek();
    this.start = this.#at;
    if (kind === "string") this.#at = this.#endOfString();
    else if (kind === "number" || kind === "bool" || kind === "null") this.#at = this.#endOfWord();
    else this.#at++;
    this.end = this.#at;
    return kind;
  }

  /** The token's source text. */
  get raw(): string {
    return loose.decode(this.#bytes.subarray(this.start, this.end));
  }

  /** The text of the string read last. */
  text(): string {
    const plain = plainText(this.#bytes, this.start + 1, this.end - 1);
    if (plain !== undefined) return plain;
    const content = this.#bytes.subarray(this.start + 1, this.end - 1);
    let text: string;
    try {
      text = utf8.decode(content);
    } catch {
      throw this.syntaxError(this.start, "invalid UTF-8 in string");
    }
    if (!content.includes(0x5c)) return text;
    const parsed = JSON.parse(`"${text}"`) as string;
    if (parsed.isWellFormed()) return parsed;
    // Go's error shows the text that stands in place of the second surrogate.
    const [, shown = ""] = loneSurrogate.exec(text) ?? [];
    throw this.syntaxError(this.start, `invalid escape code ${JSON.stringify(shown)} in string`);
  }

  get isLong(): boolean {
    return this.end - this.start > longBytesMin;
  }

  /** The bytes that the string read last stands for, when it is long and plain base64. */
  longBytes(): Generator<void, Buffer | undefined> {
    return decodeLongBase64(this.#bytes, this.start + 1, this.end - 1);
  }

  /** Reads past a whole value. */
  skip(): void {
    let depth = 0;
    do {
      const kind = this.read();
      if (kind === "{" || kind === "[") depth++;
      else if (kind === "}" || kind === "]") depth--;
      else if (kind === "string") this.text();
    } while (depth > 0);
  }

  syntaxError(at: number, what: string): JsonError {
    return new JsonError(`proto: syntax error ${this.#place(at)}: ${what}`);
  }

  error(at: number, what: string): JsonError {
    return new JsonError(`proto: ${this.#place(at)}: ${what}`);
  }

  unexpected(): JsonError {
    return this.syntaxError(this.start, `unexpected token ${this.raw}`);
  }

  #place(at: number): string {
    const before = loose.decode(this.#bytes.subarray(0, at));
    const line = before.split("\n");
    return `(line ${line.length}:${Array.from(line.at(-1)!).length + 1})`;
  }

  #skipSpace(): void {
    for (;;) {
      const octet = this.#bytes[this.#at];
      const isSeparator =
        octet === 0x20 ||
        octet === 0x0a ||
        octet === 0x0d ||
        octet === 0x09 ||
        octet === 0x2c ||
        octet === 0x3a;
      if (!isSeparator) return;
      this.#at++;
    }
  }

  /** A value may be megabytes long, so only quotes are searched. An odd number of backslashes escapes one. */
  #endOfString(): number {
    const bytes = this.#bytes;
    for (let quote = this.#at; ;) {
      quote = bytes.indexOf(0x22, quote + 1);
      if (quote < 0) throw cutOff();
      let backslashes = 0;
      while (bytes[quote - backslashes - 1] === 0x5c) backslashes++;
      if (backslashes % 2 === 0) return quote + 1;
    }
  }

  #endOfWord(): number {
    const bytes = this.#bytes;
    let at = this.#at + 1;
    for (; at < bytes.length; at++) {
      const octet = bytes[at]!;
      if (octet === 0x2c || octet === 0x7d || octet === 0x5d || octet <= 0x20) break;
    }
    return at;
  }
}
