package integration

import (
	"crypto/tls"
	"fmt"
	"strings"
	"time"

	"go.etcd.io/etcd/client/pkg/v3/transport"
	"go.etcd.io/etcd/server/v3/etcdserver/api/v3rpc"
)

type flags []string

func (f *flags) add(name string, value any) { *f = append(*f, fmt.Sprintf("--%s=%v", name, value)) }

// addSet omits zero values, so that the server's defaults apply.
func addSet[T comparable](f *flags, name string, value T) {
	var nothing T
	if value != nothing {
		f.add(name, value)
	}
}

// arguments are a member's configuration, which tests may have changed since its last start, as flags.
func (m *Member) arguments() []string {
	var f flags
	f.add("name", m.Name)
	f.add("data-dir", m.DataDir)
	f.add("listen-client-urls", schemeOf(m.ClientTLSInfo)+m.clientAddress)
	f.add("advertise-client-urls", m.ClientURLs)
	f.add("listen-peer-urls", schemeOf(m.PeerTLSInfo)+m.peerAddress)
	f.add("initial-advertise-peer-urls", m.PeerURLs)
	f.add("initial-cluster", m.InitialPeerURLsMap)
	f.add("initial-cluster-token", m.InitialClusterToken)
	f.add("initial-cluster-state", map[bool]string{true: "new", false: "existing"}[m.NewCluster])
	f.add("heartbeat-interval", m.TickMs)
	f.add("election-timeout", m.ElectionTimeout().Milliseconds())
	f.add("strict-reconfig-check", m.StrictReconfigCheck)
	f.add("bcrypt-cost", m.BcryptCost)
	f.add("feature-gates", strings.Join(m.gates, ","))
	addSet(&f, "force-new-cluster", m.ForceNewCluster)
	addSet(&f, "auth-token", m.AuthToken)
	addSet(&f, "quota-backend-bytes", m.QuotaBackendBytes)
	addSet(&f, "backend-batch-interval", m.BackendBatchInterval)
	addSet(&f, "max-txn-ops", m.MaxTxnOps)
	addSet(&f, "max-request-bytes", m.MaxRequestBytes)
	addSet(&f, "snapshot-count", m.SnapshotCount)
	addSet(&f, "snapshot-catchup-entries", m.SnapshotCatchUpEntries)
	addSet(&f, "max-learners", m.MaxLearners)
	addSet(&f, "corrupt-check-time", m.CorruptCheckTime)
	addSet(&f, "metrics", m.Metrics)
	addSet(&f, "grpc-keepalive-min-time", m.cfg.GRPCKeepAliveMinTime)
	addSet(&f, "grpc-keepalive-interval", m.cfg.GRPCKeepAliveInterval)
	addSet(&f, "grpc-keepalive-timeout", m.cfg.GRPCKeepAliveTimeout)
	addSet(&f, "watch-progress-notify-interval", m.progressInterval())
	f.addTLS("", m.ClientTLSInfo)
	f.addTLS("peer-", m.PeerTLSInfo)
	return f
}

func (f *flags) addTLS(prefix string, info *transport.TLSInfo) {
	if info == nil {
		return
	}
	addSet(f, prefix+"cert-file", info.CertFile)
	addSet(f, prefix+"key-file", info.KeyFile)
	addSet(f, prefix+"trusted-ca-file", info.TrustedCAFile)
	addSet(f, prefix+"client-cert-auth", info.ClientCertAuth)
	if prefix != "" {
		addSet(f, prefix+"client-cert-file", info.ClientCertFile)
		addSet(f, prefix+"client-key-file", info.ClientKeyFile)
		return
	}
	addSet(f, "tls-min-version", tlsVersions[info.MinVersion])
	addSet(f, "tls-max-version", tlsVersions[info.MaxVersion])
	var suites []string
	for _, suite := range info.CipherSuites {
		suites = append(suites, tls.CipherSuiteName(suite))
	}
	addSet(f, "cipher-suites", strings.Join(suites, ","))
}

// progressInterval is a global variable that the original tests set for their in-process servers.
func (m *Member) progressInterval() time.Duration {
	if m.WatchProgressNotifyInterval != 0 {
		return m.WatchProgressNotifyInterval
	}
	return v3rpc.GetProgressReportInterval()
}

func schemeOf(info *transport.TLSInfo) string {
	if info == nil {
		return "http://"
	}
	return "https://"
}

var tlsVersions = map[uint16]string{tls.VersionTLS12: "TLS1.2", tls.VersionTLS13: "TLS1.3"}
