package integration

import (
	"context"
	"math/rand"
	"sync"
	"testing"
	"time"

	"google.golang.org/grpc"

	pb "go.etcd.io/etcd/api/v3/etcdserverpb"
	"go.etcd.io/etcd/client/pkg/v3/testutil"
	clientv3 "go.etcd.io/etcd/client/v3"
	epb "go.etcd.io/etcd/server/v3/etcdserver/api/v3election/v3electionpb"
	lockpb "go.etcd.io/etcd/server/v3/etcdserver/api/v3lock/v3lockpb"
	framework "go.etcd.io/etcd/tests/v3/framework/config"
)

// GRPCAPI is a client's connection as the plain services.
type GRPCAPI struct {
	Cluster     pb.ClusterClient
	KV          pb.KVClient
	Lease       pb.LeaseClient
	Watch       pb.WatchClient
	Maintenance pb.MaintenanceClient
	Auth        pb.AuthClient
	Lock        lockpb.LockClient
	Election    epb.ElectionClient
}

// ToGRPC takes a client's connection.
func ToGRPC(c *clientv3.Client) GRPCAPI {
	connection := c.ActiveConnection()
	return GRPCAPI{
		pb.NewClusterClient(connection),
		pb.NewKVClient(connection),
		pb.NewLeaseClient(connection),
		pb.NewWatchClient(connection),
		pb.NewMaintenanceClient(connection),
		pb.NewAuthClient(connection),
		lockpb.NewLockClient(connection),
		epb.NewElectionClient(connection),
	}
}

// NewClient makes a client as the test wants it.
func NewClient(_ testing.TB, cfg clientv3.Config) (*clientv3.Client, error) {
	return clientv3.New(cfg)
}

// NewClientV3 makes a client of one member.
func NewClientV3(m *Member) (*clientv3.Client, error) { return newClientOf(m, m.GRPCURL) }

func newClientOf(m *Member, endpoint string, dial ...grpc.DialOption) (*clientv3.Client, error) {
	cfg, err := m.cfg.client(endpoint)
	if err != nil {
		return nil, err
	}
	// Tests take the certificate away, or give one.
	cfg.TLS = nil
	if m.ClientTLSInfo != nil {
		if cfg.TLS, err = m.ClientTLSInfo.ClientConfig(); err != nil {
			return nil, err
		}
	}
	cfg.DialOptions = dial
	return clientv3.New(*cfg)
}

func (cfg *ClusterConfig) client(endpoints ...string) (*clientv3.Config, error) {
	client := &clientv3.Config{
		Endpoints:          endpoints,
		DialTimeout:        5 * time.Second,
		MaxCallSendMsgSize: cfg.ClientMaxCallSendMsgSize,
		MaxCallRecvMsgSize: cfg.ClientMaxCallRecvMsgSize,
	}
	if cfg.ClientTLS == nil {
		return client, nil
	}
	var err error
	client.TLS, err = cfg.ClientTLS.ClientConfig()
	return client, err
}

// ClusterClient makes a client of all members, which is closed with the test.
func (c *Cluster) ClusterClient(
	t testing.TB, options ...framework.ClientOption,
) (*clientv3.Client, error) {
	cfg, err := c.Cfg.client(c.Endpoints()...)
	if err != nil {
		return nil, err
	}
	for _, option := range options {
		option(cfg)
	}
	client, err := clientv3.New(*cfg)
	if err == nil {
		t.Cleanup(func() { client.Close() })
	}
	return client, err
}

func option(change func(*clientv3.Config)) framework.ClientOption {
	return func(cfg any) { change(cfg.(*clientv3.Config)) }
}

// WithAuth has a client log in.
func WithAuth(name, password string) framework.ClientOption {
	return option(func(cfg *clientv3.Config) { cfg.Username, cfg.Password = name, password })
}

// WithAuthToken makes a client present a token.
func WithAuthToken(token string) framework.ClientOption {
	return option(func(cfg *clientv3.Config) { cfg.Token = token })
}

// WithEndpoints has a client know these members only.
func WithEndpoints(endpoints []string) framework.ClientOption {
	return option(func(cfg *clientv3.Config) { cfg.Endpoints = endpoints })
}

// WithDialTimeout sets how long a client waits for its first connection.
func WithDialTimeout(timeout time.Duration) framework.ClientOption {
	return option(func(cfg *clientv3.Config) { cfg.DialTimeout = timeout })
}

// MakeSingleNodeClients returns a factory for clients of the first member, and records them.
func MakeSingleNodeClients(
	t testutil.TB, c *Cluster, clients *[]*clientv3.Client,
) func() *clientv3.Client {
	return makeClients(t, c, clients, func() int { return 0 })
}

// MakeMultiNodeClients returns a factory for clients of any member, and records them.
func MakeMultiNodeClients(
	t testutil.TB, c *Cluster, clients *[]*clientv3.Client,
) func() *clientv3.Client {
	return makeClients(t, c, clients, func() int { return rand.Intn(len(c.Members)) })
}

func makeClients(
	t testutil.TB, c *Cluster, clients *[]*clientv3.Client, choose func() int,
) func() *clientv3.Client {
	var mu sync.Mutex
	return func() *clientv3.Client {
		client, err := NewClientV3(c.Members[choose()])
		if err != nil {
			t.Fatal(err)
		}
		mu.Lock()
		defer mu.Unlock()
		*clients = append(*clients, client)
		return client
	}
}

// CloseClients closes the recorded clients.
func CloseClients(t testutil.TB, clients []*clientv3.Client) {
	for _, client := range clients {
		if err := client.Close(); err != nil {
			t.Fatal(err)
		}
	}
}

// WaitClientV3 returns when a read is answered.
func WaitClientV3(t testutil.TB, kv clientv3.KV) {
	for end := time.Now().Add(patience); time.Now().Before(end); time.Sleep(tick) {
		ctx, cancel := context.WithTimeout(context.Background(), RequestTimeout)
		_, err := kv.Get(ctx, "/")
		cancel()
		if err == nil {
			return
		}
	}
	t.Fatal("it does not answer")
}
