// Sends messages that are too large to build or hold at once. They go out in parts as the client's window
// opens. What has not gone out is a cache, so a client that reads slowly or not at all holds nearly nothing.
import { emptyBytes } from "../../base/index.ts";
import { encodeHead, encodeResponse, isPieced } from "../../core/apply/index.ts";
import { Code, EtcdError } from "../../core/errors/index.ts";
import { PiecedWriter, type PinnedRange, ReadAttempts, type Store } from "../../core/mvcc/index.ts";
import type { MethodPath, ResponseBytes } from "../../core/proto/index.ts";
import type { ServerCall } from "../../io/grpc/index.ts";
import type { Job } from "../load/index.ts";
import type { Settled } from "../member/index.ts";
import { drained, loaded } from "./waits.ts";
import { headerOf, type RpcContext } from "./context.ts";
import type { MethodCall } from "./service.ts";

export interface LargeAnswer {
  readonly body: PiecedWriter;
  /** What goes before the body, once that is complete. */
  head(): Uint8Array;
  /** The steps that complete the body. */
  readonly rest?: Job | undefined;
  /** What `rest` and the body read. It must be readable when the job begins. */
  readonly ranges?: readonly PinnedRange[] | undefined;
  /** Memory that it holds beside the body. */
  readonly extraBytes?: number;
}

/** Answers up to this size are sent in one piece. */
export const wholeBytesMax = 256 * 1024;
/** This much is sent even if the client's window is closed. The transport says when it has left. */
export const partBytesMin = 1024;

/** The longest answer that may be made and sent at once. */
export const wholeBytes = ({ account }: RpcContext, call: ServerCall): number =>
  account.isScarce ? Math.min(wholeBytesMax, Math.max(partBytesMin, call.room)) : wholeBytesMax;

/** Completes and sends the answer of a unary call, which `begin` makes of the member's store. */
export function* replyLarge(
  context: RpcContext,
  call: ServerCall,
  begin: (store: Store) => LargeAnswer,
): Job {
  yield* context.member.longReads.hold((store) =>
    sendLarge(context, call, { store, answer: begin(store) }, (whole) => (call.reply(whole), true)),
  );
  call.end({ code: Code.OK, message: "" });
}

/**
 * Completes and sends one message, within a long read of `store`. A short one goes to `sendWhole`. Returns
 * false if `onDrain` will follow.
 */
export function* sendLarge(
  context: RpcContext,
  call: ServerCall,
  { store, answer }: { readonly store: Store; readonly answer: LargeAnswer },
  sendWhole: (message: Uint8Array) => boolean,
): Job<boolean> {
  const held = new HeldAnswer(context, call, store, answer);
  try {
    for (const wait of answer.rest ?? []) {
      held.charge();
      yield wait ?? loaded(store);
    }
    const head = answer.head();
    const isShort = head.length + answer.body.length <= wholeBytes(context, call);
    if (isShort || call.sendPart === undefined) return sendWhole(answer.body.whole(head));
    if (call.measurePart !== undefined) yield* measureParts(call, held, head);
    return yield* sendParts(call, held, head);
  } finally {
    held.release();
  }
}

function* measureParts(call: ServerCall, held: HeldAnswer, head: Uint8Array): Job {
  const { body } = held;
  call.measurePart!(head, head.length + body.length);
  for (let at = 0, stepBytes = 0; at < body.count; at++) {
    if (stepBytes >= wholeBytesMax) {
      held.charge();
      yield;
      stepBytes = 0;
    }
    while (!held.read(at)) yield loaded(held.store);
    const piece = body.piece(at);
    call.measurePart!(piece);
    stepBytes += piece.length;
    body.trim(at);
  }
}

function* sendParts(call: ServerCall, held: HeldAnswer, head: Uint8Array): Job<boolean> {
  const { body } = held;
  let left = body.length;
  let takesMore = call.sendPart!(head, head.length + left);
  let stepBytes = 0;
  for (let at = 0, offset = 0; left > 0;) {
    if (!takesMore || stepBytes >= wholeBytesMax) {
      held.charge();
      yield takesMore ? undefined : drained(call);
      stepBytes = 0;
    }
    while (!held.read(at)) yield loaded(held.store);
    const piece = body.piece(at);
    const part = piece.subarray(offset, offset + Math.max(partBytesMin, call.room));
    takesMore = part.length === 0 || call.sendPart!(part);
    left -= part.length;
    stepBytes += part.length;
    offset += part.length;
    if (offset < piece.length) continue;
    body.free(at++);
    offset = 0;
  }
  return takesMore;
}

/** The memory and the history that an answer holds until it is sent. Its call is charged for both. */
class HeldAnswer {
  readonly store: Store;
  readonly body: PiecedWriter;
  readonly #holder: ServerCall["holder"];
  readonly #extraBytes: number;
  readonly #attempts = new ReadAttempts();
  /** Records that a compaction has moved into memory for this answer. */
  readonly #kept: object[] = [];
  readonly #unpin: () => void;

  constructor(context: RpcContext, { holder }: ServerCall, store: Store, answer: LargeAnswer) {
    this.store = store;
    this.body = answer.body;
    this.#holder = holder;
    this.#extraBytes = answer.extraBytes ?? 0;
    if (holder !== undefined) holder.dropCache = () => answer.body.cache.drop();
    // When compaction has to wait, the account is full, and stalled readers give way.
    this.store.pins.keptBytesMax = context.account.budgetBytes;
    this.#unpin = this.store.pin(answer.ranges ?? [], (record, bytes) => {
      this.#kept.push(record);
      holder?.retain(record, bytes);
    });
  }

  charge(): void {
    this.#holder?.setHandlerBytes(this.#extraBytes + this.body.heldBytes);
    this.#holder?.setCached(this.body.cache.bytes);
  }

  /** Has a piece in memory. Returns false if one of its records is cold. */
  read(at: number): boolean {
    const { body } = this;
    const read = (): unknown => body.piece(at);
    return this.#attempts.run(this.store, read, (wanted) => body.want(at, wanted));
  }

  release(): void {
    this.#unpin();
    this.body.release();
    for (const record of this.#kept) this.#holder?.release(record);
    this.#holder?.setCached(0);
    this.#holder?.setHandlerBytes(0);
  }
}

/** Sends an encoded message, in parts if it is long. */
export function replyBytes<Path extends MethodPath>(
  context: RpcContext,
  call: MethodCall<Path>,
  message: ResponseBytes<NoInfer<Path>>,
): void {
  const { length } = message;
  if (length <= wholeBytesMax) return call.reply(message);
  const body = new PiecedWriter();
  body.writerFor(length).bytes(message, 0, length);
  const answer = { body, head: () => emptyBytes };
  context.scheduler.startNow(
    call,
    replyLarge(context, call, () => answer),
  );
}

/** Answers a call with the result of applying its entry. */
function replyOutcome(context: RpcContext, call: ServerCall, outcome: Settled): void {
  if (call.ended) return;
  if (outcome instanceof EtcdError) return call.end(outcome);
  if ("encode" in outcome) {
    return replyBytes(context, call, outcome.encode(headerOf(context, outcome.revision)));
  }
  const { header } = context.member;
  if (!isPieced(outcome)) {
    call.reply(encodeResponse(outcome, header));
    return outcome.body?.release();
  }
  const answer = { ...outcome, head: () => encodeHead(outcome.revision, header) };
  // The history must be pinned before a compaction takes another step.
  context.scheduler.startNow(
    call,
    replyLarge(context, call, () => answer),
  );
}

export const replying =
  (context: RpcContext, call: ServerCall) =>
  (outcome: Settled): void =>
    replyOutcome(context, call, outcome);
