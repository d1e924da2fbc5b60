// The ports of server/start for a real member: its peers over HTTP, and its services for clients.
import { createHash } from "node:crypto";
import { join } from "node:path";
import { ClusterRecords } from "../../../core/apply/index.ts";
import { awaited } from "../../../io/host/index.ts";
import type { Failpoints } from "../../debugging/index.ts";
import type { Booted, Credentials, Digest, EtcdMember } from "../../member/index.ts";
import { recordSum, RevisionTimes } from "../../extensions/revision-times/index.ts";
import type { SignOn } from "../../extensions/sign-on/index.ts";
import type { MemberFiles, MemberPorts, StartPorts } from "../../start/index.ts";
import { openMethods } from "../features/methods.ts";
import type { ServerMetrics } from "../features/metrics.ts";
import type { PeerListeners } from "../listen/listeners.ts";
import { type Intercept, type Serving, servingOf } from "../listen/serving.ts";
import { findCluster, type TransportDeps, transportOf } from "../peers/cluster.ts";
import type { MemberRun } from "./member-run.ts";
import { refuseWhileInDoubt } from "../admission/repair.ts";
import { logServing } from "./log-lines.ts";

export interface Started {
  readonly member: EtcdMember;
  readonly booted: Booted;
  readonly times: RevisionTimes;
  readonly methods: Awaited<ReturnType<typeof openMethods>>;
  readonly serving: Serving;
}

export interface ServerDeps
  extends
    Omit<TransportDeps, "booted">,
    MemberFiles,
    Pick<Failpoints, "hold" | "watchFailpoints">,
    Pick<StartPorts<Started>, "built" | "ready" | "leave"> {
  readonly run: MemberRun;
  readonly metrics: ServerMetrics;
  readonly peers: PeerListeners;
  readonly clientPorts: { onMembers(count: number): Promise<void> };
  readonly credentials: Credentials;
  readonly signOn: SignOn | undefined;
  readonly intercept?: Intercept | undefined;
  readonly removed: () => void;
}

export function serverPorts(deps: ServerDeps): StartPorts<Started> {
  const { config, log, run, link, backend, metrics, watchFailpoints } = deps;
  // Each of these is set by the step that creates it. No turn runs before the member exists.
  let times: RevisionTimes;
  let built: EtcdMember;
  let serving: Serving | undefined;
  return {
    ask: link.ask,
    findingCluster: () => awaited(findCluster(deps, run.healer, link.ask)),
    *connecting(booted) {
      const members = new ClusterRecords(backend.host.backend).members();
      yield* awaited(deps.clientPorts.onMembers(members.length));
      times = openRevisionTimes(deps, booted);
      return {
        ...memberPorts(deps, booted),
        onMessage: (message) => times.onMessage(message),
        endTurn: () => {
          times.turned(built.store.currentRevision, built.loop);
          deps.signOn?.gate.endTurn();
          serving?.grpc.flush();
        },
      };
    },
    built: (member) => {
      built = member;
      run.onAbort(() => member.loop.stop());
      deps.signOn?.start(member);
      deps.built(member);
    },
    *openingServices(member, booted) {
      const extras = { sha256, watchFailpoints, timeline: times.timeline };
      const methods = yield* awaited(openMethods(deps, member, extras));
      const intercept = refuseWhileInDoubt(run.healer, deps.intercept);
      serving = servingOf({ config, log, member, metrics, intercept, ...methods });
      run.closeOnAbort(serving.grpc);
      logServing(config, log, member);
      member.unreadyReason = "the member is starting";
      return { member, booted, times, methods, serving };
    },
    ready: deps.ready,
    leave: deps.leave,
  };
}

function memberPorts(deps: ServerDeps, booted: Booted): MemberPorts {
  const { host, run, link, peers, hold, credentials, removed } = deps;
  const connect = transportOf({ ...deps, booted });
  return {
    credentials,
    removed,
    hold,
    clock: hold === undefined ? host.clock : run.fence.clock(hold),
    verifies: process.env["QUORATE_VERIFY"] === "true",
    ask: link.ask,
    connect: (port) => {
      const transport = connect(port);
      run.onAbort(() => transport.stop());
      peers.serve((request, response) => transport.handle(request, response));
      return transport;
    },
  };
}

/** Opens the member's record of when its revisions were made. */
const openRevisionTimes = (
  { config, host, log, backend }: ServerDeps,
  booted: Booted,
): RevisionTimes =>
  new RevisionTimes({
    path: join(config.dataDirectory, "member", "db.times"),
    clusterId: booted.clusterId,
    electionMs: config.electionMs,
    recordSum: (revision) => recordSum(backend.host.backend, revision),
    backend: () => backend.host.backend,
    termAt: (index) => booted.storage.term(index),
    clock: host.clock,
    disk: host.disk,
    log,
  });

const sha256 = (): Digest => createHash("sha256");
