// The part of a start before the member opens its files: a repair, and the autopilot's wait for a cluster.
import type { IncomingHttpHeaders } from "node:http";
import { join } from "node:path";
import { id64Hex, peerUrls } from "../../../base/index.ts";
import { memberIdOf } from "../../../io/rafthttp/index.ts";
import {
  type Admission,
  Autopilot,
  drainPath,
  type Objection,
  reportPath,
  runHeader,
} from "../../autopilot/index.ts";
import type { MemberBackup } from "../../backup/index.ts";
import { RemovedError } from "../../healing/index.ts";
import { isProbeUrl } from "../../http/index.ts";
import type { EtcdMember } from "../../member/index.ts";
import type { ListenContext } from "../listen/listen-context.ts";
import type { ClientDrain } from "../stop/client-drain.ts";
import { awaitBootstrap, guardOf, waitingProbes } from "./await-bootstrap.ts";
import { type LinkDeps, type PeerLink, sha1, walDirectoryOf } from "./cluster.ts";
import { makeDirectories } from "./data-directory.ts";
import { type Interceptor, listenForPeers, type PeerListeners } from "../listen/listeners.ts";
import type { MemberRun } from "./member-run.ts";
import { lockDataDirectory } from "./open-backend.ts";
import { linkOfRun, prepareRepair, probesDuringRefill, servingProbes } from "./repair.ts";
import { checkRestoredLog } from "./restored-log.ts";

/** The optional fields are the autopilot's. */
export interface Admitted {
  readonly peers: PeerListeners;
  /** Serves probes until the member is ready. */
  readonly earlyProbes: Interceptor;
  readonly autopilot?: Autopilot;
  readonly admission?: Admission | undefined;
  /** Takes the place of the program's own reaction to a removal. */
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
  const duringRefill = probesDuringRefill(run.healer, log);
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
  makeDirectories(config.dataDirectory, run.host.disk, log);
  const lock = await lockDataDirectory(config.dataDirectory, run.host.disk, log);
  checkRestoredLog(config, run.host.disk);
  if (!autopilot.open()) {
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
  lock.release();
  // A member that is not ready may lack a quorum, and a restart would not help it.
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
    mayFound: config.initialClusterState === "new",
  };
  return new Autopilot(options, { ask: link.ask, restart: run.restart, fail: run.fail, objection });
}

/** A request that does not name its sender passes, because it is not one of Raft's. */
function isAdmitted(autopilot: Autopilot, headers: IncomingHttpHeaders): boolean {
  const header = (name: string): string => String(headers[name.toLowerCase()] ?? "");
  const id = memberIdOf(header("X-Server-From"));
  const urls = peerUrls(header("X-PeerURLs").split(","));
  if (id === undefined || urls === undefined) return true;
  return autopilot.admits({ id, peerUrls: urls, runId: memberIdOf(header(runHeader)) });
}

const autopilotRoutes =
  (autopilot: Autopilot, running: Running): Interceptor =>
  ({ url, method, headers }, response) => {
    if (url !== reportPath && !isAdmitted(autopilot, headers)) {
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
          .begin("the member is being removed", { isRemoval: true })
          .then(() => response.writeHead(204).end());
      }
      return true;
    }
    const callerUrls = String(headers["x-peerurls"] ?? "");
    if (url !== reportPath || method !== "GET") {
      autopilot.noteCaller(callerUrls);
      return false;
    }
    response.setHeader("Content-Type", "application/json");
    response.end(autopilot.answer(String(headers["x-server-from"]), callerUrls));
    return true;
  };
