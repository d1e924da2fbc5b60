// The flags of the autopilot.
import { peerUrls } from "../../base/index.ts";
import { parseInitialCluster } from "../../io/initial-cluster/index.ts";
import type { AutopilotSettings } from "../extensions/autopilot/index.ts";
import { namesInitialMembers } from "./config-cluster.ts";
import { type Flags, flagTable } from "./flag-table.ts";
import type { FlagValues } from "./flags.ts";

/** Undefined without --quorate-autopilot. Throws for flags with which it cannot work. */
export function readAutopilot(
  flags: Flags,
  { text, given }: FlagValues,
): AutopilotSettings | undefined {
  if (!flags.autopilot) return undefined;
  // The default list names this member alone, which would remove all others.
  const isListed =
    namesInitialMembers(given, text) || (given.has("initial-cluster") && flags.name === "default");
  const list = isListed ? flags.initialCluster : "";
  const members = parseInitialCluster(list);
  const urls = [...members.values()].flat();
  if (urls.length === 0) {
    throw new Error("--quorate-autopilot needs --initial-cluster, listing all intended members");
  }
  if (new Set(urls).size < urls.length)
    throw new Error(`initial cluster ${list} has duplicate url`);
  // The cluster would take the default, localhost, for this member's new address.
  const advertise = "initial-advertise-peer-urls";
  const isAdvertised = given.has(advertise) && flags.initialAdvertisePeerUrls !== "";
  if (!isAdvertised && String(members.get(flags.name)) !== flagTable.get(advertise)!.initial) {
    throw new Error(`--quorate-autopilot needs --${advertise} at every start`);
  }
  if (flags.maxLearners < 1) {
    throw new Error(
      "--quorate-autopilot adds members as learners, so --max-learners must be at least 1",
    );
  }
  const deadAfterMs = flags.autopilotDeadAfterMs;
  if (deadAfterMs <= 0) throw new Error("--quorate-autopilot-dead-after must be >0");
  const stopTimeoutMs = flags.autopilotStopTimeoutMs;
  if (stopTimeoutMs < 0) throw new Error("--quorate-autopilot-stop-timeout must be >=0");
  const oldUrls = flags.autopilotMovedFrom;
  const movedFrom = oldUrls === "" ? [] : peerUrls(oldUrls.split(","));
  if (movedFrom === undefined) {
    throw new Error(
      `--quorate-autopilot-moved-from needs peer URLs such as https://10.0.0.1:2380, not ${JSON.stringify(oldUrls)}`,
    );
  }
  return {
    ...(movedFrom.length > 0 && { movedFrom }),
    stopTimeoutMs,
    voters: Math.min(flags.autopilotVoters, Number.MAX_SAFE_INTEGER),
    deadAfterMs,
    rejoins: flags.autopilotRejoin,
  };
}
