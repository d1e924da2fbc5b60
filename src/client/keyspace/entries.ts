// Turns the pairs of a keyspace into entries.
import { isUtf8 } from "node:buffer";
import { errorText } from "../../base/index.ts";
import { Code } from "../../core/errors/index.ts";
import type { Keyed, Pair } from "../pair.ts";
import { CallError } from "../wire/index.ts";
import type { Codec } from "./codec.ts";
import type { Parameters, Template } from "./template.ts";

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

/** Returns the key's parameters, or undefined if it does not fit the template and the wanted values. */
export function match<Text extends string>(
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

/** Throws an error that names the key if the codec refuses the value. */
export async function decodeEntry<Text extends string, Value>(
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
