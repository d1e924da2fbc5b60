// Runs h2load, nghttp2's load tool, and reads what it reports.
import { spawnSync } from "node:child_process";
import { run } from "../../test/e2e/command.ts";

export interface H2loadReport {
  readonly requestsPerSecond: number;
  readonly answers: number;
  readonly bodyBytes: number;
}

export function requireH2load(): void {
  if (spawnSync("h2load", ["--version"]).status === 0) return;
  throw new Error(
    "h2load is not installed. Its package is nghttp2-client on Debian and Ubuntu, and nghttp2 elsewhere.",
  );
}

/** The headers of a gRPC call. */
export const grpcArgs = ["-H", "content-type: application/grpc", "-H", "te: trailers"];

/** The body of a gRPC call. */
export function grpcFrame(message: Uint8Array): Buffer {
  const frame = Buffer.concat([Buffer.alloc(5), message]);
  frame.writeUInt32BE(message.length, 1);
  return frame;
}

export async function h2load(args: readonly string[]): Promise<H2loadReport> {
  const done = await run("h2load", args, { waitMillisecondsMax: 120_000 });
  if (done.code !== 0) throw new Error(`h2load ended with ${done.code}: ${done.stderr}`);
  return parseH2load(done.stdout);
}

/** Throws when a request failed at the level of HTTP, or none succeeded. */
export function parseH2load(text: string): H2loadReport {
  const answers = Number(/ (\d+) succeeded, 0 failed, 0 errored, 0 timeout/.exec(text)?.[1] ?? 0);
  if (answers === 0) throw new Error(`h2load ${/^requests:.*/m.exec(text)?.[0] ?? text}`);
  return {
    answers,
    requestsPerSecond: Number(/ ([\d.]+) req\/s/.exec(text)?.[1]),
    bodyBytes: Number(/\((\d+)\) data/.exec(text)?.[1]),
  };
}

/** Successful puts and ranges on a page of metrics. h2load cannot see a gRPC status. */
export function succeededCalls(metrics: string): number {
  const lines = /^grpc_server_handled_total\{grpc_code="OK",grpc_method="(?:Put|Range)".* (\S+)$/gm;
  return [...metrics.matchAll(lines)].reduce((sum, [, count]) => sum + Number(count), 0);
}
