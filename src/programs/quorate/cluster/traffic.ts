import { escapeForTerminal } from "../../../base/index.ts";
import type { TrafficDimension } from "../../../client/index.ts";
import { seenMembers } from "../../../admin/members/index.ts";
import {
  culpritText,
  type MemberTraffic,
  quotaTable,
  type Table,
  trafficDimensions,
  trafficOfMembers,
  trafficTable,
} from "../../../admin/traffic/index.ts";
import { escapeBytes } from "../../../centre/values/index.ts";
import { type Call, ExitError } from "../../../io/command-line/index.ts";
import { pause } from "../../../terminal/connection/index.ts";
import { isJson, jsonLine, tableText } from "../../../terminal/printing/index.ts";
import { withEtcd } from "../../../centre/command-support/index.ts";

const refreshMs = 2000;

/** Exits with 1 if a member gave no report. */
export function traffic(call: Call): Promise<number | void> {
  const groupBy = dimensionsOf(call.flags.string("by"));
  const limit = call.flags.integer("limit");
  if (limit < 1) throw new ExitError(128, "--limit must be at least 1");
  return withEtcd(call, async (etcd) => {
    for (; ; await pause(refreshMs)) {
      const members = await trafficOfMembers(etcd, await seenMembers(etcd), { groupBy, limit });
      for (const member of members) {
        if (isJson(call)) call.out(jsonOf(member));
        else if (member.report !== undefined) call.out(textOf(member, groupBy));
        else call.err(`${member.member}: no report: ${member.reason}\n`);
      }
      if (!call.flags.bool("watch")) return members.some(({ problem }) => problem) ? 1 : 0;
    }
  });
}

function dimensionsOf(list: string): TrafficDimension[] {
  return [...new Set(list.split(","))].map((name) => {
    const dimension = trafficDimensions.find((known) => known === name);
    if (dimension !== undefined) return dimension;
    throw new ExitError(
      128,
      `--by accepts ${trafficDimensions.join(", ")}, not "${escapeForTerminal(name)}"`,
    );
  });
}

function textOf(
  { member, report }: MemberTraffic & { problem?: undefined },
  groupBy: readonly TrafficDimension[],
): string {
  const table = ({ header, rows }: Table): string =>
    rows.length > 0 ? tableText(header, rows) : "";
  const overload = culpritText(report);
  return [
    `${member}, last ${Math.round(report.windowMs / 1000)} s\n`,
    table(trafficTable(report, groupBy)) || "no calls\n",
    report.more ? "there are more rows; raise --limit to see them\n" : "",
    table(quotaTable(report)),
    overload === undefined ? "" : `${member} ${overload}\n`,
  ].join("");
}

function jsonOf({ report, ...member }: MemberTraffic): string {
  if (report === undefined) return jsonLine(member);
  const readable = (item: { readonly prefix: Uint8Array }): object => ({
    ...item,
    prefix: item.prefix.length === 0 ? "" : escapeBytes(item.prefix),
  });
  const { rows, culprit, quotas } = report;
  const lists = { rows: rows.map(readable), quotas: quotas.map(readable) };
  return jsonLine({ ...member, ...report, ...lists, culprit: culprit && readable(culprit) });
}
