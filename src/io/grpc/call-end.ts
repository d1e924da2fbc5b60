import { Code } from "../../core/errors/index.ts";
import type { CancelReason, ServerCall } from "./method.ts";
import type { Status } from "./status.ts";

/** Calls back once, when the call has its status or its client is gone. Only observed calls pay for it. */
export function observeEnd(call: ServerCall, ended: (status: Status) => void): void {
  let isOver = false;
  const once = (status: Status): void => {
    if (isOver) return;
    isOver = true;
    ended(status);
  };
  const reply = call.reply.bind(call);
  call.reply = (message) => {
    reply(message);
    once({ code: Code.OK, message: "" });
  };
  const end = call.end.bind(call);
  call.end = (status) => {
    end(status);
    once(status);
  };
  let own = call.onCancel;
  Object.defineProperty(call, "onCancel", {
    configurable: true,
    get: () => (reason: CancelReason) => {
      const code = reason === "deadline" ? Code.DeadlineExceeded : Code.Canceled;
      once({ code, message: `the client stopped waiting (${reason})` });
      own?.(reason);
    },
    set: (handler: ServerCall["onCancel"]) => {
      own = handler;
    },
  });
}
