// The log lines about damage and its repair.
import { errorText, formatDuration, id64Hex } from "../../../base/index.ts";
import type { Member } from "../../../core/membership/index.ts";
import type { Log } from "../../../io/host/index.ts";
import type { DamagedPart } from "../../member/index.ts";
import type { HealingOptions } from "./ports.ts";
import { canBeRepaired, type Repair, type Roster } from "./records.ts";
import { databasePath, keptPaths } from "./set-aside.ts";

/** The first sentence of an error. The rest is advice that applies only without healing. */
export const damageText = (error: unknown): string => errorText(error).split(/\. [A-Z]/, 1)[0]!;

export function logFound({ log }: HealingOptions, { damage }: Repair): void {
  log.warn(
    "found damage; this member will not serve clients until it has been repaired from its peers",
    {
      damage,
    },
  );
}

export function logWaiting(
  { log }: HealingOptions,
  { damage }: Repair,
  awaited: readonly Member[],
): void {
  log.error("cannot repair this member yet; waiting for a healthy quorum", {
    damage,
    "waiting-for": awaited.map(({ id, name }) => name || id64Hex(id)),
    advice:
      "start these members, or remove those that are gone with `etcdctl member remove`. If the " +
      "quorum is permanently lost, start a healthy member with --force-new-cluster, or restore a backup. " +
      "If you restored all members from copies, delete any member/repair file that was not in the copies",
  });
}

export function logRepaired(options: HealingOptions, repair: Repair, revision: number): void {
  options.log.warn("repaired this member from its peers", {
    damage: repair.damage,
    action: `replaced the log and the database with the leader's data, up to revision ${revision}`,
    "damaged-files-kept": keptPaths(options),
    took: formatDuration(Math.max(0, options.clock.wallMs() - repair.foundWallMs)),
  });
}

export function logUnawarePeers(log: Log, peers: readonly Member[]): void {
  log.error("peers have no record that this member ever ran, and no write is committed", {
    peers: peers.map(({ id, name }) => name || id64Hex(id)),
    advice:
      "they may have been started on empty volumes, and this member may hold the only copy of the " +
      "earlier data: do not empty its data directory, and see docs/recovery.md",
  });
}

const notReplaced = {
  diverged: {
    reason: "it is at a different revision, so it may have writes that the other members lack",
    advice: "stop it and copy its data directory, then decide which side to keep",
  },
  "no space": {
    reason: "there is not enough disk space for both the current database and a new one",
    advice: "free some disk space; the repair then starts automatically",
  },
};

export function logNotReplaced(log: Log, damage: string, why: keyof typeof notReplaced): void {
  log.error("this member's data differs from its peers and will not be replaced", {
    damage,
    ...notReplaced[why],
  });
}

/** Logs why no repair is possible, what is lost and what to run. */
export function logUnrepaired(
  options: HealingOptions,
  { part, damage }: Pick<Repair, "part" | "damage">,
  roster: Roster | undefined,
): void {
  const hasPeers = roster !== undefined && roster.members.length > 1;
  const outlook = hasPeers ? withPeers(roster) : whenAlone(options, part);
  options.log.error("found damage that this member cannot repair", { damage, ...outlook });
}

const whenOff = {
  reason:
    "healing is off (--quorate-heal=false, --force-new-cluster, or too many repairs in an hour)",
  lost: "nothing, if the other members are healthy",
  advice: "check the disk, then start this member with --quorate-heal=true",
};

const whenNeeded = {
  reason: "the other members cannot form a quorum without this member",
  lost: "nothing, if another voting member is healthy",
  advice:
    "start a healthy voter with --force-new-cluster and add this member again, or restore a backup",
};

const withPeers = (roster: Roster): Record<string, string> =>
  canBeRepaired(roster) ? whenOff : whenNeeded;

function whenAlone(options: HealingOptions, part: DamagedPart): Record<string, string> {
  const isLog = part === "log";
  const fromBackup = options.hasBackup
    ? "`quorate restore --data-dir NEW` with the flags for its backup storage"
    : "`etcdutl snapshot restore BACKUP --data-dir NEW`";
  const source = `${databasePath(options)} --skip-hash-check`;
  const fromDatabase = `\`etcdutl snapshot restore ${source} --data-dir NEW\``;
  const alternative = options.hasBackup ? `, or ${fromBackup} if that has a newer revision,` : "";
  const command = isLog ? fromDatabase + alternative : fromBackup;
  const lastResort = isLog
    ? ""
    : ". Without a backup, keep the files: `bbolt surgery` on a copy may save some of the data " +
      '(see "A corrupted single member" in docs/recovery.md)';
  return {
    reason: "it does not know of any other member",
    lost: isLog
      ? "the writes after the last commit of the database"
      : "the writes after your last backup",
    advice:
      `run ${command} and start the member with the data directory NEW. If it has peers ` +
      "after all, start it on an empty directory with --initial-cluster-state=existing instead" +
      lastResort,
  };
}
