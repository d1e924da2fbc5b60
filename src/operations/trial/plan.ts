// Checks that a trial may begin, and lists what it will do. It changes nothing.
import { existsSync, readdirSync } from "node:fs";
import { createServer } from "node:net";
import { join } from "node:path";
import { errorText, escapeForTerminal, formatDuration, humanSize } from "../../base/index.ts";
import type { ClusterMember, Etcd } from "../../client/index.ts";
import { type ClusterAccess, OperationError } from "../connection/index.ts";
import { checkNames, examine } from "../doctor/index.ts";
import { nameOf, type SeenMember, seenMembers } from "../members/index.ts";
import { learnerConfig, learnerName, type LearnerOptions, markerName } from "./learner.ts";

export interface TrialOptions extends LearnerOptions {
  readonly access: ClusterAccess;
  readonly durationMs: number;
  /** How long the learner may take to receive the database. */
  readonly joinTimeoutMs: number;
}

export interface TrialPlan {
  readonly steps: readonly string[];
  /** The learner of an earlier trial that was killed. */
  readonly leftover: ClusterMember | undefined;
  /** The cluster's own members. */
  readonly members: readonly SeenMember[];
}

const healthChecks: readonly string[] = ["members", "leader", "progress", "space"];

/** @throws OperationError when the cluster is unhealthy, or the URL or the directory is in use. */
export async function planTrial(etcd: Etcd, options: TrialOptions): Promise<TrialPlan> {
  const { access, peerUrl, dataDirectory, durationMs } = options;
  await checkMachine(options);
  const all = await seenMembers(etcd, access.commandTimeoutMs);
  const leftover = all.find(({ member }) => member.peerUrls.includes(peerUrl))?.member;
  if (
    leftover !== undefined &&
    !(leftover.name === learnerName || (leftover.name === "" && leftover.isLearner))
  )
    throw new OperationError(`${peerUrl} is the peer URL of the member ${nameOf(leftover)}`);
  const members = all.filter(({ member }) => member !== leftover);
  const bytes = Math.max(...members.map(({ status }) => status?.databaseBytes ?? 0));
  const steps = [
    ...(leftover === undefined ? [] : [`remove the learner of an earlier trial at ${peerUrl}`]),
    `add the learner ${learnerName} at ${peerUrl}; it never votes, and serves no client`,
    `receive the database (${humanSize(bytes)}) from the leader into ${dataDirectory}`,
    `follow the cluster for ${formatDuration(durationMs)}`,
    "before and after, ask one member for HashKV and for some keys",
    `remove the learner, and delete ${dataDirectory}`,
  ];
  return { steps, leftover, members };
}

/** @throws OperationError with the doctor's critical findings. */
export async function requireHealthy(etcd: Etcd, access: ClusterAccess): Promise<void> {
  const skip = checkNames.filter((name) => !healthChecks.includes(name));
  const { findings } = await examine(etcd, { access, skip });
  const reasons = findings
    .filter(({ severity, isUnchecked }) => severity === "critical" || isUnchecked)
    .map(({ member, what }) =>
      escapeForTerminal(member === undefined ? what : `${member} ${what}`),
    );
  if (reasons.length > 0)
    throw new OperationError(`the cluster is not healthy: ${reasons.join("; ")}`);
}

async function checkMachine(options: TrialOptions): Promise<void> {
  const { dataDirectory } = options;
  try {
    const { host, port } = learnerConfig(options, `${learnerName}=${options.peerUrl}`)
      .listenPeerUrls[0]!;
    // A free port also shows that no other trial runs under this URL.
    await new Promise<void>((resolve, reject) => {
      const probe = createServer().once("error", reject);
      probe.listen({ host: host === "localhost" ? "127.0.0.1" : host, port }, () =>
        probe.close(() => resolve()),
      );
    });
    const isOurs = existsSync(join(dataDirectory, markerName));
    if (existsSync(dataDirectory) && !isOurs && readdirSync(dataDirectory).length > 0)
      throw new Error(`${dataDirectory} is not empty, and is not the directory of a trial`);
  } catch (error) {
    throw new OperationError(`the learner cannot run here: ${escapeForTerminal(errorText(error))}`);
  }
}
