// Sets up a member's backup from its flags.
import { memberFlagPrefix } from "../../backup/flags/index.ts";
import {
  addBackupMetrics,
  type Archive,
  authVersionOf,
  type BackupOptions,
  BackupStatus,
  type LocalMember,
  openStore,
  type Policy,
  readPolicy,
  Recorder,
  type Settings,
} from "../../backup/index.ts";
import { abortable } from "../../client/wire/index.ts";
import { type Cancel, type Clock, every, type Log } from "../../io/host/index.ts";
import { type EtcdMember, hashAt, SnapshotPace } from "../member/index.ts";
import { gauge, type MetricsRegistry } from "../metrics/index.ts";
import { localWire, type Methods } from "./local-wire.ts";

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

const probeMs = 60_000;

/** Every member looks at the store now and then, so that a wrong setting shows before that member leads. */
function probeStore(
  archive: Archive,
  registry: MetricsRegistry,
  { clock, log }: { clock: Clock; log: Log },
): Cancel {
  let isUp: boolean | undefined;
  let [isRunning, isStopped, mayBeEmpty] = [false, false, true];
  const fail = (error: unknown): void => {
    if (isUp !== false && !isStopped)
      log.warn("backup store cannot be used", { location: archive.location, error });
    isUp = false;
  };
  const probe = (): void => {
    if (isRunning) return fail("it does not answer");
    isRunning = true;
    void archive.store
      .call("folders")
      // A folder that is not mounted looks empty. So does a new store, until the leader has written to it.
      .then(
        (folders) => (folders.length > 0 || mayBeEmpty ? (isUp = true) : fail("it is empty")),
        fail,
      )
      .finally(() => ([isRunning, mayBeEmpty] = [false, false]));
  };
  const infoHelp = "1 for this member's store and the id of its key.";
  const info = gauge("quorate_backup_store_info", infoHelp, { labels: ["location", "key"] });
  registry.addSamples(info, () => [{ labels: [archive.location, archive.keyId], value: 1 }]);
  const up = gauge(
    "quorate_backup_store_up",
    "Whether this member found backups in its store in the last minute.",
  );
  registry.addSamples(up, () => (isUp === undefined ? [] : [{ labels: [], value: Number(isUp) }]));
  probe();
  const cancel = every(clock, probeMs, probe);
  return () => {
    isStopped = true;
    cancel();
  };
}

// Runs a backup for as long as this member leads.
const leadershipPollMs = 100;
const callTimeoutMs = 10_000;
/** How long the last upload may delay a member's stop. */
const stopGraceMs = 4000;

interface LeaderBackupOptions extends Omit<BackupOptions, "connect" | "timeoutMs" | "writer"> {
  readonly member: EtcdMember;
  readonly methods: Methods;
  readonly policy: Policy;
}

export class LeaderBackup {
  readonly #options: LeaderBackupOptions;
  readonly #cancel: Cancel;
  #recorder: Recorder | undefined;
  #stopping: Promise<void> | undefined;

  constructor(options: LeaderBackupOptions) {
    this.#options = options;
    this.#cancel = every(options.host.clock, leadershipPollMs, () => this.#followLeadership());
  }

  /** Stores the last changes first. */
  async stop(): Promise<void> {
    this.#cancel();
    this.#stopRecorder();
    await this.#stopping;
  }

  #followLeadership(): void {
    if (!this.#options.member.loop.isLeader) this.#stopRecorder();
    else if (this.#stopping === undefined) this.#recorder ??= this.#startRecorder();
  }

  #startRecorder(): Recorder {
    const { member, methods, host, policy } = this.#options;
    const pace = new SnapshotPace(() => member.loop, host.clock);
    const pauseMs = (): number => pace.pauseMs();
    const options = {
      ...this.#options,
      connect: () => localWire(methods, host),
      timeoutMs: callTimeoutMs,
      writer: `member ${member.options.name}`,
      local: localMember(member, pauseMs),
      pauseMs,
    };
    return new Recorder(options, policy);
  }

  #stopRecorder(): void {
    this.#stopping ??= this.#recorder?.stop(stopGraceMs).then(() => (this.#stopping = undefined));
    this.#recorder = undefined;
  }
}

// What a backup inside a member reads directly, without an RPC.
/** The length of one step of a hash, in about µs. A put may wait for several steps. */
const stepBudget = { idle: 2000, besideWrites: 400 };
/** After this time a hash makes no more pauses, so that it ends before its revision is compacted. */
const pausingMsMax = 30_000;

/** `pauseMs` gives the pause after each step of a hash; it is 0 while nobody writes. */
export const localMember = (member: EtcdMember, pauseMs = (): number => 0): LocalMember => ({
  backend: () => member.backend.backend,
  revision: () => member.store.currentRevision,
  authVersion: () => authVersionOf(member.auth),
  copy: () =>
    new Promise((resolve, reject) => {
      member.backend.durable.snapshot((copy) =>
        copy instanceof Error ? reject(copy) : resolve(copy),
      );
    }),
  hash: (revision, signal) => abortable(pacedHash(member, revision, { signal, pauseMs }), signal),
});

function pacedHash(
  member: EtcdMember,
  revision: number,
  { signal, pauseMs }: { signal: AbortSignal; pauseMs: () => number },
): ReturnType<LocalMember["hash"]> {
  const { clock } = member;
  const pausesUntilMs = clock.nowMs() + pausingMsMax;
  return new Promise((resolve, reject) => {
    hashAt(member, revision, (hash) => (hash instanceof Error ? reject(hash) : resolve(hash)), {
      get ended() {
        return signal.aborted;
      },
      pace(step) {
        const ms = pauseMs();
        const next = (): void => step(ms === 0 ? stepBudget.idle : stepBudget.besideWrites);
        if (ms > 0 && clock.nowMs() < pausesUntilMs) clock.after(ms, next);
        else clock.later(next);
      },
    });
  });
}
