// Repairs a member whose files are damaged, by replacing them with its peers' data.
//
// Simply starting with empty files would be unsafe: the member would forget the votes that it has
// cast and the entries that it has acknowledged. A repair therefore has these stages, which are
// recorded in a file so that it continues after a crash:
//
// 1. found: the member learns from its peers the last term in which it can have voted or
//    acknowledged anything, the "forgotten term". It then has them elect a leader in a later term
//    (inquiry.ts).
// 2. clearing: the files are moved aside, and an empty log is created (set-aside.ts).
// 3. refilling: the member runs as a follower, but neither votes nor serves clients until it has
//    applied an entry from after the forgotten term.
// 4. disarming: if the repair was for a CORRUPT alarm, the member clears it once all hashes agree.
//
// A repair needs the member's ID and its peers' addresses when nothing else is readable, so a
// healthy member keeps them in a separate file, the "roster". Each start of the member has its own
// Healer.
import { assert } from "../../../base/index.ts";
import { AlarmType } from "../../../core/proto/index.ts";
import { LostEntriesError } from "../../../core/raft/index.ts";
import { existsOn, type Synced } from "../../../io/host/index.ts";
import type { AskPeer } from "../../../io/rafthttp/index.ts";
import { readIdentity, walExists } from "../../../io/wal/index.ts";
import {
  type Booted,
  type DamagedPart,
  DamageError,
  type EtcdMember,
  type JoinedCluster,
} from "../../member/index.ts";
import { AlarmCheck } from "./alarm-check.ts";
import { damagedPart } from "./diagnosis.ts";
import { FoundingMonitor } from "./founding-monitor.ts";
import { LogEnd, type OpenedDatabase } from "./log-end.ts";
import type { HealingOptions, RepairLink } from "./ports.ts";
import {
  canBeRepaired,
  RecordFile,
  type Repair,
  type RepairHistory,
  type Roster,
  unlessDiskRefuses,
} from "./records.ts";
import { damageText, logRepaired, logUnrepaired } from "./reports.ts";
import { databasePath, hasOldFiles, hasSpaceToKeep, keptPaths } from "./set-aside.ts";
import { prepareRefill } from "./preparation.ts";

interface Hooks {
  readonly ask: AskPeer | undefined;
  /** Clients may be served. */
  readonly ready: () => void;
  readonly fail: (error: Error) => void;
}

export interface RepairStatus {
  /** Undefined while no repair is under way. */
  readonly stage: Repair["stage"] | undefined;
  /** Finished repairs of this data directory. */
  readonly count: number;
  /** When the last one finished; 0 for never. */
  readonly lastWallMs: number;
  readonly hasDamagedFiles: boolean;
}

export class Healer {
  readonly #options: HealingOptions;
  readonly #rosterFile: RecordFile<Roster>;
  readonly #repairFile: RecordFile<Repair>;
  readonly #historyFile: RecordFile<RepairHistory>;
  readonly #logEnd: LogEnd;
  #history: RepairHistory | undefined;
  #founding: FoundingMonitor | undefined;
  #roster: Roster | undefined;
  /**
   * The cluster replaces a member's object when it changes, so comparing identities shows whether
   * to rewrite the roster.
   */
  #writtenMembers: Roster["members"] = [];
  #repair: Repair | undefined;
  #alarm: AlarmCheck | undefined;

  /** `found` is the result of `diagnose` from the previous start in this process. */
  constructor(options: HealingOptions, found?: Repair) {
    const { disk, walDirectory } = options;
    this.#options = options;
    this.#rosterFile = new RecordFile(options, "roster");
    this.#repairFile = new RecordFile(options, "repair");
    this.#historyFile = new RecordFile(options, "repairs");
    this.#logEnd = new LogEnd(options);
    this.#history = this.#historyFile.readIfPermitted();
    this.#roster = this.#rosterFile.readIfPermitted();
    if (found === undefined) this.#dropForeignFiles();
    this.#repair = found ?? this.#storedRepair();
    this.#roster = this.#repair?.roster ?? this.#roster;
    if (this.#roster === undefined || this.#repair !== undefined) return;
    // If an operator has removed etcd's files and overlooked ours, this is a new member.
    if (!walExists(disk, walDirectory) && !existsOn(disk, databasePath(options))) this.#forget();
  }

  /** The member's keys may be wrong, so it must not show them to clients. */
  get isDoubtful(): boolean {
    return this.#alarm?.isDoubtful === true && this.#canRepair;
  }

  /** The member serves no clients until a repair has finished. */
  get isRepairing(): boolean {
    return this.#repair !== undefined && this.#repair.stage !== "disarming";
  }

  get status(): RepairStatus {
    const { count = 0, lastWallMs = 0 } = this.#history ?? {};
    const hasDamagedFiles = keptPaths(this.#options).length > 0;
    return { stage: this.#repair?.stage, count, lastWallMs, hasDamagedFiles };
  }

  get #isRefilling(): boolean {
    return this.#repair?.stage === "refilling";
  }

  get #isEnabled(): boolean {
    return this.#options.isEnabled && !this.#options.forceNewCluster;
  }

  get #canRepair(): boolean {
    return this.#isEnabled && this.#roster !== undefined && canBeRepaired(this.#roster);
  }

  /**
   * Runs the stages before the refill, if a repair needs them. The member's files may be opened
   * after `done`.
   */
  prepare(linkOf: (roster: Roster) => RepairLink, done: Synced): void {
    const repair = this.#repair;
    if (repair?.stage !== "found" && repair?.stage !== "clearing") return done(undefined);
    const save = (next: Repair): void => this.#save(next);
    prepareRefill({ options: this.#options, linkOf, save, done }, repair);
  }

  /** Throws when a member that has run has no log. Otherwise it would start as a new member and vote. */
  checkLogExists(): void {
    const { disk, walDirectory } = this.#options;
    if (!this.#canRepair && !this.#isRefilling) return;
    if (walExists(disk, walDirectory)) return;
    throw new DamageError("log", `the log in ${walDirectory} is missing`);
  }

  /**
   * Call this for a joining member that the cluster knows to have run before. Throws a DamageError,
   * which starts a repair, if the peers can repair it.
   */
  checkNewcomer({ local: { id }, clusterId, remotes: members }: JoinedCluster): void {
    const roster = { id, clusterId, members };
    if (!this.#isEnabled || !canBeRepaired(roster)) return;
    this.#roster = roster;
    throw new DamageError("log", "the data directory is empty, but this member has run before");
  }

  /**
   * Throws if the log ends too early. For a member that is being refilled, it also supplies the
   * peers.
   */
  checkBooted(booted: Booted, database: OpenedDatabase): Booted {
    const { id, clusterId } = booted;
    if (
      this.#roster !== undefined &&
      (this.#roster.id !== id || this.#roster.clusterId !== clusterId)
    ) {
      // An operator has put another member's files here.
      this.#forget();
      this.#endRepair();
    }
    const damage = this.#roster && this.#logEnd.inspect(booted, database);
    if (damage !== undefined && this.#canRepair) throw damage;
    if (!this.#isRefilling) return booted;
    const {
      roster: { members },
      forgottenTerm,
    } = this.#repair!;
    if ((booted.storage.initialState().hardState?.term ?? 0) <= forgottenTerm) {
      throw new Error(
        `${this.#repairFile.path} records an unfinished repair, but the log is older than that repair. ` +
          "If you have restored a complete copy of this member's data, delete that file",
      );
    }
    return { ...booted, members, remotes: members };
  }

  /**
   * Call this if the database is empty and the log has entries from an older etcd. Replaying them
   * by our rules may give other data than the peers have, so this throws a DamageError if the peers
   * can repair the member, and otherwise warns.
   */
  checkRebuildFromOldLog(): void {
    if (this.#isRefilling) return;
    const damage = "the database is empty, and the log has entries written by an older etcd";
    if (this.#canRepair) throw new DamageError("database", damage);
    this.#options.log.warn(`${damage}; rebuilding the database using the rules of etcd 3.7`);
  }

  /** Fails if the peers have bootstrapped a new cluster. Call it before `start`. */
  checkFounding(member: EtcdMember, ask: AskPeer, done: Synced): void {
    if (!this.#isEnabled) return done(undefined);
    this.#founding = new FoundingMonitor(member, ask);
    this.#founding.checkBeforeStart(done);
  }

  /**
   * Starts the member. One that is being refilled does not vote or become ready until it has caught
   * up.
   */
  start(member: EtcdMember, booted: Booted, hooks: Hooks): void {
    member.onDatabaseAhead((index) => this.#logEnd.excuse(index));
    const serve = (): void => {
      this.#watch(member, hooks);
      hooks.ready();
    };
    const schedulePublish = (publish: () => void): void =>
      this.#founding === undefined ? publish() : this.#founding.start(publish, hooks.fail);
    if (!this.#isRefilling) {
      assert(!this.isRepairing, "a damaged member starts only on the empty files of its repair");
      return member.start(serve, schedulePublish);
    }
    const { forgottenTerm } = this.#repair!;
    const term = booted.storage.initialState().hardState?.term ?? 0;
    assert(
      term > forgottenTerm,
      "the log of a refill begins above every forgotten term",
      term,
      forgottenTerm,
    );
    member.raft.abstains = true;
    member.start(() => {
      const cancel = repeat(member, hooks, () => {
        if ((booted.storage.term(member.loop.appliedIndex) ?? 0) <= forgottenTerm) return;
        // The member has caught up. Commit first, so that a restart finds the current members and
        // not those of an old entry. Another snapshot may replace the database before the commit
        // ends, so this is tried again at each heartbeat.
        member.backend.durable.commit((error) => {
          if (error !== undefined || member.loop.isStopped || !this.#isRefilling) return;
          cancel();
          orFail(hooks, () => {
            this.#refilled(member);
            serve();
          });
        });
      });
    }, schedulePublish);
  }

  /** Returns the repair that an error needs, or undefined if the member must exit instead. */
  diagnose(error: unknown): Repair | undefined {
    const part = damagedPart(error);
    if (part === undefined) return undefined;
    const damage = damageText(error);
    if (!this.#canRepair) {
      logUnrepaired(this.#options, { part, damage }, this.#roster);
      return undefined;
    }
    const repair = { ...this.#found(part, damage), isRepeated: this.#isRefilling };
    // Record this repair now. The next start would find any other damage again, but lost entries
    // show only under the current leader.
    if (error instanceof LostEntriesError) unlessDiskRefuses(() => this.#save(repair));
    return repair;
  }

  #found(part: DamagedPart, damage: string): Repair {
    const foundWallMs = this.#options.clock.wallMs();
    const roster = this.#roster!;
    return {
      stage: "found",
      part,
      damage,
      foundWallMs,
      roster,
      forgottenTerm: 0,
      isRepeated: true,
    };
  }

  /**
   * Removes the roster and the repair record if the log belongs to a different member, because an
   * operator has replaced the files. A repair must not use the previous member's ID.
   */
  #dropForeignFiles(): void {
    const { disk, walDirectory: directory } = this.#options;
    const repair = this.#repairFile.read();
    const owner = (repair ?? this.#roster) && readIdentity({ disk, directory });
    if (owner === undefined) return;
    const isForeign = (roster: Roster | undefined): boolean =>
      roster !== undefined && (roster.id !== owner.id || roster.clusterId !== owner.clusterId);
    if (isForeign(repair?.roster)) this.#endRepair();
    if (isForeign(this.#roster)) this.#forget();
  }

  #storedRepair(): Repair | undefined {
    const file = this.#repairFile;
    if (!file.exists) return undefined;
    const repair = file.read();
    if (repair === undefined) {
      const damage = `${file.path}, the record of an unfinished repair, is damaged`;
      if (this.#canRepair) return this.#found("log", damage);
      throw new Error(
        `${damage}: start on an empty directory with --initial-cluster-state=existing`,
      );
    }
    // The log is moved aside first. If it is still there, it may have been put back or have kept
    // running, so the repair starts over.
    if (this.#isEnabled && repair.stage === "clearing" && hasOldFiles(this.#options)) {
      return { ...repair, stage: "found" };
    }
    if (this.#isEnabled) return repair;
    if (repair.stage === "disarming" || (repair.stage === "found" && !repair.isRepeated)) {
      file.remove();
      return undefined;
    }
    if (!this.#options.forceNewCluster) return repair;
    throw new Error(
      "--force-new-cluster would lose data: this member is being repaired and is incomplete. " +
        "Use a healthy member or a backup",
    );
  }

  #save(repair: Repair): void {
    this.#repairFile.write(repair);
    this.#repair = repair;
    this.#roster = repair.roster;
  }

  #forget(): void {
    this.#roster = undefined;
    this.#rosterFile.remove();
    this.#history = undefined;
    this.#historyFile.remove();
  }

  #endRepair(): void {
    this.#repairFile.remove();
    this.#repair = undefined;
  }

  #refilled(member: EtcdMember): void {
    const repair = this.#repair!;
    this.#count(repair);
    if (repair.part === "content") this.#save({ ...repair, stage: "disarming" });
    else this.#endRepair();
    member.raft.abstains = false;
    logRepaired(this.#options, repair, member.store.currentRevision);
  }

  #count({ foundWallMs }: Repair): void {
    if (this.#history?.foundWallMs === foundWallMs) return;
    const count = (this.#history?.count ?? 0) + 1;
    const history = { count, foundWallMs, lastWallMs: this.#options.clock.wallMs() };
    this.#history = history;
    unlessDiskRefuses(() => this.#historyFile.write(history));
  }

  #watch(member: EtcdMember, hooks: Hooks): void {
    assert(!this.isRepairing, "a member serves only after its refill");
    const mayDisarm = (): boolean => this.#repair?.stage === "disarming";
    const canKeepFiles = (): boolean => hasSpaceToKeep(this.#options, databasePath(this.#options));
    const roster = (): Roster => this.#roster!;
    const alarm = new AlarmCheck({ ...hooks, member, mayDisarm, canKeepFiles, roster });
    this.#alarm = alarm;
    this.#keepRoster(member);
    repeat(member, hooks, () => {
      this.#keepRoster(member);
      this.#logEnd.logged(member.loop.appliedIndex);
      if (this.#canRepair) alarm.tick();
      if (mayDisarm() && !member.alarms.isRaised(AlarmType.CORRUPT)) this.#endRepair();
    });
  }

  /** A member that has always been alone needs no roster. */
  #keepRoster({ memberId: id, clusterId, cluster }: EtcdMember): void {
    const [members, written] = [cluster.members(), this.#writtenMembers];
    if (this.#roster === undefined && members.length < 2) return;
    if (members.length === written.length && members.every((one, at) => one === written[at]))
      return;
    const roster = { id, clusterId, members };
    this.#roster = roster;
    unlessDiskRefuses(() => {
      this.#rosterFile.write(roster);
      this.#writtenMembers = members;
    });
  }
}

/** Calls `callback` at each heartbeat until the member stops. */
function repeat(member: EtcdMember, hooks: Hooks, callback: () => void): () => void {
  return member.loop.ticker.every(member.options.heartbeatMs, () => orFail(hooks, callback));
}

function orFail({ fail }: Hooks, run: () => void): void {
  try {
    run();
  } catch (error) {
    fail(error as Error);
  }
}
