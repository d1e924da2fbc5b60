// Entries with typed keys and values: `keyspace("/svc/{env}/{name}", codec)`.
import { closing } from "../generators.ts";
import type { Scope } from "../keys.ts";
import type { DeleteGuard, GetOptions, Guard, Kv, NotWritten, PutOptions, Written } from "../kv.ts";
import { type CallOptions, checkSomeOptions } from "../options.ts";
import type { Session } from "../session.ts";
import type { ViewOptions } from "../view.ts";
import type { Watch, WatchOptions } from "../watch/watch.ts";
import { type Codec, encodeWith } from "./codec.ts";
import {
  decodeEntry,
  decodeOrSkip,
  type Entry,
  type EntryWatchEvent,
  type InvalidValueOptions,
  invalidValueRules,
  match,
} from "./entries.ts";
import { KeyspaceView } from "./keyspace-view.ts";
import { type Parameters, Template } from "./template.ts";

export interface KeyspaceDeps {
  readonly kv: Pick<Kv, "put" | "get" | "delete" | "list" | "watch">;
  readonly session: Session;
  readonly scope: Scope;
}

/** The events of a keyspace, with `ready`, `isCurrent`, `error` and `close` as on a `Watch`. */
export type KeyspaceWatch<Text extends string, Value> = Pick<
  Watch,
  "ready" | "isCurrent" | "error" | "close"
> &
  AsyncDisposable &
  AsyncGenerator<EntryWatchEvent<Text, Value>, void, undefined>;

/**
 * A set of entries with typed keys and values. In addition to the errors of the untyped methods,
 * each method throws an `EtcdError` with `Code.InvalidArgument` for a wrong parameter or a
 * malformed value. If a stored value is malformed, the error's `key` identifies it.
 */
export class Keyspace<Text extends string, Value, Input> {
  readonly #deps: KeyspaceDeps;
  readonly #template: Template<Text>;
  readonly #codec: Codec<Value, Input>;

  constructor(deps: KeyspaceDeps, text: Text, codec: Codec<Value, Input>) {
    this.#deps = deps;
    this.#template = new Template(text);
    this.#codec = codec;
  }

  /** Returns the key of these parameters. */
  key(parameters: Parameters<Text>): string {
    return this.#template.key(parameters);
  }

  /** Writes an entry if the guard's condition is true. `written` reports whether it was. */
  put(
    parameters: Parameters<Text>,
    value: Input,
    options: PutOptions & Guard,
  ): Promise<Written | NotWritten>;
  /**
   * Writes an entry.
   * @example await services.put({ env: "prod", name: "api" }, { port: 80 });
   */
  put(parameters: Parameters<Text>, value: Input, options?: PutOptions): Promise<Written>;
  async put(
    parameters: Parameters<Text>,
    value: Input,
    options: PutOptions = {},
  ): Promise<Written | NotWritten> {
    const encoded = await encodeWith(this.#codec, value);
    return this.#deps.kv.put(this.key(parameters), encoded, options);
  }

  /** Reads an entry. Returns undefined if it does not exist. */
  async get(
    parameters: Parameters<Text>,
    options: GetOptions = {},
  ): Promise<Entry<Text, Value> | undefined> {
    const pair = await this.#deps.kv.get(this.key(parameters), options);
    return pair && decodeEntry(this.#codec, pair, parameters);
  }

  /** Deletes an entry. Returns false if it did not exist, or if the `ifUnchanged` guard failed. */
  async delete(
    parameters: Parameters<Text>,
    options: CallOptions & Partial<DeleteGuard> = {},
  ): Promise<boolean> {
    return (await this.#deps.kv.delete(this.key(parameters), options)).deleted > 0;
  }

  /**
   * Lists the entries that match these parameters. The parameters at the start of the key narrow
   * the range that is read, and the others are filtered by the client.
   */
  async *list(
    parameters: Partial<Parameters<Text>> = {},
    options: GetOptions & InvalidValueOptions = {},
  ): AsyncGenerator<Entry<Text, Value>, void, undefined> {
    checkSomeOptions("list", options, invalidValueRules);
    for await (const pair of this.#deps.kv.list(this.#template.target(parameters), options)) {
      const found = match(this.#template, pair, parameters);
      const entry = found && (await decodeOrSkip(this.#codec, pair, found, options));
      if (entry !== undefined) yield entry;
    }
  }

  /** Starts a watch of the entries that `list` would return for these parameters. */
  watch(
    parameters: Partial<Parameters<Text>> = {},
    options: WatchOptions & InvalidValueOptions = {},
  ): KeyspaceWatch<Text, Value> {
    checkSomeOptions("watch", options, invalidValueRules);
    const target = this.#template.target(parameters);
    // Watch a single key as a range. A watch of one key rejects a stray `prefix` option, which is
    // harmless here.
    const range = typeof target === "string" ? { from: target, to: `${target}\0` } : target;
    const watch = this.#deps.kv.watch(range, options);
    const close = (): void => watch.close();
    const events = Object.assign(closing(this.#eventsOf(watch, parameters, options), close), {
      ready: watch.ready,
      close,
      [Symbol.asyncDispose]: () => watch[Symbol.asyncDispose](),
    });
    return Object.defineProperties(events, {
      isCurrent: { get: () => watch.isCurrent },
      error: { get: () => watch.error },
    }) as typeof events & Pick<Watch, "isCurrent" | "error">;
  }

  /**
   * Returns an in-memory copy of the entries that match these parameters, and keeps it up to date.
   * @example const prod = await services.view({ env: "prod" }, { onInvalid: console.error });
   */
  view(
    parameters: Partial<Parameters<Text>> = {},
    options: ViewOptions & InvalidValueOptions = {},
  ): Promise<KeyspaceView<Text, Value>> {
    const selection = { template: this.#template, codec: this.#codec, parameters };
    return KeyspaceView.open(this.#deps, selection, options);
  }

  async *#eventsOf(
    watch: Watch,
    wanted: Partial<Parameters<Text>>,
    options: InvalidValueOptions,
  ): AsyncGenerator<EntryWatchEvent<Text, Value>, void, undefined> {
    for await (const event of watch) {
      const parameters = match(this.#template, event, wanted);
      if (parameters === undefined) continue;
      // Ignore a malformed previous value. It was reported when it was written, and must not hide
      // the change that fixes it.
      const previous =
        event.previous &&
        (await decodeEntry(this.#codec, event.previous, parameters).catch(() => undefined));
      const before = previous && { previous };
      if (event.type === "delete") yield { type: "delete", parameters, ...before };
      else {
        const entry = await decodeOrSkip(this.#codec, event, parameters, options);
        if (entry !== undefined) yield { type: "put", ...entry, ...before };
      }
    }
  }
}
