// A command's flags, and the parser of its arguments. Both behave like Go's pflag.
import { encodeUtf8, quoteCharacter, quoteText, redactUrlLogins } from "../../base/index.ts";
import { Flag, type FlagSpec } from "./flag.ts";
import type { FlagKind, FlagValue } from "./flag-value.ts";
import { UsageError } from "./exit-error.ts";

export class FlagSet {
  readonly #byName = new Map<string, Flag>();
  readonly #byShorthand = new Map<string, Flag>();

  /** Skips names that are already in the set, so a command's own flag hides its parents'. */
  add(flags: Iterable<Flag>): this {
    for (const flag of flags) {
      if (this.#byName.has(flag.name)) continue;
      this.#byName.set(flag.name, flag);
      if (flag.spec.shorthand !== undefined) this.#byShorthand.set(flag.spec.shorthand, flag);
    }
    return this;
  }

  get(name: string): Flag | undefined {
    return this.#byName.get(name);
  }

  byShorthand(letter: string): Flag | undefined {
    return this.#byShorthand.get(letter);
  }

  /** Iterates in the order of names, as help lists them. */
  *[Symbol.iterator](): Generator<Flag> {
    for (const name of [...this.#byName.keys()].toSorted()) yield this.#byName.get(name)!;
  }

  #value(name: string, ...kinds: readonly FlagKind[]): FlagValue {
    const flag = this.#byName.get(name);
    if (flag === undefined) throw new Error(`flag accessed but not defined: ${name}`);
    if (!kinds.includes(flag.spec.kind)) throw new Error(`--${name} is a ${flag.spec.kind}`);
    return flag.value;
  }

  bool(name: string): boolean {
    return this.#value(name, "bool") as boolean;
  }
  string(name: string): string {
    return this.#value(name, "string") as string;
  }
  /** Returns an integer flag with all its 64 bits. */
  bigint(name: string): bigint {
    return this.#value(name, "int", "int64", "uint64") as bigint;
  }
  /** Returns an integer flag, clamped to the safe range of a number. */
  integer(name: string): number {
    const value = Number(this.bigint(name));
    const most = Number.MAX_SAFE_INTEGER;
    return Math.max(-most, Math.min(most, value));
  }
  durationMs(name: string): number {
    return this.#value(name, "duration") as number;
  }
  strings(name: string): readonly string[] {
    return this.#value(name, "stringSlice") as readonly string[];
  }
  isChanged(name: string): boolean {
    return this.#byName.get(name)?.isChanged ?? false;
  }
}

/** What remains of a command line when its flags are taken out. */
export interface ParsedArguments {
  readonly positional: readonly string[];
  /** The number of arguments before `--`, or undefined if there is no `--`. */
  readonly countAtDash: number | undefined;
}

export interface ParseOptions {
  /** Refuses `--prefix --dry-run`, where pflag takes the second flag as the value of the first. */
  readonly refusesFlagAsValue?: boolean | undefined;
}

/** Sets the flags. Throws UsageError at the first that is unknown or has a wrong value. */
export function parseArguments(
  flags: FlagSet,
  given: readonly string[],
  { refusesFlagAsValue = false }: ParseOptions = {},
): ParsedArguments {
  const positional: string[] = [];
  let countAtDash: number | undefined;
  const queue = [...given];
  const set = (flag: Flag, text: string): void => {
    const error = flag.set(text);
    if (error !== undefined) {
      const { shorthand } = flag.spec;
      const name = shorthand === undefined ? `--${flag.name}` : `-${shorthand}, --${flag.name}`;
      throw new UsageError(
        `invalid argument ${quoteText(redactUrlLogins(text))} for "${name}" flag: ${error}`,
      );
    }
  };
  while (queue.length > 0) {
    const argument = queue.shift()!;
    if (argument === "--") {
      countAtDash = positional.length;
      positional.push(...queue);
      break;
    }
    if (refusesFlagAsValue) checkValue(flags, argument, queue[0] ?? "");
    if (!argument.startsWith("-") || argument === "-") positional.push(argument);
    else if (argument.startsWith("--")) parseLong(flags, argument, queue, set);
    else parseShort(flags, argument.slice(1), queue, set);
  }
  return { positional, countAtDash };
}

/** Throws if `argument` is a flag that takes the next word as its value, and that word is a flag. */
function checkValue(flags: FlagSet, argument: string, next: string): void {
  const flagOf = (word: string): Flag | undefined => {
    if (word.startsWith("--")) return flags.get(word.slice(2));
    return word.startsWith("-") ? flags.byShorthand(word.slice(1)) : undefined;
  };
  const flag = flagOf(argument);
  if (flag === undefined || flag.impliedValue !== undefined) return;
  const other = flagOf(next.split("=", 1)[0]!);
  if (other !== undefined)
    throw new UsageError(
      `flag needs an argument: ${argument} is followed by the flag --${other.name}. ` +
        `If that is its value, write --${flag.name}=VALUE`,
    );
}

type SetFlag = (flag: Flag, text: string) => void;

function parseLong(flags: FlagSet, argument: string, queue: string[], set: SetFlag): void {
  const [, name = "", value] = /^--([^=]*)(?:=(.*))?$/s.exec(argument) ?? [];
  if (name === "" || name.startsWith("-")) throw new UsageError(`bad flag syntax: ${argument}`);
  const flag = flags.get(name);
  if (flag === undefined) throw new UsageError(`unknown flag: --${name}`);
  const text = value ?? flag.impliedValue ?? queue.shift();
  if (text === undefined) throw new UsageError(`flag needs an argument: --${name}`);
  set(flag, text);
}

/** Parses `-iw json`, `-wjson` or `-w=json`: boolean letters, and then one letter that takes a value. */
function parseShort(flags: FlagSet, letters: string, queue: string[], set: SetFlag): void {
  for (let rest = letters; rest !== "";) {
    const letter = String.fromCharCode(encodeUtf8(rest)[0]!);
    const flag = flags.byShorthand(letter);
    const quoted = quoteCharacter(letter);
    if (flag === undefined) throw new UsageError(`unknown shorthand flag: ${quoted} in -${rest}`);
    if (rest.length > 2 && rest[1] === "=") return set(flag, rest.slice(2));
    if (flag.impliedValue !== undefined) {
      set(flag, flag.impliedValue);
      rest = rest.slice(1);
      continue;
    }
    const text = rest.length > 1 ? rest.slice(1) : queue.shift();
    if (text === undefined) throw new UsageError(`flag needs an argument: ${quoted} in -${rest}`);
    return set(flag, text);
  }
}

/** Makes a set without a command, such as for a line of interactive input. */
export const flagSetOf = (specs: readonly FlagSpec[]): FlagSet =>
  new FlagSet().add(specs.map((spec) => new Flag(spec)));
