// Connects core/apply to a member: the state that entries change, and the member's reactions to them.
import { id64Hex } from "../../base/index.ts";
import type { ClusterRecords, Machine } from "../../core/apply/index.ts";
import type { Store } from "../../core/mvcc/index.ts";
import type { WatchHub } from "../../core/mvcc/watch/index.ts";
import { type AlarmMember, AlarmType } from "../../core/proto/index.ts";
import type { Log } from "../../io/host/index.ts";
import type { AuthorRecord } from "../extensions/authors/index.ts";
import type { MissedEntries } from "./catch-up/missed-entries.ts";
import { catchUpSizesOf } from "./catch-up/sizes.ts";
import { clusterVersionChanged } from "./cluster/cluster-version.ts";
import { logMemberChange } from "./cluster/membership-log.ts";
import type { MemberState } from "./member-state.ts";
import type { CompactionRunner } from "./upkeep/compaction.ts";

interface Owner extends MemberState {
  readonly hub: WatchHub;
  readonly compactions: CompactionRunner;
  readonly authors: AuthorRecord | undefined;
  readonly missed: MissedEntries;
}

interface Hooks {
  /** An entry has removed this member from the cluster. */
  readonly removed: () => void;
  readonly forceSnapshot: () => void;
}

export class MemberMachine implements Machine {
  readonly lessor: Machine["lessor"];
  readonly cluster: Machine["cluster"];
  readonly alarms: Machine["alarms"];
  readonly auth: Machine["auth"];
  readonly authored: Machine["authored"];
  readonly discardsV2Data: boolean | undefined;
  readonly stepKeys: number | undefined;
  readonly effects: Machine["effects"];
  readonly #member: Owner;

  constructor(member: Owner, hooks: Hooks) {
    this.#member = member;
    this.lessor = member.lessor;
    this.cluster = member.cluster;
    this.alarms = member.alarms;
    this.auth = member.auth;
    this.authored = member.authors?.add.bind(member.authors);
    this.discardsV2Data = member.options.discardsV2Data;
    this.stepKeys = member.options.applyStepKeys;
    this.effects = effectsOn(member, hooks);
  }

  get store(): Store {
    return this.#member.store;
  }

  get records(): ClusterRecords {
    return this.#member.database.records;
  }

  isOverQuota(bytes: number): boolean {
    return this.#member.isOverQuota(bytes);
  }

  isLongPast(index: number): boolean {
    const { missed, options } = this.#member;
    const entriesMax = Math.max(options.snapshotCatchUpEntries, catchUpSizesOf(options).entriesMin);
    return missed.distanceOf(index) > entriesMax;
  }

  beforeCompaction(revision: number): void {
    this.#member.hub.deferred.keepHistory(this.store, revision);
  }

  nowMs(): number {
    return this.#member.clock.nowMs();
  }
}

function effectsOn(member: Owner, hooks: Hooks): Machine["effects"] {
  const { options, log, clusterId, memberId, hub } = member;
  return {
    published: (revision, events) => hub.publish(revision, events),
    publishedLarge: (revision, range) => hub.publishLarge(revision, range),
    applied: (index, term) => {
      const { database } = member;
      database.appliedIndex = index;
      database.appliedTerm = term;
    },
    alarmChanged: (alarm, raised) => logAlarm(log, alarm, raised),
    memberChanged: (id, changed, isNew, previous) => {
      logMemberChange(member, id, changed, { isNew, previous });
      member.peers?.memberChanged(id, changed, isNew);
      if (changed === undefined && id === memberId) hooks.removed();
    },
    clusterVersionChanged: (version, previous) => {
      const state = { options, log, clusterId, memberId, records: member.database.records };
      if (clusterVersionChanged(state, version, previous)) hooks.forceSnapshot();
    },
    compactionAccepted: () => {
      member.database.checkpoints.compactionAccepted();
      member.compactions.run();
    },
    legacyDropped: (request) => log.info("dropping legacy v2 WAL request", { request }),
  };
}

function logAlarm(log: Log, { alarm, memberID }: AlarmMember, raised: boolean): void {
  const fields = {
    alarm: alarm === AlarmType.NOSPACE ? "NOSPACE" : "CORRUPT",
    from: id64Hex(memberID),
  };
  if (raised) log.warn("alarm raised", fields);
  else log.warn("alarm disarmed", fields);
}
