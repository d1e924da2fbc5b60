// The part of startup before the member opens its log and database. Three things can make it wait:
// - A damaged member waits for a healthy quorum, and then sets its files aside (server/extensions/healing).
// - With a backup configured, a member does not bootstrap an empty cluster while the
//   backup shows that an earlier cluster has lost its data.
// - With the autopilot, a member without data waits until it has been admitted to a cluster.
import { join } from "node:path";
import { id64Hex } from "../../../base/index.ts";
import { finished } from "../../../io/host/index.ts";
import {
  type Admission,
  Autopilot,
  drainPath,
  type Objection,
  reportPath,
  senderOf,
} from "../../extensions/autopilot/index.ts";
import type { MemberBackup } from "../../extensions/backup/index.ts";
import { RemovedError } from "../../extensions/healing/index.ts";
import { isProbeUrl } from "../../http/index.ts";
import type { EtcdMember } from "../../member/index.ts";
import { openingAutopilot, walDirectoryOf } from "../../start/index.ts";
import type { ListenContext } from "../listen/listen-context.ts";
import type { ClientDrain } from "../stop/client-drain.ts";
import { awaitBootstrap, guardOf, waitingProbes } from "./await-bootstrap.ts";
import { type LinkDeps, type PeerLink, sha1 } from "../peers/cluster.ts";
import { type Interceptor, listenForPeers, type PeerListeners } from "../listen/listeners.ts";
import type { MemberRun } from "../run/member-run.ts";
import { linkOfRun, prepareRepair, probesDuringRefill, servingProbes } from "./repair.ts";
import { startDepsOf } from "../run/server-deps.ts";

/** The result of `awaitCluster`. The optional fields are set only with the autopilot. */
export interface Admitted {
  readonly peers: PeerListeners;
  /** Serves probes until the member is ready. */
  readonly earlyProbes: Interceptor;
  readonly autopilot?: Autopilot;
  /** The cluster to join or bootstrap. Undefined if the member's log already names its cluster. */
  readonly admission?: Admission | undefined;
  /**
   * Called when Raft reports that this member was removed. It replaces `StartOptions.removed`, so
   * the process does not exit, and the autopilot decides what happens next.
   */
  readonly removed?: () => void;
  readonly stop?: () => void;
}

/** The parts of the member, once they exist. */
interface Running {
  readonly member: () => EtcdMember | undefined;
  readonly drain: () => ClientDrain | undefined;
}

/** Opens the peer addresses. Resolves when the member may open its files. */
export async function awaitCluster(
  run: MemberRun,
  listening: ListenContext,
  dialer: LinkDeps["dialer"],
  { member, drain, backup }: Running & { readonly backup: MemberBackup | undefined },
): Promise<Admitted> {
  const { config, log } = listening;
  // The refill is the last stage of a repair, in which the member gets its data from the leader.
  const duringRefill = probesDuringRefill(run.healer, log);
  // The bootstrap guard: a function that returns a reason not to bootstrap, if there is one.
  const objection = guardOf(listening, backup);
  if (config.autopilot === undefined) {
    if (objection && !run.healer.isRepairing)
      await awaitBootstrap(run, listening, dialer, objection);
    await prepareRepair(run, listening, dialer);
    const peers = run.closeOnAbort(await listenForPeers(listening, member));
    return { peers, earlyProbes: duringRefill };
  }
  const link = linkOfRun(run, listening, dialer);
  const autopilot = makeAutopilot(run, listening, link, objection);
  // If this function throws, the lock is released with everything else that the run has opened
  // through its host.
  const opening = openingAutopilot(startDepsOf(run, config, log), autopilot);
  const lock = await finished(run.host.clock, opening);
  if (lock === undefined) {
    run.restart();
    throw new Error("the member is restarting with an empty data directory");
  }
  await prepareRepair(run, listening, dialer).catch((error: unknown) => {
    if (error instanceof RemovedError) autopilot.leave("it was removed while it was damaged");
    throw error;
  });
  const peers = run.closeOnAbort(
    await listenForPeers(listening, member, autopilotRoutes(autopilot, { member, drain })),
  );
  const probes = waitingProbes(() => autopilot.status, listening, {
    isGuarded: objection !== undefined,
  });
  const admission = await servingProbes<Admission | undefined>(run, listening, probes, (done) =>
    autopilot.awaitAdmission(done),
  );
  // `openingFiles` takes the lock again, and holds it for as long as the member runs.
  lock.release();
  // Until the member is ready, /livez passes and the other probes fail. It may only be waiting for
  // a quorum, so being restarted by a liveness probe would not help it.
  const earlyProbes: Interceptor = (request, response) => {
    if (!isProbeUrl(request.url)) return false;
    if (!duringRefill(request, response)) probes(request, response);
    return true;
  };
  const stop = (): void => {
    autopilot.stop();
    link.dialer.close();
  };
  return { peers, earlyProbes, autopilot, admission, removed: () => autopilot.removed(), stop };
}

function makeAutopilot(
  run: MemberRun,
  { config, log }: ListenContext,
  link: PeerLink,
  objection: Objection | undefined,
): Autopilot {
  const options = {
    ...config,
    ...config.autopilot!,
    ...run.host,
    log,
    sha1,
    directory: join(config.dataDirectory, "member"),
    walDirectory: walDirectoryOf(config),
    peerUrls: config.advertisePeerUrls.map(({ text }) => text).toSorted(),
    token: config.initialClusterToken,
    isInChart: process.env["QUORATE_HELM_CHART"] === "true",
    mayBootstrap: config.initialClusterState === "new",
  };
  return new Autopilot(options, { ask: link.ask, restart: run.restart, fail: run.fail, objection });
}

/**
 * Sees each peer request before the transport does, and returns true if it has responded. It
 * refuses possible copies of members, and serves the autopilot's two routes: a request to drain
 * this member's clients before its removal, and a request for its report. Even a possible copy gets
 * the report, because that is how it finds out whether it is one.
 */
const autopilotRoutes =
  (autopilot: Autopilot, running: Running): Interceptor =>
  ({ url, method, headers, socket }, response) => {
    const header = (name: string): string => String(headers[name.toLowerCase()] ?? "");
    const head = { header, source: socket.remoteAddress?.replace(/^::ffff:/, "") };
    // A request that does not name its sender is not one of Raft's, and always passes.
    const sender = url === reportPath ? undefined : senderOf(head);
    if (sender !== undefined && !autopilot.admits(sender)) {
      // Closing keeps a refused sender from uploading a snapshot.
      response
        .writeHead(412, { Connection: "close" })
        .end("the sender may be a copy of a member\n");
      return true;
    }
    if (url === drainPath && method === "POST") {
      const drain = running.drain();
      if (drain === undefined || headers["x-raft-to"] !== id64Hex(running.member()!.memberId)) {
        response.writeHead(412).end();
      } else {
        autopilot.expectRemoval();
        void drain
          .begin("the member is being removed", { isFinal: true })
          .then(() => response.writeHead(204).end());
      }
      return true;
    }
    if (url !== reportPath || method !== "GET") {
      autopilot.noteCaller(header("X-PeerURLs"));
      return false;
    }
    response.setHeader("Content-Type", "application/json");
    response.end(autopilot.answer(head));
    return true;
  };
