// The order of a start. Paths without a module are in this one, and run in the simulator too.
//
// 1. Wait for the bootstrap guard and for a repair, listen for peers, and wait for the autopilot's
//    admission (server/embed/admission). The autopilot locks and reads the data directory for that.
// 2. Lock and check the data directory, and open the database (files/open-files.ts).
// 3. Ask the peers about the cluster, if the member has no log (join.ts).
// 4. Open or create the log, and bring the database into line with it (log/recover.ts).
// 5. Defragment the database, if a flag asks for that (files/defragment.ts). If the disk is full,
//    exit unless the other members need this one (full-disk.ts).
// 6. Build the member, and compare its history and its hashes with those of its peers.
// 7. Prepare the services, and start Raft.
// 8. Publish the member to the cluster, which needs a quorum.
// 9. Enable auth if a root password was given, and serve clients. Their ports may have opened
//    earlier (server/embed/listen/client-ports.ts).
//
// `starting` takes the steps from 3 to 8. Its caller takes the others, which differ between the
// simulator and a real member (server/embed/run/start-server.ts).
import { join } from "node:path";
import type { Job } from "../../base/index.ts";
import { calledBack } from "../../io/host/index.ts";
import type { AskPeer } from "../../io/rafthttp/index.ts";
import type { AuthorsLocation } from "../extensions/authors/index.ts";
import { type Booted, EtcdMember, type MemberDeps } from "../member/index.ts";
import { type RecoveryDeps, recovering } from "./log/recover.ts";
import { defragmentingAtStart } from "./files/defragment.ts";
import { checkingSpace, logDiskCheck } from "./full-disk.ts";
import type { FirstCluster } from "./start-deps.ts";

/** The member's transport, and its other connections to the program around it. */
export type MemberPorts = Partial<
  Omit<MemberDeps, "options" | "booted" | "databaseFile" | "snapshotter" | "authors" | "fullDisk">
> & { readonly authors?: Omit<AuthorsLocation, "disk" | "path"> };

/** The steps that involve the network, in the order in which a start takes them. */
export interface StartPorts<Served> {
  readonly ask: AskPeer;
  /** Finds the cluster of a member that has neither a log nor an autopilot. Others get an empty result. */
  readonly findingCluster: () => Job<FirstCluster>;
  readonly connecting: (booted: Booted) => Job<MemberPorts>;
  /** From now on, peers may ask the member about its cluster. It takes no part in Raft yet. */
  readonly built: (member: EtcdMember) => void;
  /** Prepares the services for clients. Raft starts as soon as this returns. */
  readonly openingServices: (member: EtcdMember, booted: Booted) => Job<Served>;
  /** The member has published itself to the cluster, which needs a quorum, and may serve clients. */
  readonly ready: (served: Served) => void;
  /** See `FullDiskPorts.leave`. */
  readonly leave: (reason: Error) => void;
}

/** Ends when Raft runs, which is before the member is ready. */
export function* starting<Served>(deps: RecoveryDeps, ports: StartPorts<Served>): Job<Served> {
  const { config, host, log, backend, healer, autopilot, fail } = deps;
  const { ask } = ports;
  const booted = yield* recovering(deps, ports.findingCluster);
  yield* defragmentingAtStart(backend, config.bootstrapDefragMegabytes, { ...host, log });
  yield* checkingSpace(deps, booted, ask);
  const fullDisk = { ask, leave: ports.leave, isLogDiskLow: logDiskCheck(deps) };
  const member = buildMember(deps, booted, { ...(yield* ports.connecting(booted)), fullDisk });
  ports.built(member);
  // These two checks decide whether this member's log may meet those of its peers.
  const refusal = yield* calledBack<Error | undefined>((done) =>
    healer.checkFounding(member, ask, done),
  );
  if (refusal !== undefined) throw refusal;
  if (config.checksInitially && booted.members === undefined) yield* checkingHashes(member);
  const served = yield* ports.openingServices(member, booted);
  const serve = (): void => ports.ready(served);
  autopilot?.run(member, booted);
  const serveIfMember = (): void => (autopilot ? autopilot.awaitStanding(serve) : serve());
  healer.start(member, booted, { ask, fail, ready: serveIfMember });
  return served;
}

function buildMember(
  deps: RecoveryDeps,
  booted: Booted,
  ports: MemberPorts & Pick<MemberDeps, "fullDisk">,
): EtcdMember {
  const { config, options, host, log, sha1, fail, failpoint, backend, snapshotter } = deps;
  const authorsPath = join(config.dataDirectory, "member", "db.authors");
  const member = new EtcdMember({
    options,
    booted,
    databaseFile: backend,
    snapshotter,
    clock: host.clock,
    random: host.random,
    log,
    sha1,
    fail,
    failpoint,
    send: () => {},
    endTurn: () => {},
    ...ports,
    authors: config.recordsAuthors
      ? { ...ports.authors, disk: host.disk, path: authorsPath }
      : undefined,
  });
  backend.wake = () => member.loop.wake();
  return member;
}

/** The feature gate InitialCorruptCheck. Throws if a peer holds other data (embed/etcd.go StartEtcd). */
function* checkingHashes({ duties, log }: EtcdMember): Job {
  const error = yield* calledBack<Error | undefined>((done) =>
    duties.corruption.initialCheck(done),
  );
  if (error === undefined) return;
  log.error("checkInitialHashKV failed", { error });
  throw error;
}
