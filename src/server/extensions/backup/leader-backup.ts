// Runs a backup for as long as this member leads.
import { type BackupOptions, type Policy, Recorder } from "../../../backup/index.ts";
import { type Cancel, every } from "../../../io/host/index.ts";
import { type EtcdMember, SnapshotPace } from "../../member/index.ts";
import { localWire, type Methods } from "./local-wire.ts";
import { localMember } from "./local-member.ts";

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
