// Judges the backup that the cluster writes itself, by the members' metrics.
import { formatDuration } from "../../base/index.ts";
import type { Finding } from "./finding.ts";
import type { MemberMetrics } from "./pages.ts";

/** These count from the end of the upload interval. */
const lateSeconds = 60;
const veryLateSeconds = 900;
const snapshotLateSeconds = 3600;
const readTheLog = 'its log names the cause in the lines "backup failed and will try again"';

const valueOf = ({ metrics }: MemberMetrics, name: string): number | undefined =>
  metrics.value(`quorate_backup_${name}`);

export const writesBackup = (member: MemberMetrics): boolean =>
  valueOf(member, "active") !== undefined;

/** The severity of a backup whose newest upload is this old; undefined while it is on time. */
export function lateness(
  ageSeconds: number,
  intervalSeconds: number,
): Finding["severity"] | undefined {
  const overdue = ageSeconds - intervalSeconds;
  if (overdue <= lateSeconds) return undefined;
  return overdue > veryLateSeconds ? "critical" : "warning";
}

/** Finds nothing where no member has backup flags. A backup from outside shows only in its store. */
export function backupFindings(members: readonly MemberMetrics[]): Finding[] {
  if (!members.some(writesBackup)) return [];
  return members.flatMap((metrics): Finding[] => {
    const { name: member, isLeader } = metrics;
    if (writesBackup(metrics)) return isLeader ? writerFindings(metrics) : [];
    return [
      {
        severity: isLeader ? "critical" : "warning",
        member,
        what: `has no backup flags, so nothing is backed up ${isLeader ? "now that" : "when"} it leads`,
        advice:
          "give every member the same --quorate-backup-* flags, or run `quorate backup` beside the cluster",
      },
    ];
  });
}

function writerFindings(writer: MemberMetrics): Finding[] {
  const found: Finding[] = [];
  const add = (severity: Finding["severity"], what: string, advice = readTheLog): void =>
    void found.push({ severity, member: writer.name, what, advice });
  const value = (name: string): number => valueOf(writer, name) ?? 0;
  const since = (name: string): number =>
    Math.round((writer.clockMs ?? writer.askedMs) / 1000 - value(`${name}_timestamp_seconds`));
  if (value("last_success_timestamp_seconds") === 0) {
    if (value("failures_total") > 0) add("critical", "leads, and its backup has not succeeded yet");
    else add("note", "is starting its backup", "ask again when the first snapshot is stored");
    return found;
  }
  const age = since("last_success");
  const severity = lateness(age, value("interval_seconds"));
  if (severity !== undefined)
    add(severity, `has not backed up the last ${formatDuration(age * 1000)}`);
  const overdue = value("next_snapshot_timestamp_seconds") > 0 ? since("next_snapshot") : 0;
  if (overdue > snapshotLateSeconds)
    add("warning", `is ${formatDuration(overdue * 1000)} late with its snapshot`);
  if (value("gaps_total") > 0 || value("last_gap_timestamp_seconds") > 0) {
    add(
      since("last_gap") < 86_400 ? "warning" : "note",
      "has left a gap in the backup",
      "`quorate backup list` shows it; keep more history when you compact",
    );
  }
  return found;
}
