// The keys that a command is about: a key, a prefix, or an environment of an application.
import { type Call, ExitError } from "../../../io/command-line/index.ts";
import type { Target } from "../../../client/index.ts";
import type { EnvironmentName } from "../../../settings/index.ts";
import { type Centre, rangeOf, type RangeSet, readVisibleParts } from "../../operations/index.ts";
import { targetOf } from "../arguments.ts";

export interface Selection {
  /** With an environment, its own prefix is the argument. */
  readonly call: Call;
  readonly isPrefix: boolean;
  /** What a restore changes. That of an environment names no secret. */
  readonly target: Target;
  /** What is shown: of an environment, all of its prefixes that the user may read. */
  readonly ranges: RangeSet;
}

/** Returns the environment that the flags name. `keyCount` is the number of arguments that name keys. */
export function environmentOf({ flags }: Call, keyCount: number): EnvironmentName | undefined {
  const name = { app: flags.string("app"), env: flags.string("env") };
  if (name.app === "" && name.env === "") return undefined;
  if (name.app === "" || name.env === "")
    throw new ExitError(128, "--app and --env must be given together");
  if (keyCount > 0) throw new ExitError(128, "give either a key, or --app and --env");
  return name;
}

export async function selectionOf(
  call: Call,
  centre: Centre,
  { isPrefix } = { isPrefix: false },
): Promise<Selection> {
  const within = environmentOf(call, call.arguments.length);
  if (within === undefined) {
    const target = isPrefix ? { prefix: call.arguments[0]! } : targetOf(call);
    return {
      call,
      isPrefix: isPrefix || call.flags.bool("prefix"),
      target,
      ranges: [rangeOf(target)],
    };
  }
  const { own, ranges, mayHideKeys } = await readVisibleParts(centre, within);
  if (mayHideKeys) call.err("your roles hide a part of this environment, such as its secrets\n");
  return { call: { ...call, arguments: [own] }, isPrefix: true, target: { prefix: own }, ranges };
}
