// Tracks what the writers have put into the store, and what has vanished from it. From that alone it
// decides whether a moment must be restorable. It shares only the name parser with the planner.
import { type Named, nameParser, partNames } from "../../src/backup/archive/names.ts";

/** `Owner` is the cluster whose writer stored it. `atMs` is the true time. */
interface Upload<Owner> {
  readonly object: Named & { readonly name: string };
  readonly owner: Owner;
  readonly atMs: number;
}

interface Moment<Owner> {
  readonly cluster: Owner;
  readonly timeMs: number;
}

/** Whether the stamp is wrong by more than any outage lasts. */
const isMisdated = ({ timeMs }: Named, atMs: number): boolean =>
  Math.abs(timeMs - atMs) > 1_800_000;

export class Holdings<Owner> {
  readonly #uploads: Upload<Owner>[] = [];
  readonly #vanished = new Set<string>();

  get hasLost(): boolean {
    return this.#vanished.size > 0;
  }

  stored(name: string, owner: Owner, atMs: number): void {
    const object = nameParser()({ name, bytes: 0 });
    if (object !== undefined) this.#uploads.push({ object, owner, atMs });
  }

  vanished(name: string): void {
    this.#vanished.add(name);
  }

  /** Whether a snapshot or changes of the timeline have vanished. A head or a manifest holds no data. */
  hasLostData(timeline: string): boolean {
    return this.#uploads.some(
      ({ object: { name, kind, run } }) =>
        run.timeline === timeline &&
        this.#vanished.has(name) &&
        ["changes", "snapshot"].includes(kind),
    );
  }

  /** The last revision of each object of changes that has vanished from the timeline. */
  lostRevisions(timeline: string): number[] {
    return this.#changesOf(timeline)
      .filter(({ object }) => this.#vanished.has(object.name))
      .map(({ object }) => object.revision);
  }

  /** Whether a run of the timeline has stamped its first batch with a wrong clock within the stretch. */
  beginsMisdated(timeline: string, fromMs: number, untilMs: number): boolean {
    return this.#changesOf(timeline).some(
      ({ object, atMs }) =>
        object.kind === "changes" &&
        object.last === object.run.sequence &&
        fromMs <= atMs &&
        atMs <= untilMs &&
        isMisdated(object, atMs),
    );
  }

  /** In the order in which they were begun. */
  timelinesOf(cluster: Owner): string[] {
    const own = this.#uploads.filter(({ owner }) => owner === cluster);
    return [...new Set(own.map(({ object }) => object.run.timeline))];
  }

  /** Whether a writer that ran at the time has stored a batch that it closed afterwards. */
  hasBatchAfter(timeline: string, timeMs: number): boolean {
    const own = this.#uploads.filter(({ object }) => object.run.timeline === timeline);
    const running = new Set(
      own.filter(({ atMs }) => atMs <= timeMs).map(({ object }) => object.run.id),
    );
    return own.some(
      ({ object, atMs }) =>
        object.kind === "changes" &&
        running.has(object.run.id) &&
        Math.min(object.timeMs, atMs) > timeMs,
    );
  }

  /** When the timeline's last changes before the time were stored, and its first ones after it. */
  uploadsAround(timeline: string, timeMs: number): [beforeMs: number, afterMs: number] {
    // A writer repeats an upload whose response was lost. That tells the store nothing new.
    const byName = Map.groupBy(this.#changesOf(timeline), ({ object }) => object.name);
    const times = [...byName.values()].map(([first]) => first!.atMs);
    return [
      times.findLast((atMs) => atMs <= timeMs) ?? -Infinity,
      times.find((atMs) => atMs > timeMs) ?? Infinity,
    ];
  }

  /**
   * Whether the time lies between some writer's last upload before a stretch and its first one after it.
   * If that writer's uploads end within the stretch, the next writer's first one counts.
   */
  isBetweenUploadsAround(
    timeline: string,
    timeMs: number,
    fromMs: number,
    untilMs: number,
  ): boolean {
    const runs = Map.groupBy(this.#changesOf(timeline), ({ object }) => object.run.id);
    const [, nextMs] = this.uploadsAround(timeline, untilMs);
    return [...runs.values()].some((uploads) => {
      const times = uploads.map(({ atMs }) => atMs);
      const beforeMs = times.findLast((atMs) => atMs <= fromMs) ?? fromMs;
      const hasEndedWithin = fromMs <= times.at(-1)!;
      const afterMs = times.find((atMs) => atMs > untilMs) ?? (hasEndedWithin ? nextMs : untilMs);
      return times[0]! <= untilMs && beforeMs <= timeMs && timeMs <= afterMs;
    });
  }

  /** Whether the last batch of a writer has a wrong stamp. */
  endsMisdated(timeline: string): boolean {
    const ends = new Map(this.#changesOf(timeline).map((upload) => [upload.object.run.id, upload]));
    return [...ends.values()].some(({ object, atMs }) => isMisdated(object, atMs));
  }

  /** Whether the timeline has a whole snapshot at or before the revision, and has reached that revision. */
  holdsRevision(timeline: string, revision: number, stored: ReadonlySet<string>): boolean {
    const objects = this.#uploads
      .map(({ object }) => object)
      .filter(({ run, name }) => run.timeline === timeline && stored.has(name));
    const bases = objects.filter(
      (object) =>
        object.kind === "snapshot" &&
        object.ending === "" &&
        partNames(object).every((name) => stored.has(name)),
    );
    const ends = [...bases, ...objects.filter(({ kind }) => kind === "changes")];
    return (
      bases.some((base) => base.revision <= revision) &&
      ends.some((end) => end.revision >= revision)
    );
  }

  #changesOf(timeline: string): Upload<Owner>[] {
    return this.#uploads.filter(
      ({ object }) => object.run.timeline === timeline && object.kind === "changes",
    );
  }

  /** Whether several clusters have written to the timeline. */
  isShared(timeline: string): boolean {
    const own = this.#uploads.filter(({ object }) => object.run.timeline === timeline);
    return own.some(({ owner }) => owner !== own[0]!.owner);
  }

  /** The timelines that hold a whole snapshot from before the moment, and all changes up to beyond it. */
  timelinesWith(moment: Moment<Owner>, stored: ReadonlySet<string>): string[] {
    const own = this.#uploads.filter(({ owner }) => owner === moment.cluster);
    const bases = own.filter(({ object, atMs }) => {
      if (object.kind !== "snapshot" || object.ending !== "" || atMs > moment.timeMs) return false;
      const { timeline } = object.run;
      const changes = own
        .filter(({ object: { kind, run } }) => kind === "changes" && run.timeline === timeline)
        // Times are those of the writer's clock. Only its own batches show that it misdated a snapshot.
        .filter((each) => !isMisdated(object, atMs) || each.object.run.id === object.run.id);
      return (
        [object.name, ...partNames(object)].every((name) => stored.has(name)) &&
        this.#changesReach(changes, object, moment)
      );
    });
    return [...new Set(bases.map(({ object }) => object.run.timeline))];
  }

  /** Whether a writer that ran at the moment has passed it, and nothing since `base` has vanished. */
  #changesReach(changes: readonly Upload<Owner>[], base: Named, moment: Moment<Owner>): boolean {
    const hasRun = (id: string): boolean =>
      changes.some(({ object, atMs }) => object.run.id === id && atMs <= moment.timeMs);
    // A batch is closed shortly before it is stored.
    const passed = changes.find(
      ({ object, atMs }) => atMs > moment.timeMs + 100 && hasRun(object.run.id),
    );
    if (passed === undefined) return false;
    // A merged object is stored later than its batches, and may be their only copy.
    const isNeeded = ({ object, atMs }: Upload<Owner>): boolean =>
      object.revision >= base.revision &&
      (atMs <= passed.atMs || (object.kind === "changes" && object.first < object.last));
    return !changes.some((each) => isNeeded(each) && this.#vanished.has(each.object.name));
  }
}
