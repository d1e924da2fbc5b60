// What a simulated member is started with: its paths, its options and its cluster.
import { seededRandom } from "../../src/base/index.ts";
import { type Host, silentLog } from "../../src/io/host/index.ts";
import type { HealingOptions } from "../../src/server/extensions/healing/index.ts";
import type { ServerOptions } from "../../src/server/member/index.ts";
import { type Plan, seedFor } from "../plan.ts";

export const directory = "/member";
export const walDirectory = `${directory}/wal`;
export const snapDirectory = `${directory}/snap`;
export const databasePath = `${snapDirectory}/db`;
export const sumsPath = `${directory}/db.sum`;
export const authorsPath = `${directory}/db.authors`;
/** With these sizes, the record of authors reaches its bounds after some hundred revisions. */
export const smallAuthorSizes = { partBytesMax: 4096, blockLength: 8 };

const commitsEarly = ({ seed, cluster }: Plan, start: string): boolean =>
  seededRandom(seedFor(seed, `early commit ${start}`)).below(100) <
  (cluster.earlyCommitPercent ?? 0);

export function serverOptions(plan: Plan, name: string, life = 1): ServerOptions {
  const { heartbeatMs, electionMs, preVote, compactionSleepMs, watchProgressMs } = plan.cluster;
  return {
    name,
    clientUrls: [`http://${name}:2379`],
    heartbeatMs,
    electionMs,
    preVote,
    commitsEarly: commitsEarly(plan, `${name} ${life}`),
    maxRequestBytes: 1_572_864,
    snapshotCatchUpEntries: plan.cluster.catchUpEntries ?? Number.MAX_SAFE_INTEGER,
    catchUpSizes: plan.cluster.catchUpSizes,
    quotaBackendBytes: 0,
    snapshotCount: plan.cluster.snapshotCount,
    maxWalFiles: 5,
    maxSnapshotFiles: 5,
    maxLearners: 1,
    compactionSleepMs,
    ...(plan.cluster.compactionBatchLimit !== undefined && {
      compactionBatchLimit: plan.cluster.compactionBatchLimit,
    }),
    applyStepKeys: plan.cluster.applySteps?.keys,
    applyPauseMs: plan.cluster.applySteps?.pauseMs,
    leaseCheckpoint: plan.cluster.leaseCheckpointMs !== undefined,
    leaseCheckpointIntervalMs: plan.cluster.leaseCheckpointMs,
    leaseCheckpointPersist: plan.cluster.leaseCheckpointMs !== undefined,
    autoCompaction: { mode: "periodic", retention: 0 },
    watchProgressNotifyMs: watchProgressMs,
    serverVersion: plan.cluster.labelsLike === "3.5" ? "3.5.0" : "3.7.0",
  };
}

export const healingOptions = (
  cluster: Pick<Plan["cluster"], "heartbeatMs" | "electionMs" | "heals">,
  host: Host,
): HealingOptions => ({
  ...cluster,
  ...host,
  log: silentLog,
  directory,
  walDirectory,
  isEnabled: cluster.heals === true,
  forceNewCluster: false,
});

/** Returns the cluster settings of an initial member. */
export function clusterNames(
  members: number,
  index: number,
): {
  name: string;
  initialCluster: string;
  initialClusterState: "new";
  token: string;
  peerUrls: string[];
} {
  const url = (at: number): string => `http://m${at}:2380`;
  return {
    name: `m${index}`,
    initialCluster: Array.from({ length: members }, (_, at) => `m${at}=${url(at)}`).join(","),
    initialClusterState: "new",
    token: "simulated",
    peerUrls: [url(index)],
  };
}
