// A client of this member's own services, without a socket. Its calls count as root's.
import { errorText, ownBytes } from "../../../base/index.ts";
import { type Connection, Wire } from "../../../client/wire/index.ts";
import { Code } from "../../../core/errors/index.ts";
import type { CallEvents, ClientCall } from "../../../io/grpc-client/index.ts";
import { InProcessCall, type MethodHandler, type RequestSink } from "../../../io/grpc/index.ts";
import type { Clock, Host } from "../../../io/host/index.ts";
import { ownPeer } from "../../rpc/index.ts";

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
      open: ({ path }, events) => clientSide(path, events, methods.get(path)!, clock),
      retire: () => {},
      close: () => {},
    });
  return new Wire({
    // Only a name for the log: nothing is dialled.
    endpoints: [`unix:${ownPeer.address}`],
    host: {
      nowMs: () => clock.nowMs(),
      after: (ms, fn) => clock.after(ms, fn),
      random: () => random.bits32() / 2 ** 32,
      dial,
    },
  });
}

/** Reported as buffered while the reader is paused. It exceeds a watch's limit, so the watch waits. */
const pausedReaderBytes = 2 << 20;

/**
 * The handler is entered from the event loop, as for a socket, and never from inside a turn of the
 * member.
 */
function clientSide(
  path: string,
  events: CallEvents,
  handler: MethodHandler,
  clock: Clock,
): ClientCall {
  let isPaused = false;
  const call = new InProcessCall({
    path,
    peer: ownPeer,
    bufferedBytes: () => (isPaused ? pausedReaderBytes : 0),
    onMessage: (message) => {
      events.onMessage(message);
      return !isPaused;
    },
    onEnd: (status) => events.onEnd(status),
  });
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
        call.fail({ code: Code.Canceled, message: "context canceled" });
      }),
    pause: () => void (isPaused = true),
    resume: () => {
      isPaused = false;
      enter(() => call.onDrain?.());
    },
  };
}
