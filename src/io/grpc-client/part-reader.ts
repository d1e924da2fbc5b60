// Splits a body into gRPC messages without buffering them. A message that spans frames is passed on
// in parts.
import { type MessageSink, prefixBytes, readUint32BE } from "../../base/index.ts";

export interface PartSink extends Pick<MessageSink, "admits" | "onMessage" | "isDone"> {
  /** The first part of a message comes with `total`, its whole length. The bytes are borrowed. */
  onPart(flag: number, part: Uint8Array, total: number | undefined): void;
}

export class PartReader {
  readonly #sink: PartSink;
  readonly #prefix = new Uint8Array(prefixBytes);
  #prefixLength = 0;
  /** The bytes of the current message that have been passed on. */
  #passedBytes = 0;

  constructor(sink: PartSink) {
    this.#sink = sink;
  }

  push(bytes: Uint8Array, start: number, end: number): void {
    const [sink, prefix] = [this.#sink, this.#prefix];
    for (let at = start; at < end && !sink.isDone;) {
      while (this.#prefixLength < prefixBytes && at < end)
        prefix[this.#prefixLength++] = bytes[at++]!;
      if (this.#prefixLength < prefixBytes) return;
      const [total, isFirst] = [readUint32BE(prefix, 1), this.#passedBytes === 0];
      if (isFirst && !sink.admits(total)) return;
      const length = Math.min(total - this.#passedBytes, end - at);
      if (length === total) sink.onMessage(prefix[0]!, bytes, at, at + length);
      else if (length > 0)
        sink.onPart(prefix[0]!, bytes.subarray(at, at + length), isFirst ? total : undefined);
      at += length;
      this.#passedBytes += length;
      if (this.#passedBytes === total) [this.#prefixLength, this.#passedBytes] = [0, 0];
    }
  }
}
