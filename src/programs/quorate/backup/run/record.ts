// `quorate backup` and `quorate backup save`.
import { once } from "node:events";
import { createServer, type Server } from "node:http";
import {
  addBackupMetrics,
  type Archive,
  BackupStatus,
  onDemand,
  pointText,
  readPolicy,
  readRetention,
  Recorder,
  saveSnapshot,
  timeText,
} from "../../../../backup/index.ts";
import { counted, humanSize } from "../../../../base/index.ts";
import type { Log } from "../../../../io/host/index.ts";
import { metricsListener, MetricsRegistry } from "../../../../server/metrics/index.ts";
import type { Call } from "../../../../io/command-line/index.ts";
import { interruption } from "../../../../terminal/connection/index.ts";
import { clusterOf, withWorkspace } from "../workspace.ts";
import { isJson, jsonLine } from "../../../../terminal/printing/index.ts";

/** How long a stop may take. Kubernetes kills a process 30 seconds after SIGTERM. */
const stopGraceMs = 20_000;
const metricsConnectionsMax = 64;

export const record = (call: Call): Promise<void> =>
  withWorkspace(call, "record", async (workspace) => {
    call.treatOutputAsLog?.();
    const { settings, log, archiveWithoutRetries } = workspace;
    const [policy, cluster, status] = [
      readPolicy(settings),
      await clusterOf(call),
      new BackupStatus(),
    ];
    // Fail at once for a wrong bucket or wrong credentials. Later failures are retried.
    await workspace.archive.store.call("folders");
    const metricsUrl = settings.text("listen-metrics-url");
    const metrics = metricsUrl === "" ? undefined : await serveMetrics(metricsUrl, status, log);
    const recorder = new Recorder(
      { ...workspace, ...cluster, status, archive: archiveWithoutRetries },
      policy,
    );
    await once(interruption(), "abort");
    await recorder.stop(stopGraceMs);
    metrics?.close().closeAllConnections();
    if (status.revision === 0)
      throw new Error("the backup was stopped before it had stored a snapshot");
    call.out(`backed up to revision ${status.revision}\n`);
  });

export const save = (call: Call): Promise<void> =>
  withWorkspace(call, "backup", async (workspace) => {
    const options = { ...workspace, ...(await clusterOf(call)), status: new BackupStatus() };
    const retention = readRetention(workspace.settings);
    const { snapshot, hasRetention } = await saveSnapshot(options, retention);
    const [{ timeline }, { revision, timeMs }] = [snapshot.run, snapshot];
    call.out(
      isJson(call)
        ? jsonLine({ timeline, revision, time: timeText(timeMs) })
        : `saved ${pointText(snapshot)} in timeline ${timeline}\n`,
    );
    if (!hasRetention) call.err(await keptText(workspace.archive));
    if (options.status.dataLosses > 0)
      throw new Error(
        "the snapshot is saved, but the cluster has lost data that the backup contains: " +
          "restore or acknowledge the timeline that `quorate backup list` names. " +
          "If that timeline is another cluster's, do not restore it, but give each cluster its own backup folder",
      );
  });

async function keptText(archive: Archive): Promise<string> {
  const timelines = await archive.timelines({ withSizes: true, withoutChanges: true });
  const isSaved = ({ period }: { period: number }): boolean => period === onDemand;
  const count = timelines.flatMap(({ snapshots }) => snapshots.filter(isSaved)).length;
  const bytes = timelines
    .flatMap(({ objects }) => objects)
    .filter((object) => object.kind === "snapshot" && isSaved(object))
    .reduce((sum, object) => sum + object.bytes, 0);
  return (
    `${archive.location} holds ${counted(count, "saved snapshot")} (${humanSize(bytes)}), and records no retention for them. ` +
    "All are kept until you pass --snapshot-retention\n"
  );
}

async function serveMetrics(url: string, status: BackupStatus, log: Log): Promise<Server> {
  const [, host, port] = /^http:\/\/\[?([^/\]]+)\]?:(\d+)\/?$/i.exec(url) ?? [];
  if (host === undefined)
    throw new Error("--listen-metrics-url must have the form http://HOST:PORT");

  const registry = new MetricsRegistry();
  addBackupMetrics(registry, status);
  const server = createServer(metricsListener(registry, { ok: 0, failed: 0 }, log));
  server.maxConnections = metricsConnectionsMax;
  await once(server.listen(Number(port), host), "listening");
  return server;
}
