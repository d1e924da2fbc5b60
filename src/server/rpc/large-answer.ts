// Sends responses that are too large to build or hold in one piece. They are sent in parts as the
// client's flow-control window opens. The unsent parts are only cached, and can be read again from
// the store, so a client that reads slowly or not at all holds almost no memory.
import { emptyBytes } from "../../base/index.ts";
import { encodeHead, encodeResponse, isPieced } from "../../core/apply/index.ts";
import { Code, EtcdError } from "../../core/errors/index.ts";
import { PiecedWriter, type PinnedRange, ReadAttempts, type Store } from "../../core/mvcc/index.ts";
import type { MethodPath, ResponseBytes } from "../../core/proto/index.ts";
import type { ServerCall } from "../../io/grpc/index.ts";
import type { Job } from "../extensions/load/index.ts";
import type { Settled } from "../member/index.ts";
import { untilDrained, untilPagesLoaded } from "./waits.ts";
import { headerOf, type RpcContext } from "./context.ts";
import type { MethodCall } from "./service.ts";

export interface LargeAnswer {
  readonly body: PiecedWriter;
  /** Returns the bytes that precede the body. It is called once the body is complete. */
  head(): Uint8Array;
  /** The steps that complete the body. */
  readonly rest?: Job | undefined;
  /**
   * The ranges that `rest` and the body read, which are pinned against compaction. They must not
   * have been compacted when the job begins.
   */
  readonly ranges?: readonly PinnedRange[] | undefined;
  /** The memory that the response holds in addition to its body. */
  readonly extraBytes?: number;
}

/** Responses up to this size are sent in one piece. */
export const wholeBytesMax = 256 * 1024;
/**
 * The smallest part. It is sent even if the client's window is closed, so that the transport has
 * something to drain and will call `onDrain`.
 */
export const partBytesMin = 1024;

/** Returns the size of the largest response that may be built and sent in one piece now. */
export const wholeBytes = ({ account }: RpcContext, call: ServerCall): number =>
  account.isScarce ? Math.min(wholeBytesMax, Math.max(partBytesMin, call.room)) : wholeBytesMax;

/**
 * Completes and sends the response to a unary call. `begin` starts building it from the member's
 * store.
 */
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
 * Completes and sends one message. It must run within a long read of `store`. A short message is
 * passed to `sendWhole`. Returns false if the caller should wait for `onDrain` before it sends
 * more.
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
      yield wait ?? untilPagesLoaded(store);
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

/**
 * Shows the whole message to `call.measurePart` before any of it is sent. The JSON gateway needs
 * this pass.
 */
function* measureParts(call: ServerCall, held: HeldAnswer, head: Uint8Array): Job {
  const { body } = held;
  call.measurePart!(head, head.length + body.length);
  for (let at = 0, stepBytes = 0; at < body.count; at++) {
    if (stepBytes >= wholeBytesMax) {
      held.charge();
      yield;
      stepBytes = 0;
    }
    while (!held.read(at)) yield untilPagesLoaded(held.store);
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
      yield takesMore ? undefined : untilDrained(call);
      stepBytes = 0;
    }
    while (!held.read(at)) yield untilPagesLoaded(held.store);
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

/** Holds a response's memory and pins its history until it is sent. The call is charged for both. */
class HeldAnswer {
  readonly store: Store;
  readonly body: PiecedWriter;
  readonly #holder: ServerCall["holder"];
  readonly #extraBytes: number;
  readonly #attempts = new ReadAttempts();
  /** The records that a compaction has moved into memory because this response still needs them. */
  readonly #kept: object[] = [];
  readonly #unpin: () => void;

  constructor(context: RpcContext, { holder }: ServerCall, store: Store, answer: LargeAnswer) {
    this.store = store;
    this.body = answer.body;
    this.#holder = holder;
    this.#extraBytes = answer.extraBytes ?? 0;
    if (holder !== undefined) holder.dropCache = () => answer.body.cache.drop();
    // Compaction waits once the kept records reach this limit. Setting it to the budget means that
    // the account is full by then, so stalled readers are reset and compaction can continue.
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

  /**
   * Brings the piece at index `at` into memory. Returns false if one of its records must be loaded
   * from disk first.
   */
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

/** Responds to a call with the result of applying its entry. */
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
