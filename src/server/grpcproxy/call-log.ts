// --experimental-enable-grpc-logging. Messages are logged by size, because they hold values and passwords.
import { formatDuration } from "../../base/index.ts";
import { observeEnd, type ServerCall } from "../../io/grpc/index.ts";
import type { Clock, Log } from "../../io/host/index.ts";

/** Logs one line when a client's call ends. It refuses no call. */
export function logCall(call: ServerCall, clock: Clock, log: Log): undefined {
  const startedMs = clock.nowMs();
  let sentBytes = 0;
  observeEnd(call, ({ code, message }) => {
    const duration = formatDuration(clock.nowMs() - startedMs);
    const outcome = { duration, code, error: message, "response size": sentBytes };
    log.info("finished call", { method: call.path, remote: call.peer.address, ...outcome });
  });
  const counted =
    <Rest extends unknown[], Result>(send: (bytes: Uint8Array, ...rest: Rest) => Result) =>
    (bytes: Uint8Array, ...rest: Rest): Result => {
      sentBytes += bytes.length;
      return send(bytes, ...rest);
    };
  call.reply = counted(call.reply.bind(call));
  call.send = counted(call.send.bind(call));
  if (call.sendPart !== undefined) call.sendPart = counted(call.sendPart.bind(call));
}
