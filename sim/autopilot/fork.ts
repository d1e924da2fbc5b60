// A forced start whose old members come back on their old disks. Both sides may acknowledge writes.
import { hold } from "../judge/violation.ts";
import type { Fleet } from "./fleet.ts";
import type { Machine } from "./machine.ts";
import { type Mishaps, namesOf } from "./mishaps.ts";

const meetingMs = 25_000;
/** A write that the network lost may be sent to the next leader, until its request times out. */
const quietMs = 8000;

/**
 * Forks the cluster, and reconnects both sides. If an operator must choose, one side is kept at random. The judge
 * is told which writes must survive. Returns whether an operator had to choose.
 */
export function forkAndMeet(fleet: Fleet, mishaps: Mishaps, list: string): boolean {
  const { judge, random } = fleet;
  const [forced, ...old] = mishaps.shuffled(fleet.machines) as [Machine, ...Machine[]];
  const isQuiet = random.below(3) === 0;
  fleet.writes = !isQuiet;
  fleet.pass(isQuiet ? quietMs : 3000);
  // It may have missed writes.
  forced.kill({ power: false });
  fleet.pass(random.below(2) * 2000);
  for (const machine of old) machine.kill({ power: random.below(2) === 0 });
  const shared = judge.forked();
  const forcedWrites = runForcedSide(fleet, forced, old.slice(0, random.below(2)));

  const forcedSide = fleet.machines.filter(({ life }) => life !== undefined);
  const oldSide = old.filter((one) => !forcedSide.includes(one));
  const away = random.below(3) === 0 ? [] : forcedSide;
  for (const machine of away) machine.kill({ power: true });
  fleet.note(`${namesOf(oldSide)} return, while ${namesOf(away) || "nobody"} is away`);
  fleet.writes = !isQuiet && away.length > 0;
  for (const machine of oldSide) mishaps.restart(machine, list);
  fleet.pass(away.length * 12_000);
  // A restart drops applied entries from the log.
  if (random.below(2) === 0) for (const machine of oldSide) mishaps.restart(machine, list);
  fleet.writes = false;
  fleet.pass(300);
  for (const machine of mishaps.shuffled(away)) mishaps.restart(machine, list);
  fleet.pass(meetingMs);
  const oldWrites = judge.acknowledged;

  const stopped = fleet.machines.filter(({ isSplit }) => isSplit);
  hold(!isQuiet || stopped.length === 0, "only unique writes need a person", () =>
    namesOf(stopped),
  );
  hold(!stopped.some(({ isReady }) => isReady), "one side stops serving", () => namesOf(stopped));
  const keepsOld = stopped.length > 0 && random.below(2) === 0;
  if (stopped.length === 0) judge.rejoined([...shared, ...forcedWrites, ...oldWrites]);
  else judge.rejoined(keepsOld ? [...shared, ...oldWrites] : forcedWrites);
  const emptied = fleet.machines.filter((one) => stopped.includes(one) !== keepsOld);
  fleet.note(`the operator empties ${namesOf(emptied) || "nobody"}`);
  for (const machine of emptied) machine.wipe();
  for (const machine of emptied) machine.start();
  fleet.writes = true;
  return stopped.length > 0;
}

/** Returns the writes that it has acknowledged. `emptied` join it on new disks. */
function runForcedSide(fleet: Fleet, forced: Machine, emptied: readonly Machine[]): string[] {
  fleet.note(`${forced.name} starts with --force-new-cluster`);
  fleet.writes = true;
  forced.start({ forceNewCluster: true });
  for (const machine of emptied) {
    machine.wipe();
    machine.start();
  }
  fleet.pass(15_000);
  fleet.writes = false;
  fleet.pass(1000);
  return fleet.judge.forked();
}
