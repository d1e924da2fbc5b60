// What the judge says: a row for each process, and the count. It does no I/O.
import { groupBy } from "../../base/index.ts";
import { placeOf } from "../../settings/index.ts";
import {
  type Outcome,
  outcomes,
  type RowOutcome,
  states,
  type State,
  type Tone,
  tones,
  words,
} from "./words.ts";

/** All texts are safe to show. */
export interface MachineRow {
  /** The ID of the process, or empty if its status cannot be read. It is not for display. */
  readonly id: string;
  readonly name: string;
  readonly host: string;
  readonly file: string;
  readonly prefixes: readonly string[];
  /** True if it was started with an application and an environment. */
  readonly followsDefinition: boolean;
  /** The last revision that it has delivered, or 0. */
  readonly revision: number;
  readonly outcome: RowOutcome;
  readonly tone: Tone;
  readonly reason: string;
  /** The code of the reason. It is not for display. */
  readonly state: State;
  /** The keys that it skips, or those that override the change. */
  readonly keys: readonly string[];
}

export interface Verdict {
  /** A machine is all processes with the same name and host name. */
  readonly running: number;
  /** The running machines on which every process has what was asked for. */
  readonly having: number;
  /** The running processes, with the worst state first. */
  readonly rows: readonly MachineRow[];
  /** The processes that have stopped or gone silent. They are outside the count. */
  readonly ended: readonly MachineRow[];
  /** The names of the machines on which a process has exited since the canary began. */
  readonly exited: readonly string[];
  /** The names of the silent or stopped machines whose programs may still run without it. For a canary, those whose process has no successor. */
  readonly missing: readonly string[];
  /** The user's roles or a limit hide some statuses. */
  readonly mayBeMore: boolean;
  /** At least one machine runs, all running ones have it, and none has exited, is missing or is hidden. */
  readonly isComplete: boolean;
  /** It is `delivered` if the verdict is complete, and no machine skips or overrides anything. */
  readonly outcome: Outcome;
  /** The colour of the outcome. */
  readonly tone: Tone;
  readonly headline: string;
  /** Names the ended machines. It belongs next to the headline, and is empty if there are none. */
  readonly endedText: string;
}

export const nameOrder = new Intl.Collator("en", { numeric: true });

export const sortedRows = (rows: readonly MachineRow[]): MachineRow[] =>
  rows.toSorted(
    (a, b) =>
      states.indexOf(a.state) - states.indexOf(b.state) || nameOrder.compare(a.name, b.name),
  );

type Count = Omit<Verdict, "outcome" | "tone" | "headline" | "endedText">;

function outcomeOf({ rows, exited, missing, isComplete }: Count): Outcome {
  if (exited.length > 0) return "failed";
  const found = new Set(rows.map(({ outcome }) => outcome));
  if (missing.length > 0) found.add("unknown");
  const worst = outcomes.find((outcome) => found.has(outcome)) ?? "unknown";
  return worst === "delivered" && !isComplete ? "partial" : worst;
}

const namesMax = 5;

export function namesOf(names: readonly string[]): string {
  const all = [...new Set(names)];
  const more = all.length > namesMax ? ` and ${all.length - namesMax} more` : "";
  return all.slice(0, namesMax).join(", ") + more;
}

const number = (count: number): string => count.toLocaleString("en");

type Counted = Count & {
  readonly machines: readonly (readonly MachineRow[])[];
};

/** Says who has the turn, how many wait, and who went back. */
function turnsOf({ rows }: Count): string {
  const namesIn = (...wanted: State[]): string[] =>
    rows.filter(({ state }) => wanted.includes(state)).map(({ name }) => name);
  const wentBack = namesIn("went-back", "still-down");
  const trying = namesIn("trying");
  const queued = namesIn("queued").length;
  return [
    wentBack.length > 0 && ` Went back: ${namesOf(wentBack)}.`,
    trying.length > 0 && ` It is the turn of ${namesOf(trying)}.`,
    queued > 0 && ` ${number(queued)} ${queued === 1 ? "is" : "are"} waiting.`,
  ]
    .filter(Boolean)
    .join("");
}

export const subjects = {
  current: "the current settings",
  change: "this change",
  canary: "the canary",
};

function countOf(counted: Counted, subject: string): string {
  const { running, having, machines, exited, mayBeMore } = counted;
  const countIn = (...wanted: State[]): number =>
    machines.filter(([worst]) => wanted.includes(worst!.state)).length;
  const unknown = countIn("unknown", "unreadable");
  const noun = `running machine${running === 1 ? "" : "s"}${mayBeMore ? " that you may see" : ""}`;
  const verb = running === 1 ? "has" : "have";
  const exits = exited.length > 0 ? ` A process has exited on ${namesOf(exited)}.` : "";
  // Machines that read other keys may be running.
  const about = subject === subjects.change ? " that it reads these keys" : "";
  if (running === 0)
    return `No running machine${mayBeMore ? " that you may see" : ""} reports${about}.${exits}`;
  if (unknown === running)
    return `It is unknown whether ${number(running)} ${noun} ${verb} ${subject}.${exits}`;
  const remarks = Object.entries({
    unknown,
    skipped: countIn("skipped"),
    overridden: countIn("overridden"),
    "not checked": countIn("unchecked", "uncompared"),
  }).flatMap(([label, count]) => (count > 0 ? [`${label} on ${number(count)}`] : []));
  const limits = remarks.length > 0 ? ` (${remarks.join(", ")})` : "";
  const lacks =
    subject === subjects.canary && exits === "" && counted.missing.length > 0
      ? ` It cannot pass until the process that has ended on ${namesOf(counted.missing)} is replaced.`
      : "";
  return `${number(having)} of ${number(running)} ${noun} ${verb} ${subject}${limits}.${exits}${lacks}${turnsOf(counted)}`;
}

function endedTextOf(ended: readonly MachineRow[]): string {
  const titles = { silent: "Silent", restarted: "Restarted", exited: "Exited", stopped: "Stopped" };
  const sentences = Object.entries(titles).flatMap(([state, title]) => {
    const names = ended.filter((row) => row.state === state).map(({ name }) => name);
    return names.length > 0 ? [`${title}: ${namesOf(names)}.`] : [];
  });
  return sentences.join(" ");
}

/** True if the machines will not try the change again by themselves. */
export const isHeldBack = ({ rows }: Verdict): boolean =>
  rows.some(({ state }) => ["went-back", "still-down", "held", "interrupted"].includes(state));

/** True if no machine has the settings, and one refuses them. Every later change is then stuck too. */
export const isRefused = ({ rows, having }: Verdict): boolean =>
  having === 0 &&
  rows.some(({ state }) => ["no-keys", "invalid-settings", "check-failed"].includes(state));

const machineOf = ({ name, host }: MachineRow): string => JSON.stringify([name, host]);

/** True if each running machine has a program that is down, or is starting after a crash, or if the last have crashed. */
export function isDown({ rows, ended }: Verdict): boolean {
  const crashed = new Set(ended.filter(({ state }) => state === "exited").map(placeOf));
  if (rows.length === 0) return crashed.size > 0;
  const isProgramDown = (row: MachineRow): boolean =>
    row.state === "starting"
      ? crashed.has(placeOf(row))
      : row.state === "unhealthy" || row.state === "still-down";
  return [...groupBy(rows, machineOf).values()].every((each) => each.some(isProgramDown));
}

/** It also counts machines that have all gone silent, although their programs may still run. */
export const lacksHealthyMachine = (verdict: Verdict): boolean =>
  isDown(verdict) ||
  (verdict.rows.length === 0 && verdict.ended.some(({ state }) => state === "silent"));

const linesMax = 50;

/** The count, and a line for each process that needs attention. */
export function verdictLines({ headline, endedText, rows, ended }: Verdict): string[] {
  const listed = [...rows.filter(({ outcome }) => outcome !== "delivered"), ...ended];
  const lines = listed
    .slice(0, linesMax)
    .map(({ name, outcome, reason, keys }) =>
      `  ${name}: ${outcome}. ${reason} ${keys.join(", ")}`.trimEnd(),
    );
  if (listed.length > linesMax) lines.push(`  and ${number(listed.length - linesMax)} more`);
  return [`${headline} ${endedText}`.trimEnd(), ...lines];
}

/** `subject` is what the machines should have, such as "this change". */
export function verdictOf(
  found: Pick<Verdict, "rows" | "ended" | "exited" | "missing" | "mayBeMore">,
  subject: string,
): Verdict {
  const rows = sortedRows(found.rows);
  const ended = sortedRows(found.ended);
  const machines = [...groupBy(rows, machineOf).values()];
  const running = machines.length;
  const having = machines.filter((each) => each.every(({ state }) => words[state].has)).length;
  const isComplete =
    running > 0 &&
    having === running &&
    found.exited.length + found.missing.length === 0 &&
    !found.mayBeMore;
  const counted = { ...found, rows, ended, running, having, isComplete };
  const headline = countOf({ ...counted, machines }, subject);
  const outcome = outcomeOf(counted);
  return { ...counted, outcome, tone: tones[outcome], headline, endedText: endedTextOf(ended) };
}
