package runner

import (
	"fmt"
	"strings"
	"testing"

	"github.com/picklock-dev/picklock/checker"
	"github.com/picklock-dev/picklock/scenarios"
	"github.com/picklock-dev/picklock/sim"
)

// The workloads of c1 and c2. No wait is longer than the grace, so only the recovery check can find a stuck lock.
const (
	alone    = `{c1: [lock for 3s, write, work 200ms, write, unlock], c2: [wait 2s, lock for 1s, unlock]}`
	together = `{c1: [lock for 3s, work 200ms, unlock], c2: [wait 50ms, lock for 3s, work 200ms, unlock]}`
	twice    = `{c1: [lock for 3s, work 50ms, unlock, wait 50ms, lock for 3s, unlock], c2: [wait 2s, lock for 1s, unlock]}`
)

func runBuiltIn(t *testing.T, lock, program, fault, more string) *Outcome {
	t.Helper()
	s, err := scenarios.Parse("test.yaml", fmt.Appendf(nil,
		"name: test\nserver: %s\nlock: {lease: 1s}\nclients: 2\nprogram: %s\nfaults: %q\nheal: 3s\nuntil: 5s\ngrace: 9s\n%s",
		backendOf(t, lock), program, fault, more))
	if err != nil {
		t.Fatal(err)
	}
	return mustRun(t, Setup{Scenario: s, Implementation: lock, Seed: 1, Trace: sim.Full})
}

func TestStuckBuiltInLockFails(t *testing.T) {
	for _, more := range []string{"", "black-box: true"} {
		for lock, want := range map[string]bool{"zk/go-zookeeper": true, "zk/fair-repaired": false} {
			o := runBuiltIn(t, lock, alone, "lose release #1 of c1", more)
			if _, stuck := o.Find(Wanted{Property: checker.Recovery}); stuck != want {
				t.Errorf("%s, %q: recovery is violated: %t", lock, more, stuck)
			}
		}
	}
}

func TestLockWithoutTryIsNotProbedWithIt(t *testing.T) {
	if choice, found := runBuiltIn(t, "zk/go-zookeeper", together, "", "black-box: true").Find(Wanted{}); found {
		t.Error(choice.Violation.Text)
	}
}

func TestCausesOfBuiltInLocks(t *testing.T) {
	const (
		failover = "fail over redis after winning request of acquire #1 of c1"
		race     = `{c1: [lock for 3s, work 200ms, unlock], c2: [wait 50ms, lock for 3s, unlock]}`
	)
	for _, test := range []struct{ lock, program, fault, more, want string }{
		{"redis/setnx-px", together, failover, "replicas: 1", "overlap/pattern/replica-behind"},
		{"redis/getset", alone, failover, "replicas: 1", "errors/lost/failover"},
		{
			"redis/getset", alone, "restart redis empty in section #1 of c1", "",
			"errors/lost/server",
		},
		{"redis/getset", twice, "lose release #1 of c1", "", "stuck/leaked/failed-release"},
		{
			"redis/getset-classic", alone, "delay request #1 of acquire #1 of c1 by 900ms", "",
			"overlap/expired/late-start",
		},
		{"zk/polling", alone, "lose reply to release #1 of c1", "", "errors/pattern/stuck-handle"},
		// The node of this handle is not gone, and the next client cannot connect at all.
		{"zk/polling", alone, "lose release #1 of c1", "", "errors/handle/failed-release"},
		{"zk/herd", alone, "restart zookeeper empty in section #1 of c1", "", "errors/needless/acquire"},
		{"redis/getset-classic", race, "clock c2 offset +2 leases", "black-box: true", "overlap/expired/clock"},
	} {
		o := runBuiltIn(t, test.lock, test.program, test.fault, test.more)
		choice, _ := o.Defect(nil)
		if choice.Defect.Name != test.want {
			t.Errorf("%s, %s: the defect is %q, want %s", test.lock, test.fault, choice.Defect.Name, test.want)
		}
		if _, raced := o.Find(Wanted{Mechanism: "R3"}); raced {
			t.Errorf("%s, %s: there was no race of GETSETs", test.lock, test.fault)
		}
	}
}

func TestCausesOfPublishedLocks(t *testing.T) {
	const crashed = `{c1: [lock, work 2s, unlock], c2: [wait 1.2s, lock, work 500ms, unlock], ` +
		`c3: [wait 1.2s, lock, work 500ms, unlock]}`
	const getSet = "overlap/overwritten/getset"
	for _, test := range []struct{ name, lock, program, faults, want string }{
		{"race", "redis/getset", crashed, "crash c1 at 100ms", getSet},
		{
			"both GETSETs win", "redis/getset", strings.ReplaceAll(crashed, "1.2s", "500ms"),
			"clock timeserver step +30s on c2 after GET\ncrash c2 at 900ms\ncrash c3 at 900ms", "overlap/expired/clock",
		},
		{
			"late GETSET", "redis/getset", `{c1: [lock, work 2s, unlock], c2: [wait 1.2s, lock, work 500ms, unlock], ` +
				`c3: [wait 2.5s, lock, unlock]}`,
			"crash c1 at 100ms\ndelay reply of c2>redis by 1200ms on c2 before GET", "overlap/expired/old-timestamp",
		},
		{
			"long work", "redis/getset", `{c1: [lock, work 2s, unlock], c2: [wait 1.2s, lock, unlock], c3: [wait 1ms]}`, "",
			"overlap/expired/deadline",
		},
		{
			"data loss", "zk/fair-repaired", `{c1: [lock, work 2s, unlock], c2: [wait 50ms, lock, unlock], c3: [wait 1ms]}`,
			"restart zookeeper empty at 200ms", "stuck/lost/server",
		},
	} {
		s, err := scenarios.Parse("test.yaml", fmt.Appendf(nil, "name: test\nserver: %s\nlock: {lease: 1s}\nclients: 3\n"+
			"program: %s\nfaults: %q\nheal: 3s\nuntil: 30s\ngrace: 9s\nblack-box: true\nas-deployed: true\nnetwork: 1ms",
			backendOf(t, test.lock), test.program, test.faults))
		if err != nil {
			t.Fatal(err)
		}
		choice, _ := mustRun(t, Setup{Scenario: s, Implementation: test.lock, Seed: 1, Trace: sim.Full}).Defect(nil)
		if choice.Defect.Name != test.want {
			t.Errorf("%s: the defect is %+v, want %s", test.name, choice.Defect, test.want)
		}
	}
}

// The fair lock swallows the error of any request, and that is one bug.
func TestAcquireWithoutWriteBlamesOneLine(t *testing.T) {
	const program = `{c1: [lock, work 2s, unlock], c2: [wait 50ms, lock, work 2s, unlock]}`
	sites := map[string]bool{}
	for _, fault := range []string{"lose request #1 of acquire of c1", "lose request #3 of acquire of c1"} {
		o := runBuiltIn(t, "zk/fair", program, fault, "black-box: true\nas-deployed: true")
		choice, _ := o.Defect(nil)
		if sites[choice.Defect.Site()] = true; choice.Defect.Name != "overlap/unchecked/no-write" {
			t.Errorf("%s: the defect is %q", fault, choice.Defect.Name)
		}
	}
	if len(sites) != 1 || sites[""] {
		t.Errorf("the blamed lines are %v, want one", sites)
	}
}

func backendOf(t *testing.T, lock string) string {
	t.Helper()
	entry, err := Lookup(lock)
	if err != nil {
		t.Fatal(err)
	}
	return entry.Backend
}
