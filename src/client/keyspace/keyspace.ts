// Entries with typed keys and values: `keyspace("/svc/{env}/{name}", codec)`.
import type { Namespace, Guard, NotWritten, Written } from "../namespace.ts";
import type { WriteOptions } from "../operations.ts";
import type { Pair } from "../pair.ts";
import type { CallOptions } from "../session.ts";
import type { WatchOptions } from "../watch/watch.ts";
import { type Codec, encodeWith } from "./codec.ts";
import { type Parameters, Template } from "./template.ts";

export interface Entry<Text extends string, Value> {
  readonly parameters: Parameters<Text>;
  readonly value: Value;
  readonly pair: Pair;
}

export type EntryEvent<Text extends string, Value> =
  | ({ readonly type: "put" } & Entry<Text, Value>)
  | { readonly type: "delete"; readonly parameters: Parameters<Text> };

export class Keyspace<Text extends string, Value, Input> {
  readonly #space: Namespace;
  readonly #template: Template<Text>;
  readonly #codec: Codec<Value, Input>;

  constructor(space: Namespace, text: Text, codec: Codec<Value, Input>) {
    this.#space = space;
    this.#template = new Template(text);
    this.#codec = codec;
  }

  key(parameters: Parameters<Text>): string {
    return this.#template.key(parameters);
  }

  /** Writes an entry. With a guard, `written` says whether the write happened. */
  put(
    parameters: Parameters<Text>,
    value: Input,
    options: WriteOptions & CallOptions & Guard,
  ): Promise<Written | NotWritten>;
  put(
    parameters: Parameters<Text>,
    value: Input,
    options?: WriteOptions & CallOptions,
  ): Promise<Written>;
  async put(
    parameters: Parameters<Text>,
    value: Input,
    options: WriteOptions & CallOptions = {},
  ): Promise<Written | NotWritten> {
    const encoded = await encodeWith(this.#codec, value);
    return this.#space.put(this.key(parameters), encoded, options);
  }

  /** Undefined when there is no such entry. */
  async get(
    parameters: Parameters<Text>,
    options: CallOptions = {},
  ): Promise<Entry<Text, Value> | undefined> {
    const pair = await this.#space.get(this.key(parameters), options);
    return pair === undefined ? undefined : this.#entry(pair, parameters);
  }

  /** True when there was such an entry. */
  async delete(parameters: Parameters<Text>, options: CallOptions = {}): Promise<boolean> {
    return (await this.#space.delete(this.key(parameters), options)).deleted > 0;
  }

  /** All entries with these parameters; those that stand first in the key narrow what is read. */
  async *list(
    parameters: Partial<Parameters<Text>> = {},
    options: CallOptions = {},
  ): AsyncGenerator<Entry<Text, Value>, void, undefined> {
    for await (const pair of this.#space.list({ prefix: this.#prefix(parameters) }, options)) {
      const found = this.#match(pair.key, parameters);
      if (found !== undefined) yield this.#entry(pair, found);
    }
  }

  /** Watches the entries that `list` would return for these parameters. */
  async *watch(
    parameters: Partial<Parameters<Text>> = {},
    options: WatchOptions = {},
  ): AsyncGenerator<EntryEvent<Text, Value>, void, undefined> {
    for await (const event of this.#space.watch({ prefix: this.#prefix(parameters) }, options)) {
      const found = this.#match(event.key, parameters);
      if (found === undefined) continue;
      if (event.type === "delete") yield { type: "delete", parameters: found };
      else yield { type: "put", ...(await this.#entry(event, found)) };
    }
  }

  #prefix(parameters: Partial<Parameters<Text>>): string {
    return this.#template.prefix(parameters);
  }

  #match(key: string, wanted: Partial<Parameters<Text>>): Parameters<Text> | undefined {
    const found = this.#template.read(key);
    if (found === undefined) return undefined;
    const entries = Object.entries(wanted) as [keyof Parameters<Text>, string | undefined][];
    return entries.every(([name, value]) => value === undefined || found[name] === value)
      ? found
      : undefined;
  }

  async #entry(pair: Pair, parameters: Parameters<Text>): Promise<Entry<Text, Value>> {
    return { parameters, value: await this.#codec.decode(pair.bytes), pair };
  }
}
