// The flags with which members find each other and form a cluster.
import { field, part, withChoices, withoutEffect } from "./declare.ts";

export const clusteringFlags = {
  /**
   * The URLs at which other members reach this one. They must equal its entry in
   * `--initial-cluster`. Change them later with `etcdctl member update`.
   */
  initialAdvertisePeerUrls: part(
    "initial-advertise-peer-urls",
    "urls",
    "http://localhost:2380",
    "Peer URLs that others dial.",
  ),
  /**
   * All members as `name=peer URL`, separated by commas. Empty means this member alone. Without
   * `--quorate-autopilot`, it decides the members only while the data directory is empty. See [Run
   * a cluster](../cluster.md).
   */
  initialCluster: part("initial-cluster", "string", "", "name=URL of every first member."),
  /**
   * `new` bootstraps a cluster with the other first members. `existing` joins a running one, after
   * `etcdctl member add`. It is read only when the data directory is empty.
   */
  initialClusterState: withChoices(
    field(
      "initial-cluster-state",
      "string",
      "new",
      "new or existing.",
      (state) => (state || "new") as "new" | "existing",
    ),
    "existing",
  ),
  /**
   * Goes into the ids of a new cluster and its members. Give each cluster its own, so that they
   * refuse each other's messages.
   */
  initialClusterToken: part(
    "initial-cluster-token",
    "string",
    "etcd-cluster",
    "Makes the cluster id unique.",
  ),
  /**
   * The URLs at which clients reach this member. `etcdctl member list` shows them, and clients that
   * learn endpoints use them.
   */
  advertiseClientUrls: part(
    "advertise-client-urls",
    "urls",
    "http://localhost:2379",
    "URLs that clients dial.",
  ),
  /** Bootstraps the cluster through another etcd, under this token, in place of `--initial-cluster`. */
  discoveryToken: part("discovery-token", "string", "", "Token of the cluster to be formed."),
  /** The endpoints of the etcd that serves `--discovery-token`. */
  discoveryEndpoints: part("discovery-endpoints", "strings", "", "Where the discovery service is."),
  /** The time limit for connecting to the discovery service. */
  discoveryDialTimeoutMs: part(
    "discovery-dial-timeout",
    "duration",
    "2s",
    "Dial timeout of discovery.",
  ),
  /** The time limit for each request to the discovery service. */
  discoveryRequestTimeoutMs: part(
    "discovery-request-timeout",
    "duration",
    "5s",
    "Request timeout of discovery.",
  ),
  /** After this much silence the member pings the discovery service. */
  discoveryKeepaliveTimeMs: part(
    "discovery-keepalive-time",
    "duration",
    "2s",
    "Keepalive time of discovery.",
  ),
  /** How long the member waits for the discovery service to respond to a ping. */
  discoveryKeepaliveTimeoutMs: part(
    "discovery-keepalive-timeout",
    "duration",
    "6s",
    "Keepalive timeout of discovery.",
  ),
  /** Allows connections to the discovery service without TLS. */
  discoveryInsecureTransport: part(
    "discovery-insecure-transport",
    "bool",
    "true",
    "Discovery without TLS.",
  ),
  /** Accepts any certificate from the discovery service. Use it only for tests. */
  discoveryInsecureSkipTlsVerify: part(
    "discovery-insecure-skip-tls-verify",
    "bool",
    "false",
    "Skip its certificate check.",
  ),
  /** The certificate that the member shows to the discovery service. */
  discoveryCert: part("discovery-cert", "string", "", "Client certificate for discovery."),
  /** The private key of `--discovery-cert`. */
  discoveryKey: part("discovery-key", "string", "", "Client key for discovery."),
  /** The certificate authorities (CAs) that verify the discovery service. */
  discoveryCacert: part("discovery-cacert", "string", "", "CA bundle for discovery."),
  /** The user for the discovery service, as `name` or `name:password`. */
  discoveryUser: part("discovery-user", "string", "", "user[:password] for discovery."),
  /** The password of `--discovery-user`. */
  discoveryPassword: part("discovery-password", "string", "", "Password for discovery."),
  /** What happens when discovery fails. Only `exit` works; `proxy` is refused, as in etcd. */
  discoveryFallback: withChoices(
    part("discovery-fallback", "string", "exit", "When discovery fails: exit."),
    "proxy",
  ),
  /**
   * Finds the first members in the DNS SRV records of this domain, in place of `--initial-cluster`.
   */
  discoverySrv: part(
    "discovery-srv",
    "string",
    "",
    "DNS domain whose SRV records name the cluster.",
  ),
  /** A suffix for the SRV service name, so that one domain can name several clusters. */
  discoverySrvName: part("discovery-srv-name", "string", "", "Suffix of the SRV service name."),
  /**
   * Refuses to add or remove a member if the cluster would then have no quorum of started members.
   */
  strictReconfigCheck: field(
    "strict-reconfig-check",
    "bool",
    "true",
    "Refuse changes that would lose the quorum.",
  ),
  /**
   * A member asks whether it could win before it starts an election. One that was cut off then
   * cannot unseat the leader.
   */
  preVote: field(
    "pre-vote",
    "bool",
    "true",
    "Campaign only if a quorum would vote for this member.",
  ),
  /**
   * How much history is kept: a duration such as `1h`, a number of hours, or in mode `revision` a
   * number of revisions. 0 keeps all history, so the database grows until somebody compacts it. See
   * [Space](../capacity.md).
   */
  autoCompactionRetention: part(
    "auto-compaction-retention",
    "string",
    "0",
    "How much history to keep; 0 keeps all.",
  ),
  /**
   * How `--auto-compaction-retention` is read: `periodic` for a time, `revision` for a number of
   * revisions.
   */
  autoCompactionMode: field(
    "auto-compaction-mode",
    "string",
    "periodic",
    "periodic or revision.",
    (mode) => mode as "periodic" | "revision",
  ),
  /** A remnant of the API v2, which etcd 3.7 does not have. */
  v2Deprecation: withoutEffect(
    withChoices(
      part("v2-deprecation", "strings", "write-only", "Deprecated; the value is not used."),
      "write-only-skip-check",
      "write-only-drop-data",
      "gone",
    ),
  ),
};
