// Decides from the reports how a canary is doing on each machine. It does no I/O.
import { groupBy } from "../../base/index.ts";
import { hasTakenCanary, type Report, staleCodes } from "../../settings/index.ts";
import {
  fileIdOf,
  machineIdOf,
  type Reader,
  type Readers,
  type RecordEntry,
} from "../delivery/index.ts";

/** The states of a renderer, ordered from the most urgent to the least. */
const states = [
  "gone",
  "stopped",
  "restarted",
  "reload-failed",
  ...staleCodes,
  "stale",
  "denied",
  "invalid",
  "lingering",
  "waiting",
  "skipped",
  "overridden",
  "delivered",
  "reverted",
] as const;

type State = (typeof states)[number];

export interface CanaryRenderer {
  readonly state: State;
  readonly report: Report;
  /** It runs, and its program has the requested values, apart from those that are skipped or overridden. */
  readonly hasCanary: boolean;
  /** Set if the renderer died before the start, so that it may be dismissed. */
  readonly record: RecordEntry | undefined;
}

export interface CanaryMachine {
  /** The worst state comes first. */
  readonly renderers: readonly CanaryRenderer[];
}

interface Run {
  readonly group: string;
  /** The request's revision. */
  readonly revision: number;
  /** The pointer's revision. */
  readonly startedAt: number;
  readonly isActive: boolean;
}

const arrivals: readonly State[] = ["skipped", "overridden", "delivered"];

function runningStateOf({ canary, stale, reloadFailed }: Report, run: Run): State {
  if (!run.isActive) return hasTakenCanary(canary!) ? "lingering" : "reverted";
  if (stale !== null) return staleCodes.find((code) => code === stale) ?? "stale";
  const { revision, state } = canary!;
  // A machine that cannot read the pointer does not know the request's revision.
  if ((state === "denied" || state === "invalid") && [0, run.revision].includes(revision))
    return state;
  if (reloadFailed) return "reload-failed";
  if (revision !== run.revision || ["none", "suspended", "pending"].includes(state))
    return "waiting";
  return [...staleCodes, ...arrivals].find((known) => known === state) ?? "stale";
}

/**
 * Returns the group's processes that have exited since the start. That includes one that died just before it,
 * and whose lease expired afterwards, because it looks exactly like a worker that the canary has killed.
 */
const exitsDuring = (run: Run, { all }: Readers): Reader[] =>
  all.filter(({ report, modRevision, deletedAt = 0 }) => {
    const exitedAt = report.stopped ? modRevision : deletedAt;
    return report.canary?.group === run.group && exitedAt > run.startedAt;
  });

const nameOrder = new Intl.Collator("en", { numeric: true });

/** The worst state comes first. */
export const compareRenderers = (a: CanaryRenderer, b: CanaryRenderer): number =>
  states.indexOf(a.state) - states.indexOf(b.state) ||
  nameOrder.compare(a.report.name, b.report.name);

/**
 * Returns the group's machines that read the request's keys, with the worst state first.
 *
 * Unlike the delivery of a change, this counts every exit since the start, even if it was orderly or the
 * process has returned. The canary may have caused it, and a service that is restarted after each crash would
 * otherwise look healthy.
 */
export function machinesOf(run: Run, readers: Readers): CanaryMachine[] {
  const exits = exitsDuring(run, readers);
  const exitedFiles = new Set(exits.map(fileIdOf));
  const members = readers.current.filter(
    ({ report, modRevision }) =>
      report.canary?.group === run.group && !(report.stopped && modRevision < run.startedAt),
  );
  const listedFiles = new Set(members.map(fileIdOf));
  // These were dismissed, or have returned outside the group.
  const unlisted = [...groupBy(exits, fileIdOf).values()]
    .map((each) => each.at(-1)!)
    .filter((exit) => !listedFiles.has(fileIdOf(exit)));
  const rendererOf = (reader: Reader): CanaryRenderer => {
    const { report, hasEnded } = reader;
    const hasExited = exitedFiles.has(fileIdOf(reader));
    if (hasEnded) {
      const record = hasExited ? undefined : reader.record;
      return { state: report.stopped ? "stopped" : "gone", report, hasCanary: false, record };
    }
    const state = runningStateOf(report, run);
    const hasCanary = arrivals.includes(state);
    const isRestarted = hasCanary && hasExited;
    return { state: isRestarted ? "restarted" : state, report, hasCanary, record: undefined };
  };
  const byMachine = groupBy([...members, ...unlisted].map(rendererOf), machineIdOf);
  return [...byMachine.values()]
    .map((renderers) => ({ renderers: renderers.toSorted(compareRenderers) }))
    .toSorted((a, b) => compareRenderers(a.renderers[0]!, b.renderers[0]!));
}

const runningReportsOf = ({ current }: Readers): Reader[] =>
  current.filter(({ hasEnded }) => !hasEnded);

/** Returns the groups that have a running reader of the keys, by name. `revision` is the request's. */
export function groupsOf(
  readers: Readers,
  revision: number,
): { group: string; machines: number; denied: number }[] {
  // A denial of another request, whose pointer may be a leftover, says nothing about this one.
  const isDenied = ({ report: { canary } }: Reader): boolean =>
    canary!.state === "denied" && [0, revision].includes(canary!.revision);
  const members = runningReportsOf(readers).filter(({ report }) => report.canary !== undefined);
  const countOf = (chosen: readonly Reader[]): number => new Set(chosen.map(machineIdOf)).size;
  return [...groupBy(members, ({ report }) => report.canary!.group)]
    .map(([group, each]) => ({
      group,
      machines: countOf(each),
      denied: countOf(each.filter(isDenied)),
    }))
    .toSorted((a, b) => nameOrder.compare(a.group, b.group));
}

/** Counts the running machines outside the groups that have a canary of this request, except for `lingering` ones. */
export function countUnchanged(
  { groups, lingering }: { groups: readonly string[]; lingering: readonly CanaryRenderer[] },
  readers: Readers,
): number {
  const changed = new Set(lingering.map(machineIdOf));
  const others = runningReportsOf(readers).filter(
    ({ report: { canary } }) => canary === undefined || !groups.includes(canary.group),
  );
  return new Set(others.map(machineIdOf).filter((id) => !changed.has(id))).size;
}
