// Lets one service call another on a client's behalf, without a socket. The call carries the client's
// metadata, so the same permissions, quota and limits apply (as in etcd's v3client).
import { Code, errors, EtcdError } from "../../../core/errors/index.ts";
import { ownBytes } from "../../../base/index.ts";
import type { MethodPath } from "../../../core/proto/index.ts";
import { InProcessCall, type MethodHandler, type ServerCall } from "../../../io/grpc/index.ts";

export type Methods = ReadonlyMap<string, MethodHandler>;

/** Makes a call with the peer and the metadata of `outer`. The end of `outer` must cancel it. */
export function innerCall(
  path: MethodPath,
  outer: ServerCall,
  onMessage: (message: Uint8Array) => boolean,
  onEnd: (error: EtcdError | undefined) => void,
): InProcessCall {
  const { peer, context, metadata } = outer;
  return new InProcessCall({
    path,
    peer,
    context,
    // `hasleader` applies to the client's own call, where it was checked already.
    metadata: {
      get: (name) => (name === "hasleader" ? undefined : metadata.get(name)),
      getAll: (name) => (name === "hasleader" ? [] : metadata.getAll(name)),
      getBinary: (name) => metadata.getBinary(name),
    },
    bufferedBytes: () => outer.bufferedBytes,
    onMessage,
    onEnd: (status) => {
      if (status.code === Code.OK) return onEnd(undefined);
      onEnd(
        status instanceof EtcdError ? status : new EtcdError(status.code as Code, status.message),
      );
    },
  });
}

/** One unary call; `done` gets the response message or the error. */
export function callUnary(
  methods: Methods,
  outer: ServerCall,
  path: MethodPath,
  request: Uint8Array,
  done: (answer: Uint8Array | EtcdError) => void,
): void {
  const handler = methods.get(path);
  if (handler?.kind !== "unary") return done(errors.unknownMethod());
  let answer: Uint8Array | undefined;
  const onMessage = (message: Uint8Array): boolean => {
    answer = ownBytes(message);
    return true;
  };
  const onEnd = (error: EtcdError | undefined): void =>
    done(error ?? answer ?? errors.contextCanceled());
  handler.handle(innerCall(path, outer, onMessage, onEnd), request);
}
