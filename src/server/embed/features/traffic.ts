// Wires a member's traffic accounting to the clock, the metrics and the file of limits.
import { errorText } from "../../../base/index.ts";
import type { TrafficRow } from "../../../core/proto/index.ts";
import { budgetBytesFor, ByteAccount, logEvictions } from "../../../io/byte-account/index.ts";
import {
  type Cancel,
  type Clock,
  every,
  type Host,
  type Log,
  readSettingsNow,
} from "../../../io/host/index.ts";
import { memoryLimitBytes, threadCpuMs } from "../../../io/host/node/index.ts";
import { type Config, UsageError } from "../../config/index.ts";
import type { EtcdMember } from "../../member/index.ts";
import { counter, gauge } from "../../metrics/index.ts";
import { parseLimits, TrafficAccounts, trafficTickMs } from "../../extensions/traffic/index.ts";
import type { MemberRun } from "../run/member-run.ts";
import type { ServerMetrics } from "./metrics.ts";

const reloadMs = 2000;
/**
 * The limit on YAML aliases. The parser's default of 100 is too low if many prefixes share an
 * anchor.
 */
const aliasesMax = 10_000;
/** This many of the heaviest clients have metrics of their own. */
const labelledClientsMax = 5;

export interface TrafficHost {
  readonly config: Config;
  readonly host: Host;
  readonly log: Log;
  readonly metrics: ServerMetrics;
  readonly run: MemberRun;
}

/** @throws if --quorate-limits-file names a file that cannot be used */
export async function openTraffic(
  deps: TrafficHost,
  member: EtcdMember,
  account: ByteAccount,
): Promise<{ readonly traffic: TrafficAccounts; readonly close: () => void }> {
  const traffic = new TrafficAccounts({
    member,
    cpuMs: threadCpuMs,
    activeMs: () => performance.eventLoopUtilization().active,
    account,
  });
  const file = deps.config.limitsFile === "" ? undefined : await followLimits(deps, traffic);
  const rejected = gauge(
    "quorate_limits_file_rejected",
    "1 if the limits file is invalid or unreadable, which would prevent a restart.",
  );
  deps.metrics.registry.addValue(rejected, () => file?.isRejected() === true);
  const stopTicks = member.loop.ticker.every(trafficTickMs, () => traffic.tick());
  addMetrics(deps.metrics, traffic, member);
  addMemoryMetrics(deps.metrics, account);
  const close = (): void => {
    stopTicks();
    file?.stop();
    traffic.quotas.set([]);
  };
  return { traffic, close };
}

function addMemoryMetrics({ registry }: ServerMetrics, account: ByteAccount): void {
  const held = gauge("quorate_request_memory_bytes", "Memory used by client requests in progress.");
  const resets = counter(
    "quorate_request_memory_resets_total",
    "Stalled requests that were reset to free memory.",
  );
  registry.addValue(held, () => account.bytes + account.cachedBytes);
  registry.addValue(resets, () => account.evictedCalls);
}

function addMetrics(
  { registry }: ServerMetrics,
  traffic: TrafficAccounts,
  member: EtcdMember,
): void {
  const overloaded = gauge(
    "quorate_traffic_overloaded",
    "Whether clients are overloading this member.",
  );
  const waits = counter(
    "quorate_traffic_wait_seconds_total",
    "Total time that requests spent queued.",
  );
  registry.addValue(overloaded, () => traffic.isOverloaded);
  registry.addValue(waits, () => traffic.waitMs / 1000);
  const rates: Record<string, [help: string, amount: (row: TrafficRow) => number]> = {
    calls_per_second: ["Calls", (row) => row.calls],
    bytes_per_second: ["Bytes received and sent", (row) => row.receivedBytes + row.sentBytes],
    cpu_cores: ["Estimated CPU time", (row) => row.cpuUs / 1e6],
  };
  for (const [unit, [help, amount]] of Object.entries(rates)) {
    const name = `quorate_traffic_client_${unit}`;
    const family = gauge(name, `${help} per second, for each of the heaviest clients.`, {
      labels: ["client"],
    });
    registry.addSamples(family, () => {
      // With auth on, publish no clients: anybody may read the metrics, but only root may see who
      // is calling.
      const rows = member.auth.isEnabled ? [] : traffic.rows(["client"]);
      const values = new Map<string, number>();
      for (const row of rows.slice(0, labelledClientsMax)) {
        const client = row.user || row.host;
        values.set(client, (values.get(client) ?? 0) + (1000 * amount(row)) / traffic.windowMs);
      }
      return Array.from(values, ([client, value]) => ({ labels: [client], value }));
    });
  }
}

/** Reads the file now, and again whenever it has changed. A bad change leaves the limits as they are. */
async function followLimits(
  { config, host, log, run }: TrafficHost,
  traffic: TrafficAccounts,
): Promise<{ readonly stop: Cancel; isRejected(): boolean }> {
  const { parse } = await import("yaml");
  const path = config.limitsFile;
  let applied: string | undefined;
  const apply = (text: string): void => {
    if (text === applied) return;
    // An editor empties a file before it writes it.
    if (text.trim() === "") throw new Error("it is empty; write {} for no limits");
    const limits = parseLimits(
      parse(text, { schema: "failsafe", logLevel: "error", maxAliasCount: aliasesMax }),
    );
    traffic.setLimits(limits);
    applied = text;
    const counts = { prefixes: limits.prefixes.length, users: limits.callsPerSecond.size };
    log.info("applied limits", { path, ...counts });
    for (const { prefix } of limits.prefixes.filter((one) => one.prefix.endsWith("*"))) {
      log.warn("a prefix in the limits file ends in *, which is not a wildcard", { path, prefix });
    }
  };
  try {
    apply(readSettingsNow(host.disk, path));
  } catch (error) {
    throw new UsageError(`--quorate-limits-file ${path}: ${errorText(error)}`, 1);
  }
  let problem: string | undefined;
  let isStopped = false;
  const reload = async (): Promise<void> => {
    try {
      const text = await run.outside.settings.read(path);
      if (!isStopped) apply(text);
      problem = undefined;
    } catch (error) {
      if (problem !== errorText(error) && !isStopped)
        log.warn("failed to reload limits; keeping the old ones", { path, error });
      problem = errorText(error);
    }
  };
  const cancel = every(host.clock, reloadMs, () => void reload());
  const stop = (): void => {
    isStopped = true;
    cancel();
    run.outside.settings.release();
  };
  return { stop, isRejected: () => problem !== undefined };
}

const flagBytesMin = 16 * 1024 * 1024;

/** The budget of --quorate-request-memory-bytes, or one that follows the container's memory limit. */
function budgetOf({ requestMemoryBytes }: Config): number {
  if (requestMemoryBytes > 0) return Math.max(flagBytesMin, requestMemoryBytes);
  return budgetBytesFor(memoryLimitBytes());
}

export const openAccount = (config: Config, clock: Clock, log: Log): ByteAccount =>
  new ByteAccount({
    clock,
    budgetBytes: budgetOf(config),
    onEviction: logEvictions(log),
  });
