// What operators do with members. Calls with an `endpoint` ask that member, the others any.
import { AlarmAction, AlarmType, DowngradeAction } from "../../core/proto/codecs/index.ts";
import type { CallOptions, Session } from "../session.ts";
import { methods } from "../wire/index.ts";

export type Alarm = "NOSPACE" | "CORRUPT";

export interface RaisedAlarm {
  readonly memberId: bigint;
  readonly alarm: Alarm;
}

export interface MemberStatus {
  readonly memberId: bigint;
  readonly version: string;
  readonly storageVersion: string;
  readonly revision: number;
  readonly databaseBytes: number;
  readonly databaseBytesInUse: number;
  readonly databaseBytesMax: number;
  /** 0n while there is none. */
  readonly leaderId: bigint;
  readonly isLearner: boolean;
  readonly raftTerm: number;
  readonly raftIndex: number;
  readonly raftAppliedIndex: number;
  readonly errors: readonly string[];
}

export interface AtMember extends CallOptions {
  readonly endpoint?: string | undefined;
}

const alarmTypes: Readonly<Record<Alarm, number>> = {
  NOSPACE: AlarmType.NOSPACE,
  CORRUPT: AlarmType.CORRUPT,
};

const downgradeActions = {
  validate: DowngradeAction.VALIDATE,
  enable: DowngradeAction.ENABLE,
  cancel: DowngradeAction.CANCEL,
} as const;

export class Maintenance {
  readonly #session: Session;

  constructor(session: Session) {
    this.#session = session;
  }

  async status(options?: AtMember): Promise<MemberStatus> {
    const status = await this.#session.call(methods.status, {}, options);
    return {
      memberId: status.header?.memberId ?? 0n,
      version: status.version,
      storageVersion: status.storageVersion,
      revision: status.header?.revision ?? 0,
      databaseBytes: status.dbSize,
      databaseBytesInUse: status.dbSizeInUse,
      databaseBytesMax: status.dbSizeQuota,
      leaderId: status.leader,
      isLearner: status.isLearner,
      raftTerm: status.raftTerm,
      raftIndex: status.raftIndex,
      raftAppliedIndex: status.raftAppliedIndex,
      errors: status.errors,
    };
  }

  async alarms(options?: CallOptions): Promise<RaisedAlarm[]> {
    const request = { action: AlarmAction.GET, alarm: AlarmType.NONE };
    const { alarms } = await this.#session.call(methods.alarm, request, options);
    return alarms.map(({ memberID, alarm }) => ({
      memberId: memberID,
      alarm: alarm === AlarmType.NOSPACE ? "NOSPACE" : "CORRUPT",
    }));
  }

  async disarm({ memberId, alarm }: RaisedAlarm, options?: CallOptions): Promise<void> {
    const request = {
      action: AlarmAction.DEACTIVATE,
      memberID: memberId,
      alarm: alarmTypes[alarm],
    };
    await this.#session.call(methods.alarm, request, options);
  }

  /** Returns the space of deleted keys to the disk. The member may block meanwhile. */
  async defragment(options: AtMember = {}): Promise<void> {
    await this.#session.call(methods.defragment, {}, { timeoutMs: Infinity, ...options });
  }

  /** A hash that is equal on members with equal data at this revision. 0 means the newest. */
  async hash(revision = 0, options?: AtMember): Promise<{ hash: number; revision: number }> {
    const answer = await this.#session.call(methods.hashKV, { revision }, options);
    return { hash: answer.hash, revision: answer.hashRevision };
  }

  /** Like `hash`, with the compacted revision. Hashes are comparable only where that is equal too. */
  async hashKv(
    revision = 0,
    options?: AtMember,
  ): Promise<{ hash: number; revision: number; compactRevision: number }> {
    const answer = await this.#session.call(methods.hashKV, { revision }, options);
    return {
      hash: answer.hash,
      revision: answer.hashRevision,
      compactRevision: answer.compactRevision,
    };
  }

  /**
   * The database as `etcdctl snapshot save` writes it to a file, piece by piece:
   * `pipeline(etcd.maintenance.snapshot(), createWriteStream("backup.db"))`.
   */
  async *snapshot(options: AtMember = {}): AsyncGenerator<Uint8Array, void, undefined> {
    const { signal, endpoint, timeoutMs } = options;
    const stream = this.#session.wire.stream(methods.snapshot, { signal, endpoint, timeoutMs });
    stream.send({});
    for await (const { blob } of stream) yield blob;
  }

  async moveLeader(to: bigint, options?: AtMember): Promise<void> {
    await this.#session.call(methods.moveLeader, { targetID: to }, options);
  }

  /** Gives the version that the cluster has, or goes to. */
  async downgrade(
    action: keyof typeof downgradeActions,
    version: string,
    options?: CallOptions,
  ): Promise<string> {
    const request = { action: downgradeActions[action], version };
    return (await this.#session.call(methods.downgrade, request, options)).version;
  }
}
