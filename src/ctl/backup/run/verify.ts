// `quorate backup verify`.
import {
  findDamage,
  planRestore,
  pointText,
  Source,
  timeText,
  usableTimelines,
  verifyBackup,
} from "../../../backup/index.ts";
import type { Call } from "../../command-line/index.ts";
import { Progress } from "../../printing/index.ts";
import { clusterOf, momentOf, withWorkspace } from "../workspace.ts";

export const verify = (call: Call): Promise<void> =>
  withWorkspace(call, "restore", async (workspace) => {
    const { flags } = call;
    const at = momentOf(call);
    const timelines = await usableTimelines(workspace.archive, flags.string("timeline"));
    const plan = planRestore(flags.isChanged("at") ? timelines : timelines.slice(-1), at);
    const damage = flags.bool("all") ? await findDamage(workspace.archive, plan.timeline) : [];
    if (damage.length > 0) throw new Error(damage.join("\n"));
    const cluster =
      flags.bool("live") || flags.isChanged("endpoints") ? await clusterOf(call) : undefined;
    await using wire = cluster?.connect();
    const live = wire && (await Source.open(wire, cluster!.timeoutMs));
    const progress = new Progress();
    const context = { ...workspace, progress: (text: string) => progress.show(text) };
    const verified = await verifyBackup(context, plan, live).finally(() =>
      progress[Symbol.dispose](),
    );
    const { revision, timeMs, keys, leases, users, isAuthEnabled, changes, matches } = verified;
    if (flags.bool("json")) {
      const result = {
        timeline: plan.timeline.id,
        revision,
        time: timeText(timeMs),
        keys,
        leases,
        users,
        authEnabled: isAuthEnabled,
        changes,
        matches,
      };
      return call.out(`${JSON.stringify(result)}\n`);
    }
    call.out(`restored ${pointText(verified)} in a scratch folder\n`);
    call.out(
      `keys: ${keys}, leases: ${leases}, users: ${users}, auth ${isAuthEnabled ? "enabled" : "off"}\n`,
    );
    for (const { hash, revision: hashed, isLive } of matches) {
      call.out(
        `HashKV ${hash} at revision ${hashed} matches the ${isLive ? "running cluster" : "recorded one"}\n`,
      );
    }
    if (matches.length === 0)
      call.out("no HashKV was recorded for this moment; compare with --live\n");
  });
