// Entries with typed keys and values: `keyspace("/svc/{env}/{name}", codec)`.
import { isUtf8 } from "node:buffer";
import { isDeepStrictEqual } from "node:util";
import { errorText } from "../../base/index.ts";
import { Code } from "../../core/errors/index.ts";
import { closing } from "../generators.ts";
import { type Bytes, type Scope, toBytes } from "../keys.ts";
import type { DeleteGuard, GetOptions, Guard, Kv, NotWritten, PutOptions, Written } from "../kv.ts";
import { type CallOptions, checkOptions, is } from "../options.ts";
import { type Keyed, type Pair, parseJson, textOf } from "../pair.ts";
import type { Session } from "../session.ts";
import { View, type ViewOptions, type ViewSource } from "../view.ts";
import type { Watch, WatchOptions } from "../watch/watch.ts";
import { CallError, notify } from "../wire/index.ts";
import { issuesText, type StandardSchema } from "./standard-schema.ts";
import { type Parameters, Template } from "./template.ts";

export interface KeyspaceDeps {
  readonly kv: Pick<Kv, "put" | "get" | "delete" | "list" | "watch">;
  readonly session: Session;
  readonly scope: Scope;
}

/** The events of a keyspace, with `ready` and `close` as on a `Watch`. */
export type KeyspaceWatch<Text extends string, Value> = Pick<Watch, "ready" | "close"> &
  AsyncDisposable &
  AsyncGenerator<EntryEvent<Text, Value>, void, undefined>;

/**
 * Entries with typed keys and values. Besides the errors of the plain calls, each call throws an
 * `EtcdError` with `Code.InvalidArgument` for a wrong parameter or a malformed value. For a stored value,
 * the error's `key` says which.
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

  /** Writes an entry if the guard holds. `written` says whether it did. */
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

  /** Deletes an entry. Returns false if there was none, or if it failed the guard `ifUnchanged`. */
  async delete(
    parameters: Parameters<Text>,
    options: CallOptions & Partial<DeleteGuard> = {},
  ): Promise<boolean> {
    return (await this.#deps.kv.delete(this.key(parameters), options)).deleted > 0;
  }

  /** Lists the entries with these parameters. Those that come first in the key narrow the read. */
  async *list(
    parameters: Partial<Parameters<Text>> = {},
    options: GetOptions & InvalidValueOptions = {},
  ): AsyncGenerator<Entry<Text, Value>, void, undefined> {
    checkOptions("list", options, invalidValueRules);
    const prefix = this.#template.prefix(parameters);
    for await (const pair of this.#deps.kv.list({ prefix }, options)) {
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
    checkOptions("watch", options, invalidValueRules);
    const watch = this.#deps.kv.watch({ prefix: this.#template.prefix(parameters) }, options);
    const close = (): void => watch.close();
    return Object.assign(closing(this.#eventsOf(watch, parameters, options), close), {
      ready: watch.ready,
      close,
      [Symbol.asyncDispose]: () => watch[Symbol.asyncDispose](),
    });
  }

  /**
   * Returns the entries with these parameters in memory, following the cluster.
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
  ): AsyncGenerator<EntryEvent<Text, Value>, void, undefined> {
    for await (const event of watch) {
      const parameters = match(this.#template, event, wanted);
      if (parameters === undefined) continue;
      if (event.type === "delete") yield { type: "delete", parameters };
      else {
        const entry = await decodeOrSkip(this.#codec, event, parameters, options);
        if (entry !== undefined) yield { type: "put", ...entry };
      }
    }
  }
}

// A view whose keys and values are those of a keyspace.
interface Selection<Text extends string, Value> {
  readonly template: Template<Text>;
  readonly codec: Pick<Codec<Value>, "decode">;
  readonly parameters: Partial<Parameters<Text>>;
}

/** The entry of each pair that belongs to the view, or the error of its malformed value. */
type Decoded<Text extends string, Value> = WeakMap<Pair, Entry<Text, Value> | { error: unknown }>;

/**
 * The entries of a keyspace in memory, which follow the cluster like a `View`. With `onInvalid` it keeps
 * the last good entry of a key whose value is malformed. Without it, reading that entry throws.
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
    checkOptions("view", options, invalidValueRules);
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
    const target = { prefix: template.prefix(parameters) };
    const view = await View.open({ ...source, target, admit }, options);
    return new KeyspaceView(view, selection, decoded);
  }

  /** The view shows the cluster as it was at this revision. */
  get revision(): number {
    return this.#view.revision;
  }

  /** True while the view follows a member that serves. */
  get isCurrent(): boolean {
    return this.#view.isCurrent;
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

  /** Yields what changes after this call. A slow loop gets only the last state of each entry. */
  changes(
    options: Pick<ViewOptions, "signal"> = {},
  ): AsyncGenerator<EntryEvent<Text, Value>, void, undefined> {
    const changes = this.#view.changes(options);
    return closing(this.#eventsOf(changes), () => void changes.return());
  }

  /**
   * Resolves as soon as `holds` is true of the view.
   * @throws {EtcdError} At the timeout, on an abort, or when the view is closed.
   */
  until(holds: (view: this) => boolean, options: ViewOptions = {}): Promise<void> {
    return this.#view.until(() => holds(this), options);
  }

  /** Stops following the cluster. The contents stay as they are. */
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

// Turns the pairs of a keyspace into entries.
/** A key's parameters and its decoded value. */
export interface Entry<Text extends string, Value> {
  readonly parameters: Parameters<Text>;
  readonly value: Value;
  /** The stored pair, with its revisions. */
  readonly pair: Pair;
}

/** An entry that was written or deleted. */
export type EntryEvent<Text extends string, Value> =
  | ({ readonly type: "put" } & Entry<Text, Value>)
  | { readonly type: "delete"; readonly parameters: Parameters<Text> };

/** The option of a keyspace's `list`, `watch` and `view` that lets them go on after a malformed value. */
export interface InvalidValueOptions {
  /**
   * Called with the error of each malformed value, whose `key` names it. The value is then skipped, so a
   * view keeps the key's last good entry. Without this option, reading the value throws.
   */
  readonly onInvalid?: ((error: CallError) => void) | undefined;
}

/** Returns the key's parameters, or undefined if it does not fit the template and the wanted values. */
function match<Text extends string>(
  template: Template<Text>,
  keyed: Keyed,
  wanted: Partial<Parameters<Text>>,
): Parameters<Text> | undefined {
  const found = isUtf8(keyed.keyBytes) ? template.read(keyed.key) : undefined;
  if (found === undefined) return undefined;
  const entries = Object.entries(wanted) as [keyof Parameters<Text>, string | undefined][];
  return entries.every(([name, value]) => value === undefined || found[name] === value)
    ? found
    : undefined;
}

/** Like `decodeEntry`, but with `onInvalid` it reports a malformed value and returns undefined. */
async function decodeOrSkip<Text extends string, Value>(
  codec: Pick<Codec<Value>, "decode">,
  pair: Pair,
  parameters: Parameters<Text>,
  { onInvalid }: InvalidValueOptions,
): Promise<Entry<Text, Value> | undefined> {
  return await decodeEntry(codec, pair, parameters).catch((error: CallError) => {
    if (onInvalid === undefined) throw error;
    notify(onInvalid, error);
    return undefined;
  });
}

const invalidValueRules = { onInvalid: is.function };

/** Throws an error that names the key if the codec refuses the value. */
async function decodeEntry<Text extends string, Value>(
  codec: Pick<Codec<Value>, "decode">,
  pair: Pair,
  parameters: Parameters<Text>,
): Promise<Entry<Text, Value>> {
  const { key } = pair;
  try {
    return { parameters, value: await codec.decode(pair.bytes), pair };
  } catch (cause) {
    // A validator's error keeps its message and its issues.
    if (cause instanceof CallError) throw cause.with({ key });
    const message = `invalid value of the key ${JSON.stringify(key)}: ${errorText(cause)}`;
    throw new CallError(Code.InvalidArgument, message, { key, cause });
  }
}

// Codecs convert a keyspace's typed values to bytes and back.
/** Converts the values of a keyspace to bytes and back. Either function may throw to refuse a value. */
export interface Codec<Value, Input = Value> {
  readonly encode: (value: Input) => Bytes | Promise<Bytes>;
  readonly decode: (bytes: Uint8Array) => Value | Promise<Value>;
}

/** The codec for UTF-8 text. It refuses other bytes. */
export const text: Codec<string> = {
  encode: (value) => value,
  decode: (bytes) => textOf(bytes, "the value"),
};

/** The codec that leaves bytes as they are. */
export const bytes: Codec<Uint8Array> = { encode: (value) => value, decode: (value) => value };

/**
 * Returns a codec for JSON that does not check the shape of a value.
 * @example etcd.keyspace("/svc/{name}", json<{ port: number }>());
 */
export const json = <Value>(): Codec<Value> => ({
  encode: (value) => JSON.stringify(value),
  decode: (stored) => parseJson(textOf(stored, "the value")) as Value,
});

const notReadBack = "the value could not be read back from its JSON";

/** JSON writes these as {} or null, which a schema may accept. */
const isLostInJson = (part: unknown): boolean =>
  part instanceof Set ||
  part instanceof Map ||
  (typeof part === "number" && !Number.isFinite(part));

/**
 * Returns a codec for JSON that a validator checks, when it is written and when it is read. It also refuses
 * a value that would be invalid after its way through JSON. The `EtcdError`'s `cause` has the issues.
 */
export const validated = <Input, Output>(
  schema: StandardSchema<Input, Output>,
): Codec<Output, Input> => ({
  encode: async (value) => {
    const meant = await validate(schema, value);
    let isLossy = false;
    // Store the schema's input, so that it validates again when read.
    const stored =
      JSON.stringify(value, (_, part: unknown) => {
        isLossy ||= isLostInJson(part);
        return part;
      }) ?? "null";
    const read = await validate(schema, JSON.parse(stored), notReadBack);
    // Only then are the outputs compared, because a default may be random or the time.
    if (isLossy && !isDeepStrictEqual(read, meant))
      throw new CallError(
        Code.InvalidArgument,
        `${notReadBack}: it has a Set, a Map, NaN or Infinity`,
      );
    return stored;
  },
  decode: (stored) => validate(schema, parseJson(textOf(stored, "the value"))),
});

async function validate<Input, Output>(
  schema: StandardSchema<Input, Output>,
  value: unknown,
  problem = "invalid value",
): Promise<Output> {
  const result = await schema["~standard"].validate(value);
  if (result.issues === undefined) return result.value;
  throw new CallError(Code.InvalidArgument, `${problem}: ${issuesText(result.issues)}`, {
    cause: result.issues,
  });
}

export const codecOf = <Value, Input>(
  given: Codec<Value, Input> | StandardSchema<Input, Value>,
): Codec<Value, Input> => ("~standard" in given ? validated(given) : given);

const encodeWith = async <Value, Input>(
  codec: Codec<Value, Input>,
  value: Input,
): Promise<Uint8Array> => toBytes(await codec.encode(value));
