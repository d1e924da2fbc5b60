// Drives the autopilot through one start of a member. It polls the peers, reports to them, and acts
// on their reports while the member runs. The steps before that are in startup.ts.
import { type Id64, zeroId } from "../../../base/index.ts";
import { type Cancel, DiskError, every } from "../../../io/host/index.ts";
import { parseInitialCluster } from "../../../io/initial-cluster/index.ts";
import { type AskPeer, memberIdOf } from "../../../io/rafthttp/index.ts";
import type { Booted, EtcdMember } from "../../member/index.ts";
import type { Admission } from "./admission.ts";
import type { Sender } from "./copies.ts";
import { CopyGuard } from "./copy-guard.ts";
import { forkGuard } from "./fork-guard.ts";
import { forksToCopy, lastSharedIndex } from "./forks.ts";
import { restoreOf } from "./lineage.ts";
import { Memory, randomId } from "./memory.ts";
import { type AutopilotOptions, timeouts } from "./options.ts";
import { encodeReport, type Listed, listText, type Report } from "./report.ts";
import { type RequestHead, senderOf } from "./sender.ts";
import { splitOf, type Standing, standingOf } from "./standing.ts";
import { Startup } from "./startup.ts";
import { Steering } from "./steering.ts";
import { isDispensable } from "./stopping.ts";
import { type Answers, byName, knownAddresses, reportsOf, Survey } from "./survey.ts";
import { type AutopilotStatus, type Objection, splitWaits, type Wait, WaitLog } from "./waits.ts";

interface Hooks {
  readonly ask: AskPeer;
  /**
   * Called when the member is no longer in its cluster. It must stop the member abruptly, as a kill
   * would, and start it again.
   */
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
  readonly #startup: Startup;
  #steering: Steering | undefined;
  #stopPolling: Cancel = () => {};
  #cancelReturn: Cancel = () => {};
  /** True once this member's own Raft has learned that it was removed. */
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
    this.#startup = new Startup(options, {
      memory: this.#memory,
      survey: this.#survey,
      waits: this.#waits,
      objection: hooks.objection,
      poller: {
        repeat: (step) => this.#repeat(step),
        stop: () => this.stop(),
        report: () => this.#report(),
        trusted: () => this.#trusted(),
        wait: (waits) => this.#wait(waits),
      },
    });
  }

  get status(): AutopilotStatus {
    return { waits: this.#waits.current, changes: this.#steering?.changes ?? new Map() };
  }

  /** Whether this start removes all other members. It is known when `awaitAdmission` is done. */
  get forces(): boolean {
    return this.#startup.forces;
  }

  /**
   * Inspects the data directory, which the caller has created and locked. Returns false if it has set
   * the files of a removed member aside; the caller must then restart from the beginning.
   */
  open(): boolean {
    const found = this.#memory.open();
    this.#startup.isEmpty = found === "empty";
    if (found !== "cleared") return true;
    const kept = `${this.#options.directory}/removed`;
    this.#options.log.warn("autopilot moved this member's files aside", { kept });
    return false;
  }

  /** Returns the encoded report for the peer that sent this request. */
  answer(request: RequestHead): string {
    this.#survey.noteCaller(request.header("X-PeerURLs"));
    const askerId = memberIdOf(request.header("X-Server-From")) ?? zeroId;
    const sender = senderOf(request);
    const report = { ...this.#report(askerId), reached: sender && this.#copies.note(sender) };
    return encodeReport(report);
  }

  /**
   * Records the X-PeerURLs of a Raft request. Such a request tells an empty member that some
   * cluster knows its address.
   */
  noteCaller(callerUrls: string): void {
    if (this.#startup.isEmpty) this.#survey.noteCaller(callerUrls);
  }

  /**
   * Returns true if a Raft request or a drain request from this sender is accepted. Requests from a
   * process that may be a copy are rejected.
   */
  admits(sender: Sender): boolean {
    return this.#copies.admits(sender);
  }

  /**
   * Calls `done` when the member may open its files. The admission is undefined if the member's log
   * names its cluster.
   */
  awaitAdmission(done: (admission: Admission | undefined) => void): void {
    const mayBeCopy = this.#memory.isCopy || this.#copies.hasNewAddress(this.#memory.membership);
    if (this.#startup.isEmpty || !mayBeCopy) return this.#startup.awaitCluster(done);
    this.#repeat(() => {
      this.#waits.update(this.#copies.waits());
      if (!this.#copies.mayRun) return;
      this.stop();
      this.#startup.awaitCluster(done);
    });
  }

  /** Attaches the autopilot to a member and begins to poll. Call it before the member starts. */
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
      forkIndex: this.#startup.forces ? lastSharedIndex(booted, this.#startup) : 0,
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
   * Calls `serve`, but not while the peers' reports say that the cluster has continued without this
   * member. Outdated members may elect a leader among themselves before they leave, and a single
   * write would then split the data.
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
    // The first member of the list stops without waiting, because it is the one that restarts with
    // a shorter list (see stopping.ts).
    if (name === this.#list[0]!.name) return finish();
    // A cluster that has long had no leader has no quorum to protect. Only the time before the stop
    // counts, because a shrinking cluster may have no leader while the first member restarts.
    const leaderlessMs = clock.nowMs() - (this.#leaderlessSinceMs ?? Infinity);
    if (leaderlessMs >= timeouts.leaderless * electionMs) return finish();
    log.info("autopilot is waiting until the cluster no longer needs this member");
    this.#stopping = { sinceMs: clock.nowMs(), done: finish };
  }

  /**
   * Call this when the member drains its clients for an announced removal. If the removal does not
   * happen in time, the member restarts and serves again.
   */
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

  /**
   * Call this when Raft reports the member's removal. The member continues to vote until a peer
   * confirms that.
   */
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
      // A member that is stopping leaves itself out of its list, so that it no longer asks to be a
      // member.
      list: this.#list.filter((one) => !isStopping || one.name !== name),
      dropped,
      voters,
      rejoins,
      isEmpty: this.#startup.isEmpty,
      id: isCopy ? zeroId : ownId,
      hasOldData,
      isForceSpent,
      founding,
      forks,
      restore: this.#memory.restore,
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

  /**
   * Polls the peer addresses periodically. Each time, `step` decides on the responses that have
   * arrived so far.
   */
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
    // Once a forced member is ready, its removals are on disk. Record that the flag was used before
    // the next step can add a member.
    if (this.#startup.forces && steering.isReady) this.#memory.setForceSpent(true);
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
    // Wait for an election timeout before leaving. A leader that crashes just after a removal may
    // forget it, and then needs this member's vote once more.
    this.#removedSinceMs ??= clock.nowMs();
    if (clock.nowMs() - this.#removedSinceMs < electionMs) return false;
    // A member that stops keeps its files in place. It sets them aside if it is ever started again.
    if (this.#stopping === undefined) this.leave("it was removed", { isRedundant: true });
    else this.#stopping.done();
    return true;
  }

  #mayStop(self: Report, answers: Answers): boolean {
    const { clock, electionMs, stopTimeoutMs, log } = this.#options;
    const waitedMs = clock.nowMs() - this.#stopping!.sinceMs;
    // Listen for a while first, so that members which were told to stop at the same time learn of
    // each other.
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

  /**
   * Publishes what the autopilot waits for. A split replaces the given waits, because their advice
   * may not be safe while it lasts.
   */
  #wait(waits: readonly Wait[]): void {
    const splits = splitWaits([this.#report(), ...reportsOf(this.#trusted())]);
    this.#waits.update([...this.#copies.waits(), ...(splits.length > 0 ? splits : waits)]);
  }
}
