// The processor time of a start, beside that of a Node which only loads `tls` and `http`.
import assert from "node:assert/strict";
import { execFileSync } from "node:child_process";
import { readdirSync, readFileSync } from "node:fs";
import { setTimeout as pause } from "node:timers/promises";
import { type Kind, ServerProcess } from "../../test/e2e/server-process.ts";
import { workFolder } from "../results.ts";
import type { Figures } from "../side-by-side.ts";

/** Sums the threads. /proc/PID/stat counts in steps of 10 ms, which is too coarse here. */
export function cpuMsOf(pid: number): number {
  const nanosecondsOf = (thread: string): number =>
    Number.parseInt(readFileSync(`/proc/${pid}/task/${thread}/schedstat`, "utf8"), 10);
  return readdirSync(`/proc/${pid}/task`).reduce((sum, one) => sum + nanosecondsOf(one), 0) / 1e6;
}

/** Node counts this itself, because `tls` starts a thread that soon ends. */
function bareCpuMs(node: string): number {
  const script = "require('tls'); require('http'); JSON.stringify(process.cpuUsage())";
  const printed = execFileSync(node, ["--print", script], { encoding: "utf8" });
  const { user, system } = JSON.parse(printed) as NodeJS.CpuUsage;
  return (user + system) / 1000;
}

interface Started {
  readonly kind: Kind;
  /** Empty, or the Node that runs the server. */
  readonly wrapper: readonly string[];
}

/** A new member, until it has answered one put. */
export async function measureStart({ kind, wrapper }: Started): Promise<Figures> {
  await using server = await ServerProcess.start({ kind, wrapper, parent: workFolder() });
  const put = await fetch(`http://${server.endpoint}/v3/kv/put`, {
    method: "POST",
    body: '{"key":"YQ=="}',
  });
  assert.equal(put.status, 200, await put.text());
  const cpuMs = cpuMsOf(server.pid);
  const bareMs = bareCpuMs(wrapper[0] ?? process.execPath);
  // The server stores its bytecode meanwhile, for the next run.
  await pause(1500);
  return { "CPU ms": cpuMs, "bare Node, CPU ms": bareMs, "÷ bare Node": cpuMs / bareMs };
}
