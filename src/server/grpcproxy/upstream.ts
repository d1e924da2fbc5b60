import {
  MalformedError,
  type MethodPath,
  type RequestBytes,
  type ResponseBytes,
} from "../../core/proto/index.ts";
import { Code, errors, EtcdError } from "../../core/errors/index.ts";
import {
  type CallRequest,
  type CallStatus,
  callUnary,
  type ClientCall,
  type GrpcChannel,
} from "../../io/grpc-client/index.ts";
import type { ServerCall } from "../../io/grpc/index.ts";

/** Where the proxy's calls go: the channel to the cluster, or a layer before it. */
export type Upstream = Pick<GrpcChannel, "open">;

/** Sends one request and resolves with one response. The compiler checks both against the path. */
export const callMethod: <Path extends MethodPath>(
  upstream: Upstream,
  request: CallRequest & { readonly path: Path },
  message: RequestBytes<NoInfer<Path>>,
) => Promise<ResponseBytes<Path>> = callUnary;

/** Rewrites the messages of one method. A function may throw an EtcdError to end the call. */
interface Rewrite<Path extends MethodPath = MethodPath> {
  request?(bytes: RequestBytes<Path>): RequestBytes<Path>;
  response?(bytes: ResponseBytes<Path>): ResponseBytes<Path>;
}

/** Rewrites the calls of the methods in `rewrites`, and passes on the others unchanged. */
export const rewriting = (
  upstream: Upstream,
  rewrites: { readonly [Path in MethodPath]?: Rewrite<Path> },
): Upstream => ({
  open: (request, events) => {
    const rewrite: Rewrite | undefined = rewrites[request.path as MethodPath];
    if (rewrite === undefined) return upstream.open(request, events);
    let failure: CallStatus | undefined;
    const rewritten = (direction: keyof Rewrite, bytes: Uint8Array): Uint8Array | undefined => {
      if (failure !== undefined) return undefined;
      try {
        return rewrite[direction]?.(bytes) ?? bytes;
      } catch (error) {
        failure = statusOf(error);
        call.cancel();
        return undefined;
      }
    };
    const call: ClientCall = upstream.open(request, {
      onMessage: (bytes) => {
        const message = rewritten("response", bytes);
        if (message !== undefined) events.onMessage(message);
      },
      // A response can only be rewritten as a whole, so it is not streamed in parts.
      onPart: rewrite.response === undefined ? events.onPart : undefined,
      onDrain: () => events.onDrain?.(),
      onEnd: (status) => events.onEnd(failure ?? status),
    });
    return {
      send: (bytes) => {
        const message = rewritten("request", bytes);
        return message === undefined || call.send(message);
      },
      sendLast: (bytes) => {
        const message = rewritten("request", bytes);
        if (message !== undefined) call.sendLast(message);
      },
      halfClose: () => call.halfClose(),
      cancel: () => call.cancel(),
      pause: () => call.pause(),
      resume: () => call.resume(),
    };
  },
});

/**
 * Returns the status that ends a call after `error`. Unexpected errors are bugs, and are rethrown.
 */
export function statusOf(error: unknown): CallStatus {
  if (error instanceof EtcdError) return { code: error.code, message: error.message };
  if (!(error instanceof MalformedError)) throw error;
  return { code: Code.Internal, message: `grpc: error unmarshalling request: ${error.message}` };
}

/** Whether a stream ended because its member is gone, so that another member may continue it. */
export const isMemberLost = ({ code, message }: CallStatus): boolean =>
  code === Code.Canceled || (code === Code.Unavailable && message !== errors.noLeader().message);

/** The request metadata that the proxy passes on, and what it says about the caller. */
export type Metadata = NonNullable<CallRequest["metadata"]>;

const forwardedNames = ["token", "authorization", "hasleader", "client-api-version"];

export function metadataOf(call: ServerCall): Metadata {
  const metadata: Record<string, string[]> = {};
  for (const name of forwardedNames) {
    const values = call.metadata.getAll(name);
    if (values.length > 0) metadata[name] = [...values];
  }
  return metadata;
}

/**
 * Returns a string that is equal for two calls only if they run as the same user. Empty without a token.
 */
export function credentialsOf({ token, authorization }: Metadata = {}): string {
  return token === undefined && authorization === undefined
    ? ""
    : JSON.stringify([token, authorization]);
}

/** Equal for two calls only if a member treats them alike when it has no leader. */
export const leaderRequirementOf = ({ hasleader }: Metadata): string =>
  JSON.stringify(hasleader ?? []);
