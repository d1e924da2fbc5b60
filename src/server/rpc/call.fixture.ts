// Passes requests to handlers as a transport does: the bytes are overwritten when the handler
// returns.
import {
  type MethodHandler,
  type RequestSink,
  type ServerCall,
  abandonedStatus,
  type CancelReason,
  type EndListener,
  EndListeners,
  type Status,
} from "../../io/grpc/index.ts";

function lend(request: Uint8Array, use: (borrowed: Uint8Array) => void): void {
  const borrowed = Uint8Array.from(request);
  use(borrowed);
  borrowed.fill(0xee);
}

/** Opens a stream on a fake call, which needs only what its handler uses. */
export function openStream(handler: MethodHandler, fake: object): RequestSink {
  if (handler.kind !== "stream") throw new Error("the method is unary");
  const sink = handler.open(fake as ServerCall);
  return {
    message: (request) => lend(request, (borrowed) => sink.message(borrowed)),
    halfClose: () => sink.halfClose(),
  };
}

/** Begins a call with its first request. Returns the sink of a stream. */
export function invoke(
  handler: MethodHandler,
  fake: object,
  request: Uint8Array,
): RequestSink | undefined {
  if (handler.kind === "unary") {
    lend(request, (borrowed) => handler.handle(fake as ServerCall, borrowed));
    return undefined;
  }
  const sink = openStream(handler, fake);
  sink.message(request);
  return sink;
}

/** The base of fake calls. It records how the call ended, and notifies the listeners. */
export class FakeCallEnd {
  ended = false;
  status: { code: number; message: string } | undefined;
  readonly #listeners = new EndListeners();

  onEnd(listener: EndListener): void {
    this.#listeners.add(listener);
  }

  end({ code, message }: Status, cancelled?: CancelReason): void {
    this.ended = true;
    this.status ??= { code, message };
    this.#listeners.notify({ code, message }, cancelled);
  }

  fail(status: Status): void {
    if (!this.ended) this.end(status, "reset");
  }

  /** Simulates a client that leaves. The handler may still set a status. */
  cancel(reason: CancelReason = "reset"): void {
    this.#listeners.notify(abandonedStatus(reason), reason);
    this.ended = true;
  }
}
