// Decides when the client ports open. An open port draws the clients of other members, and makes them wait
// until this one is ready. A closed port makes a client that knows no other member back off for seconds.
import { every } from "../../../io/host/index.ts";
import type { Config } from "../../config/index.ts";
import type { EtcdMember } from "../../member/index.ts";
import { isInitialized } from "../start/cluster.ts";
import type { ClientListeners } from "./listeners.ts";
import type { MemberRun } from "../start/member-run.ts";

const pollMs = 100;
/** Without a leader for this long, the other members probably cannot answer either. */
const leaderlessMsMax = 500;
const closedMsMax = 5000;

interface Start {
  readonly config: Config;
  readonly run: MemberRun;
  readonly ready: Promise<unknown>;
  readonly member: () => EtcdMember | undefined;
}

/**
 * Opens the ports at once, as etcd does, unless the member returns to a cluster. That member opens them
 * when it is ready, or is clearly not about to be. Rejects at once if a port is in use.
 */
export async function openClientPorts(
  { config, run, ready, member }: Start,
  listen: () => Promise<ClientListeners>,
): Promise<{ readonly opened: Promise<ClientListeners> }> {
  const early = run.owned(await listen());
  const names = new Set(config.initialCluster.split(",").map((entry) => entry.split("=")[0]));
  const returns = names.size > 1 && isInitialized(config, run.host.disk) && !run.healer.isRepairing;
  if (!returns) return { opened: Promise.resolve(early) };
  await early.close();
  const { promise: waited, resolve: stopWaiting } = Promise.withResolvers<void>();
  const { clock } = run.host;
  const endMs = clock.nowMs() + closedMsMax;
  let leaderlessMs = 0;
  const stopPolling = every(clock, pollMs, () => {
    if (member()?.loop.lead === 0n) leaderlessMs += pollMs;
    if (leaderlessMs >= leaderlessMsMax || clock.nowMs() >= endMs) stopWaiting();
  });
  const opened = Promise.race([ready, waited]).then(async () => {
    stopPolling();
    return run.owned(await listen());
  });
  opened.catch(run.fail);
  return { opened };
}
