import type { Pair, WatchEvent } from "../../../client/index.ts";
import type { Call } from "../../command-line/index.ts";
import { withEtcd } from "../cluster.ts";
import {
  noTimes,
  oldestRevision,
  survivors,
  timesFrom,
} from "../../../operations/history/index.ts";
import { sinceOf } from "../moments.ts";
import { shown } from "../../../operations/values/index.ts";
import { targetOf, valueShower } from "../arguments.ts";

/** Lines are written together: a write for each takes longer than reading the history. */
const outputCharacters = 64 * 1024;

export const history = (call: Call): Promise<number | void> =>
  withEtcd(call, async (etcd) => {
    const target = targetOf(call);
    const since = await sinceOf(call, etcd);
    const oldest = await oldestRevision(etcd, call.arguments[0]);
    if (oldest > Math.max(1, since)) call.err(`history before revision ${oldest} is compacted\n`);
    const timeOf = await timesFrom(etcd, since);
    if (timeOf === undefined) call.err(`${noTimes}\n`);
    let [count, text] = [0, ""];
    const print = (version: Pair | WatchEvent): void => {
      if (version.modRevision < since) return;
      const time = timeOf === undefined ? [] : [timeOf(version.modRevision)];
      text += `${[version.modRevision, ...time, ...wordsOf(call, version)].join("  ")}\n`;
      count++;
      if (text.length < outputCharacters) return;
      call.out(text);
      text = "";
    };
    if (since < oldest) for await (const pair of survivors(etcd, target, oldest)) print(pair);
    const revision = Math.max(since, oldest);
    for await (const event of etcd.history(target, { revision })) print(event);
    call.out(text);
    if (count === 0) call.err("no change of it is in the history that is left\n");
    return Number(count === 0);
  });

function wordsOf(call: Call, version: Pair | WatchEvent): string[] {
  const key = call.flags.bool("prefix") ? [shown(version.keyBytes)] : [];
  if ("type" in version && version.type === "delete") return ["delete", ...key];
  const show = valueShower(call);
  const before = "previous" in version ? version.previous?.bytes : undefined;
  const was = before === undefined ? [] : [`(was ${show(before, version.bytes)})`];
  return [version.version === 1 ? "create" : "put   ", ...key, show(version.bytes, before), ...was];
}
