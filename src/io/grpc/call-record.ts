import { concatBytes, emptyBytes, ownBytes } from "../../base/index.ts";
import type { CallHost, CallStats } from "./call-host.ts";
import type { Piece } from "./kept-requests.ts";
import type { ServerCall } from "./method.ts";

/** The log reads only this much of an answer's beginning and end. */
const endBytes = 64;

/** What the log of slow calls needs to know of a unary call, from its request to its answer. */
export class CallRecord {
  readonly #host: CallHost;
  readonly #requestBytes: number;
  /** The request is in this shared buffer, or else in `#request`, or it was too long to keep. */
  #piece: Piece | undefined;
  readonly #at: number;
  #request: Uint8Array | undefined = undefined;
  #parts: { total: number; head: Uint8Array; tail: Uint8Array } | undefined = undefined;

  /** A call that may wait for days must not be `isKept`, because it would hold a whole shared buffer. */
  constructor(host: CallHost, request: Uint8Array, isKept: boolean) {
    this.#host = host;
    this.#requestBytes = request.length;
    this.#piece = isKept ? host.kept.keep(request) : undefined;
    this.#at = (this.#piece?.used ?? 0) - request.length;
  }

  /** Notes a part of the answer. The first comes with the `total`. */
  addPart(part: Uint8Array, total: number | undefined): void {
    if (total !== undefined) {
      this.#parts = { total, head: emptyBytes, tail: emptyBytes };
      // The client decides how long the rest takes.
      const request = this.#keptRequest();
      this.#request = request && ownBytes(request);
      this.release();
    }
    const parts = this.#parts!;
    if (parts.head.length < endBytes) {
      parts.head = concatBytes([parts.head, part.subarray(0, endBytes)]);
    }
    parts.tail = concatBytes([parts.tail.subarray(-endBytes), part.subarray(-endBytes)]);
  }

  /** Logs the call if it was slow. Without a `message`, the answer came in parts, or was an error. */
  report(call: ServerCall, tookMs: number, message?: Uint8Array): void {
    const slowCalls = this.#host.slowCalls!;
    if (tookMs >= slowCalls.thresholdMs) {
      const stats: CallStats = {
        tookMs,
        requestBytes: this.#requestBytes,
        responseBytes: message?.length ?? this.#parts?.total ?? -1,
        request: this.#keptRequest(),
        response: message === undefined ? this.#parts : { head: message, tail: message },
      };
      try {
        slowCalls.report(call, stats);
      } catch {
        // An exception would end the connection's turn, and with it the member.
      }
    }
    this.release();
  }

  release(): void {
    if (this.#piece !== undefined) this.#host.kept.release(this.#piece);
    this.#piece = undefined;
  }

  #keptRequest(): Uint8Array | undefined {
    return this.#piece?.bytes.subarray(this.#at, this.#at + this.#requestBytes) ?? this.#request;
  }
}
