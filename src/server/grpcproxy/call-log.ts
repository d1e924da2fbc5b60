// --experimental-enable-grpc-logging. Messages are logged by size, because they hold values and passwords.
import { formatDuration } from "../../base/index.ts";
import type { Clock, Log } from "../../io/host/index.ts";
import type { Upstream } from "./upstream.ts";

/** Logs one line when each call ends. */
export const logging = (upstream: Upstream, clock: Clock, log: Log): Upstream => ({
  open: (request, events) => {
    const startedMs = clock.nowMs();
    let bytes = 0;
    return upstream.open(request, {
      onMessage: (message) => {
        bytes += message.length;
        events.onMessage(message);
      },
      onDrain: () => events.onDrain?.(),
      onEnd: (status) => {
        const duration = formatDuration(clock.nowMs() - startedMs);
        const outcome = { code: status.code, error: status.message, "response size": bytes };
        log.info("finished call", { method: request.path, duration, ...outcome });
        events.onEnd(status);
      },
    });
  },
});
