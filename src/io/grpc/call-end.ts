import { Code } from "../../core/errors/index.ts";
import type { CancelReason, EndListener, ServerCall } from "./method.ts";
import type { Status } from "./status.ts";

/**
 * The listeners for the end of one call. Each is called once, in the order in which they were
 * added.
 */
export class EndListeners {
  #listeners: EndListener[] | undefined = undefined;

  add(listener: EndListener): void {
    if (this.#listeners === undefined) this.#listeners = [listener];
    else this.#listeners.push(listener);
  }

  notify(status: Status, cancelled?: CancelReason): void {
    const listeners = this.#listeners;
    if (listeners === undefined) return;
    this.#listeners = undefined;
    for (const listener of listeners) listener(status, cancelled);
  }
}

export const okStatus: Status = { code: Code.OK, message: "" };

/** The status of a call whose client has left. Only listeners see it. */
export const abandonedStatus = (reason: CancelReason): Status => ({
  code: Code.Canceled,
  message: `the client stopped waiting (${reason})`,
});

/** Calls back if the client, its connection, its deadline or the server ends the call before its handler does. */
export function whenCancelled(
  call: Pick<ServerCall, "onEnd">,
  act: (reason: CancelReason) => void,
): void {
  call.onEnd((_status, cancelled) => {
    if (cancelled !== undefined) act(cancelled);
  });
}
