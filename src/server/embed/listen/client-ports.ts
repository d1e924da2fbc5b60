// Decides when the client ports open, which is a trade-off. If they open before the member is
// ready, clients that could use another member connect here and wait. If they stay closed, a client
// that knows no other member backs off for seconds.
import { type Cancel, every } from "../../../io/host/index.ts";
import type { Config } from "../../config/index.ts";
import type { EtcdMember } from "../../member/index.ts";
import { isInitialized } from "../../start/index.ts";
import type { ClientListeners } from "./listeners.ts";
import type { MemberRun } from "../run/member-run.ts";

const pollMs = 100;
/** Without a leader for this long, the other members probably cannot serve clients either. */
const leaderlessMsMax = 500;
const closedMsMax = 5000;

interface Start {
  readonly config: Config;
  readonly run: MemberRun;
  readonly member: () => EtcdMember | undefined;
}

interface ClientPorts {
  /**
   * Opens the ports if this is the only member. `count` must come from the database, because
   * --initial-cluster is ignored on a restart and may be wrong.
   */
  onMembers(count: number): Promise<void>;
  /** Opens the ports if they are still closed. Rejects if one is in use. */
  open(): Promise<ClientListeners>;
}

/**
 * Opens the ports immediately, as etcd does, unless the member is returning to a cluster. Such a
 * member opens them when it is ready, or when it is clear that it will not be ready soon.
 */
export async function openClientPorts(
  { config, run, member }: Start,
  listen: () => Promise<ClientListeners>,
): Promise<ClientPorts> {
  const { clock, disk } = run.host;
  const endMs = clock.nowMs() + closedMsMax;
  let opened: Promise<ClientListeners> | undefined;
  let stopPolling: Cancel | undefined;
  const open = (): Promise<ClientListeners> => {
    stopPolling?.();
    return (opened ??= listen().then((listeners) => run.closeOnAbort(listeners)));
  };
  if (!isInitialized(config, disk) || run.healer.isRepairing || config.forceNewCluster)
    await open();
  else {
    let leaderlessMs = 0;
    stopPolling = every(clock, pollMs, () => {
      if (member()?.loop.lead === 0n) leaderlessMs += pollMs;
      if (leaderlessMs >= leaderlessMsMax || clock.nowMs() >= endMs) open().catch(run.fail);
    });
  }
  const onMembers = async (count: number): Promise<void> => {
    if (count <= 1) await open();
  };
  return { onMembers, open };
}
