// Ends a start on a full disk if the other members can do without this one, before any client
// connects to it (server/member/upkeep/full-disk.ts).
import type { Job } from "../../base/index.ts";
import { ClusterRecords } from "../../core/apply/index.ts";
import { AlarmType } from "../../core/proto/index.ts";
import { calledBack } from "../../io/host/index.ts";
import type { AskPeer } from "../../io/rafthttp/index.ts";
import { askOthersSpace, type Booted, FullDiskExit, type OthersSpace } from "../member/index.ts";
import { defragmentingAtStart } from "./files/defragment.ts";
import { lowSpaceCheck } from "./files/low-space.ts";
import type { RecoveryDeps } from "./log/recover.ts";
import type { StartDeps } from "./start-deps.ts";

/** A defragmentation that frees less is not worth repeating at each start. */
const freedMegabytesMin = 16;

/** Returns undefined if the log is in the data directory, whose disk the database checks. */
export function logDiskCheck({
  config,
  host,
  options,
}: StartDeps): ReturnType<typeof lowSpaceCheck> | undefined {
  if (config.walDirectory === "") return undefined;
  return lowSpaceCheck(config.walDirectory, { ...host, thresholds: options.thresholds });
}

export function* checkingSpace(deps: RecoveryDeps, booted: Booted, ask: AskPeer): Job {
  const { config, options, backend, autopilot } = deps;
  // The database of a forced start still lists the former members.
  if (autopilot?.forces ?? config.forceNewCluster) return;
  if (!isFull(deps)) return;
  const records = new ClusterRecords(backend.host.backend);
  const question = {
    ask,
    memberId: booted.id,
    clusterId: booted.clusterId,
    members: booted.members ?? records.members(),
    hasAlarm: records.alarms().some(({ alarm }) => alarm === AlarmType.NOSPACE),
    timeoutMs: options.electionMs,
  };
  const others = yield* calledBack<OthersSpace>((done) => void askOthersSpace(question, done));
  if (others.space !== "yes") return;
  // Nobody can ask a member to defragment once it has exited.
  yield* defragmentingAtStart(backend, freedMegabytesMin, { ...deps.host, log: deps.log });
  if (isFull(deps)) throw new FullDiskExit();
}

const isFull = (deps: RecoveryDeps): boolean =>
  deps.backend.host.isDiskFull?.(0) === true || logDiskCheck(deps)?.() === true;
