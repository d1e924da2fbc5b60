// A view whose keys and values are those of a keyspace.
import { closing } from "../generators.ts";
import { checkSomeOptions } from "../options.ts";
import type { Pair } from "../pair.ts";
import { View, type ViewOptions, type ViewSource } from "../view.ts";
import type { Codec } from "./codec.ts";
import {
  decodeOrSkip,
  type Entry,
  type EntryEvent,
  type InvalidValueOptions,
  invalidValueRules,
  match,
} from "./entries.ts";
import type { Parameters, Template } from "./template.ts";

export interface Selection<Text extends string, Value> {
  readonly template: Template<Text>;
  readonly codec: Pick<Codec<Value>, "decode">;
  readonly parameters: Partial<Parameters<Text>>;
}

/** The entry of each pair that belongs to the view, or the error of its malformed value. */
type Decoded<Text extends string, Value> = WeakMap<Pair, Entry<Text, Value> | { error: unknown }>;

/**
 * An in-memory copy of a keyspace's entries, which is kept up to date like a `View`. If a value is
 * malformed, `onInvalid` makes it keep the key's last valid entry. Without that option, reading the
 * entry throws.
 */
export class KeyspaceView<Text extends string, Value>
  implements Iterable<Entry<Text, Value>>, AsyncDisposable
{
  readonly #view: View;
  readonly #selection: Selection<Text, Value>;
  readonly #decoded: Decoded<Text, Value>;

  private constructor(
    view: View,
    selection: Selection<Text, Value>,
    decoded: Decoded<Text, Value>,
  ) {
    this.#view = view;
    this.#selection = selection;
    this.#decoded = decoded;
  }

  static async open<Text extends string, Value>(
    source: Pick<ViewSource, "session" | "scope">,
    selection: Selection<Text, Value>,
    options: ViewOptions & InvalidValueOptions,
  ): Promise<KeyspaceView<Text, Value>> {
    checkSomeOptions("view", options, invalidValueRules);
    const { template, codec, parameters } = selection;
    const decoded: Decoded<Text, Value> = new WeakMap();
    const admit = async (pair: Pair): Promise<boolean> => {
      const found = match(template, pair, parameters);
      if (found === undefined) return false;
      const entry = await decodeOrSkip(codec, pair, found, options).catch((error: unknown) => ({
        error,
      }));
      if (entry !== undefined) decoded.set(pair, entry);
      return entry !== undefined;
    };
    const target = template.target(parameters);
    const view = await View.open({ ...source, target, admit }, options);
    return new KeyspaceView(view, selection, decoded);
  }

  /** The view shows the cluster as it was at this revision. */
  get revision(): number {
    return this.#view.revision;
  }

  /** True while the view is receiving updates from a healthy member. */
  get isCurrent(): boolean {
    return this.#view.isCurrent;
  }

  /** Why the view is not current. Undefined while it is. */
  get error(): View["error"] {
    return this.#view.error;
  }

  /** The number of entries. */
  get size(): number {
    return this.#view.size;
  }

  /** Returns an entry, or undefined. */
  get(parameters: Parameters<Text>): Entry<Text, Value> | undefined {
    return this.#entryOf(this.#view.get(this.#selection.template.key(parameters)));
  }

  /** Returns true if the entry exists, even if reading it would throw. */
  has(parameters: Parameters<Text>): boolean {
    return this.#view.has(this.#selection.template.key(parameters));
  }

  /** Iterates over the entries, in no particular order. */
  *values(): Generator<Entry<Text, Value>, void, undefined> {
    for (const pair of this.#view.values()) yield this.#entryOf(pair)!;
  }

  [Symbol.iterator](): Generator<Entry<Text, Value>, void, undefined> {
    return this.values();
  }

  /**
   * Yields the changes made after this call. A loop that falls behind gets only the latest state of
   * each entry.
   */
  changes(
    options: Pick<ViewOptions, "signal"> = {},
  ): AsyncGenerator<EntryEvent<Text, Value>, void, undefined> {
    const changes = this.#view.changes(options);
    return closing(this.#eventsOf(changes), () => void changes.return());
  }

  /**
   * Resolves as soon as `holds` returns true for the view.
   * @throws {EtcdError} At the timeout, on an abort, or when the view is closed.
   */
  until(holds: (view: this) => boolean, options: ViewOptions = {}): Promise<void> {
    return this.#view.until(() => holds(this), options);
  }

  /** Stops updating the view. It keeps its current contents. */
  close(): void {
    this.#view.close();
  }

  [Symbol.asyncDispose](): Promise<void> {
    return this.#view[Symbol.asyncDispose]();
  }

  #entryOf(pair: Pair | undefined): Entry<Text, Value> | undefined {
    const decoded = pair && this.#decoded.get(pair);
    if (decoded !== undefined && "error" in decoded) throw decoded.error;
    return decoded;
  }

  async *#eventsOf(
    changes: ReturnType<View["changes"]>,
  ): AsyncGenerator<EntryEvent<Text, Value>, void, undefined> {
    for await (const change of changes) {
      const parameters = match(this.#selection.template, change, this.#selection.parameters);
      if (parameters === undefined) continue;
      const entry = this.#entryOf(change.pair);
      yield entry === undefined ? { type: "delete", parameters } : { type: "put", ...entry };
    }
  }
}
