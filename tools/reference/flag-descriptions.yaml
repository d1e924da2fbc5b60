# What the reference says about the server's flags, in Markdown. A flag without an entry gets its line of `etcd --help`.

# These are accepted and have no effect.
ignored:
  - memory-mlock
  - backend-bbolt-freelist-type
  - socket-reuse-address
  - v2-deprecation
  - downgrade-check-time

flags:
  name: The member's name. It must be unique, and be the one that `--initial-cluster` gives to this member.
  data-dir:
    The folder that holds the member's database, log and snapshots. Empty means `NAME.etcd` in the
    current folder.
  wal-dir: A separate folder for the write-ahead log. Each write waits for a sync there, so a disk of its own helps.
  snapshot-count:
    After this many applied entries the member takes a Raft snapshot, and older log files may be
    deleted. This is no backup.
  heartbeat-interval:
    Milliseconds between the leader's heartbeats. Choose about the round trip between members,
    and the same value on all.
  election-timeout:
    Milliseconds that a follower waits for its leader before it starts an election. It must be
    at least five heartbeats and at most 50,000. Choose about ten round trips.
  initial-election-tick-advance: Shortens the first election timeout after a start, so that a new cluster has a leader sooner.
  listen-peer-urls:
    Where the member listens for other members. Hosts must be IP addresses or `localhost`;
    `0.0.0.0` means all interfaces.
  listen-client-urls:
    Where the member listens for clients. Hosts must be IP addresses or `localhost`; `0.0.0.0`
    means all interfaces. Setting it requires `--advertise-client-urls`. Read [Security](../security.md)
    before you open it to a network.
  listen-client-http-urls: Separate addresses for the JSON gateway, probes and metrics. `--listen-client-urls` then serves only gRPC.
  max-snapshots: How many Raft snapshot files are kept. 0 keeps all.
  max-wals: How many files of the write-ahead log are kept, besides those still needed. 0 keeps all.
  memory-mlock:
    In etcd this keeps the database out of swap. Node cannot lock memory, so the member warns. Use
    `MemorySwapMax=0` of systemd.
  quota-backend-bytes:
    The database size at which the member raises the alarm NOSPACE, and the cluster refuses
    puts. 0 means 2 GiB. See [Space](../space.md).
  backend-bbolt-freelist-type: In etcd this chooses how free pages are tracked in memory. Quorate has one way, and the file is the same.
  backend-batch-interval:
    The longest time between two commits of the database. 0 means 100 ms. Without this flag, a commit waits up to 1 s
    once writes have kept coming for 5 s, if they delete no key and amount to less than 1 MiB. Writes are durable before that, through the log.
  backend-batch-limit: The database also commits after this many operations. 0 means 10,000.
  max-txn-ops: The most conditions, and the most operations in each branch, that a transaction may have.
  max-request-bytes: The size of the largest write. A larger one gets `request is too large`. Clients have a limit of their own.
  max-concurrent-streams: How many calls one connection may have open at once. Quorate never allows more than 65,536.
  grpc-keepalive-min-time: The shortest interval at which a client may ping. A client that keeps pinging sooner is disconnected.
  grpc-keepalive-interval: After this much silence the member pings a client. 0 turns that off.
  grpc-keepalive-timeout: How long the member waits for the answer to its ping before it closes the connection.
  socket-reuse-port: Sets `SO_REUSEPORT` on the listeners, so that a new process can bind a port that is still in use.
  socket-reuse-address: In etcd this sets `SO_REUSEADDR` on the listeners. Node sets it anyway, except on Windows.
  enable-grpc-gateway: Serves the gRPC API as JSON over HTTP, below `/v3/`.
  raft-read-timeout: How long a connection between members may be silent before it is closed. Less than 5s counts as 5s.
  raft-write-timeout: How long a write to another member may block before the connection is closed. Less than 5s counts as 5s.
  feature-gates: Turns [feature gates](#feature-gates) on or off, as in `InitialCorruptCheck=true,LeaseCheckpoint=true`.
  initial-advertise-peer-urls:
    The URLs at which other members reach this one. They must equal its entry in
    `--initial-cluster`. Change them later with `etcdctl member update`.
  initial-cluster:
    All members as `name=peer URL`, separated by commas. Empty means this member alone. Without
    `--quorate-autopilot`, it decides the members only while the data directory is empty. See [Run a cluster](../cluster.md).
  initial-cluster-state:
    "`new` bootstraps a cluster with the other first members. `existing` joins a running one,
    after `etcdctl member add`. It is read only when the data directory is empty."
  initial-cluster-token:
    Goes into the ids of a new cluster and its members. Give each cluster its own, so that
    they refuse each other's messages.
  advertise-client-urls:
    The URLs at which clients reach this member. `etcdctl member list` shows them, and
    clients that learn endpoints use them.
  discovery-token: Founds the cluster through another etcd, under this token, in place of `--initial-cluster`.
  discovery-endpoints: The endpoints of the etcd that serves `--discovery-token`.
  discovery-dial-timeout: The time limit for connecting to the discovery service.
  discovery-request-timeout: The time limit for each request to the discovery service.
  discovery-keepalive-time: After this much silence the member pings the discovery service.
  discovery-keepalive-timeout: How long the member waits for the discovery service to answer a ping.
  discovery-insecure-transport: Allows connections to the discovery service without TLS.
  discovery-insecure-skip-tls-verify: Accepts any certificate from the discovery service. Use it only for tests.
  discovery-cert: The certificate that the member shows to the discovery service.
  discovery-key: The private key of `--discovery-cert`.
  discovery-cacert: The certificate authorities (CAs) that verify the discovery service.
  discovery-user: The user for the discovery service, as `name` or `name:password`.
  discovery-password: The password of `--discovery-user`.
  discovery-fallback: What happens when discovery fails. Only `exit` works; `proxy` is refused, as in etcd.
  discovery-srv: Finds the first members in the DNS SRV records of this domain, in place of `--initial-cluster`.
  discovery-srv-name: A suffix for the SRV service name, so that one domain can name several clusters.
  strict-reconfig-check: Refuses to add or remove a member if the cluster would then have no quorum of started members.
  pre-vote:
    A member asks whether it could win before it starts an election. One that was cut off then cannot
    unseat the leader.
  auto-compaction-retention:
    "How much history is kept: a duration such as `1h`, a number of hours, or in mode
    `revision` a number of revisions. 0 keeps all history, so the database grows until somebody compacts it.
    See [Space](../space.md)."
  auto-compaction-mode: "How `--auto-compaction-retention` is read: `periodic` for a time, `revision` for a number of revisions."
  v2-deprecation: A remnant of the API v2, which etcd 3.7 does not have.
  cert-file: The certificate for `https` client URLs. A renewed file needs no restart. See
    [Security](../security.md#enable-tls-and-client-certificates-mtls).
  key-file: The private key of `--cert-file`.
  client-cert-auth:
    Requires a certificate from each client, signed by `--trusted-ca-file`. With auth on, its
    common name is the user.
  client-cert-file: The certificate that the member shows when it acts as a client of a client port. Empty means `--cert-file`.
  client-key-file: The private key of `--client-cert-file`.
  client-crl-file: A certificate revocation list. Clients with a certificate on it are refused.
  client-cert-allowed-hostname: Accepts only clients whose certificate is valid for one of these host names.
  trusted-ca-file: The certificate authorities (CAs) that verify clients' certificates.
  auto-tls: Makes a self-signed certificate for the client port. It encrypts, but clients cannot verify the member.
  peer-cert-file: The certificate for `https` peer URLs. The member also shows it when it calls others.
  peer-key-file: The private key of `--peer-cert-file`.
  peer-client-cert-auth: Requires a certificate from each member, signed by `--peer-trusted-ca-file`.
  peer-client-cert-file: The certificate that the member shows when it calls other members. Empty means `--peer-cert-file`.
  peer-client-key-file: The private key of `--peer-client-cert-file`.
  peer-trusted-ca-file: The certificate authorities (CAs) that verify other members' certificates.
  peer-cert-allowed-cn: Accepts only members whose certificate has one of these common names.
  peer-cert-allowed-hostname: Accepts only members whose certificate is valid for one of these host names.
  peer-auto-tls: Makes a self-signed certificate for the peer port. It encrypts, but members cannot verify each other.
  self-signed-cert-validity: For how many years the certificates of `--auto-tls` and `--peer-auto-tls` are valid.
  peer-crl-file: A certificate revocation list. Members with a certificate on it are refused.
  peer-skip-client-san-verification: Does not check that a calling member's address is in its certificate. Members behind NAT need this.
  cipher-suites: The cipher suites allowed for TLS 1.2, by Go's names. Those of TLS 1.3 cannot be chosen.
  cors: The origins whose web pages may read answers and open WebSockets. `*` allows all.
  host-whitelist: The host names accepted in HTTP requests without TLS. This guards against DNS rebinding. `*` allows all.
  tls-min-version: "The oldest TLS version that is accepted: `TLS1.2` or `TLS1.3`."
  tls-max-version: "The newest TLS version that is accepted: `TLS1.2` or `TLS1.3`. Empty means the newest."
  auth-token: "The kind of token that a login gets: `simple`, or `jwt` with its keys. See
    [Security](../security.md#authentication-users-and-roles-rbac)."
  bcrypt-cost: The cost of hashing a password, from 4 to 31. Each step doubles the time of a login.
  auth-token-ttl: For how many seconds after its last use a simple token stays valid.
  enable-pprof: Serves CPU and heap profiles below `/debug/pprof/`, for `go tool pprof`.
  metrics: "`extensive` adds a histogram of durations for each gRPC method to the `basic` [metrics](metrics.md)."
  listen-metrics-urls:
    Further addresses that serve only metrics and probes, so that monitoring needs no access
    to the client port.
  logger: The logging library of etcd. Only `zap` exists, and Quorate writes lines in its format.
  log-outputs: "Where the log goes: `stderr`, `stdout`, `systemd/journal` or files. `default` means standard error."
  log-level: "The least severe lines that are logged: `debug`, `info`, `warn`, `error`, `panic` or `fatal`."
  log-format: "`json` writes one object a line. `console` is easier for people to read."
  enable-log-rotation: Rotates the log. `--log-outputs` must name exactly one file.
  log-rotation-config-json:
    "How the log is rotated: `maxsize` in megabytes, `maxage` in days, and `maxbackups`
    files. 0 means no limit."
  warning-unary-request-duration: A call that takes longer is logged as a warning.
  enable-distributed-tracing: Sends OpenTelemetry spans of requests to `--distributed-tracing-address`.
  distributed-tracing-address: The host and port of the collector that takes spans by OTLP over gRPC.
  distributed-tracing-service-name: The service name in the spans. Use the same on all members.
  distributed-tracing-instance-id: The instance id in the spans. Give each member its own.
  distributed-tracing-sampling-rate: How many of a million requests are traced. With 0, only those whose caller asks for it are.
  corrupt-check-time:
    How often the leader compares the hash of all keys with the other members. A difference
    raises the alarm CORRUPT. 0 turns the check off.
  compact-hash-check-time:
    How often the leader compares the hashes of recent compactions. It needs the feature
    gate `CompactHashCheck`.
  compaction-batch-limit: How many revisions a compaction handles before it pauses; twice as many from 1,000 on, and more while clients write. 0 means 1,000.
  compaction-sleep-interval: How long a compaction pauses between its batches. 0 means 10 ms.
  watch-progress-notify-interval:
    How often an idle watch that asked for it is told the current revision. 0
    means 10 minutes, and the least is 100 ms.
  warning-apply-duration: A request that takes longer to apply is logged as a warning.
  bootstrap-defrag-threshold-megabytes: Defragments the database at the start if that frees at least this many megabytes. 0 turns it off.
  max-learners: How many learners the cluster may have at once. A learner gets all data and does not vote.
  downgrade-check-time: In etcd this sets how often the leader looks whether a downgrade has finished. Quorate only logs the value.
  snapshot-catchup-entries:
    How many log entries stay in memory for slow followers. A follower that is further
    behind gets the whole database.
  force-new-cluster:
    Removes all other members, and starts a cluster of this member alone on its data. Follow
    [Recovery](../recovery.md), and remove the flag afterwards.
  unsafe-no-fsync: Never syncs files. A power cut then loses acknowledged writes, so use it only for tests.
  config-file:
    A YAML or JSON file of settings. With it, all other flags and variables are ignored. See
    [Configuration files](#configuration-files).
  quorate-console:
    The address of the [console](../console.md), on loopback unless it is shared. `etcd` serves it only with this flag.
    `quorate serve` offers it unless the value is `off`.
  quorate-console-public-url: The `https` URL at which a team opens the [shared console](../shared-console.md).
  quorate-console-https-cert: The certificate that the shared console shows to browsers. It is read again every minute.
  quorate-console-https-key: The key of `--quorate-console-https-cert`.
  quorate-console-trusted-proxy: The addresses or subnets of the proxies in front of the shared console, with commas. Nobody else may then connect.
  quorate-console-cert: The certificate that the shared console shows to members. It must have no common name.
  quorate-console-key: The key of `--quorate-console-cert`.
  quorate-console-cacert: The CA by which the shared console checks members. The default is `--trusted-ca-file`.
  quorate-page-cache-bytes: The most of the database that is cached in the member's own memory. Other pages, and those that were not used for some seconds, are read from the file.
  quorate-request-memory-bytes:
    The [memory budget](../overload.md#the-memory-budget) for clients' calls. 0
    means a quarter of the memory limit, from 64 to 320 MiB.
  quorate-limits-file: A YAML file of [limits for prefixes and
    users](../overload.md#limits-for-prefixes-and-users). A change needs no restart.
  quorate-autopilot:
    The members add, promote and remove each other until they equal `--initial-cluster`.
    That flag must then list every member that there should be. See [Autopilot](../autopilot.md).
  quorate-autopilot-voters:
    How many of the listed members vote under the autopilot. The others are spares.
    0 means that all vote.
  quorate-autopilot-dead-after: How long a voter may be silent before the autopilot replaces it with a spare.
  quorate-autopilot-rejoin: The member joins the cluster even if the other members no longer list it.
  quorate-autopilot-stop-timeout:
    After SIGTERM, how long a member keeps running while the quorum needs it or its removal is due.
    0 stops at once. See [Under Kubernetes](../internals/autopilot.md#under-kubernetes).
  quorate-heal:
    A member with damaged files [repairs itself](../healing.md) from its peers. With `false` it exits
    and names the damage.
  quorate-discard-v2-data:
    Gives up the v2 keys of etcd 3.5 or older, for good. Without it, a member refuses a data
    directory or a leader's snapshot that holds some, and exits at a v2 write.
  quorate-history-retention:
    How long the members [keep history](../history.md#keep-30-days-of-history) for undo, such as `720h`.
    It overrides `--auto-compaction-retention`. History goes earlier if the quota or the memory fills up. `0` turns it off.
  quorate-hold-cluster-version:
    Keeps a cluster version of 3.5 or 3.6, so that every member can return to that etcd.
    It lasts while one member has the flag, or until `quorate migrate confirm`. After that the flag does nothing.
  quorate-disarm-nospace: The member disarms the alarm NOSPACE by itself when there is space again.
  quorate-recover-space: The member defragments by itself, and compacts history to end the alarm NOSPACE. See [Space](../space.md).
  quorate-recover-space-keep: How many of the newest revisions `--quorate-recover-space` never compacts.
  quorate-root-password-file: A file with the password of the user `root`. The member [enables
    auth](../security.md#auth-from-the-first-start) before it serves its first client.
  quorate-audit-log: The file of the [audit log](../audit.md), which records who changed what. Empty turns it off.
  quorate-audit-log-maxsize: The size in MiB at which the audit log is rotated.
  quorate-audit-log-maxbackup: How many rotated files of the audit log are kept.
  quorate-backup-guard-bootstrap:
    Empty members that find a backup of their own names in the store bootstrap no cluster. They
    [wait](backup.md#the-bootstrap-guard) for a restore, or for `quorate backup acknowledge`.

gates:
  AllAlpha: Sets every alpha gate that is not named.
  AllBeta: Sets every beta gate that is not named.
  StopGRPCServiceOnDefrag: The gRPC health service reports "not serving" during a defragmentation.
  InitialCorruptCheck: The member compares its data with its peers before it serves clients.
  CompactHashCheck: The leader compares the hashes of compactions with the other members.
  TxnModeWriteWithSharedBuffer: Ignored. It chooses between two implementations in etcd.
  LeaseCheckpoint: The leader logs the time that leases have left, so that an election does not renew them.
  LeaseCheckpointPersist: That time is also stored in the database. It needs `LeaseCheckpoint`.
  SetMemberLocalAddr: The member calls its peers from the address that it advertises to them.
  FastLeaseKeepAlive: Ignored. It chooses between two implementations in etcd.
  PriorityRequest: Revocations of leases do not wait behind other writes.
