// An in-memory map of a range of keys, which is kept up to date. It starts a watch, reads the keys,
// and then applies the later events. If the stream breaks, it reads all keys again instead of
// resuming, so that it is also correct after a restore.
import { equalBytes, latin1FromBytes } from "../base/index.ts";
import { Code } from "../core/errors/index.ts";
import { decodeEvent, EventType } from "../core/proto/codecs/index.ts";
import { closedReason, staleReadWarning } from "./closed-copy.ts";
import { closing } from "./generators.ts";
import { type Bytes, type Scope, type Target, toBytes } from "./keys.ts";
import { Listing } from "./listing.ts";
import { checkOptions, isPromise, waitRules } from "./options.ts";
import { Keyed, Pair } from "./pair.ts";
import { Retries } from "./retries.ts";
import { type Session, unlimited } from "./session.ts";
import { Feed, needsReload } from "./watch/feed.ts";
import {
  abortable,
  abortedError,
  CallError,
  type Cancel,
  closedError,
  isClosed,
  onAbort,
} from "./wire/index.ts";

/** A key of a view that was written or deleted. */
export class Change extends Keyed {
  /** The new pair, or undefined if the key was deleted. */
  readonly pair: Pair | undefined;

  constructor(keyBytes: Uint8Array, pair: Pair | undefined) {
    super(keyBytes);
    this.pair = pair;
  }
}

/** The options of `view` and of `until`. */
export interface ViewOptions {
  /**
   * Aborting this signal closes the view, or cancels the wait of `until`. Reading the closed view
   * emits a warning. To limit only the start, use `timeoutMs`.
   */
  readonly signal?: AbortSignal | undefined;
  /** Limits the wait for the initial contents, or for the condition of `until`. Default: no timeout. */
  readonly timeoutMs?: number | undefined;
}

export interface ViewSource {
  readonly session: Session;
  readonly scope: Scope;
  readonly target: Target;
  /**
   * Called for each new pair, and must not throw. If it returns false, the view keeps the key's
   * previous pair.
   */
  readonly admit?: (pair: Pair) => Promise<boolean>;
  /** Returns true for a pair that the view treats as absent. It must not throw. */
  readonly hides?: (pair: Pair) => boolean;
}

interface Listener {
  onChange(id: string, change: Change): void;
  /** Called after a batch of changes, and when `isCurrent` changes or the view ends. */
  onUpdate(): void;
}

/**
 * The longest random delay before a reload, so that clients that lose the same member do not all
 * reload at once.
 */
const reloadMsMax = 100;

/** Converts a key to a string with one character per byte, so that binary keys can index a Map. */
const idOf = (key: Bytes): string => latin1FromBytes(toBytes(key));

/**
 * An in-memory map of keys that is kept up to date. It keeps its contents during an outage, and
 * while the cluster rejects its requests. Reading it throws an `EtcdError` after the client is
 * closed.
 */
export class View implements Iterable<[string, Pair]>, AsyncDisposable {
  readonly #source: ViewSource;
  readonly #lifetime: ReturnType<Session["abortScope"]>;
  readonly #listeners = new Set<Listener>();
  readonly #pairs = new Map<string, Pair>();
  /** The watch that brings the changes after `#revision`. Undefined while the keys are being read. */
  #feed: Feed | undefined;
  readonly #retries: Retries;
  #wasCurrent = false;
  #revision = 0;
  #failure: unknown;
  #closedReason: CallError | undefined;
  /** Set once the caller's signal has closed the view. */
  #warnOfRead: (() => void) | undefined;

  private constructor(source: ViewSource, signal: AbortSignal | undefined) {
    const { wire } = source.session;
    this.#source = source;
    this.#retries = new Retries(wire, () => this.#notify());
    this.#lifetime = source.session.abortScope([signal]);
    if (this.#lifetime.signal.aborted) return;
    const unsubscribe = wire.onChange(() => {
      if (this.isCurrent !== this.#wasCurrent) this.#notify();
    });
    onAbort(this.#lifetime.signal, () => {
      unsubscribe();
      if (wire.closed.aborted) this.#failure ??= closedError();
      const reason = wire.closed.aborted ? closedError() : closedReason("the view", signal);
      this.#closedReason = reason;
      this.#notify();
      // A waiting `until` has just read the view for the last time, which needs no warning.
      if (signal?.aborted !== true) return;
      const advice = "To limit only the start of a view, use timeoutMs.";
      this.#warnOfRead = staleReadWarning(
        `${reason.message}, so what was read from it may be out of date. ${advice}`,
      );
    });
  }

  /** Resolves when the view has its first contents. */
  static async open(source: ViewSource, options: ViewOptions): Promise<View> {
    checkOptions("view", options, waitRules, source.target);
    const { session } = source;
    const view = new View(source, options.signal);
    using opening = session.abortScope([options.signal], options.timeoutMs);
    // A rejected certificate is not an outage, so fail instead of waiting.
    let tlsError: string | undefined;
    const unsubscribe = session.wire.onChange(() => {
      tlsError ??= session.wire.tlsError;
      if (tlsError !== undefined) opening.abort();
    });
    try {
      // A credentials function that throws has the code of an outage, but at the first login it is
      // treated as a mistake.
      await abortable(session.wire.logIn(), opening.signal).catch((error: unknown) => {
        if (session.wire.isOutage(error) || !view.#retries.shouldRetry(error)) throw error;
      });
      await abortable(view.#reload(), opening.signal);
    } catch (error) {
      view.close();
      throw tlsError === undefined ? error : new CallError(Code.Unavailable, tlsError);
    } finally {
      unsubscribe();
    }
    view.#retries.hasStarted = true;
    // This never rejects. A failure is thrown at the next read.
    void view.#follow();
    return view;
  }

  /** The view shows the cluster as it was at this revision. After a restore it can be lower than before. */
  get revision(): number {
    return this.#revision;
  }

  /**
   * True while the view is receiving updates from a healthy member. It is false from the start of
   * an outage until the keys have been read again. A frozen member or a silent connection is
   * detected within six seconds, and a member that applies no changes within fifteen.
   */
  get isCurrent(): boolean {
    return this.#feed?.isHealthy === true;
  }

  /** Why the view is not current. Undefined while it is. */
  get error(): CallError | undefined {
    if (this.isCurrent) return undefined;
    return this.#closedReason ?? this.#retries.reason;
  }

  /** The number of keys. */
  get size(): number {
    return this.#contents.size;
  }

  /** Returns the pair of a key, or undefined. */
  get(key: Bytes): Pair | undefined {
    return this.#contents.get(idOf(key));
  }

  /** Returns true if the key exists. */
  has(key: Bytes): boolean {
    return this.#contents.has(idOf(key));
  }

  /** Iterates over the pairs, in no particular order. */
  values(): IterableIterator<Pair> {
    return this.#contents.values();
  }

  /** Iterates over the keys as text. */
  *keys(): Generator<string, void, undefined> {
    for (const pair of this.values()) yield pair.key;
  }

  *[Symbol.iterator](): Generator<[string, Pair], void, undefined> {
    for (const pair of this.values()) yield [pair.key, pair];
  }

  /**
   * Yields the changes made after this call. A loop that falls behind gets only the latest state of
   * each key. The loop ends when the signal aborts, or when the view or the client is closed.
   */
  changes(options: Pick<ViewOptions, "signal"> = {}): AsyncGenerator<Change, void, undefined> {
    checkOptions("changes", options, { signal: waitRules["signal"]! });
    this.#warnOfRead?.();
    const scope = this.#source.session.abortScope([options.signal, this.#lifetime.signal]);
    const waiting = new Map<string, Change>();
    let wake = (): void => {};
    const listener: Listener = {
      onChange: (id, change) => void waiting.set(id, change),
      onUpdate: () => wake(),
    };
    if (!scope.signal.aborted) onAbort(scope.signal, this.#listen(listener));
    onAbort(scope.signal, () => wake());
    const failure = (): unknown => (isClosed(this.#failure) ? undefined : this.#failure);
    async function* drain(): AsyncGenerator<Change, void, undefined> {
      using _ = scope;
      for (;;) {
        for (const [id, change] of waiting) {
          waiting.delete(id);
          yield change;
        }
        if (failure() !== undefined) throw failure();
        if (scope.signal.aborted) return;
        await new Promise<void>((resolve) => (wake = resolve));
      }
    }
    return closing(drain(), () => scope.abort());
  }

  /**
   * Resolves as soon as `holds` returns true for the view. It is called after each change,
   * including changes of `isCurrent` and `error`.
   * @throws {EtcdError} At the timeout, on an abort, or when the view is closed.
   * @example await view.until((now) => now.isCurrent && now.has("config/a"), { timeoutMs: 5000 });
   */
  async until(holds: (view: this) => boolean, options: ViewOptions = {}): Promise<void> {
    checkOptions("until", options, waitRules);
    using scope = this.#source.session.abortScope([options.signal], options.timeoutMs);
    const { signal } = scope;
    await new Promise<void>((resolve, reject) => {
      const poll = (): void => {
        try {
          if (this.#failure !== undefined) throw this.#failure;
          const result: unknown = holds(this);
          if (isPromise(result))
            throw new TypeError("the condition passed to until must not be async");
          if (result) resolve();
          else if (signal.aborted) reject(abortedError(signal));
          else if (this.#lifetime.signal.aborted) reject(this.#closedReason ?? closedError());
          else return;
        } catch (error) {
          reject(error);
        }
        for (const cancel of cancels) cancel();
      };
      const cancels = [this.#listen({ onChange() {}, onUpdate: poll }), onAbort(signal, poll)];
      poll();
    });
  }

  /** Stops updating the view. It keeps its current contents. */
  close(): void {
    this.#lifetime.abort();
  }

  [Symbol.asyncDispose](): Promise<void> {
    this.close();
    return Promise.resolve();
  }

  get #contents(): ReadonlyMap<string, Pair> {
    if (this.#failure !== undefined) throw this.#failure;
    this.#warnOfRead?.();
    return this.#pairs;
  }

  #listen(listener: Listener): Cancel {
    this.#listeners.add(listener);
    return () => this.#listeners.delete(listener);
  }

  async #follow(): Promise<void> {
    const { session } = this.#source;
    const { signal } = this.#lifetime;
    try {
      while (!signal.aborted) {
        await this.#applyEvents();
        this.#feed = undefined;
        this.#notify();
        await session.sleep(reloadMsMax * session.host.random(), signal);
        await this.#reload();
      }
    } catch (error) {
      if (signal.aborted) return;
      this.#failure = error;
      this.close();
    }
  }

  /** Returns when the watch has ended and the keys must be read again. */
  async #applyEvents(): Promise<void> {
    const { scope, admit } = this.#source;
    for (;;) {
      const response = await this.#feed?.take().catch((error: unknown) => {
        if (!needsReload(error)) throw error;
      });
      if (response === undefined) return;
      // The watch began before the read, so its first events may be in the contents already.
      const events = response.events
        .map((encoded) => decodeEvent(encoded))
        .map(({ type, kv }) => ({ isPut: type !== EventType.DELETE, pair: new Pair(kv!, scope) }))
        .filter(({ pair }) => pair.modRevision > this.#revision);
      const refused = new Set<Pair>();
      if (admit !== undefined)
        for (const { isPut, pair } of events) if (isPut && !(await admit(pair))) refused.add(pair);
      for (const [at, { isPut, pair }] of events.entries()) {
        if (!refused.has(pair)) this.#change(pair.keyBytes, isPut ? pair : undefined);
        if (events[at + 1]?.pair.modRevision === pair.modRevision) continue;
        this.#revision = pair.modRevision;
        this.#notify();
      }
    }
  }

  /**
   * Starts a watch, reads all keys, and reports the differences. Failures are retried as `Retries`
   * allows.
   */
  #reload(): Promise<void> {
    const { session, scope, target } = this.#source;
    const { signal } = this.#lifetime;
    const attempt = async (): Promise<void> => {
      const options = { onInterruption: "fail", signal, retries: this.#retries } as const;
      const feed = new Feed(session.watches, scope.range(target), options);
      try {
        await feed.ready;
        const { pairs, revision } = await this.#readAll(signal);
        // The events of a watch that has ended meanwhile may belong to another history.
        this.#feed = feed.isOver ? undefined : feed;
        this.#replace(pairs, revision);
      } catch (error) {
        feed.end(undefined);
        throw error;
      }
    };
    return this.#retries.run(attempt, { signal });
  }

  async #readAll(signal: AbortSignal): Promise<{ pairs: Map<string, Pair>; revision: number }> {
    const { session, scope, target, admit } = this.#source;
    const found = { pairs: new Map<string, Pair>(), revision: 0 };
    for await (const page of new Listing(session, scope, target, {
      signal,
      ...unlimited,
    }).pages()) {
      for (const pair of page.pairs) {
        const id = idOf(pair.keyBytes);
        const shown = admit === undefined || (await admit(pair)) ? pair : this.#pairs.get(id);
        if (shown !== undefined) found.pairs.set(id, shown);
      }
      found.revision = page.revision;
    }
    return found;
  }

  #replace(found: ReadonlyMap<string, Pair>, revision: number): void {
    for (const [id, pair] of this.#pairs) {
      if (!found.has(id)) this.#change(pair.keyBytes, undefined);
    }
    for (const [id, pair] of found) {
      if (!isSame(this.#pairs.get(id), pair)) this.#change(pair.keyBytes, pair);
    }
    this.#revision = revision;
    this.#notify();
  }

  #change(key: Uint8Array, stored: Pair | undefined): void {
    const { hides } = this.#source;
    const id = idOf(key);
    const pair = stored !== undefined && hides?.(stored) === true ? undefined : stored;
    if (hides !== undefined && pair === undefined && !this.#pairs.has(id)) return;
    if (pair === undefined) this.#pairs.delete(id);
    else this.#pairs.set(id, pair);
    if (this.#listeners.size === 0) return;
    const change = new Change(key, pair);
    for (const listener of this.#listeners) listener.onChange(id, change);
  }

  #notify(): void {
    this.#wasCurrent = this.isCurrent;
    for (const listener of this.#listeners) listener.onUpdate();
  }
}

/**
 * Compares all fields, because after a restore, the same revision can have written a different
 * value.
 */
const isSame = (before: Pair | undefined, now: Pair): boolean =>
  before?.modRevision === now.modRevision &&
  before.createRevision === now.createRevision &&
  before.version === now.version &&
  before.lease === now.lease &&
  equalBytes(before.bytes, now.bytes);
