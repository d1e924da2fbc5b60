// Sets up a member's backup from its flags.
import { memberFlagPrefix } from "../../backup/flags/index.ts";
import {
  addBackupMetrics,
  BackupStatus,
  openStore,
  readPolicy,
  type Settings,
} from "../../backup/index.ts";
import type { Cancel, Log } from "../../io/host/index.ts";
import type { EtcdMember } from "../member/index.ts";
import type { MetricsRegistry } from "../metrics/index.ts";
import { LeaderBackup } from "./leader-backup.ts";
import type { Methods } from "./local-wire.ts";
import { probeStore } from "./store-probe.ts";

export interface MemberBackup {
  start(member: EtcdMember, methods: Methods, registry: MetricsRegistry): void;
  /** Stores the last changes, and closes. */
  stop(): Promise<void>;
  /** Ends the connections to the store. */
  close(): void;
}

/** Throws when a flag is wrong. A store that cannot be reached does not stop the member. */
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
