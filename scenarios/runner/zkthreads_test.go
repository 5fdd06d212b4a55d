package runner

import (
	"testing"

	"github.com/picklock-dev/picklock/checker"
	"github.com/picklock-dev/picklock/scenarios"
)

// The nodes of go-zookeeper have no data, so only their names tell which thread of a connection has made them.
func TestGoZooKeeperThreadsOwnTheirNodes(t *testing.T) {
	for _, faults := range []string{"", "faults: 'lose request of c1>zookeeper silent on c1 before create #1'"} {
		s, err := scenarios.Parse("threads.yaml", []byte(`name: threads
server: zookeeper
lock: {name: /lock, lease: 2s}
clients: 2
network: 1ms
program:
  c1, c1/2, c1/3, c1/4: [wait 100ms, lock, work 10ms, unlock]
  c2: [lock, unlock]
until: 3s
`+faults))
		if err != nil {
			t.Fatal(err)
		}
		outcome := mustRun(t, Setup{Scenario: s, Implementation: "zk/go-zookeeper", Seed: 1})
		for _, v := range outcome.Verdicts {
			if v.Result == checker.Violated || v.Property == checker.GrantExclusivity && v.Result != checker.Holds {
				t.Errorf("with %q, %s is %v: %s", faults, v.Property, v.Result, v.Why)
			}
		}
	}
}
