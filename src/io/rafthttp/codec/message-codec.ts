// Encodes the message stream, and the envelope before a snapshot's database. Each frame is an 8-byte
// length and a raftpb.Message (rafthttp msg_codec.go).
import { assert, readUint64BE, writeUint64BE } from "../../../base/index.ts";
import { decodeMessage, sizeMessage, writeMessage } from "../../../core/proto/index.ts";
import type { Message } from "../../../core/raft/index.ts";
import { ByteAssembler } from "./byte-assembler.ts";
import type { FrameBuffer } from "./frame-buffer.ts";
import {
  limitExceeded,
  type StreamDecoder,
  type StreamEncoder,
  streamMessageBytesMax,
} from "./stream-codec.ts";

/** Appends length and message. */
export function appendMessage(message: Message, frames: FrameBuffer): void {
  const size = sizeMessage(message);
  const start = frames.reserve(8 + size);
  writeUint64BE(size, frames.target, start);
  writeMessage(message, frames.target, start + 8);
}

export class MessageEncoder implements StreamEncoder {
  append(message: Message, frames: FrameBuffer): void {
    appendMessage(message, frames);
  }
}

export class MessageDecoder implements StreamDecoder {
  readonly #input = new ByteAssembler();
  readonly #bytesMax: number;
  /** Length of the incoming message; -1 until it is known. */
  #length = -1;

  constructor(bytesMax = streamMessageBytesMax) {
    this.#bytesMax = bytesMax;
  }

  /** The error that Go's readers would report if the input ended here. */
  get errorAtEnd(): string {
    return this.#input.isAtBoundary ? "EOF" : "unexpected EOF";
  }

  feed(chunk: Uint8Array): void {
    this.#input.feed(chunk);
  }

  next(): Message | undefined {
    const input = this.#input;
    if (this.#length < 0) {
      if (!input.claim(8)) return undefined;
      const length = readUint64BE(input.bytes, input.start);
      if (length > this.#bytesMax) throw limitExceeded();
      this.#length = length;
    }
    if (!input.claim(this.#length)) return undefined;
    const end = input.start + this.#length;
    this.#length = -1;
    return decodeMessage(input.bytes, input.start, end);
  }

  /** The fed bytes after the last returned message, for bodies in which other data follows. */
  rest(): Uint8Array {
    assert(this.#length < 0, "what follows a message begins where it ends", this.#length);
    return this.#input.rest();
  }
}
