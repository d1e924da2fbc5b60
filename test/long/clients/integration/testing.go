package integration

import (
	"testing"

	"go.etcd.io/etcd/client/pkg/v3/testutil"
	"go.etcd.io/etcd/server/v3/embed"

	"others/framework/integration/gofail"
)

// current is the test that runs: what reaches into a server, where there is none to reach into, leaves it out.
var current testutil.TB

func reachIn() { current.Skip("reaches into the server's own memory") }

// TestOption changes what BeforeTest does.
type TestOption func()

// WithoutGoLeakDetection changes nothing: nobody looks for leaks here.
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

// SkipIfNoGoFail has members bear failpoints; there are always some that do.
func SkipIfNoGoFail(testutil.TB) { gofail.Want() }

// NewEmbedConfig leaves out what starts a server in its own process.
func NewEmbedConfig(t testing.TB, _ string) *embed.Config {
	t.Skip("starts a server in its own process")
	return nil
}
