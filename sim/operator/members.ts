// Runs the members. Raft is reduced to "a connected quorum shares one log". Whether a member bootstraps,
// joins, stops or is removed is decided by the autopilot's real functions.
import { quorumOf } from "../../src/core/membership/index.ts";
import { decideEmpty } from "../../src/server/extensions/autopilot/admission.ts";
import { observeMembers } from "../../src/server/extensions/autopilot/member-observations.ts";
import type { Rules } from "../../src/server/extensions/autopilot/options.ts";
import { type Change, reconcile } from "../../src/server/extensions/autopilot/reconcile.ts";
import type { Fork, Report } from "../../src/server/extensions/autopilot/report.ts";
import {
  currentSplit,
  isSplitOver,
  splitOf,
  standingOf,
} from "../../src/server/extensions/autopilot/standing.ts";
import { type Answers, reportsOf } from "../../src/server/extensions/autopilot/survey.ts";
import { leaderlessWait, splitWaits } from "../../src/server/extensions/autopilot/waits.ts";
import type { Data, Lineage, Log, Machine } from "./machine.ts";
import { answersFor, reportOf } from "./reports.ts";
import type { Storage } from "./storage.ts";

/** What the members need of the world. */
export interface Site {
  readonly machines: readonly Machine[];
  readonly storage: Storage;
  newId(): bigint;
  newLineage(origin: Lineage["origin"], clusterId?: bigint): Lineage;
}

interface View {
  readonly self: Report;
  readonly answers: Answers;
  readonly rules: Rules;
}

const namesOf = (list: readonly { name: string }[]): string[] => list.map(({ name }) => name);

export function startMember(site: Site, machine: Machine): void {
  const { settings, data } = machine;
  if (!machine.isOn || machine.process || settings === undefined || settings.crashesAtStart) return;
  machine.process = {
    settings,
    emptyId: site.newId(),
    leader: undefined,
    isReady: false,
    waits: [],
  };
  if (data === undefined) return;
  data.restored &&= { ...data.restored, hasStarted: true };
  const names = namesOf(settings.list);
  if (String(names) !== String(data.names)) {
    const known = new Set([
      ...(data.dropped ?? []),
      ...(data.names ?? []),
      ...namesOf(data.log.members),
    ]);
    data.dropped = [...known].filter((name) => !names.includes(name));
    data.names = names;
  }
  const hearsLeader = site.machines.some(
    (other) => machine.reaches(other) && other.process?.leader,
  );
  if (machine.hasAddedForce && !data.isForceSpent && !hearsLeader) force(site, data);
  data.isForceSpent = machine.hasAddedForce;
}

function force(site: Site, data: Data): void {
  const { id, log } = data;
  const lineage = site.newLineage("force", log.lineage.clusterId);
  const removed = log.members.filter((one) => one.id !== id).map((one) => one.id);
  const members = log.members.filter((one) => one.id === id);
  data.forks = [...data.forks, { id, wallMs: lineage.beganMs, index: log.index }];
  data.split = undefined;
  data.log = {
    ...log,
    lineage,
    members,
    index: log.index + 1,
    removedIds: [...log.removedIds, ...removed],
  };
}

/** Gives each connected quorum a leader, and its members the leader's log. */
export function elect(machines: readonly Machine[]): void {
  const wasLeader = new Set(machines.map(({ process }) => process?.leader));
  for (const { process } of machines) if (process) process.leader = undefined;
  const active = machines
    .filter(({ isActive }) => isActive)
    .toSorted(
      (a, b) =>
        b.data!.log.index - a.data!.log.index ||
        Number(wasLeader.has(b)) - Number(wasLeader.has(a)),
    );
  for (const leader of active) {
    const { log } = leader.data!;
    const memberOf = ({ data, url }: Machine) =>
      log.members.find(({ id, peerUrls }) => id === data!.id && peerUrls.includes(url));
    const followers = active.filter((one) => {
      const own = one.data!.log;
      const canFollow =
        own.lineage === log.lineage && own.index <= log.index && !one.process!.leader;
      return canFollow && leader.reaches(one) && memberOf(one) !== undefined;
    });
    const votes = followers.filter((one) => !memberOf(one)!.isLearner);
    const voters = log.members.filter(({ isLearner }) => !isLearner);
    if (!votes.includes(leader) || votes.length < quorumOf(voters.length)) continue;
    for (const { data, process } of followers) {
      data!.log = log;
      process!.leader = leader;
    }
  }
}

/** Commits one entry on the leader and its followers. */
export function commit(machines: readonly Machine[], leader: Machine, change: Partial<Log>): void {
  const log = { ...leader.data!.log, ...change, index: leader.data!.log.index + 1 };
  for (const { data, process } of machines) if (process?.leader === leader) data!.log = log;
}

/** One poll of a member's autopilot. Returns whether it changed anything. */
export function poll(site: Site, machine: Machine): boolean {
  const { process, data } = machine;
  if (process === undefined) return false;
  const { mayBootstrap } = process.settings;
  const rules = {
    voters: 0,
    deadAfterMs: 30_000,
    rejoins: false,
    stopTimeoutMs: 0,
    electionMs: 1000,
    maxLearners: 1,
    mayBootstrap,
  };
  const view = { self: reportOf(machine), answers: answersFor(machine, site.machines), rules };
  process.waits = [];
  let hasChanged: boolean;
  if (data === undefined) hasChanged = pollEmpty(site, machine, view);
  else if (data.split !== undefined) hasChanged = pollSplit(data, view);
  else hasChanged = applyStanding(site, machine, view) || steer(site, machine, view);
  const splits = splitWaits([view.self, ...reportsOf(view.answers)]);
  if (splits.length > 0) process.waits = splits;
  return hasChanged;
}

function pollEmpty(site: Site, machine: Machine, view: View): boolean {
  const process = machine.process!;
  const names = namesOf(process.settings.list);
  const step = decideEmpty({
    ...view,
    listenedMs: 60_000,
    objection: () => site.storage.objectionTo(process.settings),
  });
  if (step.kind === "wait") {
    process.waits = [step.wait];
  } else if (step.kind === "join") {
    const { log } = site.machines.find(
      ({ data }) => data?.log.members === step.cluster.members,
    )!.data!;
    machine.data = { id: process.emptyId, log, forks: step.forks, restore: step.restore, names };
  } else if (step.kind === "propose") {
    const { members } = step;
    const log = {
      lineage: site.newLineage("bootstrap"),
      index: 1,
      revision: 1,
      writes: [],
      members,
      removedIds: [],
    };
    for (const { id, name } of members)
      site.machines.find((one) => one.name === name)!.data = { id, log, forks: [], names };
  } else process.emptyId = site.newId();
  if (machine.data !== undefined) machine.data.isForceSpent = machine.hasAddedForce;
  return step.kind !== "wait";
}

function pollSplit(data: Data, { self, answers }: View): boolean {
  const split = currentSplit(self, answers);
  const hasChanged = split !== data.split;
  data.split = isSplitOver({ ...self, split }, answers) ? undefined : split;
  return hasChanged || data.split === undefined;
}

function applyStanding(site: Site, machine: Machine, { self, answers }: View): boolean {
  const data = machine.data!;
  const process = machine.process!;
  const holdsNothingAfter = (fork: Fork): boolean =>
    (data.log.writes.at(-1)?.index ?? 0) <= fork.index;
  const standing = standingOf({ self, answers, isRefused: false, holdsNothingAfter });
  if (standing.kind === "split") {
    data.split = {
      ...splitOf(self, standing.other, answers),
      isReplaced: standing.isReplaced === true,
    };
  } else if (standing.kind === "removed") {
    machine.moveAside();
    process.emptyId = site.newId();
  } else if (process.isReady || standing.kind !== "member" || process.leader === undefined) {
    return false;
  }
  process.isReady = standing.kind === "member";
  return true;
}

function steer({ machines }: Site, machine: Machine, view: View): boolean {
  const process = machine.process!;
  if (process.leader === undefined)
    process.waits = [leaderlessWait(observeMembers(view.self.cluster!, view.self, view.answers))];
  if (process.leader !== machine) return false;
  const followers = machines.filter((one) => one.process?.leader === machine);
  const connected = new Set(followers.map(({ data }) => data!.id));
  const { change, waits } = reconcile({ ...view, connected, caughtUp: connected });
  process.waits = waits;
  if (change === undefined || !process.isReady) return false;
  if (change.kind === "transfer") {
    const successor = followers.find(({ data }) => data!.id === change.id);
    for (const one of followers) one.process!.leader = successor;
  } else commit(machines, machine, membershipAfter(change, machine.data!.log));
  return true;
}

function membershipAfter({ kind, id, name, peerUrls }: Change, log: Log): Partial<Log> {
  const rest = log.members.filter((one) => one.id !== id);
  if (kind === "remove") return { members: rest, removedIds: [...log.removedIds, id] };
  return { members: [...rest, { id, name, peerUrls, clientUrls: [], isLearner: kind === "add" }] };
}
