// The transport's ports and options.
import type { Id64 } from "../../base/index.ts";
import type { Message } from "../../core/raft/index.ts";
import type { Clock, Log } from "../host/index.ts";
import type { PeerDialer } from "../http/index.ts";
import type { DatabaseReceiver } from "../snap/index.ts";
import type { TransportCounters } from "./counters.ts";

/** Called once: without an error when raft has stepped the message, or with the reason for refusing it. */
export type Settled = (error: Error | undefined) => void;

/** The member behind the transport (interface Raft of transport.go). */
export interface RaftPort {
  /**
   * Takes ownership of a message from another member. It checks sender and recipient, as
   * EtcdServer.Process does.
   */
  process(message: Message, settled: Settled): void;
  /** Whether this member was once in the cluster and no longer is. */
  isIdRemoved(id: Id64): boolean;
  /** Messages to this member may have been lost. */
  reportUnreachable(id: Id64): void;
  reportSnapshot(id: Id64, outcome: "finished" | "failed"): void;
  /** Called when a peer reports that this member was removed. The server must stop. */
  localMemberRemoved(): void;
  /**
   * Called when a member's streams have ended, it has not dialled again, and our dials fail. This
   * suggests that it has died, sooner than any timeout would. It is reported once for each loss of
   * the streams.
   */
  reportDown?(id: Id64): void;
  /**
   * Called when a member has dialled our message stream again. Earlier messages to it may be lost.
   */
  reportReconnected?(id: Id64): void;
  /**
   * Reports how long a member took to respond to a probe or a dial, which is at least one round
   * trip.
   */
  reportRoundTrip?(id: Id64, ms: number): void;
}

/** Stores databases received from other members. `Snapshotter` of io/snap implements it. */
export interface SnapshotStore {
  receiveDatabase(index: number): DatabaseReceiver;
  /** Free disk space. Without this method, space is not checked. */
  freeBytes?(): number;
}

/** Receives events for histograms and traces. */
export interface TransportObserver {
  /** Reports the smoothed round-trip time periodically (etcd_network_peer_round_trip_time_seconds). */
  roundTrip?(id: Id64, seconds: number): void;
  snapshotSent?(id: Id64, seconds: number): void;
  snapshotReceived?(from: Id64, seconds: number): void;
}

export interface TransportOptions {
  readonly id: Id64;
  readonly clusterId: Id64;
  /** This member's peer URLs, sent to others. */
  readonly urls: readonly string[];
  readonly raft: RaftPort;
  readonly dialer: PeerDialer;
  readonly clock: Clock;
  readonly log: Log;
  readonly snapshots: SnapshotStore;
  /** A version such as `3.7.3`. It is sent to peers and compared with theirs. */
  readonly serverVersion: string;
  /** Further headers for every request that identifies this member. */
  readonly headers?: Readonly<Record<string, string>> | undefined;
  readonly limits?: Partial<TransportLimits>;
  readonly observer?: TransportObserver;
}

export interface TransportLimits {
  /** A stream that is silent this long is dead. Link heartbeats come every third of it. */
  readonly readTimeoutMs: number;
  /** A stream that cannot send for this long is dead. */
  readonly writeTimeoutMs: number;
  /**
   * Time limit from dialling a stream to its response: the sum of etcd's dial and read timeouts.
   */
  readonly dialTimeoutMs: number;
  /** The shortest average interval between two dials of a stream. */
  readonly dialIntervalMs: number;
  /** Time limit from a pipeline POST to its response. */
  readonly postTimeoutMs: number;
  readonly probeIntervalMs: number;
  /** A snapshot that makes no progress for this long has failed. */
  readonly snapshotStallMs: number;
  /**
   * Time limit from a snapshot's last byte to the response. The receiver syncs its disk in this
   * time.
   */
  readonly snapshotAnswerMs: number;
  readonly snapshotReceptionsMax: number;
  /** The disk space that receiving a snapshot must leave free. */
  readonly snapshotReserveBytes: number;
  /** Size limits for bodies of POST /raft: for each one, and for all that are being read. */
  readonly postBytesMax: number;
  readonly postBytesMaxTogether: number;
  readonly remotesMax: number;
}

export const defaultTransportLimits: TransportLimits = {
  readTimeoutMs: 5_000,
  writeTimeoutMs: 5_000,
  dialTimeoutMs: 7_000,
  dialIntervalMs: 100,
  postTimeoutMs: 30_000,
  probeIntervalMs: 4_000,
  snapshotStallMs: 30_000,
  snapshotAnswerMs: 300_000,
  snapshotReceptionsMax: 4,
  snapshotReserveBytes: 64 * 1024 * 1024,
  postBytesMax: 64 * 1024 * 1024,
  postBytesMaxTogether: 256 * 1024 * 1024,
  remotesMax: 128,
};

/** What every part of one transport shares. */
export interface TransportContext {
  readonly options: TransportOptions;
  readonly limits: TransportLimits;
  readonly counters: TransportCounters;
  /** The member id and cluster id, formatted for headers. */
  readonly localHex: string;
  readonly clusterHex: string;
}
