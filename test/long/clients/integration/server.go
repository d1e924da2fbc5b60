package integration

import (
	"bufio"
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"net/http"
	"os"
	"os/exec"
	"strings"
	"sync"
	"syscall"
	"time"

	"go.uber.org/zap/zapcore"
	"google.golang.org/grpc"
	"google.golang.org/grpc/backoff"

	pb "go.etcd.io/etcd/api/v3/etcdserverpb"
	"go.etcd.io/etcd/client/pkg/v3/transport"
	"go.etcd.io/etcd/client/pkg/v3/types"
	clientv3 "go.etcd.io/etcd/client/v3"
	"go.etcd.io/etcd/server/v3/config"
	"go.etcd.io/etcd/server/v3/etcdserver"
	"go.etcd.io/etcd/server/v3/storage/backend"

	"others/framework/integration/gofail"
)

const (
	readyLine    = "ready to serve client requests"
	lastLinesMax = 20
)

// Server is one run of a member's process, as seen from outside.
type Server struct {
	Cfg config.ServerConfig

	process   *exec.Cmd
	failpoint string
	client    *clientv3.Client
	member    *Member
	ended     chan struct{}
	ready     chan struct{}
	logged    chan struct{}

	mu        sync.Mutex
	lastLines []string
}

// startServer starts a process; it may end at once.
func startServer(m *Member) (*Server, error) {
	s := &Server{
		Cfg:    m.ServerConfig,
		member: m,
		ended:  make(chan struct{}),
		ready:  make(chan struct{}),
		logged: make(chan struct{}),
	}
	s.process = exec.Command(os.Getenv("SERVER"), m.arguments()...)
	if gofail.IsWanted() {
		s.failpoint = freeAddress()
		s.process.Path = os.Getenv("SERVER_WITH_FAILPOINTS")
		s.process.Env = append(os.Environ(), gofail.Join(s.failpoint)...)
	}
	// The process dies with the test, however that ends.
	s.process.SysProcAttr = &syscall.SysProcAttr{Pdeathsig: syscall.SIGKILL}
	log, err := s.process.StderrPipe()
	if err != nil {
		return nil, err
	}
	if err := s.process.Start(); err != nil {
		return nil, err
	}
	go s.read(log, m.logged)
	go func() {
		<-s.logged
		_ = s.process.Wait()
		gofail.Leave(s.failpoint)
		close(s.ended)
	}()
	return s, nil
}

// read collects the log, for waiters and for error messages.
func (s *Server) read(log io.Reader, observer zapcore.Core) {
	defer close(s.logged)
	isReady := false
	for lines := bufio.NewReader(log); ; {
		line, err := lines.ReadString('\n')
		if err != nil {
			return
		}
		if os.Getenv("SERVER_LOG") != "" {
			fmt.Print(line)
		}
		_ = observer.Write(zapcore.Entry{Time: time.Now(), Message: line}, nil)
		s.mu.Lock()
		s.lastLines = append(s.lastLines, line)
		if len(s.lastLines) > lastLinesMax {
			s.lastLines = s.lastLines[1:]
		}
		s.mu.Unlock()
		if !isReady && strings.Contains(line, readyLine) {
			isReady = true
			close(s.ready)
		}
	}
}

// listen returns when it answers other members, which it does before it has a leader.
func (s *Server) listen(m *Member) error { return s.poll(m, "/members", m.recognize) }

// waitClusterVersion returns when it knows the cluster's version. Go's etcd cannot join before that.
func (s *Server) waitClusterVersion(m *Member) error {
	return s.poll(m, "/version", func(body io.Reader) error {
		text, err := io.ReadAll(body)
		if strings.Contains(string(text), "not_decided") {
			return errors.New("no cluster version")
		}
		return err
	})
}

// poll asks the peer port for a path until check accepts the answer.
func (s *Server) poll(m *Member, path string, check func(io.Reader) error) error {
	info := transport.TLSInfo{}
	if m.PeerTLSInfo != nil {
		info = *m.PeerTLSInfo
	}
	peers, err := transport.NewTransport(info, time.Second)
	if err != nil {
		return err
	}
	defer peers.CloseIdleConnections()
	asker := http.Client{Transport: peers, Timeout: time.Second}
	for end := time.Now().Add(patience); time.Now().Before(end); time.Sleep(tick) {
		select {
		case <-s.ended:
			s.mu.Lock()
			defer s.mu.Unlock()
			return errors.New(strings.Join(s.lastLines, ""))
		default:
		}
		answer, err := asker.Get(schemeOf(m.PeerTLSInfo) + m.peerAddress + path)
		if err != nil {
			continue
		}
		err = check(answer.Body)
		answer.Body.Close()
		if err == nil {
			return nil
		}
	}
	return errors.New("no expected answer at " + path)
}

// recognize finds the member's id by its peer URL; one that was removed has it already.
func (m *Member) recognize(list io.Reader) error {
	var members []struct {
		ID       types.ID
		PeerURLs []string
	}
	if err := json.NewDecoder(list).Decode(&members); err != nil || m.id != 0 {
		return err
	}
	for _, member := range members {
		if strings.Join(member.PeerURLs, ",") == m.PeerURLs.String() {
			m.id = member.ID
			return nil
		}
	}
	return errors.New("it does not know itself yet")
}

// connect makes the client for status queries. It reconnects quickly.
func (s *Server) connect(m *Member) error {
	soon := backoff.Config{BaseDelay: tick, Multiplier: 1.5, MaxDelay: 20 * tick}
	client, err := newClientOf(m, m.ClientURLs[0].String(), grpc.WithConnectParams(
		grpc.ConnectParams{Backoff: soon, MinConnectTimeout: time.Second}))
	s.client = client
	return err
}

func (s *Server) end(signal os.Signal) {
	_ = s.process.Process.Signal(signal)
	<-s.ended
	if s.client != nil {
		s.client.Close()
	}
}

func (s *Server) isEnded() bool {
	select {
	case <-s.ended:
		return true
	default:
		return false
	}
}

// status returns its Status response, or nil if it exits first.
func (s *Server) status() *clientv3.StatusResponse {
	for end := time.Now().Add(patience); !s.isEnded() && time.Now().Before(end); time.Sleep(tick) {
		ctx, cancel := context.WithTimeout(context.Background(), time.Second)
		status, err := s.client.Status(ctx, s.client.Endpoints()[0])
		cancel()
		if err == nil {
			return status
		}
	}
	return &clientv3.StatusResponse{}
}

// MemberID is its id.
func (s *Server) MemberID() types.ID { return s.member.id }

// Lead is the id of the leader that it follows, or 0.
func (s *Server) Lead() uint64 { return s.status().Leader }

// Leader is Lead.
func (s *Server) Leader() types.ID { return types.ID(s.Lead()) }

// AppliedIndex is the last entry that it has applied.
func (s *Server) AppliedIndex() uint64 { return s.status().RaftAppliedIndex }

// StopNotify is closed when it has ended.
func (s *Server) StopNotify() <-chan struct{} { return s.ended }

// ReadyNotify is closed when it serves clients.
func (s *Server) ReadyNotify() <-chan struct{} { return s.ready }

// Alarm is the call of that name.
func (s *Server) Alarm(ctx context.Context, request *pb.AlarmRequest) (*pb.AlarmResponse, error) {
	return pb.NewMaintenanceClient(s.client.ActiveConnection()).Alarm(ctx, request)
}

// TryTransferLeadershipOnShutdown shuts it down: it hands its leadership over before it ends.
func (s *Server) TryTransferLeadershipOnShutdown() error {
	s.end(syscall.SIGTERM)
	return nil
}

// FirstCommitInTermNotify skips the test.
func (s *Server) FirstCommitInTermNotify() <-chan struct{} { reachIn(); return nil }

// CorruptionChecker skips the test.
func (s *Server) CorruptionChecker() etcdserver.CorruptionChecker { reachIn(); return nil }

// Backend skips the test.
func (s *Server) Backend() backend.Backend { reachIn(); return nil }
