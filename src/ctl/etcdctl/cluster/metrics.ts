// A member's metrics, and what else its answer tells: its clock and its certificate.
import { get as getPlain, type IncomingMessage } from "node:http";
import { get as getSecure } from "node:https";
import type { TLSSocket } from "node:tls";
import { defaultTls } from "./default-tls.ts";
import type { TlsFiles } from "./tls-settings.ts";

const answerBytesMax = 64 * 1024 * 1024;
const answerMs = 30_000;

export interface MetricsAnswer {
  readonly text: string;
  /** When the member says it is, in whole seconds. */
  readonly clockMs: number | undefined;
  readonly certificateEndsMs: number | undefined;
}

export async function fetchMetrics(
  endpoint: string,
  tls: TlsFiles | undefined,
): Promise<MetricsAnswer> {
  const url = `${/^https?:\/\//.test(endpoint) ? endpoint : `http://${endpoint}`}/metrics`;
  const files = tls && (await import("./tls-settings.ts")).tlsOf(tls)();
  return fetchText(url, files ?? (url.startsWith("https:") ? defaultTls() : {}));
}

function fetchText(url: string, tls: object): Promise<MetricsAnswer> {
  return new Promise((resolve, reject) => {
    const answered = (response: IncomingMessage): void => {
      const { socket } = response;
      const end = "getPeerCertificate" in socket ? certificateEnd(socket as TLSSocket) : undefined;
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
          certificateEndsMs: end,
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

function certificateEnd(socket: TLSSocket): number | undefined {
  const endsMs = Date.parse(socket.getPeerCertificate().valid_to ?? "");
  return Number.isNaN(endsMs) ? undefined : endsMs;
}
