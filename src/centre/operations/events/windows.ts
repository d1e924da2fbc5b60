// Reads the events of several ranges in revision order, a bounded window at a time.
import { compareBytes, groupBy } from "../../../base/index.ts";
import type { Watch, WatchEvent } from "../../../client/index.ts";
import { isReportKey } from "../../../settings/index.ts";
import { historyOf, type RangeSet } from "../../ranges/index.ts";
import type { Centre } from "../centre.ts";
import { pairAfter, pairBefore } from "../history/shown-event.ts";
import { isFailureKey } from "./rollouts.ts";

/** A window ends with the revision in which it reaches this size. Each event counts at least `eventBytes`. */
const windowBytesMax = 4 * 1024 * 1024;
const eventBytes = 2048;

export interface Window {
  /** The events of each revision, in key order. */
  readonly revisions: readonly (readonly WatchEvent[])[];
  /** The last revision that the window covers. */
  readonly last: number;
}

const isStatus = ({ key, keyBytes }: WatchEvent): boolean =>
  isReportKey(keyBytes) && !isFailureKey(key);

const sizeOf = (event: WatchEvent): number =>
  eventBytes +
  event.keyBytes.length +
  (pairAfter(event)?.bytes.length ?? 0) +
  (pairBefore(event)?.bytes.length ?? 0);

function windowOf(events: readonly WatchEvent[], last: number): Window {
  const sorted = events.toSorted(
    (a, b) => a.modRevision - b.modRevision || compareBytes(a.keyBytes, b.keyBytes),
  );
  return { revisions: [...groupBy(sorted, (event) => event.modRevision).values()], last };
}

export async function storedWindow(
  { etcd, signal }: Centre,
  ranges: RangeSet,
  { after, now }: { readonly after: number; readonly now: number },
): Promise<Window> {
  const events: WatchEvent[] = [];
  let bytes = 0;
  for await (const event of historyOf(etcd, ranges, { revision: after + 1, signal })) {
    const revision = event.modRevision;
    if (revision > now) break;
    if (bytes > windowBytesMax && revision !== events.at(-1)!.modRevision)
      return windowOf(events, revision - 1);
    if (isStatus(event)) continue;
    events.push(event);
    bytes += sizeOf(event);
  }
  return windowOf(events, now);
}

export type Pause = (ms: number, signal?: AbortSignal) => Promise<void>;

interface LiveOptions {
  readonly pause: Pause;
  /** Whether this event should end a wait. */
  readonly isUrgent: (event: WatchEvent) => boolean;
}

/** Collects new events, which spares a read of the history for each. It gives up once a window is full. */
export class LiveWindows implements Disposable {
  readonly #centre: Centre;
  readonly #ranges: RangeSet;
  readonly #options: LiveOptions;
  #watches: readonly Watch[] = [];
  /** The watches report every revision after this one. */
  #start = Infinity;
  #events: WatchEvent[] = [];
  #bytes = 0;
  #failure: Error | undefined;
  #arrival = new AbortController();

  constructor(centre: Centre, ranges: RangeSet, options: LiveOptions) {
    this.#centre = centre;
    this.#ranges = ranges;
    this.#options = options;
  }

  /**
   * Call it before reading the current revision. The result gives the window up to that revision, or undefined
   * unless the server confirms that every watch has come so far.
   */
  async begin(): Promise<(after: number, now: number) => Promise<Window | undefined>> {
    this.#throwFailure();
    this.#arrival = new AbortController();
    if (this.#watches.length === 0) await this.#open();
    const checks = this.#watches.map((watch) => watch.beginCheck());
    return async (after, now) => {
      let isComplete = this.#start <= after;
      for (const check of checks) isComplete &&= await check(now);
      // An event that a watch has handed over may not have reached `#collect` yet.
      await this.#options.pause(0);
      this.#throwFailure();
      if (!isComplete || this.#start > after) return undefined;
      const events = this.#events.filter(({ modRevision: at }) => after < at && at <= now);
      return windowOf(events, now);
    };
  }

  forgetUpTo(revision: number): void {
    this.#events = this.#events.filter(({ modRevision }) => modRevision > revision);
    this.#bytes = this.#events.reduce((sum, event) => sum + sizeOf(event), 0);
  }

  /** Returns early if there is something to read. */
  wait(ms: number): Promise<void> {
    return this.#options.pause(ms, this.#arrival.signal);
  }

  [Symbol.dispose](): void {
    for (const watch of this.#watches) watch.close();
    this.#watches = [];
    this.#start = Infinity;
    this.forgetUpTo(Infinity);
  }

  #throwFailure(): void {
    if (this.#failure !== undefined) throw this.#failure;
  }

  async #open(): Promise<void> {
    const { etcd, signal } = this.#centre;
    const options = { previous: true, throwOnRefusal: true, signal };
    this.#watches = this.#ranges.map((range) => etcd.watch(range, options));
    const starts = await Promise.all(this.#watches.map(({ ready }) => ready));
    this.#start = starts.reduce((a, b) => Math.max(a, b));
    for (const watch of this.#watches)
      void this.#collect(watch)
        .catch((error: unknown) => (this.#failure = error as Error))
        // The centre's signal also ends a watch.
        .then(() => this.#arrival.abort());
  }

  async #collect(watch: Watch): Promise<void> {
    for await (const { events } of watch.batches()) {
      for (const event of events.filter((each) => !isStatus(each))) {
        this.#events.push(event);
        this.#bytes += sizeOf(event);
        if (this.#bytes > windowBytesMax / 2 || this.#options.isUrgent(event))
          this.#arrival.abort();
      }
      if (this.#bytes > windowBytesMax) return this[Symbol.dispose]();
    }
  }
}
