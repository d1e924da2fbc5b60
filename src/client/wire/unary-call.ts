// A call with one request and one response.
import { Code } from "../../core/errors/index.ts";
import type { CallEvents, ClientCall } from "../../io/grpc-client/index.ts";
import { Attempts, type CallDeps, type CallKind, type WireCallOptions } from "./attempts.ts";
import { CallError } from "./call-error.ts";
import type { Health } from "./health.ts";
import type { Cancel } from "./host.ts";

/**
 * A call moves to another member at most this many times. If all members are slow, it must stay
 * with one to get a response.
 */
const movesMax = 3;

export class UnaryCall extends Attempts {
  protected override readonly events: Pick<CallEvents, "onMessage">;
  readonly #request: Uint8Array;
  readonly #done: (outcome: Uint8Array | CallError) => void;
  #answer: Uint8Array | undefined;
  #moves = 0;
  #cancelMove: Cancel | undefined;

  constructor(
    deps: CallDeps,
    kind: CallKind,
    options: WireCallOptions,
    request: Uint8Array,
    done: (outcome: Uint8Array | CallError) => void,
  ) {
    super(deps, kind, options);
    this.#request = request;
    this.#done = done;
    this.events = { onMessage: (bytes) => (this.#answer = Buffer.from(bytes)) };
  }

  override move(): void {
    const waitMs = this.arrivingMs;
    this.#cancelMove?.();
    if (waitMs > 0) {
      this.#cancelMove = this.deps.host.after(waitMs, () => this.move());
      return;
    }
    this.#moves++;
    this.interrupt();
  }

  /**
   * The response is not delivered until its OK status arrives, so the call can be retried until
   * then.
   */
  protected override get isCommitted(): boolean {
    return false;
  }

  protected override attemptBegan(call: ClientCall, health: Health): void {
    this.#answer = undefined;
    if (this.kind.failover) {
      health.callBegan(this.#request.length, this.options.timeoutMs);
      if (this.kind.isRepeatable && this.#moves < movesMax) health.movable.add(this);
    }
    call.sendLast(this.#request);
  }

  protected override attemptEnded(health: Health): void {
    this.#cancelMove?.();
    if (!this.kind.failover) return;
    health.callEnded(this.#request.length);
    health.movable.delete(this);
  }

  protected override ended(error: CallError | undefined): void {
    this.#done(
      error ?? this.#answer ?? new CallError(Code.Internal, "the response contains no message"),
    );
  }
}
