// Finds the processes that a program has started. It finds none on systems other than Linux.
//
// A process whose parent has exited is known by a variable that it has inherited. One that clears or overwrites its
// variables is known if it was seen below the program before. A process group would need neither, but it would take
// the program out of reach of its terminal, and of a supervisor that signals the group of `run`.
import { randomBytes } from "node:crypto";
import { readdirSync, readFileSync } from "node:fs";
import { constants } from "node:os";
import { groupBy } from "../../../base/index.ts";

const markName = "QUORATE_RUN_ID";

function unlessGone<Result>(read: () => Result, fallback: Result): Result {
  try {
    return read();
  } catch {
    return fallback;
  }
}

export interface Descendant {
  readonly pid: number;
  readonly parent: number;
  readonly group: number;
  /** Tells it from a later process with the same ID. */
  readonly startTime: number;
  readonly ignoresInterrupt: boolean;
}

/** Returns undefined for a process that has exited, also if nobody has collected it yet. */
function processOf(pid: number): Descendant | undefined {
  const stat = unlessGone(() => readFileSync(`/proc/${pid}/stat`, "utf8"), "");
  const fields = stat.slice(stat.lastIndexOf(")") + 2).split(" ");
  if (stat === "" || fields[0] === "Z") return undefined;
  return {
    pid,
    parent: Number(fields[1]),
    group: Number(fields[2]),
    startTime: Number(fields[19]),
    ignoresInterrupt: (Number(fields[30]) & (1 << (constants.signals.SIGINT - 1))) !== 0,
  };
}

const idOf = ({ pid, startTime }: Descendant): string => `${pid} ${startTime}`;

/** A terminal sends Ctrl-C to the process group of `run`. A shell starts its background jobs with SIGINT ignored. */
export const getsInterrupt = ({ group, ignoresInterrupt }: Descendant): boolean =>
  !ignoresInterrupt && group === processOf(process.pid)?.group;

export function signalAll(descendants: readonly Descendant[], signal: NodeJS.Signals): void {
  for (const { pid } of descendants) unlessGone(() => process.kill(pid, signal), false);
}

/** The descendants of one start of a program. */
export class Descendants {
  /** The program must be started with this variable. */
  readonly mark = { [markName]: randomBytes(8).toString("hex") };
  readonly #notBefore = processOf(process.pid)?.startTime ?? 0;
  #known = new Set<string>();

  /** Returns those that run now. `child` is the ID of the program's own process, unless that has exited. */
  find(child: number | undefined): Descendant[] {
    const names = unlessGone(() => readdirSync("/proc"), []).filter((name) => /^\d+$/.test(name));
    const all = names
      .flatMap((name) => processOf(Number(name)) ?? [])
      .filter(({ startTime }) => startTime >= this.#notBefore);
    const children = groupBy(all, ({ parent }) => parent);
    const found = new Set(
      all.filter(
        (each) => each.pid === child || this.#known.has(idOf(each)) || this.#isMarked(each),
      ),
    );
    for (const { pid } of found) for (const each of children.get(pid) ?? []) found.add(each);
    this.#known = new Set([...found].map(idOf));
    return [...found].filter(({ pid }) => pid !== child);
  }

  #isMarked({ pid }: Descendant): boolean {
    const variables = unlessGone(() => readFileSync(`/proc/${pid}/environ`, "latin1"), "");
    return variables.includes(`${markName}=${this.mark[markName]}\0`);
  }
}
