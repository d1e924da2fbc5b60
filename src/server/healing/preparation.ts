// From damage that was found to an empty member that is ready for its refill.
import { type Cancel, type DiskLock, existsOn, type Synced } from "../../io/host/index.ts";
import { loggedTerm } from "./diagnosis.ts";
import { type Findings, Inquiry } from "./inquiry.ts";
import type { HealingPlace, RepairLink } from "./ports.ts";
import type { Repair, Roster } from "./records.ts";
import { logFound, logWaiting } from "./reports.ts";
import { beginLog, databasePath, removeKept, setAside } from "./set-aside.ts";

interface Preparation {
  readonly place: HealingPlace;
  readonly linkOf: (roster: Roster) => RepairLink;
  /** Makes the next stage durable. */
  readonly save: (repair: Repair) => void;
  readonly done: Synced;
}

/** Election timeouts before the log first says that the member waits. */
const patienceTimeouts = 10;
const reminderMs = 60_000;

export function prepareRefill(preparation: Preparation, repair: Repair): void {
  const { place, save, done } = preparation;
  logFound(place, repair);
  if (repair.stage === "clearing") return clear(preparation, () => repair);
  inquire(preparation, repair, (outcome) => {
    if (outcome === "removed") {
      const advice = "add it again and start it on an empty data directory";
      return done(new Error(`this member is damaged and was removed from its cluster: ${advice}`));
    }
    clear(preparation, () => {
      if (!repair.isRepeated) removeKept(place);
      const next: Repair = { ...repair, ...outcome, stage: "clearing" };
      save(next);
      return next;
    });
  });
}

function inquire(
  { place, linkOf }: Preparation,
  repair: Repair,
  done: (outcome: Findings | "removed") => void,
): void {
  const { roster, part } = repair;
  const remind = (): void => {
    logWaiting(place, repair, inquiry.awaited);
    cancel = place.clock.after(reminderMs, remind);
  };
  let cancel: Cancel = place.clock.after(patienceTimeouts * place.electionMs, remind);
  const inquiry = new Inquiry({
    place,
    link: linkOf(roster),
    roster,
    loggedTerm: part === "log" ? undefined : loggedTerm(place),
    done: (outcome) => {
      cancel();
      done(outcome);
    },
  });
}

/** Runs `begin` and the stage "clearing" while no other process can use the files. */
function clear({ place, save, done }: Preparation, begin: () => Repair): void {
  const locks: DiskLock[] = [];
  const finish: Synced = (error) => {
    for (const lock of locks) lock.release();
    done(error);
  };
  try {
    for (const path of [place.directory, databasePath(place)]) {
      if (existsOn(place.disk, path)) locks.push(lockOf(place, path));
    }
    const repair = begin();
    setAside(place);
    beginLog(place, repair, (error) => {
      try {
        if (error === undefined) save({ ...repair, stage: "refilling" });
      } catch (refusal) {
        return finish(refusal as Error);
      }
      finish(error);
    });
  } catch (error) {
    finish(error as Error);
  }
}

function lockOf({ disk }: HealingPlace, path: string): DiskLock {
  const lock = disk.tryLock(path);
  if (lock === undefined)
    throw new Error(`cannot repair this member: another process holds ${path}`);
  return lock;
}
