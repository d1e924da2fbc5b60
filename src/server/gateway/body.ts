// Collects a request body that holds one JSON value. A long body is scanned as it arrives, because
// scanning 32 MiB at once would block other clients.
import { emptyBytes } from "../../base/index.ts";
import { JsonError, JsonValues } from "./json-values.ts";

const noValue = new Uint8Array([0x7b, 0x7d]);

export class Body {
  /** The number of bytes received. */
  length = 0;
  readonly #expectedBytes: number;
  /** Nearly every body comes in one piece. */
  #first: Uint8Array = emptyBytes;
  #values: JsonValues | undefined;
  #value: Uint8Array | undefined;
  #error: JsonError | undefined;

  /** `expectedBytes` is the length that the client has announced. */
  constructor(expectedBytes: number) {
    this.#expectedBytes = expectedBytes;
  }

  push(chunk: Uint8Array): void {
    this.length += chunk.length;
    if (this.#first.length === 0) {
      this.#first = chunk;
      return;
    }
    if (this.#values === undefined) {
      this.#values = new JsonValues(this.#expectedBytes);
      this.#scan(this.#values, this.#first);
    }
    this.#scan(this.#values, chunk);
  }

  /**
   * The body's first JSON value; etcd ignores the rest. An empty body is an empty message.
   * @throws JsonError
   */
  firstValue(): Uint8Array {
    const values = this.#values ?? new JsonValues();
    if (this.#values === undefined) this.#scan(values, this.#first);
    if (this.#error !== undefined) throw this.#error;
    return this.#value ?? values.finish() ?? noValue;
  }

  /** Syntax errors wait for the end of the body, because "too long" takes precedence. */
  #scan(values: JsonValues, chunk: Uint8Array): void {
    if (this.#value !== undefined || this.#error !== undefined) return;
    values.push(chunk);
    try {
      this.#value = values.next();
    } catch (error) {
      if (!(error instanceof JsonError)) throw error;
      this.#error = error;
    }
  }
}
