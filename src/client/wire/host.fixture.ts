// A client host for tests, whose connections always succeed and whose calls are scripted.
import type { Endpoint } from "../../base/index.ts";
import type { CallEvents, CallRequest, ClientCall } from "../../io/grpc-client/index.ts";
import type { ClientHost } from "./index.ts";

type Open = (request: CallRequest, events: CallEvents, endpoint: Endpoint) => Partial<ClientCall>;

const nothing = (): void => {};

/** `open` starts a call to a member, and returns the methods of that call which the test needs. */
export function scriptedHost(clock: Pick<ClientHost, "nowMs" | "after">, open: Open): ClientHost {
  return {
    nowMs: () => clock.nowMs(),
    after: (ms, fn) => clock.after(ms, fn),
    random: () => 0,
    dial: (endpoint) =>
      Promise.resolve({
        endpoint,
        isUsable: true,
        openCalls: 0,
        onLeave: nothing,
        retire: nothing,
        close: nothing,
        open: (request, events) => ({
          send: () => true,
          sendLast: nothing,
          halfClose: nothing,
          cancel: nothing,
          pause: nothing,
          resume: nothing,
          ...open(request, events, endpoint),
        }),
      }),
  };
}
