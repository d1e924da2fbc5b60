// Builds gRPC methods from a service's handlers. The generated descriptors supply each method's
// path, kind and decoder, and their types make the compiler reject a handler with the wrong name or
// message.
import { ownBytes } from "../../base/index.ts";
import {
  messageDescriptors,
  type MethodDescriptor,
  type MethodPath,
  type MethodsOf,
  ownServiceDescriptors,
  type PathOfKind,
  type RequestBytes,
  type RequestOf,
  type ResponseBytes,
  serviceDescriptors,
  type ServiceName,
} from "../../core/proto/index.ts";
import type { MethodHandler, RequestSink, ServerCall } from "../../io/grpc/index.ts";
import { fail, type ServerContext } from "./context.ts";

/** A call whose `reply` and `send` accept only its method's response type. */
export interface MethodCall<Path extends MethodPath> extends ServerCall {
  reply(message: ResponseBytes<Path>): void;
  send(message: ResponseBytes<Path>): boolean;
}

/**
 * Handles a call that has one request. The request's bytes are valid only until the handler
 * returns. An exception becomes the call's status.
 */
type Handle<Path extends MethodPath> = (
  call: MethodCall<Path>,
  request: RequestOf<Path>,
  bytes: RequestBytes<Path>,
) => void;

export type RequestHandler<Path extends MethodPath> =
  | Handle<Path>
  | {
      /** Replaces the generated decoder. */
      readonly decode?: (bytes: RequestBytes<Path>) => RequestOf<Path>;
      /** Whether the request is decoded from a copy, so that the handler may keep it. */
      readonly keepsRequest?: boolean;
      readonly handle: Handle<Path>;
    };

/** A bidirectional stream decodes its requests itself. */
type Handler<Path> =
  Path extends PathOfKind<"bidiStreaming">
    ? (call: MethodCall<Path>) => RequestSink
    : Path extends MethodPath
      ? RequestHandler<Path>
      : never;

/** A handler for each method of a service, by the method's name. */
export type Handlers<Service extends ServiceName> = {
  readonly [Name in keyof MethodsOf<Service>]: Handler<MethodsOf<Service>[Name]>;
};

/** Returns the methods of a service with their paths. */
export function implement<Service extends ServiceName>(
  context: ServerContext,
  service: Service,
  handlers: NoInfer<Handlers<Service>>,
): [string, MethodHandler][] {
  const byName = handlers as Readonly<Record<string, unknown>>;
  const methods = serviceDescriptors[service] ?? ownServiceDescriptors[service]!;
  return methods.map((method) => [method.path, methodOf(context, method, byName[method.name])]);
}

function methodOf(
  context: ServerContext,
  method: MethodDescriptor,
  handler: unknown,
): MethodHandler {
  if (method.requestStream) {
    return { kind: "stream", open: handler as (call: ServerCall) => RequestSink };
  }
  const handle = decoding(context, method, handler as RequestHandler<MethodPath>);
  if (!method.responseStream) return { kind: "unary", handle };
  return {
    kind: "stream",
    requests: "one",
    open: (call) => ({ message: (bytes) => handle(call, bytes), halfClose: () => {} }),
  };
}

type Decode = (bytes: Uint8Array) => RequestOf<MethodPath>;

function decoding(
  context: ServerContext,
  method: MethodDescriptor,
  handler: RequestHandler<MethodPath>,
): (call: ServerCall, bytes: Uint8Array) => void {
  const options = typeof handler === "function" ? { handle: handler } : handler;
  const { handle, decode = messageDescriptors[method.request]!.decode as Decode } = options;
  const read: Decode = options.keepsRequest === true ? (bytes) => decode(ownBytes(bytes)) : decode;
  return (call, bytes) => {
    try {
      handle(call, read(bytes), bytes);
    } catch (error) {
      fail(context, call, error);
    }
  };
}
