// Guards --quorate-hold-cluster-version against being silently dropped. A configuration file
// replaces all flags and variables. If the hold were lost that way, the cluster version would rise,
// and the old etcd could no longer start on the files.
import { variableOfFlag } from "../../base/index.ts";
import { type FlagValues, UsageError } from "./flags.ts";

const hold = "quorate-hold-cluster-version";

/** @throws UsageError if the command line or the environment asks for the hold, and the file says nothing. */
export function refuseIgnoredHold(
  line: FlagValues,
  environment: Readonly<Record<string, string | undefined>>,
  file: FlagValues,
): void {
  const variable = environment[variableOfFlag(hold)] ?? "";
  const isAsked = line.text.get(hold) === "true" || !/^(?:|0|f|false)$/i.test(variable);
  if (!isAsked || file.given.has(hold)) return;
  throw new UsageError(
    "the cluster version would not be held, because a member with a configuration file ignores " +
      `flags and variables. Put "${hold}: true" into that file`,
    1,
  );
}
