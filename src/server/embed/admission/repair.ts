// Connects healing to the real network: a damaged member's transport and probes, and the calls it refuses.
import { errors } from "../../../core/errors/index.ts";
import type { Log } from "../../../io/host/index.ts";
import { clientTls, type RequestListener } from "../../../io/http/index.ts";
import { Transport } from "../../../io/rafthttp/index.ts";
import {
  askMembersByHttp,
  type Healer,
  type RepairLink,
  type Roster,
} from "../../extensions/healing/index.ts";
import { isProbeUrl, repairingHttp } from "../../http/index.ts";
import { addRepairMetrics, metricsListener, MetricsRegistry } from "../../metrics/index.ts";
import type { ListenContext } from "../listen/listen-context.ts";
import { type LinkDeps, type PeerLink, peerLink, transportOptions } from "../peers/cluster.ts";
import { listenForMetrics, listenForProbes } from "../listen/listeners.ts";
import type { MemberRun } from "../run/member-run.ts";
import type { Intercept } from "../listen/serving.ts";

const noSnapshots = {
  receiveDatabase: (): never => {
    throw new Error("cannot receive a database because this member is not listening");
  },
};

/** A link to the other members that is closed with the run. */
export function linkOfRun(
  run: MemberRun,
  { config, security, log, peerFailures }: ListenContext,
  dialer: LinkDeps["dialer"],
): PeerLink {
  const onTlsError = (host: string, error: Error): void => peerFailures.noteDial(host, error);
  const deps = { ...run.host, log, dialer, onTlsError };
  const link = peerLink(config, clientTls(security.peer, log), deps);
  run.closeOnAbort(link.dialer);
  return link;
}

function repairProbes(healer: Healer, log: Log): RequestListener {
  const registry = new MetricsRegistry();
  addRepairMetrics(registry, () => healer.status);
  return repairingHttp(metricsListener(registry, { ok: 0, failed: 0 }, log));
}

/**
 * Responds to probes while a repaired member is still getting its data from the leader. Returns
 * false for other requests, which wait until the member is ready.
 */
export const probesDuringRefill =
  (healer: Healer, log: Log) =>
  (...[request, response]: Parameters<RequestListener>): boolean => {
    if (!healer.isRepairing || !isProbeUrl(request.url)) return false;
    repairProbes(healer, log)(request, response);
    return true;
  };

/**
 * Waits for a healthy quorum and sets the damaged files aside, if there are any. Only probes are
 * served.
 */
export async function prepareRepair(
  run: MemberRun,
  listening: ListenContext,
  dialer: LinkDeps["dialer"],
): Promise<void> {
  if (!run.healer.isRepairing) return;
  const { config, log } = listening;
  const linkOf = (roster: Roster): RepairLink => {
    const link = linkOfRun(run, listening, dialer);
    const options = transportOptions({ config, log, host: run.host, link }, roster);
    return {
      askMembers: askMembersByHttp(link.ask, roster.clusterId),
      connect: (raft) => {
        const transport = new Transport({ ...options, raft, snapshots: noSnapshots });
        run.onAbort(() => transport.stop());
        return transport;
      },
    };
  };
  const answer = repairProbes(run.healer, log);
  const error = await servingProbes<Error | undefined>(run, listening, answer, (done) =>
    run.healer.prepare(linkOf, done),
  );
  if (error !== undefined) throw error;
}

/** Serves nothing but probes on the client and metrics addresses until `wait` calls back. */
export async function servingProbes<Result>(
  run: MemberRun,
  listening: ListenContext,
  answer: RequestListener,
  wait: (done: (result: Result) => void) => void,
): Promise<Result> {
  const probes = [
    run.closeOnAbort(await listenForProbes(listening, answer)),
    run.closeOnAbort(await listenForMetrics(listening, answer)),
  ];
  // The clock's timers do not keep the process alive, and no peer may be there.
  const alive = setInterval(() => {}, 2 ** 30);
  run.onAbort(() => clearInterval(alive));
  return new Promise<Result>(wait).finally(async () => {
    await Promise.all(probes.map((listeners) => listeners.close()));
    clearInterval(alive);
  });
}

/**
 * The methods that expose no keys, and that an operator needs to investigate: members, status,
 * alarms and hashes.
 */
const showsNoData = /^\/etcdserverpb\.(Cluster\/|Auth\/Authenticate|Maintenance\/(?!Snapshot))/;

/** Rejects the calls that would expose data which the member's peers contradict. */
export const refuseWhileInDoubt =
  (healer: Healer, next: Intercept | undefined): Intercept =>
  (call) =>
    healer.isDoubtful && !showsNoData.test(call.path) ? errors.corrupt() : next?.(call);
