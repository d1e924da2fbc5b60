// Lets one service call another on a client's behalf, without a socket. An inner call carries the
// client's metadata, so the same permissions, quota and limits apply (as in etcd's v3client). It is
// cancelled when the client's call ends.
import { Code, errors, EtcdError } from "../../../core/errors/index.ts";
import { ownBytes } from "../../../base/index.ts";
import type { PathOfKind } from "../../../core/proto/index.ts";
import { InProcessCall, type MethodHandler, type ServerCall } from "../../../io/grpc/index.ts";
import type { OwningCall } from "../../member/index.ts";

export type Methods = ReadonlyMap<string, MethodHandler>;
export type Purpose = OwningCall["purpose"];

interface Events {
  readonly onMessage: (message: Uint8Array) => boolean;
  /**
   * Called once, unless the inner call is cancelled. If the client's call ends first, that is
   * reported as an error.
   */
  readonly onEnd: (error: EtcdError | undefined) => void;
}

/** Makes and tracks the inner calls for one call of a client. */
export class InnerCalls {
  readonly #methods: Methods;
  readonly #outer: ServerCall;
  readonly #open = new Set<InProcessCall>();
  #hasEnded: boolean;

  constructor(methods: Methods, outer: ServerCall) {
    this.#methods = methods;
    this.#outer = outer;
    this.#hasEnded = outer.ended;
    outer.onEnd(() => {
      this.#hasEnded = true;
      // Always pass "reset", even if the connection has closed. Ordinary writes briefly outlive
      // their connection, but a late write here could give a lock two holders.
      for (const call of this.#open) call.fail(errors.contextCanceled(), "reset");
    });
  }

  /**
   * Makes a unary call, and passes its response or error to `done`. After the client's call has
   * ended, every call fails at once unless its purpose is a clean-up.
   */
  unary(
    path: PathOfKind<"unary">,
    request: Uint8Array,
    purpose: Purpose,
    done: (answer: Uint8Array | EtcdError) => void,
  ): void {
    let answer: Uint8Array | undefined;
    const onMessage = (message: Uint8Array): boolean => {
      answer = ownBytes(message);
      return true;
    };
    const onEnd = (error: EtcdError | undefined): void =>
      done(error ?? answer ?? errors.contextCanceled());
    this.#call(path, request, purpose, { onMessage, onEnd });
  }

  watch(request: Uint8Array, events: Events): InProcessCall {
    return this.#call("/etcdserverpb.Watch/Watch", request, undefined, events);
  }

  #call(path: string, request: Uint8Array, purpose: Purpose, events: Events): InProcessCall {
    const call = new InnerCall(path, this.#outer, purpose, events);
    if (purpose !== "cleanUp" && purpose !== "safeCleanUp") {
      this.#open.add(call);
      call.onEnd(() => this.#open.delete(call));
      if (this.#hasEnded) call.end(errors.contextCanceled());
    }
    if (call.ended) return call;
    const handler = this.#methods.get(path)!;
    if (handler.kind === "unary") handler.handle(call, request);
    else handler.open(call).message(request);
    return call;
  }
}

class InnerCall extends InProcessCall implements OwningCall {
  readonly purpose: Purpose;

  constructor(path: string, outer: ServerCall, purpose: Purpose, { onMessage, onEnd }: Events) {
    const { peer, context, metadata } = outer;
    super({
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
    this.purpose = purpose;
  }
}
