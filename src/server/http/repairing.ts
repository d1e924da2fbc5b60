// The probes of a member that serves no clients because it is being repaired.
import type { RequestListener } from "../../io/http/index.ts";
import { type Handler, onlyGet, replyError } from "./reply.ts";

const reason = "this member is being repaired";

const alive: Handler = (_request, response) => {
  response.setHeader("Content-Type", "text/plain; charset=utf-8");
  response.end("ok\n");
};

const unhealthy: Handler = (_request, response) =>
  replyError(response, 503, JSON.stringify({ health: "false", reason }));

const unavailable: Handler = (_request, response) => replyError(response, 503, reason);

/** Whether `repairingHttp` has an answer of its own for this URL. */
export const isProbeUrl = (url = ""): boolean =>
  /^\/(?:livez|readyz|health|metrics)(?:[/?]|$)/.test(url);

/** `/livez` passes, because a restart would not help. All but `/metrics` is otherwise unavailable. */
export function repairingHttp(metrics: RequestListener): RequestListener {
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
