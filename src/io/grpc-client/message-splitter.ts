// Splits a stream of chunks into gRPC messages: one byte of flags, four of length, then the message.
import { Code } from "../../core/errors/index.ts";
import type { CallStatus } from "./status.ts";

const headBytes = 5;

export class MessageSplitter {
  readonly #bytesMax: number;
  /** Pieces of an incomplete message, including its prefix. */
  #kept: Uint8Array[] = [];
  #keptBytes = 0;
  #neededBytes = headBytes;

  constructor(bytesMax: number) {
    this.#bytesMax = bytesMax;
  }

  /**
   * Passes on each complete message as borrowed bytes, without a copy if it lies within bytes[start,
   * end). Returns the reason if the call must end.
   */
  push(
    bytes: Uint8Array,
    start: number,
    end: number,
    onMessage: (message: Uint8Array) => void,
  ): CallStatus | undefined {
    let at = start;
    while (at < end && this.#keptBytes > 0) {
      const part = Math.min(this.#neededBytes - this.#keptBytes, end - at);
      this.#keep(bytes, at, at + part);
      at += part;
      if (this.#keptBytes < this.#neededBytes) return undefined;
      const whole = this.#join();
      if (whole.length === headBytes) {
        const length = lengthAt(whole, 0);
        const fault = this.#faultOf(whole[0]!, length);
        if (fault !== undefined) return fault;
        this.#neededBytes = headBytes + length;
        if (length > 0) continue;
      }
      this.#forget();
      onMessage(whole.subarray(headBytes));
    }
    while (end - at >= headBytes) {
      const length = lengthAt(bytes, at);
      const fault = this.#faultOf(bytes[at]!, length);
      if (fault !== undefined) return fault;
      const next = at + headBytes + length;
      if (next > end) {
        this.#neededBytes = headBytes + length;
        break;
      }
      onMessage(bytes.subarray(at + headBytes, next));
      at = next;
    }
    if (at < end) this.#keep(bytes, at, end);
    return undefined;
  }

  #keep(bytes: Uint8Array, start: number, end: number): void {
    this.#kept.push(Uint8Array.prototype.slice.call(bytes, start, end));
    this.#keptBytes += end - start;
  }

  #join(): Uint8Array {
    if (this.#kept.length > 1) this.#kept = [Buffer.concat(this.#kept)];
    return this.#kept[0]!;
  }

  #forget(): void {
    this.#kept = [];
    this.#keptBytes = 0;
    this.#neededBytes = headBytes;
  }

  #faultOf(flag: number, length: number): CallStatus | undefined {
    if (flag !== 0) {
      return { code: Code.Internal, message: "grpc: a compressed message was not asked for" };
    }
    if (length <= this.#bytesMax) return undefined;
    const message = `grpc: received message larger than max (${length} vs. ${this.#bytesMax})`;
    return { code: Code.ResourceExhausted, message };
  }
}

const lengthAt = (bytes: Uint8Array, at: number): number =>
  ((bytes[at + 1]! << 24) | (bytes[at + 2]! << 16) | (bytes[at + 3]! << 8) | bytes[at + 4]!) >>> 0;
