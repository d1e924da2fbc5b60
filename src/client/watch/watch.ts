// The public watch. It delivers events in order, each once, however often its stream breaks.
import { Code } from "../../core/errors/index.ts";
import { FilterType } from "../../core/proto/codecs/index.ts";
import type { Scope, Target } from "../keys.ts";
import { checkOptions, is, oneOf, waitRules } from "../options.ts";
import { CallError, closedError } from "../wire/index.ts";
import { eventOf, type WatchEvent } from "./event.ts";
import { Feed } from "./feed.ts";
import type { ClientWatchHub } from "./hub.ts";

/** The options of `watch`. */
export interface WatchOptions {
  /** The first revision to report. Default: only changes made after the watch is created. */
  readonly revision?: number | undefined;
  /** Includes the previous pair in each event. */
  readonly previous?: boolean | undefined;
  /** Reports only events of this type. */
  readonly only?: "put" | "delete" | undefined;
  /** Aborting this signal ends the loop, without an error. */
  readonly signal?: AbortSignal | undefined;
  /** Limits the wait until the server has created the watch. Default: no timeout. */
  readonly timeoutMs?: number | undefined;
  /**
   * Makes the loop throw if the user's password or permission is rejected after the watch has
   * started. By default, the watch keeps retrying, and `error` says why it is not current.
   */
  readonly throwOnRefusal?: boolean | undefined;
}

const watchRules = {
  revision: is.integer,
  previous: is.boolean,
  only: oneOf("put", "delete"),
  throwOnRefusal: is.boolean,
  ...waitRules,
};

/** The events of one revision. */
export interface Batch {
  readonly revision: number;
  readonly events: readonly WatchEvent[];
}

/**
 * The events of a key or range, to iterate with `for await`. The loop throws an `EtcdError` if
 * events cannot be delivered: see `isCompacted`, `isRolledBack` and `isPermissionDenied`. Only one
 * loop can read a watch at a time, and a second causes a `TypeError`.
 */
export class Watch implements AsyncIterable<WatchEvent>, AsyncDisposable {
  readonly #feed: Feed;
  readonly #scope: Scope;
  #loops = 0;

  constructor(
    hub: ClientWatchHub,
    scope: Scope,
    target: Target,
    options: WatchOptions,
    onInterruption: "verify" | "fail" = "verify",
  ) {
    checkOptions("watch", options, watchRules, target);
    const {
      only,
      signal,
      throwOnRefusal,
      previous = false,
      revision = 0,
      timeoutMs = Infinity,
    } = options;
    const without = only === "put" ? FilterType.NODELETE : FilterType.NOPUT;
    const request = {
      ...scope.range(target),
      startRevision: revision,
      prevKv: previous,
      filters: only === undefined ? [] : [without],
    };
    const feed = new Feed(hub, request, { onInterruption, signal, throwOnRefusal });
    this.#feed = feed;
    this.#scope = scope;
    if (timeoutMs === Infinity) return;
    const cancel = hub.host.after(timeoutMs, () => {
      feed.end(new CallError(Code.DeadlineExceeded, "context deadline exceeded"));
    });
    feed.ready.then(cancel, cancel);
  }

  /**
   * Resolves with the current revision once the server has created the watch. All later writes will be
   * reported. Rejects if the watch cannot be created.
   */
  get ready(): Promise<number> {
    return this.#feed.ready;
  }

  /** True while the watch is open on a healthy member. Otherwise it is being retried, or has ended. */
  get isCurrent(): boolean {
    return this.#feed.isHealthy;
  }

  /** Why the watch is not current. Undefined while it is. */
  get error(): CallError | undefined {
    return this.isCurrent ? undefined : this.#feed.reason;
  }

  /**
   * Sets a function that is called whenever the watch has been created again after an interruption.
   * @internal
   */
  onResume(listener: () => void): void {
    this.#feed.onResume = listener;
  }

  /**
   * Starts a check for the revision of a linearizable read, which must begin after this call.
   * @internal
   */
  beginCheck(): (revision: number) => Promise<boolean> {
    return this.#feed.beginCheck();
  }

  async *[Symbol.asyncIterator](): AsyncGenerator<WatchEvent, void, undefined> {
    for await (const events of this.#responses()) {
      for (const encoded of events) yield eventOf(encoded, this.#scope);
    }
  }

  /** Yields the events grouped by revision. */
  async *batches(): AsyncGenerator<Batch, void, undefined> {
    for await (const encoded of this.#responses()) {
      let events: WatchEvent[] = [];
      for (const event of encoded.map((one) => eventOf(one, this.#scope))) {
        const revision = events[0]?.modRevision;
        if (revision !== undefined && revision !== event.modRevision) {
          yield { revision, events };
          events = [];
        }
        events.push(event);
      }
      if (events[0] !== undefined) yield { revision: events[0].modRevision, events };
    }
  }

  /**
   * Closes the watch, and ends the loop that is reading it. Leaving that loop also closes the
   * watch.
   */
  close(): void {
    if (!this.#feed.isOver) this.#feed.end(undefined, closedError());
  }

  [Symbol.asyncDispose](): Promise<void> {
    this.close();
    return Promise.resolve();
  }

  async *#responses(): AsyncGenerator<readonly Uint8Array[], void, undefined> {
    // An iterator that is not waiting may have been abandoned, so a new one may take over from it.
    if (this.#feed.hasReader) throw secondLoopError();
    const loop = ++this.#loops;
    try {
      while (loop === this.#loops) {
        const response = await this.#feed.take();
        if (response === undefined) return;
        yield response.events;
      }
      throw secondLoopError();
    } finally {
      if (loop === this.#loops) this.close();
    }
  }
}

const secondLoopError = (): TypeError =>
  new TypeError("another loop is already reading this watch: start a separate watch for each loop");
