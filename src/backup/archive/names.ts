// The names of stored objects. They contain enough to plan a restore from a listing alone.
//
//   TIMELINE/.head-RUN-SEQUENCE-REVISION-TIME                       how far the run has been stored
//   TIMELINE/RUN/manifest-REVISION-TIME                             who writes, and for which cluster
//   TIMELINE/RUN/changes-FIRST-LAST-REVISION-TIME
//   TIMELINE/RUN/snapshot-SEQUENCE-REVISION-TIME-PERIOD-PARTS       written after its parts
//   TIMELINE/RUN/snapshot-SEQUENCE-REVISION-TIME-PERIOD-PARTS.N     a part
//   data-loss/...                                                   see data-loss.ts and predecessor.ts
import { hexOf } from "../../base/index.ts";
import type { Random } from "../../io/host/index.ts";
import type { Listed } from "../store/object-store.ts";

/** A revision, and the writer's wall time when it saw it. */
export interface Point {
  readonly revision: number;
  readonly timeMs: number;
}

/**
 * A run contains what one writer stores during one connection. Writers never share a run, so they
 * cannot overwrite each other's objects.
 */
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

/**
 * An object with the batches `first` to `last` of a run. Its revision and time are those of the
 * last batch.
 */
export interface Changes extends Point {
  readonly run: Run;
  readonly first: number;
  readonly last: number;
  /**
   * True for a placeholder that summarizes many older objects, and cannot be read. See
   * `listRecent`.
   */
  readonly isSummary?: true;
}

export interface Snapshot extends Point {
  readonly run: Run;
  /** The first batch that may contain something that the snapshot lacks. */
  readonly sequence: number;
  /**
   * Identifies the schedule's period by the time when the next snapshot was due, or is `onDemand`.
   * Retention counts periods rather than snapshots.
   */
  readonly period: number;
  readonly parts: number;
}

/** The name of a manifest. Its revision is the cluster's when the run began. */
export interface ManifestName extends Point {
  readonly run: Run;
}

/**
 * A head is an empty object whose name records how far a run was stored, so that lost objects can
 * be detected. It is written after the batches before `sequence`, or after a saved snapshot, and
 * has the revision and time at which they end.
 *
 * It is stored outside its run's folder, so it survives the loss of that folder. Its name sorts
 * first, so a listing that contains the head also contains those batches.
 */
export interface Head extends Point {
  readonly run: Run;
  readonly sequence: number;
}

/** The clocks of two machines may differ by this much before a timestamp counts as wrong. */
const clockSkewMsMax = 60_000;

/** Timestamps may go backwards by this much, as they can when another machine takes over. */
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

/** Returns when a timeline began, to the second, or undefined if `id` is not a timeline's name. */
export function timelineStartMs(id: string): number | undefined {
  const [, ...fields] = /^(\d{4})(\d\d)(\d\d)T(\d\d)(\d\d)(\d\d)Z-[\da-f]{6}$/.exec(id) ?? [];
  const [year, month = 1, ...rest] = fields.map(Number);
  return year === undefined ? undefined : Date.UTC(year, month - 1, ...rest);
}

export const folderOf = ({ timeline, sequence, revision, id, parent }: Run): string =>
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
  /** The suffix after the object's base name: `.N`, `.partial`, both or nothing. */
  readonly ending: string;
};

/** An object in a listing. */
export type Stored = Named &
  Listed & {
    /** Set on a snapshot's mark if all its parts exist but have been left out of the listing. */
    readonly isComplete?: true;
  };

const runPattern = /^(\d{8}T\d{6}Z-[\da-f]{6})\/(?:\.head-)?(\d+)-(\d+)-([\da-f]+)-([\da-f]+)[/-]/;
const numbersPattern = /(\d{1,16})-(\d{1,16})(?:-(\d{1,16}))?(?:-(\d{1,16}))?(?:-(\d{1,6}))?/;
const filePattern = new RegExp(
  String.raw`^(?:(manifest|changes|snapshot)-)?${numbersPattern.source}((?:\.\d+)?(?:\.partial)?)$`,
);

/**
 * Returns a parser for one listing. It returns undefined for a name that is not ours. Adjacent
 * objects of a run share one `Run` to save memory, because a listing may have millions of them.
 */
export function nameParser(): (listed: Listed) => Stored | undefined {
  let known: { prefix: string; run: Run; isHead: boolean } | undefined;
  return ({ name, bytes }) => {
    if (known === undefined || !name.startsWith(known.prefix)) {
      const [prefix, timeline = "", start, base, id = "", parent = ""] =
        runPattern.exec(name) ?? [];
      const isHead = name.includes("/.head-");
      if (prefix?.endsWith(isHead ? "-" : "/") !== true) return undefined;
      known = {
        prefix,
        isHead,
        run: { timeline, id, parent, sequence: Number(start), revision: Number(base) },
      };
    }
    const { prefix, run, isHead } = known;
    const match = filePattern.exec(name.slice(prefix.length));
    if (match === null || isHead !== (match[1] === undefined)) return undefined;
    const [numbers, ending] = [match.slice(2, 7).filter(Boolean).map(Number), match[7]!];
    const shape = `${match[1] ?? "head"} ${numbers.length}`;
    if (shape === "changes 4") {
      const [first = 0, last = 0, revision = 0, timeMs = 0] = numbers;
      return { kind: "changes", run, first, last, revision, timeMs, ending, name, bytes };
    }
    if (shape === "manifest 2") {
      const [revision = 0, timeMs = 0] = numbers;
      return { kind: "manifest", run, revision, timeMs, ending, name, bytes };
    }
    const [sequence = 0, revision = 0, timeMs = 0, period = 0, parts = 0] = numbers;
    if (shape === "head 3")
      return { kind: "head", run, sequence, revision, timeMs, ending, name, bytes };
    if (shape !== "snapshot 5") return undefined;
    return {
      kind: "snapshot",
      run,
      sequence,
      revision,
      timeMs,
      period,
      parts,
      ending,
      name,
      bytes,
    };
  };
}
