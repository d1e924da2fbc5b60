// A member's metrics or another of its plain pages, and the time by its clock.
import { get as getPlain, type IncomingMessage } from "node:http";
import { get as getSecure } from "node:https";
import { defaultTls } from "./default-tls.ts";
import type { TlsFiles } from "./tls-settings.ts";

const answerBytesMax = 64 * 1024 * 1024;
const answerMs = 30_000;

export interface MetricsAnswer {
  readonly text: string;
  /** When the member says it is, in whole seconds. */
  readonly clockMs: number | undefined;
}

export async function fetchMetrics(
  endpoint: string,
  tls: TlsFiles | undefined,
  path = "/metrics",
): Promise<MetricsAnswer> {
  const url = `${/^https?:\/\//.test(endpoint) ? endpoint : `http://${endpoint}`}${path}`;
  const files = tls && (await import("./tls-settings.ts")).tlsOf(tls)();
  return fetchText(url, files ?? (url.startsWith("https:") ? defaultTls() : {}));
}

function fetchText(url: string, tls: object): Promise<MetricsAnswer> {
  return new Promise((resolve, reject) => {
    const answered = (response: IncomingMessage): void => {
      const clockMs = Date.parse(response.headers.date ?? "");
      const chunks: Buffer[] = [];
      let length = 0;
      response.on("data", (chunk: Buffer) => {
        chunks.push(chunk);
        length += chunk.length;
        if (length > answerBytesMax) response.destroy(new Error("the answer is too long"));
      });
      response.on("error", reject);
      response.on("end", () => {
        resolve({
          text: Buffer.concat(chunks).toString(),
          clockMs: Number.isNaN(clockMs) ? undefined : clockMs,
        });
      });
    };
    const options = { ...tls, timeout: answerMs };
    const request = url.startsWith("https:")
      ? getSecure(url, options, answered)
      : getPlain(url, options, answered);
    request.on("timeout", () => request.destroy(new Error("i/o timeout")));
    request.on("error", reject);
  });
}
