// One request, one answer.
import { Code } from "../../core/errors/index.ts";
import type { CallEvents, ClientCall } from "../../io/grpc-client/index.ts";
import { type Attempted, Attempts, type WireCallOptions, type CallDeps } from "./attempts.ts";
import { CallError } from "./call-error.ts";

export class UnaryCall extends Attempts {
  protected override readonly events: Pick<CallEvents, "onMessage">;
  readonly #request: Uint8Array;
  readonly #done: (outcome: Uint8Array | CallError) => void;
  #answer: Uint8Array | undefined;

  constructor(
    deps: CallDeps,
    method: Attempted,
    options: WireCallOptions,
    request: Uint8Array,
    done: (outcome: Uint8Array | CallError) => void,
  ) {
    super(deps, method, options);
    this.#request = request;
    this.#done = done;
    this.events = { onMessage: (bytes) => (this.#answer = Buffer.from(bytes)) };
  }

  /** An answer counts only with an OK status, so the call can still be retried. */
  protected override get isCommitted(): boolean {
    return false;
  }

  protected override begun(call: ClientCall): void {
    this.#answer = undefined;
    call.sendLast(this.#request);
  }

  protected override ended(error: CallError | undefined): void {
    this.#done(error ?? this.#answer ?? new CallError(Code.Internal, "the answer has no message"));
  }
}
