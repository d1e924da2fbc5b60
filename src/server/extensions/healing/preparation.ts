// Takes a repair from the stage "found" to the stage "refilling".
import { assert } from "../../../base/index.ts";
import { type Cancel, type DiskLock, existsOn, type Synced } from "../../../io/host/index.ts";
import { loggedTerm } from "./diagnosis.ts";
import { FoundedAnewError } from "./founding.ts";
import { Inquiry, type InquiryResult } from "./inquiry.ts";
import type { HealingOptions, RepairLink } from "./ports.ts";
import type { Repair, Roster } from "./records.ts";
import { logFound, logWaiting } from "./reports.ts";
import { beginLog, databasePath, removeKept, setAside } from "./set-aside.ts";

interface Preparation {
  readonly options: HealingOptions;
  readonly linkOf: (roster: Roster) => RepairLink;
  /** Makes the next stage durable. */
  readonly save: (repair: Repair) => void;
  readonly done: Synced;
}

/** The damaged member cannot be repaired, because its cluster has removed it. */
export class RemovedError extends Error {
  constructor() {
    const advice = "add it again and start it on an empty data directory";
    super(`this member is damaged and was removed from its cluster: ${advice}`);
  }
}

/** Election timeouts before the log first says that the member waits. */
const firstReminderTimeouts = 10;
const reminderMs = 60_000;

export function prepareRefill(preparation: Preparation, repair: Repair): void {
  const { options, save, done } = preparation;
  logFound(options, repair);
  if (repair.stage === "clearing") return clear(preparation, () => repair);
  inquire(preparation, repair, (outcome) => {
    if (outcome === "removed") return done(new RemovedError());
    if (outcome === "founded anew") return done(new FoundedAnewError());
    clear(preparation, () => {
      if (!repair.isRepeated) removeKept(options);
      const next: Repair = { ...repair, ...outcome, stage: "clearing" };
      save(next);
      return next;
    });
  });
}

function inquire(
  { options, linkOf }: Preparation,
  repair: Repair,
  done: (outcome: InquiryResult) => void,
): void {
  const { roster, part } = repair;
  const remind = (): void => {
    logWaiting(options, repair, inquiry.awaited);
    cancel = options.clock.after(reminderMs, remind);
  };
  let cancel: Cancel = options.clock.after(firstReminderTimeouts * options.electionMs, remind);
  const inquiry = new Inquiry({
    options,
    link: linkOf(roster),
    roster,
    loggedTerm: part === "log" ? undefined : loggedTerm(options),
    done: (outcome) => {
      cancel();
      done(outcome);
    },
  });
}

/** Runs `begin` and the stage "clearing" while no other process can use the files. */
function clear({ options, save, done }: Preparation, begin: () => Repair): void {
  const locks: DiskLock[] = [];
  const finish: Synced = (error) => {
    for (const lock of locks) lock.release();
    done(error);
  };
  try {
    for (const path of [options.directory, databasePath(options)]) {
      if (existsOn(options.disk, path)) locks.push(lockOf(options, path));
    }
    const repair = begin();
    assert(repair.stage === "clearing", "the repair is recorded before the first rename");
    assert(
      repair.forgottenTerm > 0,
      "a quorum has confirmed a read before the first rename",
      repair.forgottenTerm,
    );
    setAside(options, repair.part);
    beginLog(options, repair, (error) => {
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

function lockOf({ disk }: HealingOptions, path: string): DiskLock {
  const lock = disk.tryLock(path);
  if (lock === undefined)
    throw new Error(`cannot repair this member: another process has locked ${path}`);
  return lock;
}
