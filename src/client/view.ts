// A part of the key space as a map in memory that follows the cluster: read once, then watched from the
// next revision on, and read again when history was compacted meanwhile.
import { latin1FromBytes } from "../base/index.ts";
import { isCompacted } from "./error.ts";
import { type Bytes, type Target, toBytes } from "./keys.ts";
import type { Namespace } from "./namespace.ts";
import { type Pair, textOf } from "./pair.ts";
import { retryUntilAborted, type Session } from "./session.ts";
import { abortedError, closedError, isClosed } from "./wire/index.ts";

export class Change {
  readonly keyBytes: Uint8Array;
  /** Undefined: the key is gone. */
  readonly pair: Pair | undefined;

  constructor(keyBytes: Uint8Array, pair: Pair | undefined) {
    this.keyBytes = keyBytes;
    this.pair = pair;
  }

  /** The key as text. Throws if it is not UTF-8. */
  get key(): string {
    return textOf(this.keyBytes, "the key");
  }
}

export interface ViewOptions {
  /** Ends the view. */
  readonly signal?: AbortSignal | undefined;
  /** CallOptions the wait for the first contents, or for the condition of `until`. No limit by default. */
  readonly timeoutMs?: number | undefined;
}

interface Listener {
  onChange(id: string, change: Change): void;
  /** After the changes of one revision, and at the end. */
  onRevision(): void;
}

/** One character a byte, so that any key will do. */
const idOf = (key: Bytes): string => latin1FromBytes(toBytes(key));

export class View implements Iterable<[string, Pair]>, AsyncDisposable {
  readonly #session: Session;
  readonly #space: Namespace;
  readonly #target: Target;
  readonly #abort = new AbortController();
  readonly #signal: AbortSignal;
  readonly #listeners = new Set<Listener>();
  readonly #pairs = new Map<string, Pair>();
  #revision = 0;
  #failure: unknown;

  private constructor(session: Session, space: Namespace, target: Target, { signal }: ViewOptions) {
    this.#session = session;
    this.#space = space;
    this.#target = target;
    const own = this.#abort.signal;
    this.#signal = signal === undefined ? own : AbortSignal.any([own, signal]);
  }

  /** Resolves when everything is there. */
  static async open(
    session: Session,
    space: Namespace,
    target: Target,
    options: ViewOptions,
  ): Promise<View> {
    const view = new View(session, space, target, options);
    const { signal, end } = session.limit([view.#signal], options.timeoutMs);
    await view.#load(signal).finally(end);
    // This never rejects. A failure is thrown at the next read.
    void view.#follow();
    return view;
  }

  /** The map shows the cluster as it was at this revision, or later. */
  get revision(): number {
    return this.#revision;
  }

  get size(): number {
    return this.#current.size;
  }

  get(key: Bytes): Pair | undefined {
    return this.#current.get(idOf(key));
  }

  has(key: Bytes): boolean {
    return this.#current.has(idOf(key));
  }

  values(): IterableIterator<Pair> {
    return this.#current.values();
  }

  *keys(): Generator<string, void, undefined> {
    for (const pair of this.values()) yield pair.key;
  }

  *[Symbol.iterator](): Generator<[string, Pair], void, undefined> {
    for (const pair of this.values()) yield [pair.key, pair];
  }

  /** What changes from now on; a loop that takes its time gets the last state of each key only. */
  async *changes({ signal }: Pick<ViewOptions, "signal"> = {}): AsyncGenerator<
    Change,
    void,
    undefined
  > {
    const waiting = new Map<string, Change>();
    let wake = (): void => {};
    const listener: Listener = {
      onChange: (id, change) => void waiting.set(id, change),
      onRevision: () => wake(),
    };
    const leave = this.#listen(listener, signal);
    try {
      for (;;) {
        for (const [id, change] of waiting) {
          waiting.delete(id);
          yield change;
        }
        if (signal?.aborted === true || this.#signal.aborted || isClosed(this.#failure)) return;
        if (this.#failure !== undefined) throw this.#failure;
        await new Promise<void>((resolve) => (wake = resolve));
      }
    } finally {
      leave();
    }
  }

  /** Resolves as soon as `holds` is true of the view. */
  until(holds: (view: this) => boolean, options: ViewOptions = {}): Promise<void> {
    const { signal, end } = this.#session.limit([options.signal], options.timeoutMs);
    return new Promise<void>((resolve, reject) => {
      const look = (): void => {
        try {
          if (this.#failure !== undefined) throw this.#failure;
          const isOver = signal.aborted || this.#signal.aborted;
          if (holds(this)) resolve();
          else if (isOver) reject(signal.aborted ? abortedError(signal) : closedError());
          else return;
        } catch (error) {
          reject(error);
        }
        leave();
      };
      const leave = this.#listen({ onChange: () => {}, onRevision: look }, signal);
      look();
    }).finally(end);
  }

  close(): void {
    this.#abort.abort(closedError());
  }

  [Symbol.asyncDispose](): Promise<void> {
    this.close();
    return Promise.resolve();
  }

  get #current(): ReadonlyMap<string, Pair> {
    // What cannot follow the cluster any more must not look as if it did.
    if (this.#failure !== undefined) throw this.#failure;
    return this.#pairs;
  }

  #listen(listener: Listener, signal: AbortSignal | undefined): () => void {
    const wake = (): void => listener.onRevision();
    this.#listeners.add(listener);
    this.#signal.addEventListener("abort", wake);
    signal?.addEventListener("abort", wake);
    return () => {
      this.#listeners.delete(listener);
      this.#signal.removeEventListener("abort", wake);
      signal?.removeEventListener("abort", wake);
    };
  }

  async #follow(): Promise<void> {
    for (;;) {
      try {
        const from = { revision: this.#revision + 1, signal: this.#signal };
        for await (const { revision, events } of this.#space.watch(this.#target, from).batches()) {
          for (const event of events) {
            this.#change(event.keyBytes, event.type === "put" ? event : undefined);
          }
          this.#arrivedAt(revision);
        }
        return this.#fail(closedError());
      } catch (error) {
        if (!isCompacted(error)) return this.#fail(error);
      }
      try {
        await this.#load(this.#signal);
      } catch (error) {
        return this.#fail(error);
      }
    }
  }

  /** Reads everything, and reports what is different. */
  async #load(signal: AbortSignal): Promise<void> {
    for (;;) {
      try {
        const found = new Map<string, Pair>();
        let at = 0;
        const listing = this.#space.list(this.#target, retryUntilAborted(signal));
        for await (const { pairs, revision } of listing.pages()) {
          for (const pair of pairs) found.set(idOf(pair.keyBytes), pair);
          at = revision;
        }
        return this.#replace(found, at);
      } catch (error) {
        // History can be compacted between two pages, too.
        if (!isCompacted(error)) throw error;
      }
    }
  }

  #replace(found: ReadonlyMap<string, Pair>, revision: number): void {
    for (const [id, pair] of this.#pairs)
      if (!found.has(id)) this.#change(pair.keyBytes, undefined);
    for (const [id, pair] of found) {
      if (this.#pairs.get(id)?.modRevision !== pair.modRevision) this.#change(pair.keyBytes, pair);
    }
    this.#arrivedAt(revision);
  }

  #change(key: Uint8Array, pair: Pair | undefined): void {
    const id = idOf(key);
    if (pair === undefined) this.#pairs.delete(id);
    else this.#pairs.set(id, pair);
    const change = new Change(key, pair);
    for (const listener of this.#listeners) listener.onChange(id, change);
  }

  #arrivedAt(revision: number): void {
    this.#revision = revision;
    for (const listener of this.#listeners) listener.onRevision();
  }

  #fail(error: unknown): void {
    if (!this.#signal.aborted) this.#failure = error;
    for (const listener of this.#listeners) listener.onRevision();
  }
}
