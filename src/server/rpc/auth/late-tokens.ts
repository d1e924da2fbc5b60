// A simple token names the log entry before the one that created it. A lagging member makes the call
// wait for that entry. etcd waits without limit, so unauthenticated clients can pin calls
// (auth/simple_token.go, isValidSimpleToken). We limit the distance, the time and the number of
// waiters.
import { ownBytes } from "../../../base/index.ts";
import { tokenIndex } from "../../../core/auth/index.ts";
import type { MethodHandler, RequestSink, ServerCall } from "../../../io/grpc/index.ts";
import type { RpcContext } from "../context.ts";
import { tokenOf } from "./identity.ts";

/** How far a token's index may be ahead of the commit index that this member knows. */
const entriesAheadMax = 5000;
/** The wait for an entry that is not known to exist. A committed one gets the request timeout. */
const waitMsMax = 1000;
const retryMs = 5;
const waitingCallsMax = 1000;

/** Wraps methods so that they wait for their token's entry. */
export class LateTokens {
  readonly #context: RpcContext;
  #waiting = 0;
  /** Caches the last token, because consecutive requests usually come from one connection. */
  #token: string | undefined;
  #index: number | undefined;

  constructor(context: RpcContext) {
    this.#context = context;
  }

  before(handler: MethodHandler): MethodHandler {
    const { auth } = this.#context.member;
    if (handler.kind === "unary") {
      return {
        kind: "unary",
        handle: (call, request) => {
          if (!auth.isEnabled || !this.#isLate(call)) return handler.handle(call, request);
          const own = ownBytes(request);
          this.#wait(call, () => handler.handle(call, own));
        },
      };
    }
    const open = (call: ServerCall): RequestSink =>
      auth.isEnabled && this.#isLate(call) ? this.#openLater(handler, call) : handler.open(call);
    return { ...handler, open };
  }

  #openLater(handler: MethodHandler & { kind: "stream" }, call: ServerCall): RequestSink {
    let sink: RequestSink | undefined;
    // An in-process call brings its request along, and cannot be paused.
    let first: Uint8Array | undefined;
    call.pause();
    this.#wait(call, () => {
      sink = handler.open(call);
      if (first !== undefined) sink.message(first);
      call.resume();
    });
    return {
      message: (bytes) => {
        if (sink === undefined) first ??= ownBytes(bytes);
        else sink.message(bytes);
      },
      halfClose: () => sink?.halfClose(),
    };
  }

  #isLate(call: ServerCall): boolean {
    const { auth, loop } = this.#context.member;
    if (!auth.tokens.wantsPrefix || this.#waiting >= waitingCallsMax) return false;
    const index = this.#indexOf(tokenOf(call));
    if (index === undefined) return false;
    return loop.appliedIndex <= index && index <= loop.committedIndex + entriesAheadMax;
  }

  #indexOf(token: string | undefined): number | undefined {
    if (token !== this.#token) {
      this.#token = token;
      this.#index = token === undefined ? undefined : tokenIndex(token);
    }
    return this.#index;
  }

  #wait(call: ServerCall, go: () => void): void {
    const { clock, loop } = this.#context.member;
    const index = tokenIndex(tokenOf(call)!)!;
    const sinceMs = clock.nowMs();
    this.#waiting++;
    const poll = (): void => {
      const limitMs = index < loop.committedIndex ? loop.settings.requestTimeoutMs : waitMsMax;
      if (!call.ended && loop.appliedIndex <= index && clock.nowMs() - sinceMs < limitMs) {
        clock.after(retryMs, poll);
        return;
      }
      this.#waiting--;
      if (!call.ended) go();
    };
    poll();
  }
}
