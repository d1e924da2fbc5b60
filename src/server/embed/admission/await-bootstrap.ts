// Waits as the bootstrap guard requires, and responds to probes while a member waits
// for a cluster.
import { every } from "../../../io/host/index.ts";
import type { RequestListener } from "../../../io/http/index.ts";
import { parseInitialCluster } from "../../../io/initial-cluster/index.ts";
import type { AutopilotStatus, Objection, Wait } from "../../extensions/autopilot/index.ts";
import type { MemberBackup } from "../../extensions/backup/index.ts";
import { repairingHttp } from "../../http/index.ts";
import {
  addAutopilotMetrics,
  addRestartMetrics,
  gauge,
  metricsListener,
  MetricsRegistry,
} from "../../metrics/index.ts";
import type { ListenContext } from "../listen/listen-context.ts";
import { isInitialized, isInServingCluster } from "../../start/index.ts";
import type { LinkDeps } from "../peers/cluster.ts";
import type { MemberRun } from "../run/member-run.ts";
import { linkOfRun, servingProbes } from "./repair.ts";

/**
 * Returns the bootstrap guard: a function that gives a reason not to bootstrap, if the backup shows
 * one. Returns undefined without a backup, or if the guard is turned off.
 */
export function guardOf(
  { config }: ListenContext,
  backup: MemberBackup | undefined,
): Objection | undefined {
  if (!backup?.guardsBootstrap) return undefined;
  const members = parseInitialCluster(config.initialCluster);
  return backup.bootstrapGuard({
    names: [config.name, ...members.keys()],
    peerUrls: [...members.values()].flat(),
    pauseMs: 2 * config.electionMs,
  });
}

/** Holds back a member without the autopilot that would bootstrap a cluster, before it creates any file. */
export async function awaitBootstrap(
  run: MemberRun,
  listening: ListenContext,
  dialer: LinkDeps["dialer"],
  objection: Objection,
): Promise<void> {
  const { config } = listening;
  const { clock, disk } = run.host;
  if (config.initialClusterState !== "new" || isInitialized(config, disk)) return;
  const link = linkOfRun(run, listening, dialer);
  const peerUrls = config.advertisePeerUrls.map(({ text }) => text);
  const asking = { ...config, ask: link.ask, peerUrls };
  let waits: Wait[] = [];
  const probes = waitingProbes(() => ({ waits, changes: new Map() }), listening, {
    isGuarded: true,
  });
  await servingProbes<void>(run, listening, probes, (done) => {
    let [isAsking, hasAsked] = [false, false];
    const end = (): void => {
      cancel();
      done();
    };
    // An initial member may start after the others have already accepted writes. Ask the peers
    // first, so that it does not report their backup as a problem.
    const askPeers = async (): Promise<void> => {
      isAsking = true;
      if (await isInServingCluster(asking)) end();
      else [isAsking, hasAsked] = [false, true];
    };
    const cancel = every(clock, config.electionMs / 4, () => {
      if (!isAsking) void askPeers();
      if (!hasAsked) return;
      const wait = objection();
      if (wait === undefined) end();
      else waits = [wait];
    });
  });
  link.dialer.close();
}

export function waitingProbes(
  status: () => AutopilotStatus,
  { log, startFiles, peerFailures }: ListenContext,
  { isGuarded }: { isGuarded: boolean },
): RequestListener {
  const registry = new MetricsRegistry();
  addAutopilotMetrics(registry, status);
  addRestartMetrics(registry, startFiles, peerFailures);
  if (isGuarded) {
    const help = "1 while the backup of a lost cluster keeps this member from bootstrapping.";
    registry.addValue(gauge("quorate_backup_data_loss", help), () =>
      Number(status().waits.some(({ reason }) => reason === "data-loss")),
    );
  }
  const reason = (): string => status().waits[0]?.what ?? "this member is starting";
  return repairingHttp(metricsListener(registry, { ok: 0, failed: 0 }, log), reason);
}
