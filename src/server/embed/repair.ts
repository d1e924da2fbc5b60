// Connects healing to the real network: the transport of a damaged member, and the calls it refuses.
import { errors } from "../../core/errors/index.ts";
import { Transport } from "../../io/rafthttp/index.ts";
import { askMembersByHttp, type Healer, type RepairLink, type Roster } from "../healing/index.ts";
import { type LinkPlace, type PeerLink, peerLink, transportOptions } from "./cluster.ts";
import type { ListenContext } from "./listen-context.ts";
import type { MemberRun } from "./member-run.ts";
import { peerClientTls } from "./security.ts";
import type { Intercept } from "./serving.ts";

const noSnapshots = {
  receiveDatabase: (): never => {
    throw new Error("a member that does not listen receives no database");
  },
};

/** A link to the other members that is closed with the run. */
export function linkOfRun(
  run: MemberRun,
  { config, security, log }: ListenContext,
  dialer: LinkPlace["dialer"],
): PeerLink {
  const link = peerLink(config, peerClientTls(security, log), { ...run.host, log, dialer });
  run.owned(link.dialer);
  return link;
}

/** Waits for a sound quorum and sets the damaged files aside, if the member has any. No port is open yet. */
export async function prepareRepair(
  run: MemberRun,
  listening: ListenContext,
  dialer: LinkPlace["dialer"],
): Promise<void> {
  const { config, log } = listening;
  const linkOf = (roster: Roster): RepairLink => {
    const link = linkOfRun(run, listening, dialer);
    const options = transportOptions({ config, log, host: run.host, link }, roster);
    return {
      askMembers: askMembersByHttp(link.ask, roster.clusterId),
      connect: (raft) => {
        const transport = new Transport({ ...options, raft, snapshots: noSnapshots });
        run.own(() => transport.stop());
        return transport;
      },
    };
  };
  // The clock's timers do not keep the process alive, and no peer may be there.
  const alive = setInterval(() => {}, 2 ** 30);
  run.own(() => clearInterval(alive));
  await new Promise<void>((resolve, reject) => {
    run.healer.prepare(linkOf, (error) => (error === undefined ? resolve() : reject(error)));
  }).finally(() => clearInterval(alive));
}

/** Operators still get the status, the alarms, the hashes and the members. */
const showsNoData = /^\/etcdserverpb\.(Cluster\/|Auth\/Authenticate|Maintenance\/(?!Snapshot))/;

/** Refuses the calls that would show data which the member's peers contradict. */
export const refusingDoubtful =
  (healer: Healer, next: Intercept | undefined): Intercept =>
  (call) =>
    healer.isDoubtful && !showsNoData.test(call.path) ? errors.corrupt() : next?.(call);
