package runner

import (
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/google/go-cmp/cmp"

	"github.com/picklock-dev/picklock/checker/explain/evidence"
	"github.com/picklock-dev/picklock/checker/history"
	"github.com/picklock-dev/picklock/faults"
	"github.com/picklock-dev/picklock/internal/dev/long"
	"github.com/picklock-dev/picklock/scenarios"
	"github.com/picklock-dev/picklock/sim"
)

// TestEvidence checks that observing a run does not change it, that each change starts from the value that the one
// before has left, and that requests have a source line in the lock.
func TestEvidence(t *testing.T) {
	requests, located := map[string]int{}, map[string]int{}
	quick := []string{"dead-record", "lost-reply", "zk-behind", "zk-short-session"}
	for _, s := range scenarios.Library() {
		if !long.IsRelease() && !slices.Contains(quick, s.Name) || len(s.Implementations) == 0 {
			continue
		}
		setup := Setup{Scenario: s, Implementation: s.Implementations[0].Implementation, Seed: 1}
		plain, err := Finish(t, setup)
		if err != nil {
			t.Fatal(err)
		}
		setup.Trace = sim.Full
		traced, err := Finish(t, setup)
		if err != nil || plain.Evidence != nil || plain.Hash != traced.Hash {
			t.Fatalf("%s: error %v, hashes %x and %x", s.Name, err, plain.Hash, traced.Hash)
		}
		data := map[string]*evidence.Value{}
		for _, e := range traced.Evidence.Entries {
			for _, c := range e.Changes {
				if diff := cmp.Diff(data[c.Store+c.Key], c.Before); diff != "" {
					t.Fatalf("%s: %+v starts from another value:\n%s", s.Name, e, diff)
				}
				data[c.Store+c.Key] = c.After
			}
			if e.Kind == evidence.Executed && e.Time > 0 {
				requests[s.Server]++
				if len(e.Stack) > 0 && strings.Contains(e.Stack[len(e.Stack)-1].Function, "/impl/") {
					located[s.Server]++
				}
			}
		}
	}
	for _, server := range []string{"redis", scenarios.ZooKeeperMachine} {
		if n := requests[server]; n == 0 || located[server]*100 < n*99 {
			t.Errorf("%s: %d of %d requests have a source line", server, located[server], n)
		}
	}
}

// TestEvidenceOfFaults checks on both transports that a reply arrives when the trace says so, and that a request names
// a fault if it was slower than the network allows.
func TestEvidenceOfFaults(t *testing.T) {
	quick := []string{"lost-reply", "failover-split", "failed-script", "pubsub-lost-message", "zk-partition", "zk-blip"}
	hit, failovers := 0, 0
	for _, s := range scenarios.Library() {
		if !long.IsRelease() && !slices.Contains(quick, s.Name) || len(s.Implementations) == 0 || len(s.Ensemble()) > 1 &&
			s.Server == scenarios.ZooKeeperMachine {
			continue
		}
		for _, transport := range []Transport{Direct, Wire} {
			o, err := Finish(t, Setup{
				Scenario: s, Implementation: s.Implementations[0].Implementation, Seed: 1, Trace: sim.Full,
				Transport: transport,
			})
			if err != nil {
				t.Fatal(err)
			}
			events, delivered := o.Timeline.History.Events, map[time.Duration]string{}
			for _, e := range o.Trace.Entries {
				if e.Kind == sim.KindDeliver {
					delivered[e.Time] = e.From + ">" + e.To
				}
			}
			for _, e := range o.Evidence.Entries {
				if e.Kind != evidence.Executed && e.Kind != evidence.Unanswered || e.Sent > o.End-time.Second {
					continue
				}
				for _, index := range e.Faults {
					if hit++; events[index-1].F != history.FaultApplied {
						t.Errorf("%s, %s: %+v names %+v", s.Name, transport, e, events[index-1])
					}
				}
				slow := e.Arrived == 0 || e.Arrived-e.Sent > 2*s.Latency.Max+time.Millisecond
				cancelled := has(o.Plan, faults.CancelCall) && e.Arrived == 0
				if slow && !cancelled && len(e.Faults) == 0 ||
					e.Arrived != 0 && delivered[e.Arrived] != e.Server+">"+e.Client {
					t.Errorf("%s, %s: %+v", s.Name, transport, e)
				}
			}
			for _, f := range o.Evidence.Failovers {
				if failovers++; events[f.Fault-1].Fault.To != f.To || f.From == f.To {
					t.Errorf("%s, %s: %+v names %+v", s.Name, transport, f, events[f.Fault-1])
				}
			}
		}
	}
	if hit == 0 || failovers == 0 {
		t.Errorf("%d faults of requests, %d failovers", hit, failovers)
	}
}

// After an election a handshake begins like a request, with the epoch in the place of the operation.
func TestHandshakeAfterAnElection(t *testing.T) {
	o := runText(t, `{name: test, server: zookeeper, replicas: 2, lock: {name: /lock, lease: 2s}, clients: 1,
  program: {c1: [lock, work 20ms, unlock until answered, repeat]}, heal: 6s, until: 7s,
  faults: "fail over zookeeper at 100ms\nfail over zookeeper at 4s"}`,
		Setup{Implementation: "zk/fair-repaired", Seed: 1, Trace: sim.Full})
	spoken, late := map[uint64]bool{}, 0
	for _, m := range o.Trace.Entries {
		if m.Kind != sim.KindSend || m.From != "c1" || m.Time < 4*time.Second || spoken[m.Conn] {
			continue
		}
		if _, opened := spoken[m.Conn]; m.Text == "open" {
			spoken[m.Conn] = false
		} else if opened {
			if spoken[m.Conn], late = true, late+1; !strings.HasPrefix(m.Text, "connect") {
				t.Errorf("a connection begins with %v", m)
			}
		}
	}
	if late == 0 {
		t.Error("the client did not reconnect")
	}
	for _, e := range o.Evidence.Entries {
		if len(e.Args) > 1 && !strings.HasPrefix(e.Args[1], "/lock") && e.Args[1] != "check" {
			t.Errorf("the lock did not send %v", e.Args)
		}
	}
}
