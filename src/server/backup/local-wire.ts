// A client of this member's own services, without a socket. Its calls count as root's.
import { errorText, ownBytes } from "../../base/index.ts";
import { type Connection, Wire } from "../../client/wire/index.ts";
import { Code } from "../../core/errors/index.ts";
import type { CallEvents, ClientCall } from "../../io/grpc-client/index.ts";
import type {
  CancelReason,
  MethodHandler,
  RequestSink,
  ServerCall,
  Status,
} from "../../io/grpc/index.ts";
import type { Clock, Host } from "../../io/host/index.ts";
import { ownPeer } from "../rpc/index.ts";

export type Methods = ReadonlyMap<string, MethodHandler>;

export function localWire(
  methods: Methods,
  { clock, random }: Pick<Host, "clock" | "random">,
): Wire {
  const dial = (endpoint: Connection["endpoint"]): Promise<Connection> =>
    Promise.resolve({
      endpoint,
      isUsable: true,
      openCalls: 0,
      onLeave: () => {},
      open: ({ path }, events) =>
        clientSide(new LocalCall(path, events), methods.get(path)!, clock),
      retire: () => {},
      close: () => {},
    });
  return new Wire({
    // Only a name for the log: nothing is dialled.
    endpoints: [`unix:${ownPeer.address}`],
    host: {
      nowMs: () => clock.nowMs(),
      after: (ms, fn) => clock.after(ms, fn),
      chance: () => random.bits32() / 2 ** 32,
      dial,
    },
  });
}

/**
 * The handler is entered from the event loop, as for a socket, and never from inside a turn of the
 * member.
 */
function clientSide(call: LocalCall, handler: MethodHandler, clock: Clock): ClientCall {
  let sink: RequestSink | undefined;
  const enter = (step: () => void): void =>
    clock.later(() => {
      try {
        if (!call.ended) step();
      } catch (error) {
        call.end({ code: Code.Internal, message: errorText(error) });
      }
    });
  const send = (message: Uint8Array): boolean => {
    const request = ownBytes(message);
    enter(() =>
      handler.kind === "unary"
        ? handler.handle(call, request)
        : (sink ??= handler.open(call)).message(request),
    );
    return true;
  };
  return {
    send,
    sendLast: send,
    halfClose: () => enter(() => sink?.halfClose()),
    cancel: () =>
      enter(() => {
        call.end({ code: Code.Canceled, message: "context canceled" });
        call.onCancel?.("reset");
      }),
    pause: () => void (call.isReaderFull = true),
    resume: () => {
      call.isReaderFull = false;
      enter(() => call.onDrain?.());
    },
  };
}

/** More than a watch may leave unread, so that it waits for `onDrain`. */
const fullReaderBytes = 2 << 20;

class LocalCall implements ServerCall {
  readonly path: string;
  readonly peer = ownPeer;
  readonly metadata = { get: () => undefined, getAll: () => [], getBinary: () => undefined };
  readonly deadlineMs = undefined;
  context: unknown;
  ended = false;
  isReaderFull = false;
  onCancel: ((reason: CancelReason) => void) | undefined;
  onDrain: (() => void) | undefined;
  readonly #events: CallEvents;

  constructor(path: string, events: CallEvents) {
    this.path = path;
    this.#events = events;
  }

  get bufferedBytes(): number {
    return this.isReaderFull ? fullReaderBytes : 0;
  }

  reply(message: Uint8Array): void {
    this.send(message);
    this.end({ code: Code.OK, message: "" });
  }

  send(message: Uint8Array): boolean {
    if (!this.ended) this.#events.onMessage(message);
    return !this.isReaderFull;
  }

  end(status: Status): void {
    if (this.ended) return;
    this.ended = true;
    this.#events.onEnd(status);
  }

  // A backup sends one request on each call, so there is nothing to hold back.
  pause(): void {}
  resume(): void {}
}
