package compare

import (
	"slices"
	"strings"
	"testing"

	"github.com/picklock-dev/picklock/internal/dev/long"
	"github.com/picklock-dev/picklock/scenarios/runner"
	"github.com/picklock-dev/picklock/scenarios/table/cases"
	"github.com/picklock-dev/picklock/scenarios/table/moment"
)

// TestEachFaultDoesHarm names, for each column, a lock that it breaks and one that survives it.
func TestEachFaultDoesHarm(t *testing.T) {
	long.ForChange(t)
	witnesses := map[string]struct {
		broken   string
		by       result
		survivor string
	}{
		"none":          {"zk/fair", resultStuck, "zk/fair-repaired"},
		"long-work":     {"redis/getset-classic", resultOverlap, "redis/setnx-px"},
		"timeout":       {"zk/fair", resultOverlap, "zk/fair-repaired"},
		"reentry":       {"zk/fair", resultOverlap, "zk/fair-repaired"},
		"crash":         {"redis/getset", resultOverlap, "redis/setnx-px"},
		"pause":         {"redis/redlock", resultStale, "redis/setnx-px"},
		"slow-request":  {"redis/setnx-px!no-validity-check", resultOverlap, "redis/setnx-px"},
		"lost-request":  {"zk/go-zookeeper", resultStuck, "zk/locker"},
		"lost-reply":    {"redis/getset-classic", resultOverlap, "redis/setnx-px"},
		"partition":     {"zk/go-zookeeper", resultOverlap, "zk/locker"},
		"client-skew":   {"redis/getset-classic", resultOverlap, "redis/locker"},
		"server-clock":  {"redis/locker", resultOverlap, "zk/locker"},
		"expiry-race":   {"redis/getset", resultOverlap, "redis/getset-repaired"},
		"server-outage": {"redis/locker:replicas=2", resultStuck, "redis/locker:replicas=1"},
		"failover":      {"redis/locker:replicas=1", resultOverlap, "zk/locker"},
		"data-loss":     {"redis/locker:replicas=1", resultOverlap, "redis/locker:grace=on:replicas=1"},
		// Only a lock that waits a lease before it enters survives this, and no built-in one on ZooKeeper does.
		"session-expiry": {"zk/fair-repaired", resultOverlap, ""},
		// No lock with a short first deadline survives catching-up. TestAgreesWithRealServers has the other forms.
		"isolated-server": {"zk/locker", resultOverlap, ""},
	}
	for _, fault := range cases.Names {
		w := witnesses[fault]
		if c := cellOf(t, w.broken, fault); c.bad[w.by] == 0 {
			t.Errorf("%s under %s: %v, want %s", w.broken, fault, namesOf(c.results()), w.by.name)
		}
		if w.survivor != "" && !cellOf(t, w.survivor, fault).survived() {
			t.Errorf("%s does not survive %s", w.survivor, fault)
		}
	}
}

// TestCells has those that a client better than a real one, or a fault at a single moment, would get wrong.
func TestCells(t *testing.T) {
	long.ForChange(t)
	for _, test := range []struct{ lock, fault, want string }{
		{"zk/go-zookeeper", "pause", "overlap stale stuck"},
		{"zk/go-zookeeper", "server-outage/frozen/worker/work", "overlap stale"}, // its ping is read too late
		{"zk/fair-repaired", "slow-request/idle-ping", "ok"},
		{"zk/fair-repaired!stall-ignored", "slow-request/idle-ping", "overlap"},
		{"zk/polling", "failover", "stuck"},
		{"zk/fair", "expiry-race", "stuck"}, // as on real servers, although it can be stuck without the crash too
		{"zk/fair", "none", "stuck"},
		{"zk/locker", "isolated-server", "overlap"}, // on real servers too, and tokens stop its writes
		{"zk/fair-repaired", "isolated-server", "overlap"},
		{"zk/locker", "data-loss", "overlap refused"},
		{"zk/fair-repaired", "data-loss", "overlap stuck refused"},
		{"redis/setnx-px", "data-loss", "overlap stale refused"},
		{"redis/setnx-px:tokens=clock", "data-loss", "overlap"},
		{"redis/locker:replicas=2", "none", "ok"},
		{"redis/locker:replicas=1", "data-loss", "overlap"}, // the replica returns after a loss of power
		{"redis/setnx-px", "long-work", "gives-up"},
		{"redis/setnx-px", "pause", "fenced"},
		{"redis/locker:grace=on:replicas=1", "pause", "fenced"}, // its rival waits for two leases
		{"redis/locker", "long-work", "ok"},
		{"redis/getset-classic", "lost-request", "overlap stale"},
		{"redis/getset-classic", "crash", "ok"}, // long work breaks it with or without a crash
	} {
		var keys []string
		for _, r := range cellOf(t, test.lock, test.fault).results() {
			keys = append(keys, r.key)
		}
		if got := strings.Join(keys, " "); got != test.want {
			t.Errorf("%s under %s: %s, want %s", test.lock, test.fault, got, test.want)
		}
	}
}

func TestSecondVerdict(t *testing.T) {
	long.ForChange(t)
	for _, test := range []struct {
		lock, fault string
		want        result
	}{
		{"redis/getset", "expiry-race", resultNotLinearizable},
		{"redis/locker", "server-clock", resultOverlap}, // its lease has ended by the server's clock
		{"redis/locker", "failover", resultNotLinearizable},
		{"zk/fair", "crash", resultNotLinearizable},           // after more than a lease, but the holder's session is alive
		{"zk/fair-repaired", "session-expiry", resultOverlap}, // within a lease
		{"zk/fair-repaired", "data-loss", resultNotLinearizable},
		{"zk/go-zookeeper", "pause", resultOverlap},
		{"redis/getset-classic", "long-work", resultOverlap},
	} {
		c := cellOf(t, test.lock, test.fault)
		if got := c.shownResults()[0]; got != test.want {
			t.Errorf("%s under %s: %s, want %s", test.lock, test.fault, got.name, test.want.name)
		} else if c.witnesses[resultOverlap][0].NotLinearizable != (got == resultNotLinearizable) {
			t.Errorf("%s under %s: the counterexample has another verdict than the cell", test.lock, test.fault)
		}
	}
}

// Each request that a survey has shown must meet its fault.
func TestEveryMomentIsReached(t *testing.T) {
	long.ForChange(t)
	for _, lock := range []string{"redis/redlock", "redis/getset", "zk/locker"} {
		all := cellOf(t, lock, "lost-request").cases()
		if len(all) < 20 {
			t.Errorf("%s has only %d cases", lock, len(all))
		}
		for _, c := range all {
			if c.runs+c.leftOut == 0 && !c.drawn {
				t.Errorf("%s: %s was not tested", lock, c.name)
			}
		}
	}
}

func TestPrintedCaseIsTheSameRun(t *testing.T) {
	long.ForChange(t)
	for _, test := range [][2]string{{"redis/redlock", "failover"}, {"redis/getset-classic", "pause"}} {
		c := cellOf(t, test[0], test[1])
		witnesses := slices.Concat(c.witnesses[resultOverlap], c.witnesses[resultStale])
		if len(witnesses) != 2*mostWitnesses {
			t.Fatalf("%v has %d witnesses", test, len(witnesses))
		}
		for _, w := range witnesses {
			requireSameAsPrinted(t, c, w.Case, w.seed)
		}
	}
}

func requireSameAsPrinted(t *testing.T, c *cell, of cases.Case, seed uint64) {
	t.Helper()
	alone := filled(t, 1, []string{c.lock.String()}, c.fault+"/"+of.Name)
	printed, err := alone.rows[0].cells[0].groups[0].Cases(nil)
	if err != nil {
		t.Fatal(err)
	}
	var hashes []uint64
	for _, each := range append(printed, of) {
		outcome, err := runner.Finish(t, alone.setup(c.lock, each.Scenario, seed))
		if err != nil {
			t.Fatal(err)
		}
		hashes = append(hashes, outcome.Hash)
	}
	if hashes[0] != hashes[1] {
		t.Errorf("%s: the file of %s/%s gives another run", c.lock, c.fault, of.Name)
	}
}

// The wait begins so late that the scenario's own end would cut it short.
func TestLateWaitIsStuck(t *testing.T) {
	file := columnFile(t, "name: late\nclients: 2\nheal: 1s\nuntil: 1s\nfaults: lose release of c1\n"+
		"program: {c1: [lock, unlock], c2: [wait 5 leases, lock, unlock]}\n")
	if c := filled(t, 1, []string{"zk/go-zookeeper"}, file).rows[0].cells[0]; c.bad[resultStuck] != 1 {
		t.Errorf("%+v", c.tally)
	}
}

func TestEachBuiltInLockHasARow(t *testing.T) {
	rows := map[string]bool{}
	for _, lock := range defaultLocks() {
		rows[lock.Name] = true
	}
	for _, entry := range runner.Catalogue().List() {
		if !rows[entry.Name] {
			t.Errorf("add %s to builtInRows", entry.Name)
		}
	}
}

// On its own connection, the Locker has none of the runner's help in repeating a run and in ending it.
func TestConnectRepeats(t *testing.T) {
	long.ForChange(t)
	for _, fault := range []string{"crash", "failover"} {
		if differ := unrepeatable(t, cellOf(t, "zk/locker", fault)); differ != nil {
			t.Errorf("%s: %v differ, or leave goroutines", fault, differ)
		}
	}
}

func unrepeatable(t *testing.T, c *cell) (names []string) {
	t.Helper()
	for _, tried := range c.cases() {
		if tried.drawn {
			continue
		}
		all, err := c.groups[tried.group].Cases([]moment.Moment{tried.moment})
		if err != nil {
			t.Fatal(err)
		}
		setup := runner.Setup{Scenario: all[len(all)-1].Scenario, Implementation: c.lock.Name, Seed: 1, Unchecked: true}
		first, errFirst := runner.Finish(t, setup)
		second, errSecond := runner.Finish(t, setup)
		if errFirst != nil || errSecond != nil || first.Hash != second.Hash || len(first.Leaks) > 0 {
			names = append(names, tried.name)
		}
	}
	return names
}

// Without bounds, its requests and cleanups pile up during an outage until the run is given up.
func TestRedlockDoesNotFloodAServer(t *testing.T) {
	long.ForChange(t)
	for _, name := range []string{"server-outage/restart/drawn-1001/work", "partition/majority/drawn-5001/acquire-5"} {
		if c := filled(t, 2, []string{"redis/redlock"}, name).rows[0].cells[0]; !c.survived() {
			t.Errorf("%s: %+v", name, c.tally)
		}
	}
}

// Redlock has many requests that time out or are refused together, and go-redis retries them.
func TestSimultaneousRetriesRepeat(t *testing.T) {
	long.ForChange(t)
	for _, name := range []string{"server-outage/frozen/first/work", "partition/reset/successor/acquire-3"} {
		table := filled(t, 1, []string{"redis/redlock"}, name)
		c := table.rows[0].cells[0]
		all, err := c.groups[0].Cases(nil)
		if err != nil {
			t.Fatal(err)
		}
		hashes := map[uint64]bool{}
		for range 5 {
			outcome, err := runner.Finish(t, table.setup(c.lock, all[0].Scenario, 1))
			if err != nil {
				t.Fatal(err)
			}
			hashes[outcome.Hash] = true
		}
		if len(hashes) != 1 {
			t.Errorf("five runs of %s have %d traces", name, len(hashes))
		}
	}
}
