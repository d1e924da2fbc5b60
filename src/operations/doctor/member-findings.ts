// Judges a member's clock and disk by its metrics.
import { formatDuration, humanSize } from "../../base/index.ts";
import type { Etcd, PrefixQuota } from "../../client/index.ts";
import type { SeenMember } from "../members/index.ts";
import type { Metrics } from "../metrics/index.ts";
import { culpritText, trafficOfMembers } from "../traffic/index.ts";
import { escapeBytes } from "../values/index.ts";
import { type Finding, notApplicable, type Outcome, unchecked } from "./finding.ts";
import type { MemberMetrics } from "./pages.ts";

const clockDifferenceMsMax = 1000;
/** With fewer samples, one slow start would decide the 99th percentile. The median is judged instead. */
const samplesMin = 100;

/** The log grows by files of this size. */
const walSegmentBytes = 64_000_000;
/** A defragmentation or a snapshot needs this much beside a copy of the database. */
const spareBytes = 256 << 20;

const syncs = [
  {
    metric: "etcd_disk_wal_fsync_duration_seconds",
    secondsMax: 0.128,
    subject: "syncs of its log",
    advice: "put the log on a faster disk of its own (--wal-dir)",
  },
  {
    metric: "etcd_disk_backend_commit_duration_seconds",
    secondsMax: 0.512,
    subject: "commits of its database",
    advice: "put the data directory on a faster disk",
  },
] as const;

export function clockFindings({ name, clockMs, askedMs, answeredMs }: MemberMetrics): Finding[] {
  if (clockMs === undefined)
    return [
      unchecked(`the clock of ${name} is unknown: it sends no Date header`, "check NTP there"),
    ];
  // The header names a whole second, at some moment between the request and the answer.
  const aheadMs = Math.max(0, clockMs - answeredMs) + Math.min(0, clockMs + 1000 - askedMs);
  if (Math.abs(aheadMs) <= clockDifferenceMsMax) return [];
  const how = `${Math.round(Math.abs(aheadMs) / 1000)} s ${aheadMs > 0 ? "ahead of" : "behind"}`;
  const advice = "let NTP set both: certificates, logs and times of revisions go by them";
  return [{ severity: "warning", member: name, what: `has a clock ${how} this machine's`, advice }];
}

export const diskFindings = ({ name, metrics }: MemberMetrics): Finding[] =>
  syncs.flatMap(({ metric, secondsMax, subject, advice }) => {
    const count = metrics.value(`${metric}_bucket`, 'le="+Inf"');
    if (count === undefined)
      return unchecked(`${name} has no metric ${metric}`, "check its disk yourself");
    const [share, which] = count < samplesMin ? [0.5, "half of the"] : [0.99, "one in a hundred"];
    const seconds = metrics.quantile(metric, share) ?? 0;
    if (seconds < secondsMax) return [];
    const what = `waits up to ${Math.round(seconds * 1000)} ms for ${which} ${subject}`;
    return { severity: "warning", member: name, what, advice };
  });

/** Go's etcd does not show its free space. */
export function freeSpaceOf(pages: readonly MemberMetrics[]): Outcome {
  const metric = "quorate_disk_free_bytes";
  const known = pages.filter(({ metrics }) => metrics.value(metric) !== undefined);
  const findings = known.flatMap(({ name: member, metrics }) =>
    ["data", "wal"].flatMap((directory): Finding[] => {
      const free = metrics.value(metric, `directory="${directory}"`) ?? Infinity;
      const copy =
        directory === "data" ? (metrics.value("etcd_mvcc_db_total_size_in_bytes") ?? 0) : 0;
      if (free >= copy + spareBytes) return [];
      const what = `has only ${humanSize(free)} free on the disk of its ${directory} directory`;
      const advice =
        `free ${humanSize(copy + spareBytes - free)} more, or enlarge the volume: ` +
        "a full disk stops its writes";
      return [{ severity: free < walSegmentBytes ? "critical" : "warning", member, what, advice }];
    }),
  );
  const names = known.map(({ name }) => name).toSorted();
  return { detail: `free disk space of ${names.join(", ") || "no member"}`, findings };
}

// Reports repairs (docs/healing.md) from the metrics of Quorate's members.

const recentSeconds = 86_400;

export const canHeal = ({ metrics }: MemberMetrics): boolean =>
  metrics.value("quorate_repairs_total") !== undefined;

const isAt = (metrics: Metrics, stage: string): boolean =>
  metrics.value("quorate_repair_stage", `stage="${stage}"`) === 1;

/** Explains why a member that serves its metrics gives no status. Undefined if no repair is the cause. */
export function repairUnderWay({ name, metrics }: MemberMetrics): Finding | undefined {
  if (isAt(metrics, "found")) {
    return {
      severity: "critical",
      member: name,
      what: "is damaged, and waits for a quorum of the others to repair it",
      advice: "leave it running, and start the members that its log names in `waiting-for`",
    };
  }
  if (!isAt(metrics, "clearing") && !isAt(metrics, "refilling")) return undefined;
  return {
    severity: "critical",
    member: name,
    what: "is being repaired: it neither serves nor votes until it has its data again",
    advice: "leave it running, and stop no other member meanwhile",
  };
}

export function repairFindings({ name, metrics, clockMs, askedMs }: MemberMetrics): Finding[] {
  const count = metrics.value("quorate_repairs_total") ?? 0;
  if (count === 0) return [];
  const lastSeconds = metrics.value("quorate_repair_last_timestamp_seconds") ?? 0;
  const ageSeconds = Math.max(0, Math.round((clockMs ?? askedMs) / 1000 - lastSeconds));
  const hasFiles = metrics.value("quorate_repair_damaged_files") === 1;
  const isRecent = ageSeconds < recentSeconds;
  if (!isRecent && !hasFiles) return [];
  const times = count === 1 ? "once," : `${count} times, last`;
  const files = hasFiles ? "; delete member/*.damaged when you know that no data is missing" : "";
  return [
    {
      severity: isRecent ? "warning" : "note",
      member: name,
      what: `was repaired ${times} ${formatDuration(ageSeconds * 1000)} ago`,
      advice: `check its disk; its log names the damage in "repaired this member"${files}`,
    },
  ];
}

// Who overloads a member, which limited prefixes are nearly full, and mistakes in the limits file.
const nearlyFull = 0.9;

/** The share of its tighter limit that a prefix uses. A limit of 0 is meant to be reached. */
const fillOf = ({ keys, keysMax = 0, bytes, bytesMax = 0 }: PrefixQuota): number =>
  Math.max(keysMax > 0 ? keys / keysMax : 0, bytesMax > 0 ? bytes / bytesMax : 0);

export const limitsFileFindings = (page: MemberMetrics): Finding[] =>
  page.metrics.value("quorate_limits_file_rejected") === 1 ? [rejectedFile(page)] : [];

const rejectedFile = ({ name }: MemberMetrics): Finding => ({
  severity: "warning",
  member: name,
  what: "has rejected its limits file: the old limits are in force, and it would not start again",
  advice:
    'correct the file of --quorate-limits-file; the log line "failed to reload limits" names the mistake',
});

export async function checkTraffic(
  etcd: Etcd,
  members: readonly SeenMember[],
  ofLimitsFiles: readonly Finding[],
): Promise<Outcome> {
  const answers = await trafficOfMembers(etcd, members, { limit: 1 });
  const asked = answers.filter(({ problem }) => problem !== "unsupported");
  if (asked.length === 0) return notApplicable("no member records traffic");
  const findings = [...ofLimitsFiles];
  const byPrefix = new Map<string, Finding>();
  for (const answer of asked) {
    const { member } = answer;
    if (answer.problem !== undefined) {
      const what = `does not say who calls it: ${answer.reason}`;
      findings.push({ ...unchecked(what, "run `quorate traffic` as root", "note"), member });
      continue;
    }
    const overload = culpritText(answer.report);
    if (overload !== undefined) {
      const advice = "see `quorate traffic`; stop that client, or limit it (docs/overload.md)";
      findings.push({ severity: "warning", member, what: overload, advice });
    }
    for (const quota of answer.report.quotas) {
      const prefix = escapeBytes(quota.prefix);
      if (prefix.endsWith("*") && quota.isCounted && quota.keys === 0) {
        const what = `the limited prefix ${prefix} matches no key, because * is no wildcard`;
        const advice = "remove the * in the file of --quorate-limits-file";
        byPrefix.set(prefix, { severity: "warning", what, advice });
      }
      if (fillOf(quota) < nearlyFull) continue;
      const what = `the prefix ${prefix} is at ${Math.floor(100 * fillOf(quota))} % of its limit`;
      const advice =
        "delete keys below it, or raise its limit in the file of --quorate-limits-file";
      byPrefix.set(prefix, { severity: "warning", what, advice });
    }
  }
  const detail = asked.map(({ member }) => member).toSorted();
  return { detail: detail.join(", "), findings: [...findings, ...byPrefix.values()] };
}
