// quorate diff, for two prefixes or for two environments of an application.
import { type Call, ExitError } from "../../../io/command-line/index.ts";
import { revisionOf } from "../../command-support/index.ts";
import { isJson, jsonLine } from "../../../terminal/printing/index.ts";
import { typeNames } from "../../../settings/index.ts";
import {
  compareEnvironments,
  type NamedRoute,
  type SettingDifference,
  type ShownSide,
} from "../../operations/index.ts";
import { escapeBytes, escapeText, keyCount } from "../../values/index.ts";
import { explainHiding, withCentre } from "../centre.ts";
import { bytesJson, versionsJson } from "../json.ts";
import { versionsText } from "../present-plan.ts";

export function routeOf({ arguments: [source = "", target = ""], flags }: Call): NamedRoute {
  return flags.isChanged("app")
    ? { kind: "environments", application: flags.string("app"), source, target }
    : { kind: "prefixes", source: Buffer.from(source), target: Buffer.from(target) };
}

function differenceText(call: Call, { name, source, target, values }: SettingDifference): string {
  if (isJson(call)) {
    const { before, after } = versionsJson({ values, before: target, after: source });
    const first = after && { ...after, type: source?.type };
    const second = before && { ...before, type: target?.type };
    return jsonLine({ ...bytesJson("name", name), first, second });
  }
  const shown = versionsText(call, values.reversed);
  const lineOf = (sign: string, value: string, side: ShownSide | undefined): string => {
    if (side === undefined) return "";
    const type = side.differingType && `  (${typeNames[side.differingType]})`;
    return `${sign} ${escapeBytes(side.key)}  ${value}${type ?? ""}\n`;
  };
  return lineOf("-", shown.before, source) + lineOf("+", shown.after, target) + shown.lines;
}

export const diffEnvironments = (call: Call): Promise<number | void> =>
  withCentre(call, async (centre) => {
    if (call.flags.isChanged("from") || call.flags.isChanged("to"))
      throw new ExitError(
        128,
        "two prefixes are compared at one revision: use --at, not --from or --to",
      );
    const at = await revisionOf(call, centre.etcd, "at");
    const route = routeOf(call);
    const { differences, counts, unreadSecrets } = await compareEnvironments(centre, { route, at });
    await explainHiding(call, centre);
    const unread = unreadSecrets.map(escapeText).join(" and ");
    if (unread !== "")
      call.err(`the secrets were not compared, because you may not read ${unread}\n`);
    if (route.kind === "prefixes" && route.source.at(-1) !== route.target.at(-1))
      call.err("the prefixes do not end in the same separator\n");
    for await (const difference of differences) call.out(differenceText(call, difference));
    if (route.kind === "prefixes" && counts.same + counts.different + counts.leased === 0)
      throw new ExitError(2, "there are no keys under either prefix");
    if (counts.leased > 0) call.err(`skipped ${keyCount(counts.leased)} with a lease\n`);
    return counts.different > 0 ? 1 : 0;
  });
