// Drives the autopilot through one start of a member: while it has no data, and while it runs.
import { type Id64, id64FromHex, id64Hex, zeroId } from "../../base/index.ts";
import { type Cancel, DiskError, every } from "../../io/host/index.ts";
import { clusterIdOf, parseInitialCluster } from "../../io/initial-cluster/index.ts";
import type { AskPeer } from "../../io/rafthttp/index.ts";
import type { Booted, EtcdMember } from "../member/index.ts";
import { type Admission, decideEmpty } from "./admission.ts";
import { Memory } from "./memory.ts";
import { type AutopilotOptions, timeouts } from "./options.ts";
import {
  encodeReport,
  type Founding,
  isListed,
  type Listed,
  listText,
  type Report,
} from "./report.ts";
import { Steering } from "./steering.ts";
import { bareUrl, byName, reportsOf, Survey } from "./survey.ts";
import { WaitLog } from "./wait-log.ts";
import type { Wait } from "./waits.ts";

export interface AutopilotStatus {
  readonly waits: readonly Wait[];
  /** The changes that this member has made since it started, by kind. */
  readonly changes: ReadonlyMap<string, number>;
}

interface Hooks {
  readonly ask: AskPeer;
  /** The member is no longer in its cluster. End it as a kill would, and start it again. */
  readonly restart: () => void;
  readonly fail: (error: Error) => void;
}

export class Autopilot {
  readonly #options: AutopilotOptions;
  readonly #hooks: Hooks;
  readonly #list: readonly Listed[];
  readonly #memory: Memory;
  readonly #survey: Survey;
  readonly #waits: WaitLog;
  #isEmpty = false;
  #forces = false;
  #steering: Steering | undefined;
  #stopPolling: Cancel = () => {};
  /** This member's own Raft has learned of its removal. */
  #isRemoved = false;
  #removedSinceMs: number | undefined;

  constructor(options: AutopilotOptions, hooks: Hooks) {
    this.#options = options;
    this.#hooks = hooks;
    const listed = [...parseInitialCluster(options.initialCluster)];
    this.#list = listed.map(([name, peerUrls]) => ({ name, peerUrls })).toSorted(byName);
    this.#memory = new Memory(options);
    this.#survey = new Survey(options);
    this.#waits = new WaitLog(options);
  }

  get status(): AutopilotStatus {
    return { waits: this.#waits.current, changes: this.#steering?.changes ?? new Map() };
  }

  /** Whether this start removes all other members. It is known when `awaitAdmission` is done. */
  get forces(): boolean {
    return this.#forces;
  }

  /**
   * Inspects the data directory, which the caller has created and locked. Returns false if it has set
   * the files of a removed member aside; the caller must then restart from the beginning.
   */
  open(): boolean {
    const found = this.#memory.open();
    this.#isEmpty = found === "empty";
    if (found !== "cleared") return true;
    const kept = `${this.#options.directory}/removed`;
    this.#options.log.warn("autopilot set the files of this member aside", { kept });
    return false;
  }

  /** Answers a peer. The arguments are its headers X-Server-From and X-PeerURLs. */
  answer(from: string, callerUrls: string): string {
    this.#survey.noteCaller(callerUrls);
    return encodeReport(this.#report(/^[0-9a-f]{1,16}$/.test(from) ? id64FromHex(from) : zeroId));
  }

  /** Notes the X-PeerURLs of a Raft request. It shows an empty member that a cluster knows its address. */
  noteCaller(callerUrls: string): void {
    if (this.#isEmpty) this.#survey.noteCaller(callerUrls);
  }

  /**
   * Calls `done` when the member may open its files. The admission is undefined if the member's log
   * names its cluster.
   */
  awaitAdmission(done: (admission: Admission | undefined) => void): void {
    const { clock, forceNewCluster } = this.#options;
    const admit = (cluster: Founding, isFounder: boolean): void => {
      if (this.#isEmpty) this.#memory.setForceSpent(forceNewCluster);
      this.#isEmpty = false;
      this.stop();
      this.#waits.update([]);
      const { clusterId, members } = cluster;
      const local = members.find(({ id }) => id === this.#memory.id)!;
      const fields = { "cluster-id": id64Hex(clusterId), members: members.map(({ name }) => name) };
      this.#options.log.info(`autopilot ${isFounder ? "founds" : "joins"} a cluster`, fields);
      done({ clusterId, members, local, isFounder });
    };
    const { founding } = this.#memory;
    const resume = (): void => (founding === undefined ? done(undefined) : admit(founding, true));
    const startMs = clock.nowMs();
    if (!forceNewCluster) this.#memory.setForceSpent(false);
    if (this.#isEmpty && founding === undefined) {
      this.#repeat(() => this.#stepEmpty(clock.nowMs() - startMs, admit));
    } else if (!this.#isEmpty && forceNewCluster) {
      this.#repeat(() => this.#stepForced(clock.nowMs() - startMs, resume));
    } else resume();
  }

  /** Call it before the member starts. */
  run(server: EtcdMember, booted: Booted): void {
    const names = this.#list.map(({ name }) => name);
    const memberNames = server.cluster.members().map(({ name }) => name);
    this.#memory.start(names, memberNames);
    const steering = new Steering(this.#options, server, booted);
    this.#steering = steering;
    this.#repeat(() => this.#stepRunning(steering));
  }

  /** Call this when the member begins to serve clients. */
  ready(): void {
    this.#steering!.isReady = true;
  }

  /** Call this when Raft reports the member's removal. It goes on voting until a peer confirms that. */
  removed(): void {
    this.#isRemoved = true;
  }

  /** Gives up this membership. The files are set aside at the next start. */
  leave(reason: string): void {
    this.stop();
    this.#options.log.warn("autopilot leaves the cluster; this member starts empty", { reason });
    this.#memory.leave();
    this.#hooks.restart();
  }

  stop(): void {
    this.#stopPolling();
  }

  #report(askerId = zeroId): Report {
    const { name, peerUrls, token, voters, rejoins } = this.#options;
    const { id, dropped, hasOldData, isForceSpent, founding } = this.#memory;
    return {
      name,
      peerUrls,
      token,
      list: this.#list,
      dropped,
      voters,
      rejoins,
      isEmpty: this.#isEmpty,
      id: this.#steering?.id ?? id,
      hasOldData,
      isForceSpent,
      founding,
      cluster: this.#steering?.view(askerId),
    };
  }

  /** Each poll asks the addresses, and then decides on the answers that have come so far. */
  #repeat(step: () => void): void {
    const { clock, electionMs, log } = this.#options;
    const poll = (): void => {
      const self = this.#report();
      this.#survey.poll(this.#hooks.ask, self, this.#addresses(self));
      try {
        step();
      } catch (error) {
        // A full disk must not stop a member that serves. The next poll writes again.
        if (!(error instanceof DiskError) || self.isEmpty) this.#hooks.fail(error as Error);
        else log.warn("autopilot could not write its file", { error });
      }
    };
    this.#stopPolling = every(clock, timeouts.poll * electionMs, poll);
    poll();
  }

  /** An empty member also asks everybody that others know of, because any of them may have data. */
  #addresses(self: Report): string[] {
    const heard = [...this.#survey.answers.values()].flatMap(({ report }) => report ?? []);
    const named = ({ list, cluster }: Report): Listed[] => [...list, ...(cluster?.members ?? [])];
    const isMember = ({ cluster }: Report): boolean =>
      cluster?.clusterId === self.cluster?.clusterId;
    const sources = self.isEmpty ? heard : heard.filter(isMember);
    const misplaced = [...this.#survey.answers].flatMap(([url, { report }]) =>
      report === undefined || report.peerUrls.includes(url) ? [] : [report],
    );
    const all = [self, ...sources].flatMap(named).concat(misplaced);
    return [...new Set(all.flatMap(({ peerUrls }) => peerUrls.map(bareUrl)))];
  }

  #stepEmpty(listenedMs: number, admit: (cluster: Founding, isFounder: boolean) => void): void {
    const rules = this.#options;
    const step = decideEmpty({
      self: this.#report(),
      answers: this.#survey.answers,
      rules,
      listenedMs,
    });
    const found = (founding: Founding): void => {
      this.#memory.found(founding);
      admit(founding, true);
    };
    switch (step.kind) {
      case "wait":
        return this.#waits.update([step.wait]);
      case "renew":
        return this.#memory.drawId();
      case "join":
        return admit(step.cluster, false);
      case "found":
        return found(step.cluster);
      case "propose": {
        const ids = step.members.map(({ id }) => id);
        return found({ clusterId: clusterIdOf(ids, rules.sha1), members: step.members });
      }
    }
  }

  /**
   * Decides whether --force-new-cluster counts. Members that it removes set their data aside, so a
   * forgotten flag would lose every write that this member has missed.
   */
  #stepForced(listenedMs: number, resume: () => void): void {
    const { name, electionMs, log } = this.#options;
    const led = reportsOf(this.#survey.answers).find(
      ({ list, cluster }) =>
        cluster !== undefined &&
        cluster.leaderId !== zeroId &&
        isListed([...list, ...cluster.members], name),
    );
    const objection = this.#memory.isForceSpent
      ? "the last start had it too"
      : led && `the cluster of ${led.name} has a leader`;
    if (objection !== undefined) {
      this.#memory.setForceSpent(true);
      const advice = "take the flag away; it counts again after a start without it";
      log.warn("autopilot ignores --force-new-cluster", { reason: objection, advice });
    } else if (listenedMs < timeouts.listen * electionMs) return;
    this.#forces = objection === undefined;
    this.stop();
    resume();
  }

  #stepRunning(steering: Steering): void {
    // The removals are on the disk once the member is ready. Nobody is added before this is stored.
    if (this.#forces && steering.isReady) this.#memory.setForceSpent(true);
    const self = this.#report();
    const { answers } = this.#survey;
    const reports = reportsOf(answers);
    const peers = reports.filter(({ cluster }) => cluster?.clusterId === self.cluster!.clusterId);
    if (this.#isRemovalConfirmed(self.id, peers)) return this.leave("it was removed");
    const { leaderId, lastIndex } = self.cluster!;
    const hasNoEntry = leaderId === zeroId && lastIndex <= (self.founding?.members.length ?? -1);
    const isOvertaken = reports.some((one) => one.cluster?.isReady && !peers.includes(one));
    if (hasNoEntry && isOvertaken)
      return this.leave("the others have founded a cluster without it");
    this.#waits.update(steering.step(self, answers));
    if (steering.isReady && self.founding !== undefined) this.#memory.served();
    for (const { list, dropped } of peers) {
      if (listText(list) === listText(this.#list)) this.#memory.inherit(dropped);
    }
  }

  /**
   * A leader that crashes just after a removal may forget it, and need this member's vote once more. So
   * the member stays until a peer has known of the removal for an election timeout.
   */
  #isRemovalConfirmed(id: Id64, peers: readonly Report[]): boolean {
    const { clock, electionMs } = this.#options;
    const hasPlainPeer = [...this.#survey.answers.values()].some(({ kind }) => kind === "plain");
    const isRemoved =
      peers.some(({ cluster }) => cluster!.removedId === id && cluster!.leaderId !== zeroId) ||
      (this.#isRemoved && hasPlainPeer);
    this.#removedSinceMs = isRemoved ? (this.#removedSinceMs ?? clock.nowMs()) : undefined;
    return isRemoved && clock.nowMs() - this.#removedSinceMs! >= electionMs;
  }
}
