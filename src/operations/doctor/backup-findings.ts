// What the members' metrics say about the backup that the cluster writes.
import { formatDuration } from "../../base/index.ts";
import type { Finding } from "./finding.ts";

const lateSeconds = 60;
const veryLateSeconds = 900;
const snapshotLateSeconds = 3600;
const readTheLog = 'its log names the cause in the lines "backup failed and will try again"';

export interface MemberMetrics {
  readonly member: string;
  readonly isLeader: boolean;
  readonly text: string;
  /** By the member's own clock, where it is known. */
  readonly nowMs: number;
}

const valueOf = ({ text }: MemberMetrics, name: string): number =>
  Number(new RegExp(`^quorate_backup_${name} (.+)$`, "m").exec(text)?.[1]);

/** Finds nothing where no member has the duty: a backup from outside cannot be seen in the cluster. */
export function backupFindings(members: readonly MemberMetrics[]): Finding[] {
  const hasDuty = (member: MemberMetrics): boolean => !Number.isNaN(valueOf(member, "active"));
  if (!members.some(hasDuty)) return [];
  return members.flatMap((metrics): Finding[] => {
    const { member, isLeader } = metrics;
    if (hasDuty(metrics)) return isLeader ? writerFindings(metrics) : [];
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

function writerFindings(metrics: MemberMetrics): Finding[] {
  const { member, nowMs } = metrics;
  const found: Finding[] = [];
  const add = (severity: Finding["severity"], what: string, advice = readTheLog): void =>
    void found.push({ severity, member, what, advice });
  const since = (name: string): number =>
    Math.round(nowMs / 1000 - valueOf(metrics, `${name}_timestamp_seconds`));
  if (valueOf(metrics, "last_success_timestamp_seconds") === 0) {
    if (valueOf(metrics, "failures_total") > 0)
      add("critical", "leads, and its backup has not succeeded yet");
    else add("note", "is starting its backup", "ask again when the first snapshot is stored");
    return found;
  }
  const [behind, overdue] = [since("last_success"), since("next_snapshot")];
  if (behind > lateSeconds) {
    add(
      behind > veryLateSeconds ? "critical" : "warning",
      `has not backed up the last ${formatDuration(behind * 1000)}`,
    );
  }
  if (overdue > snapshotLateSeconds)
    add("warning", `is ${formatDuration(overdue * 1000)} late with its snapshot`);
  if (valueOf(metrics, "gaps_total") > 0) {
    add(
      "note",
      "has left a gap in the backup",
      "`quorate backup list` shows it; keep more history when you compact",
    );
  }
  return found;
}
