import { escapeForTerminal } from "../../base/index.ts";
import { OperationError } from "../connection/index.ts";
import type { WantedKey } from "../history/index.ts";

/** One file while it is read: its text, and the keys and notes found so far. */
export class ImportFile {
  /** Without byte order marks, and with LF as the only line ending. */
  readonly text: string;
  /** Each line ending as the file has it. */
  readonly lineEndings: readonly string[];
  readonly keys: WantedKey[] = [];
  readonly notes: string[] = [];
  readonly #name: string;
  readonly #prefix: Uint8Array;
  readonly #noted = new Set<string>();

  constructor(
    bytes: Uint8Array,
    name: string,
    prefix: Uint8Array,
    { mayBeLatin1 }: { mayBeLatin1: boolean },
  ) {
    this.#name = escapeForTerminal(name);
    this.#prefix = prefix;
    // Files that were joined have a byte order mark in the middle.
    const ending = /(?:\r\n?|\n)\uFEFF*/g;
    const text = this.#decode(bytes, mayBeLatin1).replace(/^\uFEFF+/, "");
    this.lineEndings = text.match(ending) ?? [];
    this.text = text.replaceAll(ending, "\n");
  }

  /** `why` must have stored text escaped. */
  refuse(line: number, why: string): never {
    throw new OperationError(`${this.#name}:${line}: ${why}`);
  }

  /** The same text is noted only for its first line. */
  note(line: number, text: string): void {
    if (!this.#noted.has(text)) this.notes.push(`${this.#name}:${line}: ${text}`);
    this.#noted.add(text);
  }

  add(line: number, key: string | Uint8Array, value: string | Uint8Array, lease?: bigint): void {
    if (key.length === 0) this.refuse(line, "the key is empty");
    const bytesOf = (part: string | Uint8Array): Uint8Array => {
      if (typeof part !== "string") return part;
      return part.isWellFormed()
        ? Buffer.from(part)
        : this.refuse(line, "the text has half a surrogate pair");
    };
    const origin = `${this.#name}:${line}`;
    this.keys.push({
      key: Buffer.concat([this.#prefix, bytesOf(key)]),
      value: bytesOf(value),
      lease,
      origin,
    });
  }

  /** Windows PowerShell redirects output as UTF-16, and Java's properties may be Latin-1. Other encodings are refused, not guessed. */
  #decode(bytes: Uint8Array, mayBeLatin1: boolean): string {
    const marks: Record<string, string> = { fffe: "utf-16le", feff: "utf-16be" };
    const encoding = marks[Buffer.from(bytes.subarray(0, 2)).toString("hex")] ?? "utf-8";
    const text = new TextDecoder(encoding).decode(bytes);
    let [wrongAt, what] = [text.indexOf("\0"), "this line has a zero byte"];
    try {
      if (text.includes("\uFFFD")) new TextDecoder(encoding, { fatal: true }).decode(bytes);
    } catch {
      // A file that also has valid UTF-8, or Windows' own characters, is not Latin-1.
      const latin1 = Buffer.from(bytes).toString("latin1");
      if (
        mayBeLatin1 &&
        wrongAt < 0 &&
        !/[^\p{ASCII}\uFFFD]/u.test(text) &&
        !/[\x80-\x9f]/.test(latin1)
      ) {
        this.note(1, "this is not UTF-8, so it is read as ISO 8859-1, as in Java");
        return latin1;
      }
      [wrongAt, what] = [text.indexOf("\uFFFD"), `this is not ${encoding} text`];
    }
    if (wrongAt < 0) return text;
    return this.refuse(
      text.slice(0, wrongAt).split("\n").length,
      `${what}. Save the file as UTF-8 text`,
    );
  }
}

/** Text from the file, for a message. */
export const quoted = (text: string): string =>
  `"${escapeForTerminal(text.length > 60 ? `${text.slice(0, 60)}…` : text)}"`;

export const lineFeedsIn = (text: string): number =>
  text.includes("\n") ? text.split("\n").length - 1 : 0;
