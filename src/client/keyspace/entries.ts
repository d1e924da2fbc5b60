// Turns the pairs of a keyspace into entries.
import { isUtf8 } from "node:buffer";
import { errorText } from "../../base/index.ts";
import { Code } from "../../core/errors/index.ts";
import { is } from "../options.ts";
import { type Keyed, NotJson, NotText, type Pair } from "../pair.ts";
import { CallError, notify } from "../wire/index.ts";
import type { Codec } from "./codec.ts";
import { type Parameters, type Template, textOfParameter } from "./template.ts";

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

/** An event of a keyspace's watch. */
export type EntryWatchEvent<Text extends string, Value> = EntryEvent<Text, Value> & {
  /** With the option `previous`, the entry before the change. Absent if there was none, or it was malformed. */
  readonly previous?: Entry<Text, Value>;
};

/**
 * An option of a keyspace's `list`, `watch` and `view` that lets them continue after a malformed
 * value.
 */
export interface InvalidValueOptions {
  /**
   * Called with an error for each malformed value. The error's `key` identifies it. The value is
   * then skipped, so a view keeps the key's last valid entry. Without this option, reading the
   * value throws.
   */
  readonly onInvalid?: ((error: CallError) => void) | undefined;
}

/** Returns the key's parameters, or undefined if it does not fit the template and the wanted values. */
export function match<Text extends string>(
  template: Template<Text>,
  keyed: Keyed,
  wanted: Partial<Parameters<Text>>,
): Parameters<Text> | undefined {
  const found = isUtf8(keyed.keyBytes) ? template.read(keyed.key) : undefined;
  if (found === undefined) return undefined;
  const entries = Object.entries(wanted) as [keyof Parameters<Text>, string | undefined][];
  return entries.every(
    ([name, value]) => value === undefined || found[name] === textOfParameter(value),
  )
    ? found
    : undefined;
}

/** Like `decodeEntry`, but with `onInvalid` it reports a malformed value and returns undefined. */
export async function decodeOrSkip<Text extends string, Value>(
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

export const invalidValueRules = { onInvalid: is.function };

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
    // Any other message may quote the value.
    const isOwn = cause instanceof NotText || cause instanceof NotJson;
    const why = isOwn ? cause.message : "its codec or schema threw an error";
    const message = `invalid value for key ${JSON.stringify(key)}: ${why}`;
    const issues = [{ message: errorText(cause), path: [] }];
    throw new CallError(Code.InvalidArgument, message, { key, cause, issues });
  }
}
