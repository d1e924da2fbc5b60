// Buffers standard input, so that several readers can share it: first a password, then a transaction.
import { ExitError, type ProcessIo } from "../../io/command-line/index.ts";
import { exactText } from "./argument-bytes.ts";

export interface InputLine {
  /** Without its line end. */
  readonly text: string;
  /** True if the input ended without a line end. */
  readonly lacksLineEnd: boolean;
}

/** Far above what any server takes in a request. */
const inputBytesMax = 1 << 30;
const lineBytesMax = 1 << 26;

type Source = NonNullable<ProcessIo["input"]>;

class StandardInput {
  readonly #source: Source;
  #chunks: AsyncIterator<Uint8Array> | undefined;
  #held: Buffer = Buffer.alloc(0);
  #isOver = false;
  #isAtStart = true;

  constructor(source: Source) {
    this.#source = source;
  }

  /** Returns the next line, or undefined at the end. A leading byte order mark is dropped. */
  async line(): Promise<InputLine | undefined> {
    let end = this.#held.indexOf(0x0a);
    while (end < 0 && !this.#isOver) {
      const from = this.#held.length;
      if (from > lineBytesMax) throw new ExitError(3, "a line of the input is too long");
      await this.#more();
      end = this.#held.indexOf(0x0a, from);
    }
    const lacksLineEnd = end < 0;
    if (lacksLineEnd && this.#held.length === 0) return undefined;
    const text = exactText(lacksLineEnd ? this.#held : this.#held.subarray(0, end));
    this.#held = this.#held.subarray(lacksLineEnd ? this.#held.length : end + 1);
    const clean = this.#isAtStart ? text.replace(/^\ufeff/, "") : text;
    this.#isAtStart = false;
    return { text: clean, lacksLineEnd };
  }

  /** Returns the remaining bytes unchanged. */
  async rest(): Promise<Uint8Array> {
    const parts = [this.#held];
    let length = this.#held.length;
    while (!this.#isOver) {
      this.#held = Buffer.alloc(0);
      await this.#more();
      parts.push(this.#held);
      length += this.#held.length;
      if (length > inputBytesMax) throw new ExitError(128, "the input is too long for a value");
    }
    this.#held = Buffer.alloc(0);
    return Buffer.concat(parts);
  }

  async #more(): Promise<void> {
    this.#chunks ??= this.#source()[Symbol.asyncIterator]();
    const next = await this.#chunks.next();
    if (next.done === true) this.#isOver = true;
    else this.#held = Buffer.concat([this.#held, next.value]);
  }
}

const nothing: Source = async function* () {};
const inputs = new WeakMap<Source, StandardInput>();

/** Returns the same instance for the same source. */
export function inputOf({ input = nothing }: ProcessIo): StandardInput {
  const known = inputs.get(input) ?? new StandardInput(input);
  inputs.set(input, known);
  return known;
}
