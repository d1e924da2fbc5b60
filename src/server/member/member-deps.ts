// The options and injected interfaces that an EtcdMember is built from.
import type { Clock, Failpoint, Log, Random, Thresholds } from "../../io/host/index.ts";
import type { Message } from "../../core/raft/index.ts";
import type { AskPeer, RaftPort } from "../../io/rafthttp/index.ts";
import type { Snapshotter } from "../../io/snap/index.ts";
import type { AuthorsLocation } from "../extensions/authors/index.ts";
import type { DatabaseFile } from "./backend-host.ts";
import type { Booted } from "./booted.ts";
import type { CatchUpSizes } from "./catch-up/sizes.ts";
import type { Credentials } from "./credentials.ts";
import type { Sha1 } from "../../io/initial-cluster/index.ts";
import type { PeerTransport } from "./cluster/peers.ts";
import type { CorruptionOptions } from "./upkeep/corruption.ts";

export interface LeaseOptions {
  readonly heartbeatMs: number;
  readonly electionMs: number;
  /** Whether the leader replicates the remaining time of long leases. */
  readonly leaseCheckpoint?: boolean;
  /** Interval between checkpoints. Default: five minutes, as in etcd. */
  readonly leaseCheckpointIntervalMs?: number | undefined;
  /** Whether every member stores those checkpoints on disk, even in clusters older than 3.6. */
  readonly leaseCheckpointPersist?: boolean;
}

export interface ServerOptions extends LeaseOptions, CorruptionOptions {
  readonly name: string;
  readonly clientUrls: readonly string[];
  readonly heartbeatMs: number;
  readonly electionMs: number;
  readonly preVote: boolean;
  /** If true, the member raises no alarms, and does not serve its hash to peers. */
  readonly isObserver?: boolean;
  readonly maxRequestBytes: number;
  /** --warning-apply-duration. If it is undefined, slow requests are not logged. */
  readonly warningApplyMs?: number;
  /** The feature gate PriorityRequest. */
  readonly prioritizesRevokes?: boolean;
  readonly snapshotCatchUpEntries: number;
  /** The simulator scales these down. */
  readonly catchUpSizes?: CatchUpSizes | undefined;
  readonly quotaBackendBytes: number;
  readonly snapshotCount: number;
  readonly maxWalFiles: number;
  readonly maxSnapshotFiles: number;
  readonly maxLearners: number;
  /** --quorate-hold-cluster-version. */
  readonly holdsClusterVersion?: boolean;
  /** --quorate-early-commit. */
  readonly commitsEarly?: boolean;
  /** --quorate-discard-v2-data. */
  readonly discardsV2Data?: boolean;
  /** Whether the common name of a client's certificate is a user's name. */
  readonly clientCertAuth?: boolean;
  readonly compactionSleepMs: number;
  readonly compactionBatchLimit?: number;
  /** Keys per step when a large change is applied. Default: 2048. */
  readonly applyStepKeys?: number | undefined;
  readonly applyPauseMs?: number | undefined;
  readonly thresholds?: Thresholds | undefined;
  readonly autoCompaction: { readonly mode: "periodic" | "revision"; readonly retention: number };
  readonly watchProgressNotifyMs: number;
  readonly serverVersion: string;
  readonly strictReconfigCheck?: boolean;
  readonly initialElectionTickAdvance?: boolean;
}

/** See upkeep/full-disk.ts. */
export interface FullDiskPorts {
  readonly ask: AskPeer;
  /** Checks the log's disk, if it has its own. `ageMsMax` limits the result's age. */
  readonly isLogDiskLow: ((ageMsMax?: number) => boolean) | undefined;
  /** Must send the clients elsewhere, stop the member, and then report `reason` as its failure. */
  readonly leave: (reason: Error) => void;
}

export interface MemberDeps {
  readonly options: ServerOptions;
  readonly booted: Booted;
  readonly databaseFile: DatabaseFile;
  /** Keeps the snapshot files. Without it the member takes no snapshots. */
  readonly snapshotter: Snapshotter | undefined;
  /** Where the authors of changes are kept. Without it the member records none. */
  readonly authors?: AuthorsLocation | undefined;
  readonly failpoint?: Failpoint | undefined;
  /** No turn runs while a failpoint is pausing the member. */
  readonly hold?: { readonly isHeld: boolean } | undefined;
  /** Tokens and password hashing. Without them, nobody can log in. */
  readonly credentials?: Credentials | undefined;
  readonly clock: Clock;
  readonly random: Random;
  readonly log: Log;
  /** Creates the peer transport, which delivers incoming messages to the port. */
  readonly connect?: ((port: RaftPort) => PeerTransport) | undefined;
  /** Called with each peer message before Raft gets it. */
  readonly onMessage?: ((message: Message) => void) | undefined;
  readonly sha1?: Sha1 | undefined;
  /** Makes plain HTTP requests to the peer ports of other members. */
  readonly ask?: AskPeer | undefined;
  /** Without it, a member whose disk is full always stays. */
  readonly fullDisk?: FullDiskPorts | undefined;
  /** Makes any use of a replaced database fail an assertion. Tests and the simulator set it. */
  readonly verifies?: boolean | undefined;
  /** Called when the member has been removed from the cluster. The process should then exit cleanly. */
  readonly removed?: (() => void) | undefined;
  /** Sends messages to other members if there is no transport, as in the simulator. */
  readonly send: (messages: readonly Message[]) => void;
  /** Called at the end of each turn, so that connections flush. */
  readonly endTurn: () => void;
  /** Called when the member has stopped permanently. */
  readonly fail: (error: Error) => void;
}
