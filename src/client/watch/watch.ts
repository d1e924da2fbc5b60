// One watch as a program has it: events in order, each once, however often the stream below breaks.
import { FilterType } from "../../core/proto/codecs/index.ts";
import type { Scope, Target } from "../keys.ts";
import { abortedError, closedError } from "../wire/index.ts";
import { eventOf, type WatchEvent } from "./event.ts";
import { Feed } from "./feed.ts";
import type { WatchHub } from "./hub.ts";

export interface WatchOptions {
  /** The first revision to report. Default: the next one. */
  readonly revision?: number | undefined;
  /** Include the previous value in each event. */
  readonly previous?: boolean | undefined;
  /** Nothing else. */
  readonly only?: "put" | "delete" | undefined;
  /** An abort ends the loop, without an error. */
  readonly signal?: AbortSignal | undefined;
}

/** What one revision changed, together. */
export interface Batch {
  readonly revision: number;
  readonly events: readonly WatchEvent[];
}

export class Watch implements AsyncIterable<WatchEvent>, AsyncDisposable {
  readonly #feed: Feed;
  readonly #scope: Scope;
  readonly #signal: AbortSignal | undefined;
  readonly #onAbort = (): void => this.#feed.end(undefined, abortedError(this.#signal!));

  constructor(hub: WatchHub, scope: Scope, target: Target, options: WatchOptions) {
    const { only, signal, previous: prevKv = false, revision = 0 } = options;
    const without = only === "put" ? FilterType.NODELETE : FilterType.NOPUT;
    const request = {
      ...scope.range(target),
      prevKv,
      filters: only === undefined ? [] : [without],
    };
    this.#feed = new Feed(hub, request, revision);
    this.#scope = scope;
    this.#signal = signal;
    if (signal?.aborted === true) this.#onAbort();
    else {
      signal?.addEventListener("abort", this.#onAbort);
      hub.add(this.#feed);
    }
  }

  /**
   * Resolves with the current revision once the server has created the watch. All later writes will be
   * reported. Rejects if the watch cannot be created.
   */
  get ready(): Promise<number> {
    return this.#feed.ready;
  }

  async *[Symbol.asyncIterator](): AsyncGenerator<WatchEvent, void, undefined> {
    for await (const events of this.#answers()) {
      for (const encoded of events) yield eventOf(encoded, this.#scope);
    }
  }

  /** Yields the events grouped by revision. */
  async *batches(): AsyncGenerator<Batch, void, undefined> {
    for await (const encoded of this.#answers()) {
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

  /** Ends the loop that reads it. Leaving that loop does the same. */
  close(): void {
    this.#signal?.removeEventListener("abort", this.#onAbort);
    this.#feed.end(undefined, closedError());
  }

  [Symbol.asyncDispose](): Promise<void> {
    this.close();
    return Promise.resolve();
  }

  async *#answers(): AsyncGenerator<readonly Uint8Array[], void, undefined> {
    try {
      for (;;) {
        const events = await this.#feed.take();
        if (events === undefined) return;
        yield events;
      }
    } finally {
      this.close();
    }
  }
}
