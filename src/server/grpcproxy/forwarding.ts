// Forwards calls as bytes, in both directions.
import { Code } from "../../core/errors/index.ts";
import { ownServiceDescriptors, serviceDescriptors } from "../../core/proto/index.ts";
import type { MethodHandler, RequestSink, ServerCall } from "../../io/grpc/index.ts";
import type { CallRequest, ClientCall } from "../../io/grpc-client/index.ts";
import { metadataOf, type Upstream } from "./upstream.ts";

export interface ForwardingOptions {
  readonly channel: Upstream;
  readonly nowMs: () => number;
  /** The size limit for a forwarded message. */
  readonly sendBytesMax: number;
}

/** Returns the handlers for methods with a single request, by path. Health checks are not forwarded. */
export function forwardingMethods(options: ForwardingOptions): Map<string, MethodHandler> {
  const methods = new Map<string, MethodHandler>();
  for (const [service, all] of Object.entries({
    ...serviceDescriptors,
    ...ownServiceDescriptors,
  })) {
    if (service.startsWith("grpc.health.")) continue;
    for (const { path, requestStream, responseStream } of all) {
      if (!requestStream) methods.set(path, responseStream ? streamTo(options) : unaryTo(options));
    }
  }
  return methods;
}

function requestOf(call: ServerCall, nowMs: number): CallRequest {
  const timeoutMs = call.deadlineMs === undefined ? undefined : call.deadlineMs - nowMs;
  return { path: call.path, metadata: metadataOf(call), timeoutMs };
}

const unaryTo = (options: ForwardingOptions): MethodHandler => ({
  kind: "unary",
  handle: (call, request) => {
    if (isTooLarge(call, request, options)) return;
    let isAnswered = false;
    const upstream = options.channel.open(requestOf(call, options.nowMs()), {
      onMessage: (bytes) => {
        isAnswered = true;
        call.reply(bytes);
      },
      onEnd: (status) => {
        if (!isAnswered) call.end(status.code === Code.OK ? noAnswer : status);
      },
    });
    call.onCancel = () => upstream.cancel();
    upstream.sendLast(request);
  },
});

const noAnswer = { code: Code.Internal, message: "the member's answer has no message" };

const streamTo = (options: ForwardingOptions): MethodHandler => ({
  kind: "stream",
  requests: "one",
  open: (call): RequestSink => {
    const upstream: ClientCall = options.channel.open(requestOf(call, options.nowMs()), {
      onMessage: (bytes) => {
        if (!call.send(bytes)) upstream.pause();
      },
      onEnd: (status) => call.end(status),
    });
    call.onDrain = () => upstream.resume();
    call.onCancel = () => upstream.cancel();
    return {
      message: (bytes) => {
        if (isTooLarge(call, bytes, options)) return upstream.cancel();
        upstream.sendLast(bytes);
      },
      halfClose: () => {},
    };
  },
});

/** Ends the call with grpc-go's error if the message is too large, and returns whether it did. */
function isTooLarge(
  call: ServerCall,
  bytes: Uint8Array,
  { sendBytesMax }: ForwardingOptions,
): boolean {
  if (bytes.length <= sendBytesMax) return false;
  const sizes = `${bytes.length} vs. ${sendBytesMax}`;
  const message = `trying to send message larger than max (${sizes})`;
  call.end({ code: Code.ResourceExhausted, message });
  return true;
}
