// One run of a cluster of real members on the simulator's loop, disks and network. It only moves forward.
import { assert } from "../../base/index.ts";
import {
  founderOf,
  Loop,
  type MemberScope,
  RaftChecks,
  runEvent,
  SimMember,
} from "../../../sim/index.ts";
import { type Action, type Fault, nameOf, type PlayPlan, type TimedAction } from "./actions.ts";
import { Caller } from "./caller.ts";
import { ClientLink } from "./client-link.ts";
import { Links } from "./links.ts";
import { isSameView, unstartedView, viewOf } from "./member-view.ts";
import { changesOf } from "./notes.ts";
import { type MemberView, Recording, Track } from "./recording.ts";
import { simulatorPlan } from "./settings.ts";
import { ResumingWatch } from "./resuming-watch.ts";

const waitMsMax = 30_000;
/** These events only move bytes. The member changes in the turn that follows them. */
const byteEvents = new Set(["flush", "readable"]);

export class Run {
  readonly recording = new Recording();
  /** Grows with each action. A new run of this plan makes the same recording. */
  readonly plan: PlayPlan & { readonly actions: TimedAction[] };
  readonly #loop = new Loop();
  readonly #checks = new RaftChecks();
  readonly #client = new ClientLink(this.#loop, this.recording);
  readonly #caller = new Caller(this.#client);
  readonly #watcher = new ResumingWatch(this.#client);
  readonly #members: SimMember[] = [];
  readonly #faults: (readonly Fault[])[] = [];
  readonly #links: Links;
  #actionsDone = 0;

  constructor(played: PlayPlan) {
    this.plan = { ...played, actions: [...played.actions] };
    const [plan, loop, members] = [simulatorPlan(played), this.#loop, this.#members];
    const scope: MemberScope = {
      plan,
      loop,
      checks: this.#checks,
      connect: (place) => this.#links.connect(place),
      beforeCut: ({ witness }) => this.#checks.observe(witness),
      stopped: (_member, error) => {
        throw error;
      },
    };
    for (let index = 0; index < plan.members; index++) {
      const { id } = founderOf(plan.members, index).local;
      members.push(new SimMember({ index, name: nameOf(index), id }, scope, { kind: "founder" }));
      this.#faults.push([]);
      this.recording.members.push(new Track(unstartedView));
    }
    const has = (member: number, fault: Fault): boolean => this.#faults[member]!.includes(fault);
    this.#links = new Links({ plan, loop, members, recording: this.recording, has });
    for (const member of members) {
      member.start();
      this.#observe(member);
    }
  }

  get nowMs(): number {
    return this.#loop.nowUs / 1000;
  }

  get views(): MemberView[] {
    return this.recording.members.map((track) => track.latest);
  }

  /** Runs the members and the planned actions up to that time, rounded up to a millisecond. */
  advanceTo(ms: number): void {
    const untilMs = Math.max(this.nowMs, Math.ceil(ms));
    for (;;) {
      const action = this.plan.actions[this.#actionsDone];
      if (action === undefined || action.atMs > untilMs) return this.#runEvents(untilMs);
      this.#runEvents(action.atMs);
      this.#actionsDone++;
      this.#perform(action);
    }
  }

  /** Runs up to the first millisecond in which the condition holds. */
  until(condition: () => boolean): void {
    const endMs = this.nowMs + waitMsMax;
    while (!condition()) {
      assert(this.nowMs < endMs, "the cluster reaches the awaited state");
      this.advanceTo(this.nowMs + 1);
    }
  }

  /** Runs until all running members serve clients and have applied the same log. */
  settle(): void {
    this.until(() => {
      const running = this.views.filter(({ role }) => role !== "stopped");
      const lastIndex = Math.max(...running.map((view) => view.lastIndex));
      const areReady = this.#members.every(({ process, isReady }) => isReady || !process);
      return areReady && running.every(({ appliedIndex }) => appliedIndex === lastIndex);
    });
  }

  /** Performs the action now. It replaces whatever was planned for later. */
  act(action: Action): void {
    this.plan.actions.splice(this.#actionsDone, Infinity, { ...action, atMs: this.nowMs });
    this.advanceTo(this.nowMs);
  }

  #runEvents(untilMs: number): void {
    const untilUs = untilMs * 1000;
    for (let event; (event = this.#loop.next(untilUs));) {
      runEvent(event);
      const { owner, kind } = event;
      if (byteEvents.has(kind)) continue;
      const member = owner && this.#members.find(({ process }) => process === owner);
      if (member !== undefined) this.#observe(member);
    }
    this.#loop.nowUs = untilUs;
  }

  #perform(action: Action): void {
    const member = this.#members[action.member]!;
    switch (action.kind) {
      case "put":
      case "get":
      case "delete":
      case "compact":
      case "grant":
      case "renew":
        return this.#caller.call(member, action);
      case "watch":
        return this.#watcher.watch(member, action);
      case "unwatch":
        return this.#watcher.end("disconnected");
      case "lead":
        this.#client.note(`${member.name} is asked to take over as leader`);
        return member.clock?.later(() => {
          member.server?.loop.request((raft) => raft.transferLeader(member.id));
        });
      case "fault":
        return this.#setFault(member, action);
    }
  }

  #setFault(member: SimMember, { fault, isOn }: { fault: Fault; isOn: boolean }): void {
    const before = this.#faults[member.index]!;
    if (before.includes(fault) === isOn) return;
    this.#faults[member.index] = isOn ? [...before, fault] : before.filter((one) => one !== fault);
    if (fault === "stopped" && isOn) this.#stop(member);
    else if (fault === "stopped") member.start();
    this.#links.applyFaults();
    this.#observe(member);
  }

  #stop(member: SimMember): void {
    this.#caller.memberStopped(member.index);
    this.#watcher.memberStopped(member.index);
    member.kill({ power: true });
    this.#links.network.hostDied(member.name, true);
  }

  #observe(member: SimMember): void {
    const { index, name, witness } = member;
    this.#checks.observe(witness);
    const track = this.recording.members[index]!;
    const before = track.latest;
    const links = { faults: this.#faults[index]!, streams: this.#links.streamsOf(index) };
    const now = viewOf(member, before, links);
    if (isSameView(before, now)) return;
    track.set(this.nowMs, now);
    for (const [kind, text] of changesOf(before, now)) {
      this.recording.notes.push({ atMs: this.nowMs, kind, text: `${name} ${text}` });
    }
  }
}
