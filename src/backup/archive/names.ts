// The names of stored objects. They say enough to plan a restore from a listing alone.
//
//   TIMELINE/.head-RUN-SEQUENCE-REVISION-TIME                       how far the run has been stored
//   TIMELINE/RUN/manifest-REVISION-TIME                             who writes, and for which cluster
//   TIMELINE/RUN/changes-FIRST-LAST-REVISION-TIME
//   TIMELINE/RUN/snapshot-SEQUENCE-REVISION-TIME-PERIOD-PARTS       written after its parts
//   TIMELINE/RUN/snapshot-SEQUENCE-REVISION-TIME-PERIOD-PARTS.N     a part
import { hexOf } from "../../base/index.ts";
import type { Random } from "../../io/host/index.ts";

/** A revision, and the writer's wall time when it saw it. */
export interface Point {
  readonly revision: number;
  readonly timeMs: number;
}

/** What one writer stores during one connection. No two writers share a run, so none overwrites another. */
export interface Run {
  readonly timeline: string;
  readonly id: string;
  /** The run whose batch `sequence - 1` this one continues, or `noParent`. */
  readonly parent: string;
  /** Sequence number of the first batch. */
  readonly sequence: number;
  /** Its first event is in the revision after this one. */
  readonly revision: number;
}

/** The batches `first` to `last` of a run. The point is where the last one ends. */
export interface Changes extends Point {
  readonly run: Run;
  readonly first: number;
  readonly last: number;
}

export interface Snapshot extends Point {
  readonly run: Run;
  /** No batch before this one holds anything that the snapshot lacks. */
  readonly sequence: number;
  /** When the next scheduled snapshot was due, or `onDemand`. Retention counts periods. */
  readonly period: number;
  readonly parts: number;
}

/** The revision is where the cluster stood when the run began. */
export interface ManifestName extends Point {
  readonly run: Run;
}

/**
 * Written after the batches before `sequence`, or after a saved snapshot; the point is where they end. It
 * lies outside its run's folder, so it survives the loss of that folder. Its name sorts first, so a listing
 * that has the head also has those batches.
 */
export interface Head extends Point {
  readonly run: Run;
  readonly sequence: number;
}

/** The clocks of two machines may differ by this much before a stamp counts as wrong. */
const clockSkewMsMax = 60_000;

/** Stamps may run backwards by this much, as they do when another machine takes over. */
export const jitterMs = 1000;

export const isFromFuture = ({ timeMs }: Point, nowMs: number): boolean =>
  timeMs > nowMs + clockSkewMsMax;

export const noParent = "0";
export const onDemand = 0;

export const byPoint = (a: Point, b: Point): number =>
  a.revision - b.revision || a.timeMs - b.timeMs;
export const timeText = (timeMs: number): string => new Date(timeMs).toISOString();
export const pointText = ({ revision, timeMs }: Point): string =>
  `revision ${revision} (${timeText(timeMs)})`;

export function randomId(random: Random, bytes = 8): string {
  const id = new Uint8Array(bytes);
  random.fill(id);
  return hexOf(id);
}

export const newTimeline = (timeMs: number, random: Random): string =>
  `${timeText(timeMs).replaceAll(/[:-]|\.\d+/g, "")}-${randomId(random, 3)}`;

const folderOf = ({ timeline, sequence, revision, id, parent }: Run): string =>
  `${timeline}/${sequence}-${revision}-${id}-${parent}`;

export const headName = ({ run, sequence, revision, timeMs }: Head): string =>
  `${folderOf(run).replace("/", "/.head-")}-${sequence}-${revision}-${timeMs}`;

export const manifestName = ({ run, revision, timeMs }: ManifestName): string =>
  `${folderOf(run)}/manifest-${revision}-${timeMs}`;

export const changesName = ({ run, first, last, revision, timeMs }: Changes): string =>
  `${folderOf(run)}/changes-${first}-${last}-${revision}-${timeMs}`;

export const snapshotName = ({
  run,
  sequence,
  revision,
  timeMs,
  period,
  parts,
}: Snapshot): string =>
  `${folderOf(run)}/snapshot-${sequence}-${revision}-${timeMs}-${period}-${parts}`;

export const partNames = (snapshot: Snapshot): string[] =>
  Array.from({ length: snapshot.parts }, (_, part) => `${snapshotName(snapshot)}.${part}`);

export type Named = (
  | (Changes & { kind: "changes" })
  | (Snapshot & { kind: "snapshot" })
  | (Head & { kind: "head" })
  | (ManifestName & { kind: "manifest" })
) & {
  /** What follows the name of the changes or the snapshot: `.N`, `.partial`, both or nothing. */
  readonly ending: string;
};

const folderPattern = /^(\d{8}T\d{6}Z-[\da-f]{6})\/(\d+)-(\d+)-([\da-f]+)-([\da-f]+)\/(.*)$/;
const headPattern = /\/\.head((?:-[\da-f]+){4})-/;
const stemPattern =
  /head(?:-\d{1,16}){3}|manifest(?:-\d{1,16}){2}|changes(?:-\d{1,16}){4}|snapshot(?:-\d{1,16}){4}-\d{1,6}/;
const filePattern = new RegExp(String.raw`^(${stemPattern.source})((?:\.\d+)?(?:\.partial)?)$`);

/** Undefined for a name that is not ours. */
export function parseName(name: string): Named | undefined {
  const [, timeline = "", start, base, id = "", parent = "", file = ""] =
    folderPattern.exec(name.replace(headPattern, (_, run: string) => `/${run.slice(1)}/head-`)) ??
    [];
  const [, stem, ending = ""] = filePattern.exec(file) ?? [];
  if (stem === undefined) return undefined;
  const run = { timeline, id, parent, sequence: Number(start), revision: Number(base) };
  const numbers = stem.split("-").slice(1).map(Number);
  if (stem.startsWith("manifest")) {
    const [revision = 0, timeMs = 0] = numbers;
    return { kind: "manifest", run, revision, timeMs, ending };
  }
  if (stem.startsWith("head")) {
    const [sequence = 0, revision = 0, timeMs = 0] = numbers;
    return { kind: "head", run, sequence, revision, timeMs, ending };
  }
  if (stem.startsWith("changes")) {
    const [first = 0, last = 0, revision = 0, timeMs = 0] = numbers;
    return { kind: "changes", run, first, last, revision, timeMs, ending };
  }
  const [sequence = 0, revision = 0, timeMs = 0, period = 0, parts = 0] = numbers;
  return { kind: "snapshot", run, sequence, revision, timeMs, period, parts, ending };
}
