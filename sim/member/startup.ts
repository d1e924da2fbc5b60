// Runs the server's own startup (server/start) with simulated ports.
import { createHash } from "node:crypto";
import type { Job } from "../../src/base/index.ts";
import { drive, silentLog, sleep } from "../../src/io/host/index.ts";
import type { Booted, EtcdMember } from "../../src/server/member/index.ts";
import type {
  FirstCluster,
  MemberPorts,
  StartConfig,
  StartDeps,
  StartPorts,
} from "../../src/server/start/index.ts";
import { hold } from "../judge/violation.ts";
import { smallAuthorSizes, walDirectory } from "./settings.ts";

export const sha1 = (bytes: Uint8Array): Uint8Array => createHash("sha1").update(bytes).digest();

/** Low enough that some WAL writes are synchronous and others run in the background. */
const largeWriteBytes = 1024;

const defaultConfig: Omit<StartConfig, "initialCluster"> = {
  dataDirectory: "/",
  walDirectory,
  initialClusterState: "new",
  initialClusterToken: "simulated",
  forceNewCluster: false,
  autopilot: undefined,
  unsafeNoFsync: false,
  backendBatchMs: 100,
  backendBatchLimit: 1000,
  pageCacheBytes: 64 * 1024 * 1024,
  bootstrapDefragMegabytes: 0,
  checksInitially: false,
  recordsAuthors: false,
  given: new Set(["backend-batch-interval"]),
};

export interface SimStart extends Pick<StartDeps, "options" | "host" | "fail"> {
  readonly config: Partial<StartConfig> & Pick<StartConfig, "initialCluster">;
  readonly segmentBytes: number;
}

export const simStartDeps = ({ config, segmentBytes, ...deps }: SimStart): StartDeps => ({
  ...deps,
  config: { ...defaultConfig, ...config },
  log: silentLog,
  sha1,
  pause: (ms) => sleep(deps.host.clock, ms),
  walSizes: { segmentBytes, largeWriteBytes },
});

export interface SimHooks extends Pick<StartPorts<void>, "ask" | "ready"> {
  readonly cluster?: FirstCluster;
  /** Required if the disk can fill. */
  readonly leave?: (reason: Error) => void;
  readonly connect?: (booted: Booted) => MemberPorts;
  readonly built?: (member: EtcdMember) => void;
  /** How long the services take to open. Peers can reach the member meanwhile. */
  readonly openingMs?: number;
  /** Called just before Raft starts. */
  readonly starts: (member: EtcdMember, booted: Booted) => void;
}

/**
 * Each port first yields. A call that swallows errors may return normally after a power loss, and
 * the dead process must not get any further.
 */
export function simPorts(hooks: SimHooks): StartPorts<void> {
  let stateWhenBuilt = "";
  return {
    ask: hooks.ask,
    *findingCluster() {
      yield;
      return hooks.cluster ?? {};
    },
    *connecting(booted) {
      yield;
      const ports = hooks.connect?.(booted);
      return { ...ports, verifies: true, authors: { ...ports?.authors, sizes: smallAuthorSizes } };
    },
    built: (member) => {
      stateWhenBuilt = raftStateOf(member);
      hooks.built?.(member);
    },
    *openingServices(member, booted) {
      yield sleep(member.clock, hooks.openingMs ?? 0);
      hold(
        raftStateOf(member) === stateWhenBuilt,
        "a member takes no part in Raft before it has started",
        () => `${member.options.name} went from ${stateWhenBuilt} to ${raftStateOf(member)}`,
      );
      hooks.starts(member, booted);
    },
    ready: hooks.ready,
    leave:
      hooks.leave ??
      ((reason) => {
        throw reason;
      }),
  };
}

const raftStateOf = ({ raft, loop }: EtcdMember): string =>
  `term ${raft.term} and leader ${loop.lead}`;

/** Runs a start in the member's process, and reports its exception as a failure of the member. */
export function runStart({ host, fail }: StartDeps, job: Job): void {
  function* guarded(): Job {
    yield;
    try {
      yield* job;
    } catch (error) {
      fail(error as Error);
    }
  }
  drive(host.clock, guarded());
}
