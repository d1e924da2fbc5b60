// What a member's metrics and clock say.
import type { MetricsAnswer } from "../../ctl/etcdctl/cluster/index.ts";
import type { Finding } from "./finding.ts";
import { quantile } from "./quantile.ts";

const clockDifferenceMsMax = 1000;

const syncs = [
  {
    metric: "etcd_disk_wal_fsync_duration_seconds",
    secondsMax: 0.128,
    name: "syncs of its log",
    advice: "put the log on a faster disk of its own (--wal-dir)",
  },
  {
    metric: "etcd_disk_backend_commit_duration_seconds",
    secondsMax: 0.512,
    name: "commits of its database",
    advice: "put the data directory on a faster disk",
  },
] as const;

/** When the metrics were asked for and when they had come, by this machine's clock. */
interface Asked {
  readonly askedMs: number;
  readonly answeredMs: number;
}

export function memberFindings(member: string, answer: MetricsAnswer, asked: Asked): Finding[] {
  const found: Finding[] = [];
  const aheadMs = answer.clockMs === undefined ? 0 : leastDifferenceMs(answer.clockMs, asked);
  if (Math.abs(aheadMs) > clockDifferenceMsMax) {
    const how = `${Math.round(Math.abs(aheadMs) / 1000)} s ${aheadMs > 0 ? "ahead of" : "behind"}`;
    const advice = "let NTP set both: certificates, logs and times of revisions go by them";
    found.push({ severity: "warning", member, what: `has a clock ${how} this machine's`, advice });
  }
  for (const { metric, secondsMax, name, advice } of syncs) {
    const seconds = quantile(answer.text, metric, 0.99) ?? 0;
    if (seconds < secondsMax) continue;
    const what = `waits up to ${Math.round(seconds * 1000)} ms for one in a hundred ${name}`;
    found.push({ severity: "warning", member, what, advice });
  }
  return found;
}

/** The answer names a whole second, at some moment between the request and its arrival. */
const leastDifferenceMs = (clockMs: number, { askedMs, answeredMs }: Asked): number =>
  Math.max(0, clockMs - answeredMs) + Math.min(0, clockMs + 1000 - askedMs);
