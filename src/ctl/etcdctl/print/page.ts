// Buffers a command's output. It mixes text with the raw bytes of keys and values.
import { latin1FromBytes } from "../../../base/index.ts";

export class Page {
  /** Holds one character for each byte. Joining strings is far cheaper than joining many small buffers. */
  #latin1 = "";

  /** Appends text as UTF-8. */
  text(text: string): void {
    this.#latin1 += isAscii.test(text) ? text : Buffer.from(text).toString("latin1");
  }

  line(text = ""): void {
    this.text(text);
    this.#latin1 += "\n";
  }

  /** Appends raw bytes. */
  rawBytes(bytes: Uint8Array): void {
    this.#latin1 += latin1FromBytes(bytes);
  }

  get bytes(): Uint8Array {
    return Buffer.from(this.#latin1, "latin1");
  }
}

const isAscii = /^\p{ASCII}*$/u;
