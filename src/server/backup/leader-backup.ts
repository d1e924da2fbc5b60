// Runs a backup for as long as this member leads.
import {
  authVersionOf,
  type BackupOptions,
  type LocalMember,
  type Policy,
  Recorder,
} from "../../backup/index.ts";
import { abortable } from "../../client/wire/index.ts";
import { type Cancel, every } from "../../io/host/index.ts";
import { type EtcdMember, hashAt, SnapshotPace } from "../member/index.ts";
import { localWire, type Methods } from "./local-wire.ts";

const leadershipPollMs = 100;
const callTimeoutMs = 10_000;
/** How long the last upload may delay a member's stop. */
const stopGraceMs = 4000;

export interface LeaderBackupOptions extends Omit<
  BackupOptions,
  "connect" | "timeoutMs" | "writer"
> {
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
