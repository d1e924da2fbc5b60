// diff and show: keys as they were at earlier revisions.
import { type Call, ExitError } from "../../../io/command-line/index.ts";
import { isJson, jsonLine } from "../../../terminal/printing/index.ts";
import { neededRevisionOf, pagesAt, revisionOf } from "../../command-support/index.ts";
import {
  compareRevisions,
  type KeyDifference,
  rangeOf,
  readShow,
  showDifference,
} from "../../operations/index.ts";
import { escapeBytes, leaseText } from "../../values/index.ts";
import { explainHiding, withCentre } from "../centre.ts";
import { bytesJson, versionsJson } from "../json.ts";
import { versionsText } from "../present-plan.ts";
import { selectionOf } from "./selection.ts";

function differenceText(call: Call, difference: KeyDifference): string {
  const { key, values, before, after } = difference;
  if (isJson(call)) return jsonLine({ ...bytesJson("key", key), ...versionsJson(difference) });
  const changesLease = values.kind === "changed" && before!.lease !== after!.lease;
  const lineOf = (sign: string, value: string, version: typeof before): string => {
    if (version === undefined) return "";
    const lease = version.lease === 0n ? "no lease" : `lease ${leaseText(version.lease)}`;
    return `${sign} ${escapeBytes(key)}  ${value}${changesLease ? `  (${lease})` : ""}\n`;
  };
  const shown = versionsText(call, values);
  return lineOf("-", shown.before, before) + lineOf("+", shown.after, after) + shown.lines;
}

/** Compares one prefix at two revisions. */
export const diffRevisions = (call: Call): Promise<number | void> =>
  withCentre(call, async (centre) => {
    const [prefix = ""] = call.arguments;
    if (call.flags.isChanged("at"))
      throw new ExitError(
        128,
        "--at requires two prefixes; for a single prefix, use --from and --to",
      );
    const from = await neededRevisionOf(call, centre.etcd, "from");
    const to = await revisionOf(call, centre.etcd, "to");
    await explainHiding(call, centre);
    let status = 0;
    for await (const each of compareRevisions(centre, {
      ranges: [rangeOf({ prefix })],
      from,
      to,
    })) {
      status = 1;
      call.out(differenceText(call, each));
    }
    return status;
  });

function keyLine(call: Call, stored: KeyDifference): string {
  return isJson(call)
    ? jsonLine({ ...bytesJson("key", stored.key), ...versionsJson(stored).after })
    : `${escapeBytes(stored.key)}  ${versionsText(call, stored.values).after}\n`;
}

export const show = (given: Call): Promise<number | void> =>
  withCentre(given, async (centre) => {
    const { call, ranges } = await selectionOf(given, centre, { isPrefix: true });
    const at = await revisionOf(call, centre.etcd, "at");
    const hide = await readShow(centre, { earlier: { ranges, revisions: [at] } });
    await explainHiding(call, centre);
    for (const range of ranges)
      for await (const pairs of pagesAt(call, centre.etcd, at, range))
        call.out(
          pairs.map((pair) => keyLine(call, showDifference(hide, undefined, pair))).join(""),
        );
  });
