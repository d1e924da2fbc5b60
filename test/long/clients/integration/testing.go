package integration

import (
	"testing"

	"go.etcd.io/etcd/client/pkg/v3/testutil"
	"go.etcd.io/etcd/server/v3/embed"

	"others/framework/integration/gofail"
)

// current is the running test. Methods that need a server's internals skip it.
var current testutil.TB

func reachIn() { current.Skip("reaches into the server's own memory") }

// TestOption changes what BeforeTest does.
type TestOption func()

// WithoutGoLeakDetection does nothing, because leaks are not checked here.
func WithoutGoLeakDetection() TestOption { return func() {} }

// WithoutSkipInShort changes nothing.
func WithoutSkipInShort() TestOption { return func() {} }

// WithFailpoint sets a failpoint for as long as the test runs.
func WithFailpoint(name, term string) TestOption {
	return func() {
		SkipIfNoGoFail(current)
		if err := gofail.Enable(name, term); err != nil {
			current.Fatal(err)
		}
	}
}

// BeforeTest is called by every test first.
func BeforeTest(t testutil.TB, options ...TestOption) {
	current = t
	for _, option := range options {
		option()
	}
}

// SkipIfNoGoFail enables failpoints, which are always available.
func SkipIfNoGoFail(testutil.TB) { gofail.Want() }

// NewEmbedConfig skips tests that start an in-process server.
func NewEmbedConfig(t testing.TB, _ string) *embed.Config {
	t.Skip("starts a server in its own process")
	return nil
}
