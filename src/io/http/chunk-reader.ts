// Decodes a chunked body (RFC 9112 clause 7.1) as its bytes arrive.

const lineBytesMax = 4096;
const slabBytes = 16 * 1024;
const sizeDigitsMax = 12;
const carriageReturn = 0x0d;
const lineFeed = 0x0a;
/** A space, a tab or a semicolon. */
const extensionStarts = [0x20, 0x09, 0x3b];
/** The value of each byte as a hex digit, or -1. */
const digits = Int8Array.from({ length: 256 }, (_, byte) =>
  "0123456789abcdef".indexOf(String.fromCharCode(byte).toLowerCase()),
);

type Outcome = "ended" | "malformed";
type State = "size" | "extension" | "size ends" | "data" | "data ends" | Outcome;

export class ChunkReader {
  readonly #onBytes: (bytes: Uint8Array) => void;
  #state: State = "size";
  #lineBytes = 0;
  /** The bytes of the current chunk that are still unread. */
  #left = 0;
  #slab = Buffer.alloc(0);
  #used = 0;

  /** `onBytes` owns the bytes that it is given. */
  constructor(onBytes: (bytes: Uint8Array) => void) {
    this.#onBytes = onBytes;
  }

  /** Borrows bytes[0, length). Returns undefined while more input is needed. Trailers are not read. */
  push(bytes: Uint8Array, length: number): Outcome | undefined {
    for (let at = 0; this.#state !== "ended" && this.#state !== "malformed";) {
      if (at === length) return undefined;
      const count = this.#state === "data" ? Math.min(this.#left, length - at) : 0;
      if (count === 0) this.#state = this.#after(bytes[at++]!) ?? "malformed";
      else this.#onBytes(this.#copy(bytes.subarray(at, at + count)));
      at += count;
      this.#left -= count;
    }
    return this.#state;
  }

  /** The state after one byte of the framing; undefined if that byte is wrong. */
  #after(byte: number): State | undefined {
    const state = this.#state;
    if (state === "size" || state === "extension") return this.#inSizeLine(byte);
    if (state === "data") return byte === carriageReturn ? "data ends" : undefined;
    if (byte !== lineFeed) return undefined;
    this.#lineBytes = 0;
    if (state === "data ends") return "size";
    return this.#left > 0 ? "data" : "ended";
  }

  #inSizeLine(byte: number): State | undefined {
    const before = this.#lineBytes++;
    if (this.#state === "size" && digits[byte]! >= 0 && before < sizeDigitsMax) {
      this.#left = this.#left * 16 + digits[byte]!;
      return "size";
    }
    if (before === 0 || before === lineBytesMax || byte === lineFeed) return undefined;
    if (byte === carriageReturn) return "size ends";
    return this.#state === "extension" || extensionStarts.includes(byte) ? "extension" : undefined;
  }

  /** Copies outside Node's shared pool, where one retained log entry would keep a whole slab alive. */
  #copy(view: Uint8Array): Uint8Array {
    if (this.#used + view.length > this.#slab.length) {
      this.#slab = Buffer.allocUnsafeSlow(Math.max(view.length, slabBytes));
      this.#used = 0;
    }
    const start = this.#used;
    this.#slab.set(view, start);
    this.#used += view.length;
    return this.#slab.subarray(start, this.#used);
  }
}
