// Lets a layer of the proxy handle unary calls with an async function.
import { emptyBytes, ownBytes } from "../../../base/index.ts";
import { Code, errors } from "../../../core/errors/index.ts";
import {
  decodeCompactionResponse,
  type MethodPath,
  type PathOfKind,
  type RequestBytes,
  type ResponseBytes,
} from "../../../core/proto/index.ts";
import {
  type CallEvents,
  type CallRequest,
  type CallStatus,
  callUnary,
  type ClientCall,
} from "../../../io/grpc-client/index.ts";
import type { Clock } from "../../../io/host/index.ts";
import { callMethod, statusOf, type Upstream } from "../upstream.ts";

export const kvPaths = {
  range: "/etcdserverpb.KV/Range",
  rangeStream: "/etcdserverpb.KV/RangeStream",
  put: "/etcdserverpb.KV/Put",
  deleteRange: "/etcdserverpb.KV/DeleteRange",
  txn: "/etcdserverpb.KV/Txn",
} as const satisfies Record<string, MethodPath>;

export const sleep = (clock: Clock, ms: number): Promise<void> =>
  new Promise((resolve) => clock.after(ms, resolve));

/**
 * One call of a client. Upstream calls that are opened through it are cancelled when the client
 * stops waiting.
 */
export class ProxiedCall implements Upstream {
  readonly request: CallRequest;
  readonly #upstream: Upstream;
  readonly #open = new Set<ClientCall>();
  readonly #onPart: CallEvents["onPart"];
  #isCanceled = false;

  /** `onPart` sends the parts of a large response to the client. */
  constructor(upstream: Upstream, request: CallRequest, onPart?: CallEvents["onPart"]) {
    this.#onPart = onPart;
    this.#upstream = upstream;
    this.request = request;
  }

  /** @throws EtcdError if the client has stopped waiting */
  open(request: CallRequest, events: CallEvents): ClientCall {
    if (this.#isCanceled) throw errors.contextCanceled();
    const call: ClientCall = this.#upstream.open(request, {
      ...events,
      onEnd: (status) => {
        this.#open.delete(call);
        events.onEnd(status);
      },
    });
    this.#open.add(call);
    return call;
  }

  /** Calls the next layer with the client's metadata. Rejects with an EtcdError. */
  forward(message: Uint8Array): Promise<Uint8Array> {
    return callUnary(this, this.request, message);
  }

  /** Like `forward`, but for a request that the proxy itself has built. */
  ask<Path extends MethodPath>(
    path: Path,
    message: RequestBytes<NoInfer<Path>>,
  ): Promise<ResponseBytes<Path>> {
    return callMethod(this, { ...this.request, path }, message);
  }

  /**
   * Like `forward`, but for a response that the client gets unchanged. A large response is streamed
   * to the client as it arrives, and the result is then undefined. `see` is called with each part
   * first, and must not keep the bytes.
   */
  async pass(message: Uint8Array, see?: CallEvents["onPart"]): Promise<Uint8Array | undefined> {
    const toClient = this.#onPart;
    if (toClient === undefined) return this.forward(message);
    let hasParts = false;
    const open: Upstream["open"] = (request, events) => {
      const onPart = (part: Uint8Array, total: number | undefined): void => {
        // `callUnary` fails a call without a response message, so give it an empty one.
        if (!hasParts) events.onMessage(emptyBytes);
        hasParts = true;
        see?.(part, total);
        toClient(part, total);
      };
      return this.open(request, { ...events, onPart });
    };
    const answer = await callUnary({ open }, this.request, message);
    return hasParts ? undefined : answer;
  }

  cancel(): void {
    this.#isCanceled = true;
    for (const call of this.#open) call.cancel();
  }
}

/**
 * Handles a unary call and owns `message`. It may throw an EtcdError or a MalformedError. It
 * returns undefined if `pass` has already streamed the response.
 */
type UnaryHandler<Path extends MethodPath> = (
  message: RequestBytes<Path>,
  call: ProxiedCall,
) => Promise<ResponseBytes<Path> | undefined>;

/** A handler that treats the messages of all methods alike. */
export type AnyHandler = (
  message: Uint8Array,
  call: ProxiedCall,
) => Promise<Uint8Array | undefined>;

/** Returns a function that finds a handler by its path. */
export function byPath(handlers: { readonly [Path in PathOfKind<"unary">]?: UnaryHandler<Path> }): (
  path: string,
) => AnyHandler | undefined {
  const all = handlers as Readonly<Record<string, AnyHandler>>;
  return (path) => all[path];
}

/** Routes each call to its handler, and forwards the calls that have none. */
export const handling = (
  upstream: Upstream,
  handlerOf: (path: string) => AnyHandler | undefined,
): Upstream => ({
  open: (request, events) => {
    const handler = handlerOf(request.path);
    if (handler === undefined) return upstream.open(request, events);
    const call = new ProxiedCall(upstream, request, events.onPart);
    let hasEnded = false;
    const end = (status: CallStatus, answer?: Uint8Array): void => {
      if (hasEnded) return;
      hasEnded = true;
      if (answer !== undefined) events.onMessage(answer);
      events.onEnd(status);
    };
    const run = async (message: Uint8Array): Promise<void> => {
      try {
        end({ code: Code.OK, message: "" }, await handler(message, call));
      } catch (error) {
        end(statusOf(error));
      } finally {
        call.cancel();
      }
    };
    return {
      send: (message) => {
        void run(ownBytes(message));
        return true;
      },
      sendLast: (message) => void run(ownBytes(message)),
      cancel: () => {
        call.cancel();
        end(statusOf(errors.contextCanceled()));
      },
      halfClose: () => {},
      pause: () => {},
      resume: () => {},
    };
  },
});

/**
 * Returns the revision of any response. All have their header in field 1, and decoding one as a
 * CompactionResponse, which has no other field, skips the rest.
 */
export const revisionOf = (answer: Uint8Array): number =>
  decodeCompactionResponse(answer).header?.revision ?? 0;
