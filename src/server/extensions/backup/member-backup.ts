// Sets up a member's backup from its flags.
import { memberFlagPrefix } from "../../../backup/flags/index.ts";
import {
  addBackupMetrics,
  type Archive,
  BackupStatus,
  openStore,
  readPolicy,
  type Settings,
  timelineStartMs,
} from "../../../backup/index.ts";
import { type Cancel, type Clock, every, type Log } from "../../../io/host/index.ts";
import type { Objection } from "../autopilot/index.ts";
import type { EtcdMember } from "../../member/index.ts";
import { gauge, type MetricsRegistry } from "../../metrics/index.ts";
import { BootstrapGuard, type GuardOptions } from "./bootstrap-guard.ts";
import type { Methods } from "./local-wire.ts";
import { LeaderBackup } from "./leader-backup.ts";

export interface MemberBackup {
  /** --quorate-backup-guard-bootstrap */
  readonly guardsBootstrap: boolean;
  bootstrapGuard(options: Pick<GuardOptions, "names" | "peerUrls" | "pauseMs">): Objection;
  start(member: EtcdMember, methods: Methods, registry: MetricsRegistry): void;
  /** Stores the last changes, and closes. */
  stop(): Promise<void>;
  /** Closes the connections to the backup storage. */
  close(): void;
}

/** Throws when a flag is wrong. Unreachable backup storage does not stop the member. */
export function memberBackup(
  options: Omit<Settings, "prefix"> & { log: Log; dataDirectory: string },
): MemberBackup {
  const { text, host, log, dataDirectory } = options;
  const settings = { ...options, prefix: memberFlagPrefix };
  const [policy, status] = [readPolicy(settings), new BackupStatus()];
  const store = openStore(settings, { inThread: true });
  status.intervalMs = policy.intervalMs;
  const scratchStem = `${text("scratch-dir") || `${dataDirectory}/member`}/backup`;
  let stopProbe: Cancel | undefined;
  const close = (): void => {
    stopProbe?.();
    store[Symbol.dispose]();
  };
  let leaderBackup: LeaderBackup | undefined;
  return {
    guardsBootstrap: text("guard-bootstrap") === "true",
    bootstrapGuard: (own) =>
      new BootstrapGuard(store.archive, { ...own, clock: host.clock, log }).objection,
    start(member, methods, registry) {
      addBackupMetrics(registry, status);
      stopProbe = probeStore(store.archive, registry, { clock: host.clock, log });
      leaderBackup = new LeaderBackup({
        member,
        methods,
        host,
        log,
        policy,
        status,
        scratchStem,
        archive: store.archive,
      });
    },
    stop: async () => await leaderBackup?.stop().finally(close),
    close,
  };
}

const probeMs = 60_000;

/**
 * Every member probes the backup storage periodically, so that a wrong setting is noticed before
 * that member becomes the leader.
 */
function probeStore(
  archive: Archive,
  registry: MetricsRegistry,
  { clock, log }: { clock: Clock; log: Log },
): Cancel {
  let isUp: boolean | undefined;
  let [isRunning, isStopped, mayBeEmpty] = [false, false, true];
  const fail = (error: unknown): void => {
    if (isUp !== false && !isStopped)
      log.warn("backup storage cannot be used", { location: archive.location, error });
    isUp = false;
  };
  const probe = (): void => {
    if (isRunning) return fail("it is not responding");
    isRunning = true;
    void archive.store
      .call("folders")
      .then((folders) => folders.filter((name) => timelineStartMs(name) !== undefined))
      // A folder that is not mounted looks empty. So does new storage, until the leader has written
      // to it.
      .then(
        (folders) => (folders.length > 0 || mayBeEmpty ? (isUp = true) : fail("it is empty")),
        fail,
      )
      .finally(() => ([isRunning, mayBeEmpty] = [false, false]));
  };
  const infoHelp = "Always 1. The labels give this member's backup location and encryption key ID.";
  const info = gauge("quorate_backup_store_info", infoHelp, { labels: ["location", "key"] });
  registry.addSamples(info, () => [{ labels: [archive.location, archive.keyId], value: 1 }]);
  const up = gauge(
    "quorate_backup_store_up",
    "Whether this member found backups in its backup storage in the last minute.",
  );
  registry.addSamples(up, () => (isUp === undefined ? [] : [{ labels: [], value: Number(isUp) }]));
  probe();
  const cancel = every(clock, probeMs, probe);
  return () => {
    isStopped = true;
    cancel();
  };
}
