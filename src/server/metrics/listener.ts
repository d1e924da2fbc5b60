import type { Log } from "../../io/host/index.ts";
import {
  compressed,
  type IncomingMessage,
  type ServerResponse,
  wantsGzip,
} from "../../io/http/index.ts";
import type { MetricsRegistry } from "./registry.ts";
import { contentType } from "./text-format.ts";

/**
 * Serves /metrics. Like etcd it never responds in OpenMetrics, which would add `_total` to the
 * names of some counters.
 */
export function metricsListener(
  registry: MetricsRegistry,
  scrapes: { ok: number; failed: number },
  log: Log,
): (request: IncomingMessage, response: ServerResponse) => void {
  const respond = ({ headers }: IncomingMessage, response: ServerResponse): void => {
    let text: string;
    try {
      text = registry.text();
    } catch (error) {
      scrapes.failed++;
      log.warn("failed to gather metrics", { error });
      response.statusCode = 500;
      response.setHeader("Content-Type", "text/plain; charset=utf-8");
      response.setHeader("X-Content-Type-Options", "nosniff");
      response.end("An error has occurred while serving metrics\n");
      return;
    }
    scrapes.ok++;
    response.setHeader("Content-Type", contentType);
    if (!wantsGzip(headers["accept-encoding"])) return void response.end(text);
    compressed(text, (body, isCompressed) => {
      if (isCompressed) response.setHeader("Content-Encoding", "gzip");
      response.end(body);
    });
  };
  return (request, response) => {
    if (registry.prepare === undefined) respond(request, response);
    else void registry.prepare().then(() => respond(request, response));
  };
}
