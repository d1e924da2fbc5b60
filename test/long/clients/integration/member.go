package integration

import (
	"context"
	"fmt"
	"io"
	"math/rand"
	"net"
	"net/http"
	"os"
	"path/filepath"
	"strings"
	"sync"
	"syscall"
	"time"

	"go.uber.org/zap"
	"go.uber.org/zap/zapcore"
	"golang.org/x/crypto/bcrypt"

	"go.etcd.io/etcd/client/pkg/v3/testutil"
	"go.etcd.io/etcd/client/pkg/v3/transport"
	"go.etcd.io/etcd/client/pkg/v3/types"
	clientv3 "go.etcd.io/etcd/client/v3"
	"go.etcd.io/etcd/server/v3/config"
	"go.etcd.io/etcd/tests/v3/framework/testutils"
)

// Member is a member's addresses, directory and configuration, and its current process.
type Member struct {
	config.ServerConfig
	PeerTLSInfo          *transport.TLSInfo
	ClientTLSInfo        *transport.TLSInfo
	GRPCURL              string
	Server               *Server
	KeepDataDirTerminate bool
	IsLearner            bool
	LogObserver          *testutils.LogObserver

	// Client is the tests' own; it stays when the member starts again.
	Client *clientv3.Client
	// ServerClient is an in-process client in the original. Here it is an ordinary one.
	ServerClient *clientv3.Client

	cfg           ClusterConfig
	cluster       *Cluster
	id            types.ID
	gates         []string
	clientAddress string
	peerAddress   string
	gate          *gate
	bridge        *bridge
	logged        zapcore.Core
}

// MemberConfig is what tests ask of a member without a cluster.
type MemberConfig struct {
	Name      string
	UseBridge bool
}

// MustNewMember makes one that is its whole cluster.
func MustNewMember(t testutil.TB, cfg MemberConfig) *Member {
	return newMember(t, cfg.Name, &Cluster{Cfg: &ClusterConfig{UseBridge: cfg.UseBridge}})
}

func newMember(t testutil.TB, name string, cluster *Cluster) *Member {
	cfg := *cluster.Cfg
	home, err := os.MkdirTemp("", "quorate-integration-")
	if err != nil {
		t.Fatal(err)
	}
	m := &Member{
		cfg:           cfg,
		cluster:       cluster,
		PeerTLSInfo:   cfg.PeerTLS,
		ClientTLSInfo: cfg.ClientTLS,
		clientAddress: freeAddress(),
		peerAddress:   freeAddress(),
		gates: []string{
			"InitialCorruptCheck=true",
			fmt.Sprintf("LeaseCheckpoint=%v", cfg.EnableLeaseCheckpoint),
			fmt.Sprintf("LeaseCheckpointPersist=%v", cfg.LeaseCheckpointPersist),
		},
	}
	t.Cleanup(func() { m.remove(home) })
	m.logged, m.LogObserver = testutils.NewLogObserver(zapcore.InfoLevel)
	m.ServerConfig = cfg.server(name, filepath.Join(home, "data"))
	advertised := m.peerAddress
	if m.PeerTLSInfo == nil {
		if m.gate, err = newGate(m.peerAddress); err != nil {
			t.Fatal(err)
		}
		advertised = m.gate.listener.Addr().String()
	}
	m.PeerURLs = types.MustNewURLs([]string{schemeOf(m.PeerTLSInfo) + advertised})
	m.ClientURLs = types.MustNewURLs([]string{schemeOf(m.ClientTLSInfo) + m.clientAddress})
	m.InitialPeerURLsMap = types.URLsMap{name: m.PeerURLs}
	m.GRPCURL = m.ClientURLs[0].String()
	return m
}

func (cfg *ClusterConfig) server(name, directory string) config.ServerConfig {
	return config.ServerConfig{
		Name:                        name,
		DataDir:                     directory,
		InitialClusterToken:         "etcd",
		NewCluster:                  true,
		TickMs:                      uint(tick.Milliseconds()),
		ElectionTicks:               ElectionTicks,
		StrictReconfigCheck:         !cfg.DisableStrictReconfigCheck,
		BcryptCost:                  uint(bcrypt.MinCost),
		AuthToken:                   cfg.AuthToken,
		QuotaBackendBytes:           cfg.QuotaBackendBytes,
		BackendBatchInterval:        cfg.BackendBatchInterval,
		MaxTxnOps:                   cfg.MaxTxnOps,
		MaxRequestBytes:             cfg.MaxRequestBytes,
		SnapshotCount:               cfg.SnapshotCount,
		SnapshotCatchUpEntries:      cfg.SnapshotCatchUpEntries,
		WatchProgressNotifyInterval: cfg.WatchProgressNotifyInterval,
		MaxLearners:                 cfg.MaxLearners,
		CorruptCheckTime:            cfg.CorruptCheckTime,
		Metrics:                     cfg.Metrics,
		Logger:                      zap.NewNop(),
	}
}

// givenAddresses are never given again: a port looks free until its member starts, and while it is down.
var givenAddresses sync.Map

// freeAddress returns a port below the ephemeral range.
func freeAddress() string {
	for {
		address := fmt.Sprintf("127.0.0.1:%d", 10_000+rand.Intn(20_000))
		if _, isGiven := givenAddresses.LoadOrStore(address, true); isGiven {
			continue
		}
		if listener, err := net.Listen("tcp", address); err == nil {
			listener.Close()
			return address
		}
	}
}

// Clone is a second member of the same configuration, on ports of its own.
func (m *Member) Clone(t testutil.TB) *Member {
	clone := newMember(t, m.Name, m.cluster)
	addresses := clone.ServerConfig
	clone.ServerConfig = m.ServerConfig
	clone.DataDir = addresses.DataDir
	return clone
}

// Launch starts it, and returns when it has found its cluster.
func (m *Member) Launch() error {
	server, err := startServer(m)
	if err != nil {
		return err
	}
	m.Server = server
	if err = server.listen(m); err != nil {
		return err
	}
	if err = server.connect(m); err != nil {
		return err
	}
	m.ServerClient = server.client
	if m.cfg.UseBridge {
		if err = m.openBridge(); err != nil {
			return err
		}
	}
	if m.Client == nil {
		m.Client, err = NewClientV3(m)
	}
	return err
}

type dialer struct {
	address string
	server  *Server
}

// Dial waits for the port. The bridge closes for good after one refusal, and a member of Quorate
// that returns to its cluster opens its client port only when it can answer.
func (d dialer) Dial() (net.Conn, error) {
	for end := time.Now().Add(patience); ; time.Sleep(tick) {
		conn, err := net.Dial("tcp", d.address)
		if err == nil || d.server.isEnded() || time.Now().After(end) {
			return conn, err
		}
	}
}

// openBridge opens it where it was before.
func (m *Member) openBridge() error {
	address := "127.0.0.1:0"
	if m.bridge != nil {
		address = m.bridge.l.Addr().String()
	}
	listener, err := net.Listen("tcp", address)
	if err != nil {
		return err
	}
	m.bridge = newBridge(dialer{m.clientAddress, m.Server}, listener)
	m.GRPCURL = schemeOf(m.ClientTLSInfo) + listener.Addr().String()
	return nil
}

// Bridge is what lies between it and its clients.
func (m *Member) Bridge() Bridge { return m.bridge }

// Restart starts it again on its directory.
func (m *Member) Restart(testutil.TB) error { return m.Launch() }

// Stop kills it, as etcd's own tests do.
func (m *Member) Stop(testutil.TB) { m.Close() }

// Close is Stop.
func (m *Member) Close() {
	if m.bridge != nil {
		m.bridge.Close()
	}
	if m.Server != nil {
		m.Server.end(syscall.SIGKILL)
	}
}

// Terminate ends it for good.
func (m *Member) Terminate(testutil.TB) {
	m.Close()
	if !m.KeepDataDirTerminate {
		os.RemoveAll(m.DataDir)
	}
}

func (m *Member) remove(home string) {
	m.Close()
	if m.gate != nil {
		m.gate.close()
	}
	os.RemoveAll(home)
}

// ID is its id.
func (m *Member) ID() types.ID { return m.id }

// URL is where clients find it.
func (m *Member) URL() string { return m.ClientURLs[0].String() }

// ElectionTimeout is how long it waits for a leader at least.
func (m *Member) ElectionTimeout() time.Duration {
	return time.Duration(m.ElectionTicks) * time.Duration(m.TickMs) * time.Millisecond
}

// WaitStarted returns when it answers a read of its own state.
func (m *Member) WaitStarted(t testutil.TB) {
	for end := time.Now().Add(patience); time.Now().Before(end); time.Sleep(tick) {
		ctx, cancel := context.WithTimeout(context.Background(), RequestTimeout)
		_, err := m.Client.Get(ctx, "/", clientv3.WithSerializable())
		cancel()
		if err == nil {
			return
		}
	}
	t.Fatalf("%s has not started", m.Name)
}

// WaitOK returns when it follows a leader, too.
func (m *Member) WaitOK(t testutil.TB) {
	m.WaitStarted(t)
	for m.Server.Lead() == 0 {
		time.Sleep(tick)
	}
}

// StopNotify is closed when its process has ended.
func (m *Member) StopNotify() <-chan struct{} { return m.Server.StopNotify() }

// ReadyNotify is closed when it serves clients.
func (m *Member) ReadyNotify() <-chan struct{} { return m.Server.ReadyNotify() }

// InjectPartition cuts its links to the given members.
func (m *Member) InjectPartition(t testutil.TB, others ...*Member) {
	if m.gate == nil {
		t.Skip("no partitions under TLS")
	}
	for _, other := range others {
		m.gate.refuse(other.id.String())
		other.gate.refuse(m.id.String())
	}
}

// RecoverPartition ends what InjectPartition began.
func (m *Member) RecoverPartition(_ testutil.TB, others ...*Member) {
	for _, other := range others {
		m.gate.welcome(other.id.String())
		other.gate.welcome(m.id.String())
	}
}

func (m *Member) others() []*Member {
	var others []*Member
	for _, other := range m.cluster.Members {
		if other != m {
			others = append(others, other)
		}
	}
	return others
}

// Pause isolates it from all other members.
func (m *Member) Pause() { m.InjectPartition(current, m.others()...) }

// Resume ends what Pause began.
func (m *Member) Resume() { m.RecoverPartition(current, m.others()...) }

// Metric is the value of the first sample whose line begins so and has these labels.
func (m *Member) Metric(name string, labels ...string) (string, error) {
	answer, err := http.Get(m.URL() + "/metrics")
	if err != nil {
		return "", err
	}
	defer answer.Body.Close()
	text, err := io.ReadAll(answer.Body)
	if err != nil {
		return "", err
	}
lines:
	for _, line := range strings.Split(string(text), "\n") {
		if !strings.HasPrefix(line, name) {
			continue
		}
		for _, label := range labels {
			if !strings.Contains(line, label) {
				continue lines
			}
		}
		return line[strings.LastIndexByte(line, ' ')+1:], nil
	}
	return "", nil
}
