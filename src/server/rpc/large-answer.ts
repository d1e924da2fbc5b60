// Sends responses that are too large to build or hold at once. They go out in parts as the client reads,
// and other requests run in between.
import { emptyBytes } from "../../base/index.ts";
import {
  encodePiece,
  encodeResponse,
  encodeWhole,
  isPieced,
  type PiecedResponse,
  sizePieces,
} from "../../core/apply/index.ts";
import { Code, EtcdError } from "../../core/errors/index.ts";
import { PiecedWriter, ReadAttempts, type Store, whenLoaded } from "../../core/mvcc/index.ts";
import type { ServerCall } from "../../io/grpc/index.ts";
import type { Settled } from "../member/index.ts";
import type { Permit } from "./admission.ts";
import { fail, headerOf, type RpcContext } from "./context.ts";

/** A response whose length is known, and whose pieces may be read from the store on demand. */
export interface LargeAnswer extends PiecedResponse {
  /** Releases the store. */
  close(): void;
  /** The memory reserved for it, if it was admitted. */
  readonly permit?: Permit | undefined;
}

/** The bytes that are framed, or converted to JSON, in one step. */
const partBytes = 128 * 1024;
/** The most bytes of a response that one turn produces. */
const turnBytes = 1024 * 1024;
/** Responses up to this size are sent in one piece. */
export const wholeBytesMax = 256 * 1024;
/** An answer that is being sent is checked this often, for a stalled client or a waiting compaction. */
const checkMs = 10_000;
/** The call is reset after failing this many checks in a row. */
const checksMax = 6;

/** Sends a large answer as the client takes it, and gives its memory back as it goes. */
export function replyLarge(context: RpcContext, call: ServerCall, answer: LargeAnswer): void {
  const { header } = context.server;
  const { body } = answer;
  const total = sizePieces(answer, header);
  if (call.sendPart === undefined || total <= wholeBytesMax) {
    const whole = encodeWhole(answer, header);
    answer.close();
    call.reply(whole);
    return discard(answer);
  }
  answer.permit?.shrink(body.heldBytes);
  const pieceAt = (at: number): Uint8Array => encodePiece(answer, at, header);
  new AnswerInParts(context, call, { answer, total, pieceAt }).resume();
}

/** Calls `step` once a round until it returns true, then sends the answer. Stops if the client leaves. */
export function replyWhenMade(
  context: RpcContext,
  call: ServerCall,
  answer: LargeAnswer,
  step: () => boolean,
  store = context.server.store,
): void {
  const next = (): void =>
    context.pace.resume(() => replyWhenMade(context, call, answer, step, store), call);
  try {
    if (call.ended) discard(answer);
    else if (step()) replyLarge(context, call, answer);
    else whenLoaded(store, next);
  } catch (error) {
    discard(answer);
    fail(context, call, error);
  }
}

/** Frees all that an answer holds. */
function discard(answer: LargeAnswer): void {
  answer.close();
  answer.body.release();
  answer.permit?.release();
}

/** Sends an encoded message, in slices if it is long. */
export function replyBytes(context: RpcContext, call: ServerCall, message: Uint8Array): void {
  const { length: total } = message;
  if (call.sendPart === undefined || total <= wholeBytesMax) return call.reply(message);
  const answer = { revision: 0, body: new PiecedWriter(), close: () => {} };
  new AnswerInParts(context, call, { answer, total, pieceAt: () => message }).resume();
}

interface AnswerSource {
  readonly answer: LargeAnswer;
  readonly total: number;
  /** Returns the bytes of one piece of the body, or the head before the first. */
  readonly pieceAt: (at: number) => Uint8Array;
}

class AnswerInParts {
  readonly #context: RpcContext;
  readonly #call: ServerCall;
  readonly #answer: LargeAnswer;
  readonly #total: number;
  readonly #pieceAt: AnswerSource["pieceAt"];
  readonly #store: Store;
  readonly #attempts = new ReadAttempts();
  #cancelCheck: (() => void) | undefined;
  /** Bytes that the client had taken at the last check. Its first window proves nothing. */
  #takenBefore = turnBytes;
  #stalledChecks = 0;
  #blockingChecks = 0;
  #sent = 0;
  /** The index of the current piece, and how much of it has been sent. */
  #at = 0;
  #sentOfPiece = 0;
  #piece: Uint8Array = emptyBytes;
  #isOver = false;

  constructor(context: RpcContext, call: ServerCall, { answer, total, pieceAt }: AnswerSource) {
    this.#context = context;
    this.#call = call;
    this.#answer = answer;
    this.#total = total;
    this.#pieceAt = pieceAt;
    this.#store = context.server.store;
    call.onCancel = () => this.#close();
    this.#checkLater(context.server.store);
  }

  /** Sends one turn's worth. */
  resume(): void {
    this.#orFail(() => this.#sendParts());
  }

  /** Late pieces come from the database, which may be damaged or closed by now. */
  #orFail(read: () => void): void {
    try {
      read();
    } catch (error) {
      this.#close();
      fail(this.#context, this.#call, error);
    }
  }

  #sendParts(): void {
    const call = this.#call;
    call.onDrain = undefined;
    const { pace, server, slices } = this.#context;
    // Its end stays unread after the permit is released, so it begins only if there is room for that.
    if (this.#sent === 0 && this.#answer.permit !== undefined && call.isBacklogged === true) {
      return call.afterBacklog!(() => this.resume());
    }
    const endMs = server.clock.nowMs() + slices.sliceMs;
    const end = this.#sent + turnBytes;
    do {
      if (this.#isOver || call.ended) return this.#close();
      if (this.#sentOfPiece === 0 && !this.#makePiece(this.#at)) {
        return whenLoaded(this.#store, () => pace.run(() => this.resume()));
      }
      const takesMore = this.#sendPart();
      if (this.#sent === this.#total) {
        this.#close();
        return call.end({ code: Code.OK, message: "" });
      }
      if (takesMore) continue;
      this.#answer.permit?.shrink(Math.max(0, this.#answer.body.heldBytes - this.#sent));
      call.onDrain = () => pace.run(() => this.resume());
      return;
    } while (this.#sent < end && server.clock.nowMs() <= endMs);
    pace.later(() => this.resume());
  }

  /** Writes a piece if it is late. Returns false if one of its records is cold. */
  #makePiece(at: number): boolean {
    const { body } = this.#answer;
    const write = (): unknown => body.piece(at);
    return this.#attempts.run(this.#store, write, (wanted) => body.want(at, wanted));
  }

  #sendPart(): boolean {
    const { body } = this.#answer;
    if (this.#sentOfPiece === 0) this.#piece = this.#pieceAt(this.#at);
    const part = this.#piece.subarray(this.#sentOfPiece, this.#sentOfPiece + partBytes);
    const takesMore = this.#call.sendPart!(part, this.#sent === 0 ? this.#total : undefined);
    this.#sent += part.length;
    this.#sentOfPiece += part.length;
    if (this.#sentOfPiece === this.#piece.length) {
      // What was sent has been copied.
      body.piece(this.#at++).release();
      this.#sentOfPiece = 0;
    }
    return takesMore;
  }

  #checkLater(store: Store): void {
    this.#cancelCheck = this.#context.server.clock.after(checkMs, () => {
      this.#checkLater(store);
      const taken = this.#sent - this.#call.bufferedBytes;
      // One that has not begun waits for other clients.
      const isStalled = this.#sent > 0 && taken <= this.#takenBefore;
      this.#stalledChecks = isStalled ? this.#stalledChecks + 1 : 0;
      if (this.#sent > 0) this.#takenBefore = taken;
      const isAwaited = this.#answer.permit !== undefined && this.#context.admission.isShort;
      if (this.#stalledChecks >= (isAwaited ? 1 : checksMax)) return this.#abort();
      // Unread parts may pin too much, and a replaced database is closed after a minute.
      const isReplaced = store !== this.#context.server.store;
      if (isReplaced || store.compactionWaitsFor === "reads") this.#unpin();
    });
  }

  /** Reads the rest into memory if that fits. Otherwise the client gets a minute to take it. */
  #unpin(): void {
    const { body, permit } = this.#answer;
    if (body.isHeld) return;
    if (permit?.grow(body.length - body.heldBytes) !== false) this.#hold(this.#at);
    else if (++this.#blockingChecks >= checksMax) this.#abort();
  }

  #abort(): void {
    this.#close();
    this.#call.abort?.();
    this.#call.end({ code: Code.ResourceExhausted, message: "the answer was not read in time" });
  }

  /** Reads the pieces from `from` on into memory, and releases the store. */
  #hold(from: number): void {
    if (this.#isOver) return;
    const { body } = this.#answer;
    if (body.isHeld) return this.#answer.close();
    this.#orFail(() => {
      const next = this.#makePiece(Math.max(from, this.#at)) ? from + 1 : from;
      whenLoaded(this.#store, () => this.#context.pace.later(() => this.#hold(next)));
    });
  }

  #close(): void {
    if (this.#isOver) return;
    this.#isOver = true;
    this.#cancelCheck?.();
    discard(this.#answer);
  }
}

/** Answers a call with the result of applying its entry. */
export const replying =
  (context: RpcContext, call: ServerCall, permit?: Permit) =>
  (outcome: Settled): void => {
    context.slices.onSettled?.();
    if (permit !== undefined && (call.ended || !isPiecedOutcome(outcome))) permit.release();
    if (call.ended) return;
    if (outcome instanceof EtcdError) return call.end(outcome);
    if ("encode" in outcome) {
      return replyBytes(context, call, outcome.encode(headerOf(context, outcome.revision)));
    }
    if (!isPieced(outcome)) return call.reply(encodeResponse(outcome, context.server.header));
    replyFromHistory(context, call, outcome, permit);
  };

const isPiecedOutcome = (outcome: Settled): boolean =>
  !(outcome instanceof EtcdError) && !("encode" in outcome) && isPieced(outcome);

/** Completes and sends the answer of a large change. The store keeps its history until that is read. */
function replyFromHistory(
  context: RpcContext,
  call: ServerCall,
  response: PiecedResponse,
  permit: Permit | undefined,
): void {
  const { revision, body, rest, ranges = [] } = response;
  const release = context.server.store.pin(ranges);
  const close = (): void => {
    rest?.return?.();
    release();
  };
  replyWhenMade(context, call, { revision, body, close, permit }, () => {
    if (rest?.next().done === false) return false;
    if (body.isHeld) close();
    return true;
  });
}
