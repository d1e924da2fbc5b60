// Checks what clients may expect of a cluster with full disks. It knows only which disks the scenario
// has filled and which members run, and nothing of how a member decides.
import { errors } from "../../src/core/errors/index.ts";
import { AlarmType } from "../../src/core/proto/index.ts";
import { hold } from "../judge/violation.ts";
import type { SimMember } from "../member/member.ts";
import type { World } from "../world.ts";
import type { Outcome } from "./client.ts";

/**
 * Go's etcd exits at its first failed write, and loses the requests that it has received. Ours may
 * lose those that it receives within this time.
 */
const inFlightMs = 30;
/** The time that a member may take to notice a change of the other members. */
const noticeMs = 150;
/** The same for a change of its own disk, and for a silent member. */
const slowNoticeMs = 1500;
/** The longest orderly stop. */
const stopMsMax = 4500;

/** Remembers since when, and until when, a condition has been true. */
class Period {
  #sinceMs = Infinity;
  lastMs = -Infinity;

  note(isTrue: boolean, nowMs: number): void {
    this.#sinceMs = isTrue ? Math.min(this.#sinceMs, nowMs) : Infinity;
    if (isTrue) this.lastMs = nowMs;
  }

  /** Whether it has been true from then until now. */
  covers(fromMs: number): boolean {
    return this.#sinceMs <= fromMs;
  }
}

export class FullDiskJudge {
  /** When each full disk was filled. */
  readonly filledMs = new Map<SimMember, number>();
  /** The members that the operator has stopped. */
  readonly stopped = new Set<SimMember>();
  readonly counts = { successes: 0, inFlight: 0, refusals: 0, exits: 0, failedStarts: 0 };
  readonly #world: World;
  /** The members that serve and have space are a quorum. */
  readonly #enough = new Period();
  /** The members that run and have space are not a quorum. */
  readonly #tooFew = new Period();
  /** The members that serve and can write their logs are a quorum, and the others do not run. */
  readonly #readable = new Period();
  /** When each member last became unable to write, and those that still are. */
  readonly #stuckMs = new Map<SimMember, number>();
  readonly #stuck = new Set<SimMember>();
  /** The running members, and whether each has served clients. */
  readonly #running = new Map<SimMember, boolean>();

  constructor(world: World) {
    this.#world = world;
  }

  get #nowMs(): number {
    return this.#world.loop.nowUs / 1000;
  }

  /** Call it every few milliseconds. */
  observe(): void {
    const { members } = this.#world;
    const nowMs = this.#nowMs;
    const isQuorum = (some: readonly SimMember[]): boolean => 2 * some.length > members.length;
    const withSpace = members.filter((member) => !this.filledMs.has(member));
    const up = members.filter(({ isUp }) => isUp);
    const canRead = ({ isReady, booted }: SimMember): boolean => isReady && !booted!.wal.isFull;
    const serves = (member: SimMember): boolean =>
      canRead(member) && !member.server!.backend.durable.fullError;
    this.#enough.note(isQuorum(withSpace.filter(serves)), nowMs);
    this.#tooFew.note(!isQuorum(withSpace.filter(({ process }) => process)), nowMs);
    this.#readable.note(isQuorum(up) && up.every(serves), nowMs);
    for (const member of members) this.#observeMember(member);
  }

  #observeMember(member: SimMember): void {
    const { name, process, server, booted, isReady } = member;
    hold(
      server?.alarms.isRaised(AlarmType.NOSPACE) !== true,
      "a full disk raises no alarm",
      () => name,
    );
    const hasServed = this.#running.get(member);
    if (process !== undefined) {
      const isStuck = booted?.wal.isFull === true || server?.backend.durable.isBacklogged === true;
      if (!isStuck) this.#stuck.delete(member);
      else if (!this.#stuck.has(member)) this.#stuckMs.set(member, this.#nowMs);
      if (isStuck) this.#stuck.add(member);
      this.#running.set(member, hasServed === true || isReady);
      return;
    }
    if (!this.#running.delete(member) || this.stopped.has(member)) return;
    if (hasServed === true) this.counts.exits++;
    else this.counts.failedStarts++;
    hold(
      this.#nowMs - this.#enough.lastMs < stopMsMax,
      "a member with a full disk stays while the others need it",
      () => `${name} has exited at ${this.#nowMs} ms`,
    );
  }

  /** Call it before a member's disk is freed. */
  checkDeparture(member: SimMember): void {
    const sinceMs = this.#nowMs - slowNoticeMs;
    if (this.filledMs.get(member)! > sinceMs || !this.#enough.covers(sinceMs)) return;
    hold(
      !member.isReady,
      "a member with a full disk sends its clients to the others",
      () => member.name,
    );
  }

  answered({ kind, member, beganMs, error }: Outcome): void {
    const text = (): string =>
      `a ${kind} through ${member?.name} at ${beganMs} ms: ${error?.message}`;
    const filledMs = (member && this.filledMs.get(member)) ?? Infinity;
    const isRefused = error?.message === errors.noSpace().message;
    if (
      kind !== "range" &&
      Math.max(filledMs, 0) < beganMs - slowNoticeMs &&
      this.#tooFew.covers(beganMs - slowNoticeMs)
    )
      hold(isRefused, "a member that stays refuses writes", text);
    if (isRefused) this.counts.refusals++;
    if (error === undefined) return void this.counts.successes++;
    if (kind === "range")
      hold(
        !this.#readable.covers(beganMs - slowNoticeMs),
        "a member that stays serves reads",
        text,
      );
    if (!this.#enough.covers(beganMs - noticeMs)) return;
    const stuckMs = (member && this.#stuckMs.get(member)) ?? -Infinity;
    hold(
      !isRefused && beganMs < stuckMs + inFlightMs,
      "a full disk fails only the requests in flight while the others are a quorum with space",
      text,
    );
    this.counts.inFlight++;
  }
}
