// Hands requests to handlers as a transport does: their bytes are overwritten when the handler returns.
import type { MethodHandler, RequestSink, ServerCall } from "../../io/grpc/index.ts";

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
