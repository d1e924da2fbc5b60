// Package integration replaces the framework of etcd's integration tests. It implements the parts that
// they use, on processes of the executable in SERVER (or SERVER_WITH_FAILPOINTS) instead of in-process
// servers. The original's bridge.go is copied beside it.
package integration

import (
	"context"
	"fmt"
	"math/rand"
	"slices"
	"testing"
	"time"

	"google.golang.org/grpc"

	pb "go.etcd.io/etcd/api/v3/etcdserverpb"
	"go.etcd.io/etcd/client/pkg/v3/testutil"
	"go.etcd.io/etcd/client/pkg/v3/transport"
	"go.etcd.io/etcd/client/pkg/v3/types"
	clientv3 "go.etcd.io/etcd/client/v3"
	"go.etcd.io/etcd/tests/v3/framework/testutils"
)

const (
	// RequestWaitTimeout is how long tests let a request wait.
	RequestWaitTimeout = 5 * time.Second
	// RequestTimeout is the time limit for a request that should succeed.
	RequestTimeout = 20 * time.Second
	// ThroughProxy is whether there is a gRPC proxy before the members.
	ThroughProxy = false

	tick     = 10 * time.Millisecond
	patience = 60 * time.Second
)

// ElectionTicks is how many ticks a member waits for a leader at least.
var ElectionTicks = 10

func certificates(folder, server, client string) transport.TLSInfo {
	path := func(name string) string { return testutils.MustAbsPath(folder + name) }
	info := transport.TLSInfo{
		KeyFile:        path(server + ".key.insecure"),
		CertFile:       path(server + ".crt"),
		TrustedCAFile:  path("ca.crt"),
		ClientCertAuth: true,
	}
	if client != "" {
		info.ClientKeyFile, info.ClientCertFile = path(client+".key.insecure"), path(client+".crt")
	}
	return info
}

// Certificates and a token, from the tests' fixture files.
var (
	TestTLSInfo                  = certificates("../fixtures/", "server", "")
	TestTLSInfoIP                = certificates("../fixtures/", "server-ip", "")
	TestTLSInfoExpired           = certificates("./fixtures-expired/", "server", "")
	TestTLSInfoExpiredIP         = certificates("./fixtures-expired/", "server-ip", "")
	TestTLSInfoWithSpecificUsage = certificates(
		"../fixtures/", "server-serverusage", "client-clientusage")

	DefaultTokenJWT = fmt.Sprintf("jwt,pub-key=%s,priv-key=%s,sign-method=RS256,ttl=2s",
		TestTLSInfo.CertFile, TestTLSInfo.KeyFile)
)

// ClusterConfig is what tests ask of a cluster.
type ClusterConfig struct {
	Size      int
	PeerTLS   *transport.TLSInfo
	ClientTLS *transport.TLSInfo
	AuthToken string

	QuotaBackendBytes      int64
	BackendBatchInterval   time.Duration
	MaxTxnOps              uint
	MaxRequestBytes        uint
	SnapshotCount          uint64
	SnapshotCatchUpEntries uint64

	GRPCKeepAliveMinTime        time.Duration
	GRPCKeepAliveInterval       time.Duration
	GRPCKeepAliveTimeout        time.Duration
	GRPCAdditionalServerOptions []grpc.ServerOption
	ClientMaxCallSendMsgSize    int
	ClientMaxCallRecvMsgSize    int

	// All members listen on numbered ports of the loopback.
	UseIP     bool
	UseTCP    bool
	UseBridge bool

	EnableLeaseCheckpoint   bool
	LeaseCheckpointInterval time.Duration
	LeaseCheckpointPersist  bool

	WatchProgressNotifyInterval time.Duration
	MaxLearners                 int
	DisableStrictReconfigCheck  bool
	CorruptCheckTime            time.Duration
	Metrics                     string
}

// Cluster is a set of member processes.
type Cluster struct {
	Cfg     *ClusterConfig
	Members []*Member
	made    int
}

// NewCluster starts members and returns when all of them answer.
func NewCluster(t testutil.TB, cfg *ClusterConfig) *Cluster {
	current = t
	if len(cfg.GRPCAdditionalServerOptions) > 0 || cfg.LeaseCheckpointInterval != 0 {
		t.Skip("wants what no flag sets")
	}
	c := &Cluster{Cfg: cfg}
	all := types.URLsMap{}
	for range cfg.Size {
		m := c.MustNewMember(t)
		c.Members = append(c.Members, m)
		all[m.Name] = m.PeerURLs
	}
	launches := make(chan error)
	for _, m := range c.Members {
		m.InitialPeerURLsMap = all
		go func() { launches <- m.Launch() }()
	}
	for range c.Members {
		if err := <-launches; err != nil {
			t.Fatal(err)
		}
	}
	c.WaitMembersMatch(t, c.ProtoMembers())
	for _, m := range c.Members {
		for m.Server.status().Version == "" {
			time.Sleep(tick)
		}
		if err := m.Server.waitClusterVersion(m); err != nil {
			t.Fatal(err)
		}
	}
	return c
}

// MustNewMember makes a member that may join.
func (c *Cluster) MustNewMember(t testutil.TB) *Member {
	c.made++
	return newMember(t, fmt.Sprintf("m%d", c.made-1), c)
}

// Endpoints is where clients find the members.
func (c *Cluster) Endpoints() []string {
	var endpoints []string
	for _, m := range c.Members {
		endpoints = append(endpoints, m.GRPCURL)
	}
	return endpoints
}

// Client is the client of a member.
func (c *Cluster) Client(at int) *clientv3.Client { return c.Members[at].Client }

// RandClient is the client of some member.
func (c *Cluster) RandClient() *clientv3.Client { return c.Client(rand.Intn(len(c.Members))) }

// TakeClient leaves the client of a member to the test, which closes it.
func (c *Cluster) TakeClient(at int) { c.Members[at].Client = nil }

// ProtoMembers returns the members as the cluster should list them, without ids.
func (c *Cluster) ProtoMembers() []*pb.Member {
	var members []*pb.Member
	for _, m := range c.Members {
		members = append(members, &pb.Member{
			Name:       m.Name,
			PeerURLs:   m.PeerURLs.StringSlice(),
			ClientURLs: m.ClientURLs.StringSlice(),
			IsLearner:  m.IsLearner,
		})
	}
	return members
}

func summary(members []*pb.Member) []string {
	var lines []string
	for _, m := range members {
		lines = append(lines, fmt.Sprint(m.Name, m.PeerURLs, m.ClientURLs, m.IsLearner))
	}
	slices.Sort(lines)
	return lines
}

// WaitMembersMatch waits until all running voters list these members.
func (c *Cluster) WaitMembersMatch(t testutil.TB, members []*pb.Member) {
	wanted := summary(members)
	for _, m := range c.Members {
		if m.IsLearner {
			continue
		}
		var seen []string
		for end := time.Now().Add(patience); !m.Server.isEnded(); time.Sleep(tick) {
			ctx, cancel := context.WithTimeout(context.Background(), RequestTimeout)
			list, err := m.ServerClient.MemberList(ctx, clientv3.WithSerializable())
			cancel()
			if err == nil {
				seen = summary(list.Members)
			}
			if slices.Equal(seen, wanted) {
				break
			}
			if time.Now().After(end) {
				t.Fatalf("%s lists %v, not %v (%v)", m.Name, seen, wanted, err)
			}
		}
	}
}

// AddMember has a new member join.
func (c *Cluster) AddMember(t testutil.TB) types.URLs {
	m := c.MustNewMember(t)
	var err error
	for _, known := range c.Members {
		if err = c.AddMemberByURL(t, known.Client, m.PeerURLs.String()); err == nil {
			break
		}
	}
	if err != nil {
		t.Fatal(err)
	}
	c.join(t, m)
	return m.PeerURLs
}

// AddMemberByURL has the cluster expect a member.
func (c *Cluster) AddMemberByURL(t testutil.TB, client *clientv3.Client, url string) error {
	ctx, cancel := context.WithTimeout(context.Background(), RequestTimeout)
	defer cancel()
	if _, err := client.MemberAdd(ctx, []string{url}); err != nil {
		return err
	}
	c.WaitMembersMatch(t, append(c.ProtoMembers(), &pb.Member{PeerURLs: []string{url}}))
	return nil
}

// AddAndLaunchLearnerMember has a new member join that does not vote.
func (c *Cluster) AddAndLaunchLearnerMember(t testutil.TB) {
	m := c.MustNewMember(t)
	m.IsLearner = true
	_, err := c.Client(0).MemberAddAsLearner(context.Background(), m.PeerURLs.StringSlice())
	if err != nil {
		t.Fatal(err)
	}
	c.join(t, m)
}

// InitializeMemberWithResponse prepares a member that was added, without starting it.
func (c *Cluster) InitializeMemberWithResponse(
	_ testutil.TB, m *Member, added *clientv3.MemberAddResponse,
) {
	m.IsLearner = added.Member.IsLearner
	c.expect(m)
}

func (c *Cluster) expect(m *Member) {
	m.NewCluster = false
	c.Members = append(c.Members, m)
	m.InitialPeerURLsMap = types.URLsMap{}
	for _, known := range c.Members {
		m.InitialPeerURLsMap[known.Name] = known.PeerURLs
	}
}

func (c *Cluster) join(t testutil.TB, m *Member) {
	c.expect(m)
	if err := m.Launch(); err != nil {
		t.Fatal(err)
	}
	c.WaitMembersMatch(t, c.ProtoMembers())
}

// GetLearnerMembers lists those that do not vote.
func (c *Cluster) GetLearnerMembers() ([]*pb.Member, error) {
	list, err := c.Client(0).MemberList(context.Background())
	if err != nil {
		return nil, err
	}
	isVoter := func(m *pb.Member) bool { return !m.IsLearner }
	return slices.DeleteFunc(list.Members, isVoter), nil
}

// RemoveMember removes a member, and returns when it has ended by itself.
func (c *Cluster) RemoveMember(t testutil.TB, client *clientv3.Client, id uint64) error {
	ctx, cancel := context.WithTimeout(context.Background(), RequestTimeout)
	defer cancel()
	if _, err := client.MemberRemove(ctx, id); err != nil {
		return err
	}
	var left []*Member
	for _, m := range c.Members {
		if uint64(m.id) != id {
			left = append(left, m)
			continue
		}
		m.Client.Close()
		select {
		case <-m.Server.StopNotify():
			m.Terminate(t)
		case <-time.After(patience):
			t.Fatalf("%s was removed and has not ended", m.Name)
		}
	}
	c.Members = left
	c.WaitMembersMatch(t, c.ProtoMembers())
	return nil
}

// WaitLeader returns the index of the leader.
func (c *Cluster) WaitLeader(t testing.TB) int { return c.WaitMembersForLeader(t, c.Members) }

// WaitMembersForLeader returns the index of the leader among these members.
func (c *Cluster) WaitMembersForLeader(t testing.TB, members []*Member) int {
	for end := time.Now().Add(patience); time.Now().Before(end); time.Sleep(tick) {
		if at := leaderOf(members); at >= 0 {
			return at
		}
	}
	t.Fatal("they follow no leader")
	return -1
}

func leaderOf(members []*Member) int {
	var leader uint64
	for _, m := range members {
		if m.Server.isEnded() {
			continue
		}
		lead := m.Server.Lead()
		if lead == 0 || (leader != 0 && lead != leader) {
			return -1
		}
		leader = lead
	}
	// For a moment, the others still follow a leader that was killed.
	return slices.IndexFunc(members, func(m *Member) bool {
		return uint64(m.id) == leader && !m.Server.isEnded()
	})
}

// WaitNoLeader returns when nobody follows a leader.
func (c *Cluster) WaitNoLeader() { c.WaitMembersNoLeader(c.Members) }

// WaitMembersNoLeader returns when none of these follows a leader.
func (c *Cluster) WaitMembersNoLeader(members []*Member) {
	follows := func(m *Member) bool { return !m.Server.isEnded() && m.Server.Lead() != 0 }
	for slices.ContainsFunc(members, follows) {
		time.Sleep(tick)
	}
}

// CheckLeaderTransition returns the leader that a member follows after this one.
func CheckLeaderTransition(m *Member, old uint64) uint64 {
	for {
		if lead := m.Server.Lead(); lead != 0 && lead != old {
			return lead
		}
		time.Sleep(tick)
	}
}

// Terminate ends all members and their clients.
func (c *Cluster) Terminate(t testutil.TB) {
	for _, m := range c.Members {
		if m.Client != nil {
			m.Client.Close()
		}
		m.Terminate(t)
	}
}
