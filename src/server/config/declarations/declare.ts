// How a flag is declared. A declaration is one property, and everything else is derived from it:
//
//   /** How long a compaction pauses between its batches. 0 means 10 ms. */
//   compactionSleepMs: field("compaction-sleep-interval", "duration", "0s", "Pause…", (ms) => ms || 10),
//
// The arguments determine how the flag is parsed from the command line, the environment and the
// configuration file, and what `--help` prints for it. The key becomes `config.compactionSleepMs`,
// with its type. The doc comment, in Markdown, becomes the flag's text in the reference. The build
// strips comments, so a long one does not make the programs larger.
import { parseDuration } from "../../../base/index.ts";

/**
 * The type that each kind of flag is read as. A duration is in milliseconds. A list stays a
 * comma-separated string.
 */
interface ValueOfKind {
  readonly string: string;
  readonly bool: boolean;
  readonly uint: number;
  readonly int: number;
  readonly duration: number;
  readonly urls: string;
  readonly strings: string;
}

export type FlagKind = keyof ValueOfKind;

export interface FlagSpec {
  readonly name: string;
  readonly kind: FlagKind;
  /** The default as etcd's help prints it; the empty string is Go's zero value of the kind. */
  readonly initial: string;
  readonly usage: string;
  /** The only values it takes, where etcd names them. */
  readonly choices?: readonly string[];
  /** True if etcd 3.7 itself accepts the flag and ignores it. */
  readonly ignored?: true;
  /** True if the flag has an effect in etcd, but not in Quorate, which only validates it. */
  readonly hasNoEffect?: true;
}

export interface Declaration<Value, IsField extends boolean> extends FlagSpec {
  readonly isField: IsField;
  /**
   * Converts the flag's string, which has already been validated, to its value. It does not throw.
   */
  readonly read: (text: string) => Value;
}

const readers: { readonly [Kind in FlagKind]: (text: string) => ValueOfKind[Kind] } = {
  string: String,
  bool: (text) => text === "true",
  uint: Number,
  int: Number,
  duration: (text) => parseDuration(text) || 0,
  urls: String,
  strings: String,
};

/** A flag whose value is a field of `Config`, after `adjust` has replaced values such as 0. */
export function field<Kind extends FlagKind, Value = ValueOfKind[Kind]>(
  name: string,
  kind: Kind,
  initial: string,
  usage: string,
  adjust?: (value: ValueOfKind[Kind]) => Value,
): Declaration<NoInfer<Value>, true> {
  const plain = readers[kind];
  const read = (text: string): Value => (adjust ? adjust(plain(text)) : (plain(text) as Value));
  return { name, kind, initial, usage, isField: true, read };
}

/**
 * A flag that is not a field of `Config` by itself. read-config.ts either combines it with other
 * flags, as for the TLS files, or parses it further and may reject it, as for URLs.
 */
export function part<Kind extends FlagKind>(
  name: string,
  kind: Kind,
  initial: string,
  usage: string,
): Declaration<ValueOfKind[Kind], false> {
  return { name, kind, initial, usage, isField: false, read: readers[kind] };
}

/** Allows only the flag's default and the `others`. */
export const withChoices = <Flag extends FlagSpec>(flag: Flag, ...others: string[]): Flag => ({
  ...flag,
  choices: [flag.initial, ...others],
});

export const withoutEffect = <Flag extends FlagSpec>(flag: Flag): Flag => ({
  ...flag,
  hasNoEffect: true,
});
