// Decides what the machines have, for an environment, a change, a canary and a wait alike. It does no I/O.
import {
  type CanaryPointer,
  type CanaryStatus,
  type EnvironmentName,
  holdsCanary,
  placeOf,
  type Process,
  type Reach,
  readsPatch,
  reportsPrefix,
  type UnknownProcess,
} from "../../settings/index.ts";
import { escapeBytes, escapeText, namedKeysMax } from "../values/index.ts";
import { type Baseline, countsAgainst, unreplacedAmong } from "./canary-exits.ts";
import {
  canaryStateOf,
  type DeliveredChange,
  type Changes,
  changeStateOf,
  currentStateOf,
  type Facts,
  failureOf,
  type Finding,
  isLingering,
  type Member,
  obstacleOf,
  reachOf,
} from "./states.ts";
import { type MachineRow, sortedRows, subjects, type Verdict, verdictOf } from "./verdict.ts";
import { tones, words } from "./words.ts";

/** What a wait has last seen of each process while it ran, by its ID. */
export type Sightings = ReadonlyMap<string, MachineRow>;

export type Question =
  /** With the `change` that led to these settings, it also says who skips or overrides that. */
  | {
      readonly kind: "current";
      readonly environment: EnvironmentName;
      readonly change?: DeliveredChange | undefined;
      readonly seen?: Sightings;
    }
  /** Without an environment, it is about all machines that should have the changed keys. */
  | (DeliveredChange & {
      readonly kind: "change";
      readonly environment?: EnvironmentName | undefined;
      readonly seen?: Sightings;
    })
  | {
      readonly kind: "canary";
      readonly slot: string;
      readonly pointer: CanaryPointer;
      readonly status: CanaryStatus;
      readonly changes: Changes;
      readonly since: Baseline;
    };

/** The processes that a question is about. */
export interface Selected {
  readonly members: readonly Member[];
  /** The keys of the ended processes that have a successor, which need not be a member. */
  readonly replaced: ReadonlySet<string>;
  readonly unknown: readonly UnknownProcess[];
  readonly mayBeMore: boolean;
}

/** Without the changed keys, nothing tells whether a machine skips or overrides them. */
const subjectOf = (question: Question): string =>
  question.kind === "change" && question.changes === undefined
    ? `read revision ${question.revision}`
    : subjects[question.kind];

function rowOf(
  machine: Pick<MachineRow, "name"> & Partial<MachineRow>,
  { state, detail, keys = [] }: Finding,
): MachineRow {
  const { outcome, text } = words[state];
  return {
    id: "",
    host: "",
    file: "",
    prefixes: [],
    followsDefinition: false,
    revision: 0,
    ...machine,
    outcome,
    state,
    tone: tones[outcome],
    reason: [text, detail].join(" ").trim(),
    keys: keys.slice(0, namedKeysMax).map(escapeBytes),
  };
}

const shownOf = ({ id, status, environment }: Process) => ({
  id,
  name: status.name,
  host: escapeText(status.host),
  file: escapeText(status.file),
  prefixes: status.prefixes.map(escapeText),
  followsDefinition: environment !== undefined,
  revision: status.revision,
});

function unknownRowOf({ key }: UnknownProcess): MachineRow {
  const path = escapeText(key.slice(reportsPrefix.length, 200));
  return rowOf({ name: path.replace(/\/[^/]*$/, ""), host: path }, { state: "unreadable" });
}

/** Says what an ended process last had. */
function lastOf(process: Process, had: string): string {
  const failure = failureOf(process.status);
  const isInUse = process.status.kind === "file" || process.life === "silent";
  return [
    had,
    isInUse && holdsCanary(process) && "It may still have the values of a canary.",
    failure && `Last report: ${words[failure].text}`,
  ]
    .filter(Boolean)
    .join(" ");
}

function finderOf(question: Question, facts: Facts): (member: Member) => Finding {
  const reaches = new Map<string, Reach | undefined>();
  const findChange = (member: Member, change: DeliveredChange): Finding =>
    changeStateOf(member, facts, change, (changes) => {
      const { prefixes, keyHashes, keyCounts, revision, format, separator, keepsCase } =
        member.status;
      const isNewer = prefixes.map(
        (each) => (facts.prefixes.get(each)?.createRevisionMax ?? 0) > revision,
      );
      const { allowHashes = "all", envPrefix } = member.status;
      const id = JSON.stringify([
        member.environment?.app,
        prefixes,
        keyHashes,
        keyCounts,
        isNewer,
        format,
        separator,
        keepsCase,
        allowHashes,
        envPrefix,
      ]);
      if (!reaches.has(id)) reaches.set(id, reachOf(member, facts, changes));
      return reaches.get(id);
    });
  return (member) => {
    const obstacle = obstacleOf(member, facts);
    if (obstacle !== undefined) return obstacle;
    if (question.kind === "canary") return canaryStateOf(member, facts, question);
    if (question.kind === "change") return findChange(member, question);
    const { change } = question;
    const current = currentStateOf(member, facts, change?.revision);
    const isRead = change?.changes !== undefined && readsPatch(member.status, change.changes);
    // A running canary keeps a change from its machine only if it replaces the changed keys.
    if (isRead && current.state === "canary") return findChange(member, change);
    if (!isRead || !words[current.state].has) return current;
    const found = findChange(member, change);
    return found.state === "delivered" ? current : found;
  };
}

const wasSeenWithIt = (row: MachineRow | undefined): boolean =>
  row !== undefined && words[row.state].has;

/** False if the program has stopped with this process, or if the process was a failed start of a running machine. */
function mayHaveProgram({ life, status }: Process, all: readonly Process[]): boolean {
  if (life === "stopped" && status.kind === "program") return false;
  if (status.revision > 0 || status.stale === null) return true;
  return !all.some(
    (other) =>
      other.life === "running" &&
      other.status.name === status.name &&
      other.status.host === status.host,
  );
}

export function judge(question: Question, selected: Selected, facts: Facts): Verdict {
  const { members, replaced, unknown, mayBeMore } = selected;
  const since = question.kind === "canary" ? question.since : undefined;
  const seen = question.kind === "canary" ? undefined : question.seen;
  const subject = subjectOf(question);
  const find = finderOf(question, facts);
  const hasExited = (process: Process): boolean =>
    question.kind === "canary" && countsAgainst(question, process, selected, facts);
  const rows = unknown.map(unknownRowOf);
  const ended: MachineRow[] = [];
  const exited: string[] = [];
  const missing = question.kind === "canary" ? unreplacedAmong(question, members) : [];
  for (const member of members) {
    const { life, status } = member;
    if (life === "running") rows.push(rowOf(shownOf(member), find(member)));
    if (life === "running" || (replaced.has(member.key) && !hasExited(member))) continue;
    if (hasExited(member)) exited.push(status.name);
    const { state } = find(member);
    const hadIt = words[state].has;
    // A running machine soon gets the keys that the user cannot compare, but an ended one never does.
    const isKnown = (hadIt && state !== "uncompared") || wasSeenWithIt(seen?.get(member.id));
    if (since === undefined && !isKnown && mayHaveProgram(member, members))
      missing.push(status.name);
    const revision = status.revision > 0 ? `revision ${status.revision}` : "no known revision";
    const detail = lastOf(member, hadIt ? `It had ${subject}.` : `It last had ${revision}.`);
    const end = status.exited === true ? "exited" : life;
    ended.push(
      rowOf(shownOf(member), { state: replaced.has(member.key) ? "restarted" : end, detail }),
    );
  }
  const ids = new Set(members.map(({ id }) => id));
  // A status may end with its process.
  for (const [id, name] of Object.entries(since?.processes ?? {})) {
    if (ids.has(id) || mayBeMore) continue;
    exited.push(escapeText(name));
    ended.push(
      rowOf({ name: escapeText(name) }, { state: "silent", detail: "It has left no status." }),
    );
  }
  const places = new Set(rows.map(placeOf));
  for (const row of seen?.values() ?? []) {
    if (ids.has(row.id) || mayBeMore || wasSeenWithIt(row) || places.has(placeOf(row))) continue;
    missing.push(row.name);
    ended.push(rowOf({ ...row, id: "" }, { state: "silent", detail: "It has left no status." }));
  }
  const names = { exited: [...new Set(exited)], missing: [...new Set(missing)] };
  return verdictOf({ rows, ended, ...names, mayBeMore }, subject);
}

/** The processes whose programs may have the values of a canary that has ended. */
export function lingeringAmong(
  processes: readonly Process[],
  replaced: Selected["replaced"],
  facts: Facts,
): MachineRow[] {
  const rows = processes.flatMap((process) => {
    const { life, status } = process;
    const hasNothing =
      replaced.has(process.key) || (life === "stopped" && status.kind === "program");
    if (hasNothing || !isLingering(process, facts)) return [];
    const failure = failureOf(status);
    if (life !== "running")
      return [rowOf(shownOf(process), { state: life, detail: lastOf(process, "") })];
    return [
      rowOf(shownOf(process), { state: "lingering", detail: failure && words[failure].text }),
    ];
  });
  return sortedRows(rows);
}
