// The probes of a member that serves no clients because it is being repaired, or waits for its cluster.
import type { RequestListener } from "../../io/http/index.ts";
import { type Handler, onlyGet, replyError } from "./reply.ts";

const alive: Handler = (_request, response) => {
  response.setHeader("Content-Type", "text/plain; charset=utf-8");
  response.end("ok\n");
};

/** Whether `repairingHttp` has a specific response for this URL. */
export const isProbeUrl = (url = ""): boolean =>
  /^\/(?:livez|readyz|health|metrics)(?:[/?]|$)/.test(url);

/** `/livez` passes, because a restart would not help. Everything else except `/metrics` is unavailable. */
export function repairingHttp(
  metrics: RequestListener,
  reason = (): string => "this member is being repaired",
): RequestListener {
  const unhealthy: Handler = (_request, response) =>
    replyError(response, 503, JSON.stringify({ health: "false", reason: reason() }));
  const unavailable: Handler = (_request, response) => replyError(response, 503, reason());
  const routes = new Map<string, Handler>([
    ["/livez", onlyGet(alive)],
    ["/health", onlyGet(unhealthy)],
    ["/metrics", metrics],
  ]);
  return (request, response) => {
    const [path = ""] = (request.url ?? "").split("?", 1);
    (routes.get(path) ?? unavailable)(request, response, new URLSearchParams());
  };
}
