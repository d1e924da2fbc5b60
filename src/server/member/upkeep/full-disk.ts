// Decides what a member does when its disk is full. Two things must always be true:
//
// 1. While the other voters are a quorum with space, a full member refuses no write, and serves no
//    clients for longer than it takes to find that out. Clients do not avoid a member that refuses
//    them, but they do avoid one that has exited, as Go's etcd does on a full disk.
// 2. Otherwise it keeps running, because the quorum needs it for reads.
//
// So a full member asks the other voters (peers-space.ts), and repeats that while it stays full. A
// full member responds with "no", so those that leave never count on each other. It raises no alarm,
// which would stop the members that have space too, and outlast its cause.
import type { Id64 } from "../../../base/index.ts";
import { EtcdError, errors } from "../../../core/errors/index.ts";
import { AlarmType } from "../../../core/proto/index.ts";
import type { Cancel } from "../../../io/host/index.ts";
import type { LeadershipTransfer } from "../cluster/leadership.ts";
import type { MemberDeps } from "../member-deps.ts";
import type { MemberState } from "../member-state.ts";
import { askOthersSpace, type OthersSpace, type Space } from "./peers-space.ts";

interface FullDiskDeps extends MemberState {
  readonly duties: { readonly leadership: Pick<LeadershipTransfer, "move"> };
  /** Whether the member has caught up since its start, and is not stopping. */
  readonly isServing: boolean;
}

/** Clients get etcd's error for the quota. Unlike that one, this always means that nothing was written. */
export const fullDiskRefusal = new EtcdError(errors.noSpace().code, errors.noSpace().message);

/** The reason with which a member exits, or does not start, because the others can do without it. */
export class FullDiskExit extends Error {
  constructor() {
    super("no space left on device; the other members continue without this one");
  }
}

/**
 * - "forwards": the disk has space, or it is not known yet whether the others can do without us.
 * - "refuses": the disk is full, and the other voters are not a quorum with space.
 * - "leaves": the disk was full, and they are. This state is final.
 */
type State = "forwards" | "refuses" | "leaves";

const warningIntervalMs = 60_000;

export class FullDiskPolicy {
  readonly #member: FullDiskDeps;
  readonly #host: Pick<MemberDeps, "booted" | "fullDisk">;
  #state: State = "forwards";
  #cancelQuestion: Cancel | undefined;
  #isAsking = false;
  #nextQuestionMs = -Infinity;
  #warnedMs = -Infinity;

  constructor(member: FullDiskDeps, host: Pick<MemberDeps, "booted" | "fullDisk">) {
    this.#member = member;
    this.#host = host;
  }

  get isFull(): boolean {
    return this.isLogFull || this.isDatabaseFull;
  }

  get isLogFull(): boolean {
    return this.#isLogFull();
  }

  get isDatabaseFull(): boolean {
    return this.#isDatabaseFull();
  }

  get isLeaving(): boolean {
    return this.#state === "leaves";
  }

  /** Whether a write that needs space must fail with `fullDiskRefusal`. */
  refusesWrites(): boolean {
    this.poll();
    // Space may have been freed since the last look.
    return this.#state === "refuses" && this.#isFullNow();
  }

  /** The response to another member's question. Their disks may have filled at the same moment. */
  ownSpace(): Space {
    const { alarms, isServing, loop } = this.#member;
    if (this.isLeaving || this.#isFullNow()) return "no";
    // During the alarm no member takes writes, and ending it needs every member to defragment.
    if (alarms.isRaised(AlarmType.NOSPACE)) return "no";
    return isServing && loop.lead !== 0n ? "yes" : "not ready";
  }

  /** Must be called in each turn. */
  poll(): void {
    if (this.isLeaving) return;
    if (!this.isFull) return this.#forget();
    if (!this.#isAsking && this.#member.clock.nowMs() >= this.#nextQuestionMs) this.#ask();
  }

  #isFullNow(): boolean {
    return this.#isLogFull(0) || this.#isDatabaseFull(0);
  }

  #isLogFull(ageMsMax?: number): boolean {
    const { booted, fullDisk } = this.#host;
    return booted.wal.isFull || fullDisk?.isLogDiskLow?.(ageMsMax) === true;
  }

  #isDatabaseFull(ageMsMax?: number): boolean {
    return this.#member.backend.isDiskFull?.(ageMsMax) === true;
  }

  #forget(): void {
    if (this.#isAsking) this.#cancelQuestion?.();
    this.#isAsking = false;
    this.#nextQuestionMs = -Infinity;
    this.#state = "forwards";
  }

  #ask(): void {
    const { alarms, cluster, clusterId, memberId, options } = this.#member;
    const ask = this.#host.fullDisk?.ask;
    if (ask === undefined) return this.#decide({ space: "no" });
    const members = cluster.members();
    const hasAlarm = alarms.isRaised(AlarmType.NOSPACE);
    const question = { ask, memberId, clusterId, members, hasAlarm, timeoutMs: options.electionMs };
    this.#isAsking = true;
    this.#cancelQuestion = askOthersSpace(question, (others) => this.#decide(others));
  }

  #decide(others: OthersSpace): void {
    const { clock, loop, options } = this.#member;
    this.#isAsking = false;
    this.#nextQuestionMs = clock.nowMs() + options.heartbeatMs;
    if (loop.isStopped) return;
    if (others.space === "no") this.#refuse();
    // After a forced start, the list has the former members until this one has become the leader.
    else if (others.space === "yes" && loop.lead !== 0n) this.#leave(others.ids);
    else this.#state = "forwards";
  }

  #refuse(): void {
    const { clock, log } = this.#member;
    this.#state = "refuses";
    if (clock.nowMs() - this.#warnedMs < warningIntervalMs) return;
    this.#warnedMs = clock.nowMs();
    log.warn("no space left on device; this member refuses writes until there is space again");
  }

  /** The clients are sent away during the transfer, because a full log can complete none of their requests. */
  #leave(withSpace: readonly Id64[]): void {
    const { duties, log, loop, options, raft } = this.#member;
    this.#state = "leaves";
    options.thresholds?.crossed("a member exits for a full disk");
    log.warn("no space left on device; stopping, so that clients use the other members");
    if (loop.isLeader) {
      const { progress } = raft.status();
      const matchOf = (id: Id64): number => progress.get(id)?.match ?? 0;
      const [successor] = withSpace.toSorted((one, other) => matchOf(other) - matchOf(one));
      // If this fails, the stop tries again.
      duties.leadership.move(successor!, () => {});
    }
    this.#host.fullDisk!.leave(new FullDiskExit());
  }
}
