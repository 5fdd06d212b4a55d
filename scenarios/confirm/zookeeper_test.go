package confirm_test

import (
	"bytes"
	"context"
	"net"
	"slices"
	"strings"
	"testing"

	"github.com/jonboulle/clockwork"

	"github.com/picklock-dev/picklock/faults/servers"
	"github.com/picklock-dev/picklock/internal/dev/long"
	"github.com/picklock-dev/picklock/scenarios"
	"github.com/picklock-dev/picklock/scenarios/confirm"
	"github.com/picklock-dev/picklock/scenarios/runner"
	"github.com/picklock-dev/picklock/sim/zookeeper"
)

// startZooKeeper starts a simulated server in real time and returns its address. The tests of the command ask a real
// one.
func startZooKeeper(t *testing.T) string {
	t.Helper()
	server, err := servers.NewZooKeeper([]string{"client"}, zookeeper.Options{}, nil)
	if err != nil {
		t.Fatal(err)
	}
	listener, err := net.Listen("tcp", "127.0.0.1:0")
	if err != nil {
		t.Fatal(err)
	}
	ctx, stop := context.WithCancel(t.Context())
	served := make(chan error, 1)
	go func() { served <- server.Serve(ctx, []net.Listener{listener}) }()
	t.Cleanup(func() {
		stop()
		<-served
	})
	return listener.Addr().String()
}

// framesOf runs a seed of a scenario.
func framesOf(t *testing.T, scenario string, seed uint64) []runner.Frame {
	t.Helper()
	s, err := scenarios.Load(scenario)
	if err != nil {
		t.Fatal(err)
	}
	setup := runner.Setup{Scenario: s, Implementation: "zk/fair", Seed: seed, Exchanges: true}
	outcome, err := runner.Finish(t, setup)
	if err != nil {
		t.Fatal(err)
	}
	return outcome.Frames
}

func TestZooKeeperConfirms(t *testing.T) {
	long.SkipUnderRace(t)
	address := startZooKeeper(t)
	for _, scenario := range []string{
		"zk-session-lost",     // a session ends while its client is cut off
		"zk-predecessor-gone", // a client that waits gives up
		"zk-removed",          // a third party removes a node
		"zk-foreign-child",    // and adds one
		"zk-restart",          // clients go on with their sessions over new connections
	} {
		t.Run(scenario, func(t *testing.T) {
			result, err := confirm.ZooKeeper(t.Context(), clockwork.NewRealClock(), address, framesOf(t, scenario, 1))
			if err != nil {
				t.Fatal(err)
			}
			if !result.Confirmed() || result.Requests == 0 {
				t.Error(result)
			}
		})
	}
}

// TestZooKeeperDiffers changes the name of a node in one answer, which must be noticed.
func TestZooKeeperDiffers(t *testing.T) {
	address, frames := startZooKeeper(t), framesOf(t, "zk-session-lost", 1)
	first := slices.IndexFunc(frames, func(f runner.Frame) bool {
		return f.Reply && bytes.Contains(f.Data, []byte("-0000000000"))
	})
	frames[first].Data = bytes.Replace(frames[first].Data, []byte("-0000000000"), []byte("-0000000007"), 1)
	result, err := confirm.ZooKeeper(t.Context(), clockwork.NewRealClock(), address, frames)
	if err != nil {
		t.Fatal(err)
	}
	if text := result.String(); !strings.Contains(text, "-0000000000, and the simulated one ok") {
		t.Error(text)
	}
	again, err := confirm.ZooKeeper(t.Context(), clockwork.NewRealClock(), address, framesOf(t, "zk-session-lost", 1))
	if err != nil || !again.Confirmed() {
		t.Errorf("the server was not left empty: %v, %v", again, err)
	}
}
