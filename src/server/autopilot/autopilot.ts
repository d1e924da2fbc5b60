// Drives the autopilot through one start of a member: while it has no data, and while it runs.
import { type Id64, id64FromHex, id64Hex, zeroId } from "../../base/index.ts";
import { type Cancel, DiskError, every } from "../../io/host/index.ts";
import { clusterIdOf, parseInitialCluster } from "../../io/initial-cluster/index.ts";
import type { AskPeer } from "../../io/rafthttp/index.ts";
import type { Booted, EtcdMember } from "../member/index.ts";
import { type Admission, decideEmpty } from "./admission.ts";
import type { Sender } from "./copies.ts";
import { CopyGuard } from "./copy-guard.ts";
import { forkGuard } from "./fork-guard.ts";
import { restoreOf } from "./lineage.ts";
import { Memory, randomId } from "./memory.ts";
import { forksToCopy, reportFor } from "./old-releases.ts";
import { type AutopilotOptions, timeouts } from "./options.ts";
import {
  encodeReport,
  type Founding,
  isListed,
  type Listed,
  listText,
  type Report,
} from "./report.ts";
import { currentSplit, isSplitOver, splitOf, type Standing, standingOf } from "./standing.ts";
import { Steering } from "./steering.ts";
import { isDispensable } from "./stopping.ts";
import { type Answers, byName, knownAddresses, reportsOf, Survey } from "./survey.ts";
import { type AutopilotStatus, type Objection, splitWaits, type Wait, WaitLog } from "./waits.ts";

interface Hooks {
  readonly ask: AskPeer;
  /** The member is no longer in its cluster. End it as a kill would, and start it again. */
  readonly restart: () => void;
  readonly fail: (error: Error) => void;
  readonly objection?: Objection | undefined;
}

export class Autopilot {
  /** Identifies this start, in its report and in its Raft requests. */
  readonly runId: Id64;
  readonly #options: AutopilotOptions;
  readonly #hooks: Hooks;
  readonly #list: readonly Listed[];
  readonly #memory: Memory;
  readonly #survey: Survey;
  readonly #copies: CopyGuard;
  readonly #waits: WaitLog;
  #isEmpty = false;
  #forces = false;
  #steering: Steering | undefined;
  #stopPolling: Cancel = () => {};
  #cancelReturn: Cancel = () => {};
  /** This member's own Raft has learned of its removal. */
  #isRefused = false;
  #removedSinceMs: number | undefined;
  #leaderlessSinceMs: number | undefined;
  /** Set while `awaitStanding` holds the member back. */
  #serve: (() => void) | undefined;
  #stopping: { readonly sinceMs: number; readonly done: () => void } | undefined;
  /** The member has decided to stop, so others must not count on its vote. */
  #isGone = false;
  #isExiting = false;

  constructor(options: AutopilotOptions, hooks: Hooks) {
    this.#options = options;
    this.#hooks = hooks;
    const listed = [...parseInitialCluster(options.initialCluster)];
    this.#list = listed.map(([name, peerUrls]) => ({ name, peerUrls })).toSorted(byName);
    this.#memory = new Memory(options);
    this.#survey = new Survey(options);
    this.#copies = new CopyGuard(options, this.#memory, this.#survey);
    this.runId = randomId(options);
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
    this.#options.log.warn("autopilot moved this member's files aside", { kept });
    return false;
  }

  /** Answers a peer. The arguments are its headers X-Server-From and X-PeerURLs. */
  answer(from: string, callerUrls: string): string {
    this.#survey.noteCaller(callerUrls);
    const askerId = /^[0-9a-f]{1,16}$/.test(from) ? id64FromHex(from) : zeroId;
    return encodeReport(reportFor(askerId, this.#report(askerId), reportsOf(this.#survey.answers)));
  }

  /** Notes the X-PeerURLs of a Raft request. It shows an empty member that a cluster knows its address. */
  noteCaller(callerUrls: string): void {
    if (this.#isEmpty) this.#survey.noteCaller(callerUrls);
  }

  /** Whether a Raft request, or a request to drain, may pass. Those of a possible copy may not. */
  admits(sender: Sender): boolean {
    return this.#copies.admits(sender);
  }

  /**
   * Calls `done` when the member may open its files. The admission is undefined if the member's log
   * names its cluster.
   */
  awaitAdmission(done: (admission: Admission | undefined) => void): void {
    const mayBeCopy = this.#memory.isCopy || this.#copies.hasNewAddress(this.#memory.membership);
    if (this.#isEmpty || !mayBeCopy) return this.#awaitCluster(done);
    this.#repeat(() => {
      this.#waits.update(this.#copies.waits());
      if (!this.#copies.mayRun) return;
      this.stop();
      this.#awaitCluster(done);
    });
  }

  #awaitCluster(done: (admission: Admission | undefined) => void): void {
    const { clock, forceNewCluster } = this.#options;
    const admit = (cluster: Founding, isFounder: boolean): void => {
      if (this.#isEmpty) this.#memory.setForceSpent(forceNewCluster);
      this.#isEmpty = false;
      this.stop();
      this.#waits.update([]);
      const { clusterId, members } = cluster;
      const local = members.find(({ id }) => id === this.#memory.id)!;
      const fields = { "cluster-id": id64Hex(clusterId), members: members.map(({ name }) => name) };
      this.#options.log.info(
        `autopilot is ${isFounder ? "bootstrapping" : "joining"} a cluster`,
        fields,
      );
      done({ clusterId, members, local, isFounder });
    };
    const { founding } = this.#memory;
    const resume = (): void => {
      this.#waits.update([]);
      if (founding === undefined) done(undefined);
      else admit(founding, true);
    };
    const resumeUnlessSplit = (): void => {
      if (this.#memory.split === undefined) resume();
      else this.#repeat(() => this.#stepSplit(clock.nowMs() - startMs, resume));
    };
    const startMs = clock.nowMs();
    if (!forceNewCluster) this.#memory.setForceSpent(false);
    if (this.#isEmpty && founding === undefined) {
      this.#repeat(() => this.#stepEmpty(clock.nowMs() - startMs, admit));
    } else if (!this.#isEmpty && forceNewCluster) {
      this.#repeat(() => this.#stepForced(clock.nowMs() - startMs, resumeUnlessSplit));
    } else resumeUnlessSplit();
  }

  /** Call it before the member starts. */
  run(member: EtcdMember, booted: Booted): void {
    const names = this.#list.map(({ name }) => name);
    const members = member.cluster.members();
    const memberNames = members.map(({ name }) => name);
    const membership = this.#memory.membership ?? {
      id: booted.id,
      clusterId: booted.clusterId,
      members,
    };
    const hasNewAddress = this.#copies.hasNewAddress(membership);
    this.#memory.checkForks(booted.id, booted.storage.lastIndex());
    this.#memory.start(names, memberNames, { hasNewAddress });
    const steering = new Steering(this.#options, member, {
      storage: booted.storage,
      forces: this.#forces,
      ask: this.#hooks.ask,
    });
    this.#steering = steering;
    member.peers?.checkSendersWith(forkGuard(member, this.#memory, this.#survey));
    member.duties.membership.vetWith((request) =>
      steering.objectionTo(request, this.#report(), this.#trusted()),
    );
    this.#repeat(() => this.#stepRunning(steering));
  }

  /**
   * Calls `serve` unless the peers' answers say that the cluster has gone on without this member. Old
   * members may elect a leader before they leave, and one write would then split the data.
   */
  awaitStanding(serve: () => void): void {
    const standing = this.#standing(this.#report(this.#steering!.id), this.#trusted());
    if (this.#copies.mayRun && standing.kind === "member") serve();
    else this.#serve = serve;
  }

  /** Call this before the member serves its first client. */
  ready(): void {
    const steering = this.#steering!;
    const memory = this.#memory;
    const memberCount = steering.view(zeroId).members.length;
    const isForked = memberCount === 1 && memory.wasForcedIfAlone;
    const forks = isForked ? [...memory.forks, steering.fork()] : memory.forks;
    if (isForked || memory.isForcing) memory.update({ forks, memberCount, isForcing: false });
    steering.isReady = true;
  }

  /** Calls `done` when the cluster can do without this member, or after --quorate-autopilot-stop-timeout. */
  awaitStop(done: () => void): void {
    const { clock, electionMs, stopTimeoutMs, name, log } = this.#options;
    this.#isExiting = true;
    if (stopTimeoutMs === 0) return done();
    const finish = (): void => {
      this.#isGone = true;
      this.stop();
      done();
    };
    // The first member is the one that comes back with a shorter list.
    if (name === this.#list[0]!.name) return finish();
    // Only the time before the stop counts. A shrink may have no leader while the first member restarts.
    const leaderlessMs = clock.nowMs() - (this.#leaderlessSinceMs ?? Infinity);
    if (leaderlessMs >= timeouts.leaderless * electionMs) return finish();
    log.info("autopilot is waiting until the cluster no longer needs this member");
    this.#stopping = { sinceMs: clock.nowMs(), done: finish };
  }

  /** This member has drained its clients for a removal. If that does not come, it starts again to serve. */
  expectRemoval(): void {
    const { clock, electionMs, log } = this.#options;
    log.info("autopilot is draining clients because this member is being removed");
    this.#cancelReturn();
    this.#cancelReturn = clock.after(timeouts.removal * electionMs, () => {
      if (this.#stopping !== undefined) return;
      log.warn("autopilot is restarting this member because it was not removed after all");
      this.#restart();
    });
  }

  /** Call this when Raft reports the member's removal. It goes on voting until a peer confirms that. */
  removed(): void {
    this.#isRefused = true;
  }

  /** Gives up this membership. The files are set aside at the next start. */
  leave(reason: string, { isRedundant = false } = {}): void {
    this.#options.log.warn(
      "autopilot is leaving the cluster; this member will restart without data",
      { reason },
    );
    this.#memory.leave({ isRedundant });
    this.#restart();
  }

  stop(): void {
    this.#stopPolling();
    this.#cancelReturn();
  }

  #report(askerId = zeroId): Report {
    const { name, peerUrls, token, voters, rejoins, movedFrom = [] } = this.#options;
    const { id, dropped, hasOldData, isForceSpent, founding, forks, split } = this.#memory;
    const isStopping = this.#stopping !== undefined;
    const { copies, isCopy, membership } = this.#memory;
    const ownId =
      this.#steering?.id ?? split?.own.members.find((one) => one.name === name)?.id ?? id;
    return {
      name,
      peerUrls,
      token,
      // A member that stops no longer asks for a place.
      list: this.#list.filter((one) => !isStopping || one.name !== name),
      dropped,
      voters,
      rejoins,
      isEmpty: this.#isEmpty,
      takesAddedId: true,
      id: isCopy ? zeroId : ownId,
      hasOldData,
      isForceSpent,
      founding,
      forks,
      restore: this.#memory.restore,
      knowsRestores: true,
      split,
      isStopping,
      isExiting: this.#isExiting,
      runId: this.runId,
      copies,
      copyOfId: isCopy ? membership?.id : undefined,
      movedFrom,
      cluster: this.#isGone ? undefined : this.#steering?.view(askerId),
    };
  }

  /** The responses of the peers, without those of copies. */
  #trusted(): Answers {
    return this.#copies.trusted(this.#report());
  }

  /** Each poll asks the addresses, and then decides on the answers that have come so far. */
  #repeat(step: () => void): void {
    const { clock, electionMs, log } = this.#options;
    const poll = (): void => {
      const self = this.#report();
      this.#copies.update(self);
      const known = [
        ...knownAddresses(self, this.#copies.trusted(self)),
        ...this.#copies.addresses,
      ];
      const includesOwn = this.#copies.pollsOwnAddress;
      this.#survey.poll(this.#hooks.ask, self, [...new Set(known)], { includesOwn });
      const attempt = (work: () => void): boolean => {
        try {
          work();
        } catch (error) {
          // A full disk must not stop a member that serves. The next poll writes again.
          if (!(error instanceof DiskError) || self.isEmpty) {
            this.#hooks.fail(error as Error);
            return false;
          }
          log.warn("autopilot failed to write its state file", { error });
        }
        return true;
      };
      if (attempt(() => this.#copies.save())) attempt(step);
    };
    this.#stopPolling = every(clock, timeouts.poll * electionMs, poll);
    poll();
  }

  #stepEmpty(listenedMs: number, admit: (cluster: Founding, isFounder: boolean) => void): void {
    const rules = this.#options;
    const step = decideEmpty({
      self: this.#report(),
      answers: this.#trusted(),
      rules,
      listenedMs,
      objection: this.#hooks.objection,
    });
    const found = (founding: Founding): void => {
      this.#memory.update({ founding });
      admit(founding, true);
    };
    switch (step.kind) {
      case "wait":
        return this.#wait([step.wait]);
      case "renew":
        return this.#memory.drawId();
      case "adopt":
        return this.#memory.takeId(step.id);
      case "join":
        this.#memory.update({ forks: step.forks, restore: step.restore });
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
   * Decides whether --force-new-cluster counts. A forgotten flag would fork the cluster at every
   * start.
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
      ? "the flag was also set at the previous start"
      : led && `the cluster of ${led.name} has a leader`;
    if (objection !== undefined) {
      this.#memory.setForceSpent(true);
      const advice = "remove the flag; it takes effect again only after a start without it";
      log.warn("autopilot is ignoring --force-new-cluster", { reason: objection, advice });
    } else if (listenedMs < timeouts.listen * electionMs) return;
    this.#forces = objection === undefined;
    if (this.#forces) this.#memory.update({ isForcing: true, split: undefined });
    this.stop();
    resume();
  }

  /** The member stays closed until the other side has gone. */
  #stepSplit(listenedMs: number, resume: () => void): void {
    const { electionMs, log } = this.#options;
    this.#memory.update({ split: currentSplit(this.#report(), this.#survey.answers) });
    this.#wait([]);
    if (listenedMs < timeouts.listen * electionMs) return;
    if (!isSplitOver(this.#report(), this.#survey.answers)) return;
    this.#memory.update({ split: undefined });
    log.info("autopilot is resuming because the other side of the split is gone");
    this.stop();
    resume();
  }

  #stepRunning(steering: Steering): void {
    const self = this.#report(steering.id);
    const answers = this.#copies.trusted(self);
    const { clusterId, leaderId, lastIndex, members } = self.cluster!;
    if (leaderId === zeroId) this.#leaderlessSinceMs ??= this.#options.clock.nowMs();
    else this.#leaderlessSinceMs = undefined;
    if (this.#stopping !== undefined && this.#mayStop(self, answers)) return this.#stopping.done();
    if (this.#copies.place === "copy") {
      this.#options.log.error("autopilot stopped this member, because it is a copy of another");
      return this.#restart();
    }
    if (!this.#copies.mayRun) return this.#wait([]);
    const reports = reportsOf(answers);
    const peers = reports.filter(({ cluster }) => cluster?.clusterId === clusterId);
    const isUnused = leaderId === zeroId && lastIndex <= (self.founding?.members.length ?? -1);
    if (isUnused && reports.some((one) => one.cluster?.isReady && !peers.includes(one)))
      return this.leave("the other members have bootstrapped a cluster without it", {
        isRedundant: true,
      });
    if (this.#endsMembership(self, answers)) return;
    const serve = this.#serve;
    this.#serve = undefined;
    if (serve !== undefined) this.awaitStanding(serve);
    // A forced start's removals are on the disk once it is ready. Nobody is added before this is stored.
    if (this.#forces && steering.isReady) this.#memory.setForceSpent(true);
    this.#wait(steering.step(self, answers));
    if (steering.isReady && self.founding !== undefined) this.#memory.served();
    if (steering.isReady) this.#memory.update({ memberCount: members.length });
    const restore = restoreOf(clusterId, peers);
    if (self.restore === undefined && restore !== undefined) this.#memory.update({ restore });
    for (const peer of peers) {
      if (listText(peer.list) === listText(this.#list)) this.#memory.inherit(peer.dropped);
      const forks = forksToCopy(self, peer);
      if (forks !== undefined) this.#memory.update({ forks });
    }
  }

  #standing(self: Report, answers: Answers): Standing {
    const { holdsNothingAfter } = this.#steering!;
    return standingOf({ self, answers, isRefused: this.#isRefused, holdsNothingAfter });
  }

  /** Ends this run if the member was removed, or must stop serving. Returns whether it did. */
  #endsMembership(self: Report, answers: Answers): boolean {
    const { clock, electionMs, log } = this.#options;
    const standing = this.#standing(self, answers);
    if (standing.kind !== "removed") this.#removedSinceMs = undefined;
    if (standing.kind === "member" || standing.kind === "superseded") return false;
    if (standing.kind === "split") {
      const split = splitOf(self, standing.other, answers);
      this.#memory.update({ split: standing.isReplaced ? { ...split, isReplaced: true } : split });
      log.error("autopilot stopped serving clients; this member's data is preserved");
      this.#restart();
      return true;
    }
    // A leader that crashes just after a removal may forget it, and need this member's vote once more.
    this.#removedSinceMs ??= clock.nowMs();
    if (clock.nowMs() - this.#removedSinceMs < electionMs) return false;
    // A member that stops keeps its files in place. It sets them aside if it is ever started again.
    if (this.#stopping === undefined)
      this.leave("it was removed", { isRedundant: standing.isProved });
    else this.#stopping.done();
    return true;
  }

  #mayStop(self: Report, answers: Answers): boolean {
    const { clock, electionMs, stopTimeoutMs, log } = this.#options;
    const waitedMs = clock.nowMs() - this.#stopping!.sinceMs;
    // Members that were told to stop at the same time hear of each other first.
    const hasListened = waitedMs >= timeouts.listen * electionMs;
    const context = {
      names: this.#list.map(({ name }) => name),
      isOverdue: waitedMs >= stopTimeoutMs / 4,
    };
    if (hasListened && isDispensable(self, answers, context)) return true;
    if (waitedMs < stopTimeoutMs) return false;
    log.warn("autopilot is stopping this member, although the cluster may still need its vote");
    return true;
  }

  #restart(): void {
    this.stop();
    this.#stopping?.done();
    this.#hooks.restart();
  }

  /** A split comes first, because other advice may not be safe while it lasts. */
  #wait(waits: readonly Wait[]): void {
    const splits = splitWaits([this.#report(), ...reportsOf(this.#trusted())]);
    this.#waits.update([...this.#copies.waits(), ...(splits.length > 0 ? splits : waits)]);
  }
}
