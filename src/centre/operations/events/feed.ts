// One feed of everything that happens to applications, in revision order, from the history and as it happens.
import { isDeepStrictEqual } from "node:util";
import { escapeForTerminal, groupBy, OperationError } from "../../../base/index.ts";
import { EtcdError, isCompacted, isRolledBack, type WatchEvent } from "../../../client/index.ts";
import { applicationsPrefix, decisionsPrefix, requestsPrefix } from "../../../settings/index.ts";
import { type Application, declaredApplicationOf } from "../../applications/index.ts";
import { allKeys, mayHideKeys, type Permissions, readableParts } from "../../permissions/index.ts";
import { currentRevision, isRecordKey, type RangeSet } from "../../ranges/index.ts";
import { keyList } from "../../values/index.ts";
import type { Centre } from "../centre.ts";
import { environmentsOf } from "../environment.ts";
import { definitionsAfter, definitionsAt, scopesOf, wasDefined } from "./definitions.ts";
import type { Facts, FeedEvent } from "./event.ts";
import { type Authors, factsOf } from "./facts.ts";
import {
  clusterOf,
  digestOfRanges,
  isRestored,
  type Position,
  positionAfter,
  positionAfterRestore,
  withEvent,
} from "./position.ts";
import { isFailureKey, RolloutFacts } from "./rollouts.ts";
import { type FoundIn, idOf, keptAuthors, showEvents } from "./show.ts";
import { LiveWindows, type Pause, storedWindow, type Window } from "./windows.ts";

/** How often an idle reader moves its position, so that a compaction of other keys is no gap. */
const idleMs = 10_000;
const retryMs = 500;

interface FeedQuestion {
  /** It must keep the process alive, which the clock of the centre does not. */
  readonly pause: Pause;
  readonly app: string | undefined;
  /** A stored position, or the first revision of interest. */
  readonly start: Position | number | "oldest" | "now";
  /** Goes on until the centre's signal aborts, and outlasts every failure after the start. */
  readonly follows: boolean;
  /** Gets a line about what will be missing, or about a failure that is being retried. */
  readonly onWarning: (text: string) => void;
}

interface FeedStep {
  /** The events of one revision, a gap, or none. */
  readonly events: readonly FeedEvent[];
  /** A reader that has dealt with these events continues from here. */
  readonly position: Position;
}

const readableOf = async (centre: Centre): Promise<RangeSet> =>
  readableParts(allKeys, (await centre.identify()).permissions);

async function revisionsOf({ etcd, signal }: Centre, [range]: RangeSet) {
  const oldest = await etcd.maintenance.oldestRevision(range!.from, { signal });
  return { oldest, now: await currentRevision(etcd, range!) };
}

async function firstPosition(centre: Centre, { app, start }: FeedQuestion): Promise<Position> {
  if (typeof start === "object") return start;
  const ranges = await readableOf(centre);
  const { oldest, now } = await revisionsOf(centre, ranges);
  const first = typeof start === "number" ? Math.max(1, start) : { oldest, now: now + 1 }[start];
  if (first > now + 1)
    throw new OperationError(`revision ${first} is in the future: the cluster is at ${now}`);
  if (app !== undefined && !(await wasDefined(centre, ranges, app, { oldest, first, now })))
    declaredApplicationOf((await centre.knowledge()).known, app);
  return positionAfter(await clusterOf(centre), digestOfRanges(ranges), first - 1);
}

function whatIsMissing(
  applications: readonly Application[],
  app: string | undefined,
  permissions: Permissions,
): string | undefined {
  if (permissions.kind !== "limited") return undefined;
  const prefixes = applications
    .filter(({ name }) => app === undefined || name === app)
    .flatMap(environmentsOf)
    .flatMap(({ layers, requestTargets, canaryKey }) => [
      ...layers,
      ...requestTargets.flatMap((target) => [requestsPrefix + target, decisionsPrefix + target]),
      Buffer.from(canaryKey).toString(),
    ]);
  const hidden = [...new Set([applicationsPrefix + (app ? `${app}/` : ""), ...prefixes])]
    .filter((prefix) => mayHideKeys({ prefix }, permissions))
    .map((prefix) => ({ key: Buffer.from(prefix) }));
  if (hidden.length === 0) return undefined;
  return `events will be missing, because you may not read all of ${keyList(hidden, { limit: 20 })}`;
}

class Feed {
  readonly #asked: FeedQuestion;
  readonly #authors: Authors;
  #position: Position;
  /** The last revision that this pass has read, and the definitions at that revision. */
  #cursor = 0;
  #applications: readonly Application[] = [];
  #missing: string | undefined;
  #hasStarted = false;
  /** The failure that ended the last pass. */
  #failure: string | undefined;
  #rollouts = new RolloutFacts();
  #isRolledBack = false;

  constructor(asked: FeedQuestion, position: Position, authors: Authors) {
    this.#authors = authors;
    this.#asked = asked;
    this.#position = position;
  }

  async *steps(centre: Centre): AsyncGenerator<FeedStep> {
    const { follows, onWarning, pause } = this.#asked;
    for (;;) {
      try {
        if ((yield* this.#pass(centre.renewed())) === "end") return;
      } catch (error) {
        centre.signal?.throwIfAborted();
        if (!(error instanceof EtcdError)) throw error;
        const { message } = error;
        // The next pass reports a compaction as a gap.
        const isExpected: boolean = isCompacted(error) || isRolledBack(error);
        if (!isExpected && !(follows && this.#hasStarted)) throw error;
        if (!isExpected && message !== this.#failure)
          onWarning(`cannot read events, and will try again: ${escapeForTerminal(message)}`);
        this.#failure = message;
        this.#isRolledBack ||= isRolledBack(error);
        await pause(retryMs, centre.signal);
      }
    }
  }

  /** Reads with one set of roles in one history. It returns when either has changed, or at the end. */
  async *#pass(first: Centre): AsyncGenerator<FeedStep, "changed" | "end"> {
    const ranges = await readableOf(first);
    const end = yield* this.#resume(first, ranges);
    using live = new LiveWindows(first, ranges, {
      pause: this.#asked.pause,
      isUrgent: (event) => this.#isOfInterest(event),
    });
    while (this.#asked.follows || this.#cursor < end) {
      first.signal?.throwIfAborted();
      const centre = first.renewed();
      const liveWindow = this.#asked.follows ? await live.begin() : undefined;
      const [after, now] = [this.#cursor, await currentRevision(centre.etcd, ranges[0]!)];
      if (now !== after) {
        if (!isDeepStrictEqual(await readableOf(centre), ranges)) return "changed";
        let window = await liveWindow?.(after, now);
        if (window === undefined || now < after) {
          window = await storedWindow(centre, ranges, { after, now });
          if ((await isRestored(centre, this.#position, now)) === true) return "changed";
        }
        live.forgetUpTo(window.last);
        yield* this.#stepsOf(centre, window);
      }
      if (this.#asked.follows && this.#cursor === now) await live.wait(idleMs);
    }
    return "end";
  }

  /** Reports any gap since the position, and returns the current revision. */
  async *#resume(centre: Centre, ranges: RangeSet): AsyncGenerator<FeedStep, number> {
    const { oldest, now } = await revisionsOf(centre, ranges);
    const old = this.#position;
    const { app, start, onWarning } = this.#asked;
    const readable = digestOfRanges(ranges);
    const restored = this.#isRolledBack || (await isRestored(centre, old, now));
    const mayBeRestored = restored === undefined && (typeof start === "object" || this.#hasStarted);
    const actions: Extract<Facts, { kind: "gap" }>["action"][] = [];
    let position = old;
    if (restored === true) {
      actions.push("restored");
      position = await positionAfterRestore(centre, old, { oldest, now });
    } else if (oldest > Math.max(1, old.revision) + 1) {
      actions.push("compacted");
      position = { ...old, revision: oldest - 1 };
    }
    if (readable !== old.readable) actions.push("permissions");
    if (mayBeRestored && actions.length === 0 && old.checkpoints.length > 0)
      onWarning(
        "cannot tell whether the cluster was restored: the last event is compacted or hidden",
      );
    this.#position = position = { ...position, readable };
    this.#failure = undefined;
    this.#isRolledBack = false;
    const gaps: Facts[] = actions.map((action) => ({
      kind: "gap",
      action,
      revision: position.revision + 1,
      lastRevision: old.revision,
      mayBeRestored,
      // Roles can change twice at one revision.
      key: Buffer.from(action === "permissions" ? readable : action),
      keys: [],
      scopes: app === undefined ? [] : [{ app }],
    }));
    yield { events: gaps.map((gap) => ({ ...gap, id: idOf(position, gap) })), position };
    this.#rollouts = new RolloutFacts();
    // The revisions after the last event have none, unless the roles have grown, or a restore has replaced them.
    this.#cursor = Math.max(position.eventRevision, oldest - 1);
    this.#applications = await definitionsAt(centre, ranges, Math.max(this.#cursor, oldest));
    await this.#warnOfMissing(centre);
    this.#hasStarted = true;
    return now;
  }

  #isOfInterest({ key, keyBytes }: WatchEvent): boolean {
    return (
      isFailureKey(key) ||
      isRecordKey(keyBytes) ||
      scopesOf(this.#applications, keyBytes).length > 0
    );
  }

  async #warnOfMissing(centre: Centre): Promise<void> {
    const { app, onWarning } = this.#asked;
    const missing = whatIsMissing(this.#applications, app, (await centre.identify()).permissions);
    if (missing !== undefined && missing !== this.#missing) onWarning(missing);
    this.#missing = missing;
  }

  async *#stepsOf(centre: Centre, { revisions, last }: Window): AsyncGenerator<FeedStep> {
    const found: FoundIn[] = [];
    const first = this.#applications;
    for (const events of revisions) {
      const before = this.#applications;
      const after = (this.#applications = definitionsAfter(before, events));
      const applications = after === before ? after : [...new Set([...before, ...after])];
      const source = { events, applications, app: this.#asked.app };
      for (const facts of await factsOf(centre, source, {
        authors: this.#authors,
        rollouts: this.#rollouts,
      }))
        found.push({ ...facts, applications });
    }
    if (this.#applications !== first) await this.#warnOfMissing(centre);
    const shown = await showEvents(centre, found, {
      position: this.#position,
      authors: this.#authors,
    });
    const byRevision = groupBy(shown, ({ revision }) => revision);
    for (const [stored] of revisions) {
      const events = byRevision.get(stored!.modRevision);
      if (events) yield { events, position: (this.#position = withEvent(this.#position, stored!)) };
    }
    this.#cursor = last;
    if (last > this.#position.revision)
      yield { events: [], position: (this.#position = { ...this.#position, revision: last }) };
  }
}

/** It reads on only when the caller asks for the next step, so a slow caller costs no memory. */
export async function* readEvents(centre: Centre, asked: FeedQuestion): AsyncGenerator<FeedStep> {
  const position = await firstPosition(centre, asked);
  yield* new Feed(asked, position, keptAuthors(centre.etcd)).steps(centre);
}
