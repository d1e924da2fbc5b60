// The flags of one member: its files, timers, listeners and limits.
import { field, part, withoutEffect } from "./declare.ts";

/** The minimum for the peer timeouts. Peers send link heartbeats often enough for this value. */
const raftTimeoutMsMin = 5000;

export const memberFlags = {
  /**
   * The member's name. It must be unique, and be the one that `--initial-cluster` gives to this
   * member.
   */
  name: field("name", "string", "default", "Human-readable name of this member."),
  /**
   * The folder that holds the member's database, log and snapshots. Empty means `NAME.etcd` in the
   * current folder.
   */
  dataDir: part("data-dir", "string", "", "Data directory; ${name}.etcd when empty."),
  /**
   * A separate folder for the write-ahead log. Each write waits for a sync there, so a disk of its
   * own helps.
   */
  walDirectory: field("wal-dir", "string", "", "Separate directory for the write-ahead log."),
  /**
   * After this many applied entries the member takes a Raft snapshot, and older log files may be
   * deleted. This snapshot is not a backup.
   */
  snapshotCount: field(
    "snapshot-count",
    "uint",
    "10000",
    "Applied entries between two snapshots.",
    (count) => count || 10_000,
  ),
  /**
   * Milliseconds between the leader's heartbeats. Choose about the round trip between members, and
   * the same value on all.
   */
  heartbeatMs: field("heartbeat-interval", "uint", "100", "Milliseconds between two heartbeats."),
  // `configFrom` rounds it down to a multiple of `heartbeatMs`.
  /**
   * Milliseconds that a follower waits for its leader before it starts an election. It must be at
   * least five heartbeats and at most 50,000. Choose about ten round trips.
   */
  electionMs: field(
    "election-timeout",
    "uint",
    "1000",
    "Milliseconds without a leader before an election.",
  ),
  /**
   * Shortens the first election timeout after a start, so that a new cluster has a leader sooner.
   */
  initialElectionTickAdvance: field(
    "initial-election-tick-advance",
    "bool",
    "true",
    "Hold the first election sooner.",
  ),
  /**
   * Where the member listens for other members. Hosts must be IP addresses or `localhost`;
   * `0.0.0.0` means all interfaces.
   */
  listenPeerUrls: part("listen-peer-urls", "urls", "http://localhost:2380", "Addresses for peers."),
  /**
   * Where the member listens for clients. Hosts must be IP addresses or `localhost`; `0.0.0.0`
   * means all interfaces. Setting it requires `--advertise-client-urls`. Read
   * [Security](../security.md) before you open it to a network.
   */
  listenClientUrls: part(
    "listen-client-urls",
    "urls",
    "http://localhost:2379",
    "Addresses for clients.",
  ),
  /**
   * Separate addresses for the JSON gateway, probes and metrics. `--listen-client-urls` then serves
   * only gRPC.
   */
  listenClientHttpUrls: part(
    "listen-client-http-urls",
    "urls",
    "",
    "Separate URLs for clients that do not use gRPC.",
  ),
  /** How many Raft snapshot files are kept. 0 keeps all. */
  maxSnapshotFiles: field("max-snapshots", "uint", "5", "Snapshot files to keep; 0 keeps all."),
  /**
   * How many files of the write-ahead log are kept, besides those that a restart or
   * [an absent member](../cluster.md#a-member-that-was-away) needs. 0 keeps all.
   */
  maxWalFiles: field("max-wals", "uint", "5", "Write-ahead log files to keep; 0 keeps all."),
  /**
   * In etcd this keeps the database out of swap. Node cannot lock memory, so the member warns. Use
   * `MemorySwapMax=0` of systemd.
   */
  memoryMlock: withoutEffect(
    field("memory-mlock", "bool", "false", "Accepted with a warning; no memory is locked."),
  ),
  // A negative value disables the quota.
  /**
   * The database size at which the member raises the alarm NOSPACE, and the cluster refuses puts. 0
   * means 2 GiB. See [Space](../capacity.md).
   */
  quotaBackendBytes: field(
    "quota-backend-bytes",
    "int",
    "0",
    "Database size that raises NOSPACE; 0 is 2 GiB.",
    (bytes) => (bytes === 0 ? 2 * 1024 ** 3 : bytes),
  ),
  /**
   * In etcd this chooses how free pages are tracked in memory. Quorate has one way, and the file is
   * the same.
   */
  backendBboltFreelistType: withoutEffect(
    part("backend-bbolt-freelist-type", "string", "", "map or array; the file is the same."),
  ),
  /**
   * The longest time between two commits of the database. 0 means 100 ms. Without this flag, a
   * steady stream of small puts is committed only once a second. The log makes writes durable before that.
   */
  backendBatchMs: field(
    "backend-batch-interval",
    "duration",
    "0s",
    "Time between two commits; 0 is 100ms. Unset, up to 1s under steady small puts.",
    (ms) => ms || 100,
  ),
  /** The database also commits after this many operations. 0 means 10,000. */
  backendBatchLimit: field(
    "backend-batch-limit",
    "int",
    "0",
    "Operations between two commits; 0 is 10000.",
    (limit) => limit || 10_000,
  ),
  /** The most conditions, and the most operations in each branch, that a transaction may have. */
  maxTxnOps: field("max-txn-ops", "uint", "128", "Operations in one transaction, at most."),
  /**
   * The size of the largest write. A larger one gets `request is too large`. Clients have a limit
   * of their own.
   */
  maxRequestBytes: field("max-request-bytes", "uint", "1572864", "Size of one request, at most."),
  /** How many calls one connection may have open at once. Quorate never allows more than 65,536. */
  maxConcurrentStreams: field(
    "max-concurrent-streams",
    "uint",
    "4294967295",
    "Open streams of one connection.",
  ),
  /**
   * The shortest interval at which a client may ping. A client that keeps pinging sooner is
   * disconnected.
   */
  keepaliveMinTimeMs: field(
    "grpc-keepalive-min-time",
    "duration",
    "5s",
    "Minimum time between a client's pings.",
  ),
  /** After this much silence the member pings a client. 0 turns that off. */
  keepaliveIntervalMs: field(
    "grpc-keepalive-interval",
    "duration",
    "2h0m0s",
    "Idle time before a ping; 0 is never.",
  ),
  /** How long the member waits for the response to its ping before it closes the connection. */
  keepaliveTimeoutMs: field(
    "grpc-keepalive-timeout",
    "duration",
    "20s",
    "How long to wait for a ping's answer.",
  ),
  /**
   * Sets `SO_REUSEPORT` on the listeners, so that a new process can bind a port that is still in
   * use.
   */
  socketReusePort: field("socket-reuse-port", "bool", "false", "Set SO_REUSEPORT on listeners."),
  /** In etcd this sets `SO_REUSEADDR` on the listeners. Node sets it anyway, except on Windows. */
  socketReuseAddress: withoutEffect(
    field("socket-reuse-address", "bool", "false", "Set SO_REUSEADDR on listeners."),
  ),
  /** Serves the gRPC API as JSON over HTTP, below `/v3/`. */
  enableGrpcGateway: field("enable-grpc-gateway", "bool", "true", "Serve the JSON gateway."),
  /**
   * How long a connection between members may be silent before it is closed. Less than 5s counts as
   * 5s.
   */
  raftReadTimeoutMs: field(
    "raft-read-timeout",
    "duration",
    "5s",
    "Read timeout of a peer connection.",
    (ms) => Math.max(ms, raftTimeoutMsMin),
  ),
  /**
   * How long a write to another member may block before the connection is closed. Less than 5s
   * counts as 5s.
   */
  raftWriteTimeoutMs: field(
    "raft-write-timeout",
    "duration",
    "5s",
    "Write timeout of a peer connection.",
    (ms) => Math.max(ms, raftTimeoutMsMin),
  ),
  /**
   * Turns [feature gates](#feature-gates) on or off, as in
   * `InitialCorruptCheck=true,LeaseCheckpoint=true`.
   */
  featureGates: part("feature-gates", "string", "", "name=true pairs for alpha and beta features."),
};
