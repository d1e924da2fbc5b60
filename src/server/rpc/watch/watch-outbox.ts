// The responses of one watch stream, in order. Most go straight to the transport. The events of a long
// revision are sent in parts as the client reads, from memory that all its watchers share, and later
// responses queue behind them.
import { BoundedQueue, ownBytes } from "../../../base/index.ts";
import type { EventRun } from "../../../core/mvcc/watch/index.ts";
import type { ServerCall } from "../../../io/grpc/index.ts";
import type { Scheduler } from "../../extensions/load/index.ts";
import { partBytesMin } from "../large-answer.ts";
import type { ResponsePiece } from "./watch-response.ts";

type Queued =
  | Uint8Array
  | { readonly run: EventRun; readonly pieces: Iterator<ResponsePiece, void> };

/** The bytes that one step sends. */
const stepBytes = 256 * 1024;

export class WatchOutbox {
  readonly #call: ServerCall;
  readonly #scheduler: Pick<Scheduler, "later">;
  readonly #onEmpty: () => void;
  /**
   * Has no limit on its length, because `WatchCall` limits its bytes. That can be 100,000
   * responses.
   */
  readonly #queue = new BoundedQueue<Queued>(Infinity);
  #queuedBytes = 0;
  /** The part of `#queuedBytes` that was copied for this stream, rather than shared with others. */
  #copiedBytes = 0;
  /** What is left of the piece that is being sent. */
  #piece: ResponsePiece | undefined;
  /**
   * `open` sends directly. `draining` waits for the client to read, `scheduled` waits for the
   * scheduler, and `held` waits for a failpoint's delay.
   */
  #state: "open" | "draining" | "scheduled" | "held" | "closed" = "open";

  /** `onEmpty` is called when the outbox has caught up, after `isBehind` was true. */
  constructor(call: ServerCall, scheduler: Pick<Scheduler, "later">, onEmpty: () => void) {
    this.#call = call;
    this.#scheduler = scheduler;
    this.#onEmpty = onEmpty;
    call.onDrain = () => {
      if (this.#state === "draining") this.#goOn();
    };
  }

  get isBehind(): boolean {
    return this.#state !== "open";
  }

  /**
   * The buffered bytes. This excludes the long revision that is being sent, which can be of any
   * size.
   */
  get bytes(): number {
    const { first } = this.#queue;
    const sending = first === undefined || first instanceof Uint8Array ? 0 : first.run.byteLength;
    return this.#call.bufferedBytes + this.#queuedBytes - sending;
  }

  /** Sends or queues a response. The caller may reuse `message` afterwards. */
  send(message: Uint8Array): void {
    if (this.#state === "closed") return;
    if (this.#queue.size === 0 && this.#state !== "held") {
      if (!this.#call.send(message) && this.#state === "open") this.#state = "draining";
      return;
    }
    this.#queue.offer(ownBytes(message));
    this.#countCopied(message.length);
  }

  sendLong(run: EventRun, pieces: Iterator<ResponsePiece, void>): void {
    if (this.#state === "closed") return;
    this.#queue.offer({ run, pieces });
    this.#queuedBytes += run.byteLength;
    this.#call.holder?.retain(run, run.byteLength);
    if (this.#state === "open") this.#goOn();
  }

  /** Sends nothing until the returned function is called, as if the client had stopped reading. */
  hold(): () => void {
    if (this.#state !== "open") return () => {};
    this.#state = "held";
    return () => {
      if (this.#state === "held") this.#goOn();
    };
  }

  close(): void {
    this.#state = "closed";
    this.#piece = undefined;
    while (this.#queue.size > 0) this.#shift();
  }

  #goOn(): void {
    if (this.#queue.size === 0) {
      this.#state = "open";
      return this.#onEmpty();
    }
    this.#state = "scheduled";
    this.#scheduler.later(this.#call, () => this.#step());
  }

  #step(): void {
    const call = this.#call;
    for (let left = stepBytes; left > 0 && this.#state === "scheduled";) {
      const { first } = this.#queue;
      if (first === undefined) break;
      let takesMore: boolean;
      if (first instanceof Uint8Array) {
        this.#shift();
        takesMore = call.send(first);
        left -= first.length;
      } else {
        const piece = this.#piece ?? first.pieces.next().value;
        if (piece === undefined) {
          this.#shift();
          continue;
        }
        if (piece.isForMeasuring === true) {
          call.measurePart!(piece.bytes, piece.total);
          left -= piece.bytes.length;
          continue;
        }
        const part = piece.bytes.subarray(0, Math.max(partBytesMin, call.room));
        const rest = piece.bytes.subarray(part.length);
        this.#piece = rest.length > 0 ? { bytes: rest, total: undefined } : undefined;
        takesMore = call.sendPart!(part, piece.total);
        left -= part.length;
      }
      if (!takesMore && this.#state === "scheduled") this.#state = "draining";
    }
    if (this.#state === "scheduled") this.#goOn();
  }

  #shift(): void {
    const first = this.#queue.take()!;
    if (first instanceof Uint8Array) return this.#countCopied(-first.length);
    this.#queuedBytes -= first.run.byteLength;
    this.#call.holder?.release(first.run);
  }

  #countCopied(bytes: number): void {
    this.#queuedBytes += bytes;
    this.#copiedBytes += bytes;
    this.#call.holder?.setHandlerBytes(this.#copiedBytes);
  }
}
