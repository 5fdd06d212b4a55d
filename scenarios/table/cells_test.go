package table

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
		by       Result
		survivor string
	}{
		"none":          {"zk/fair", Stuck, "zk/fair-repaired"},
		"long-work":     {"redis/getset-classic", Overlap, "redis/setnx-px"},
		"timeout":       {"zk/fair", Overlap, "zk/fair-repaired"},
		"reentry":       {"zk/fair", Overlap, "zk/fair-repaired"},
		"crash":         {"redis/getset", Overlap, "redis/setnx-px"},
		"pause":         {"redis/redlock", Stale, "redis/setnx-px"},
		"slow-request":  {"redis/setnx-px!no-validity-check", Overlap, "redis/setnx-px"},
		"lost-request":  {"zk/go-zookeeper", Stuck, "zk/locker"},
		"lost-reply":    {"redis/getset-classic", Overlap, "redis/setnx-px"},
		"partition":     {"zk/go-zookeeper", Overlap, "zk/locker"},
		"client-skew":   {"redis/getset-classic", Overlap, "redis/locker"},
		"server-clock":  {"redis/locker", Overlap, "zk/locker"},
		"expiry-race":   {"redis/getset", Overlap, "redis/getset-repaired"},
		"server-outage": {"redis/locker:replicas=2", Stuck, "redis/locker:replicas=1"},
		"failover":      {"redis/locker", Overlap, "redis/locker:replicas=1"},
		"data-loss":     {"redis/setnx-px", Overlap, "redis/locker"},
		// Only a lock that waits a lease before it enters survives this, and no built-in one on ZooKeeper does.
		"session-expiry":  {"zk/fair-repaired", Overlap, ""},
		"isolated-server": {"zk/fair-repaired", Overlap, "zk/locker"},
	}
	for _, fault := range cases.Names {
		w := witnesses[fault]
		if c := cellOf(t, w.broken, fault); c.Bad[w.by] == 0 {
			t.Errorf("%s under %s: %v, want %s", w.broken, fault, NamesOf(c.Results()), w.by.Name)
		}
		if w.survivor != "" && !cellOf(t, w.survivor, fault).Survived() {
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
		{"zk/locker", "isolated-server", "ok"},
		{"zk/locker!stall-ignored", "isolated-server/catching-up", "overlap"},
		{"zk/fair-repaired", "isolated-server", "overlap"}, // on real servers too, and tokens stop its writes
		{"zk/locker", "data-loss", "overlap refused"},
		{"zk/fair-repaired", "data-loss", "overlap stuck refused"},
		{"redis/setnx-px:tokens=counter", "data-loss", "overlap stale refused"},
		{"redis/setnx-px", "data-loss", "overlap"},
		{"redis/locker:replicas=2", "none", "ok"},
		{"redis/locker:recovery-wait=off:replicas=1", "data-loss", "overlap"}, // the replica returns after a loss of power
		{"redis/setnx-px", "long-work", "gives-up"},
		{"redis/setnx-px", "pause", "fenced"},
		{"redis/locker:grace=on:replicas=1", "pause", "fenced"}, // its rival waits for two leases
		{"redis/locker", "long-work", "ok"},
		{"redis/getset-classic", "lost-request", "overlap stale"},
		{"redis/getset-classic", "crash", "ok"}, // long work breaks it with or without a crash
	} {
		var keys []string
		for _, r := range cellOf(t, test.lock, test.fault).Results() {
			keys = append(keys, r.Key)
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
		want        Result
	}{
		{"redis/getset", "expiry-race", NotLinearizable},
		{"redis/locker", "server-clock", Overlap}, // its lease has ended by the server's clock
		{"redis/locker", "failover", NotLinearizable},
		{"zk/fair", "crash", NotLinearizable},           // after more than a lease, but the holder's session is alive
		{"zk/fair-repaired", "session-expiry", Overlap}, // within a lease
		{"zk/fair-repaired", "data-loss", NotLinearizable},
		{"zk/go-zookeeper", "pause", Overlap},
		{"redis/getset-classic", "long-work", Overlap},
	} {
		c := cellOf(t, test.lock, test.fault)
		if got := c.ShownResults()[0]; got != test.want {
			t.Errorf("%s under %s: %s, want %s", test.lock, test.fault, got.Name, test.want.Name)
		} else if c.Witnesses[Overlap][0].NotLinearizable != (got == NotLinearizable) {
			t.Errorf("%s under %s: the counterexample has another verdict than the cell", test.lock, test.fault)
		}
	}
}

// Each request that a survey has shown must meet its fault.
func TestEveryMomentIsReached(t *testing.T) {
	long.ForChange(t)
	for _, lock := range []string{"redis/redlock", "redis/getset", "zk/locker"} {
		all := cellOf(t, lock, "lost-request").Cases()
		if len(all) < 20 {
			t.Errorf("%s has only %d cases", lock, len(all))
		}
		for _, c := range all {
			if c.Runs+c.LeftOut == 0 && !c.Drawn {
				t.Errorf("%s: %s was not tested", lock, c.Name)
			}
		}
	}
}

func TestPrintedCaseIsTheSameRun(t *testing.T) {
	long.ForChange(t)
	for _, test := range [][2]string{{"redis/redlock", "failover"}, {"redis/getset-classic", "pause"}} {
		c := cellOf(t, test[0], test[1])
		witnesses := slices.Concat(c.Witnesses[Overlap], c.Witnesses[Stale])
		if len(witnesses) != 2*mostWitnesses {
			t.Fatalf("%v has %d witnesses", test, len(witnesses))
		}
		for _, w := range witnesses {
			requireSameAsPrinted(t, c, w.Case, w.Seed)
		}
	}
}

func requireSameAsPrinted(t *testing.T, c *Cell, of cases.Case, seed uint64) {
	t.Helper()
	alone := filled(t, 1, []string{c.Lock.String()}, c.Fault+"/"+of.Name)
	printed, err := alone.Rows[0].Cells[0].Groups[0].Cases(nil)
	if err != nil {
		t.Fatal(err)
	}
	var hashes []uint64
	for _, each := range append(printed, of) {
		outcome, err := runner.Finish(t, alone.Setup(c.Lock, each.Scenario, seed))
		if err != nil {
			t.Fatal(err)
		}
		hashes = append(hashes, outcome.Hash)
	}
	if hashes[0] != hashes[1] {
		t.Errorf("%s: the file of %s/%s gives another run", c.Lock, c.Fault, of.Name)
	}
}

// The wait begins so late that the scenario's own end would cut it short.
func TestLateWaitIsStuck(t *testing.T) {
	file := columnFile(t, "name: late\nclients: 2\nheal: 1s\nuntil: 1s\nfaults: lose release of c1\n"+
		"program: {c1: [lock, unlock], c2: [wait 5 leases, lock, unlock]}\n")
	if c := filled(t, 1, []string{"zk/go-zookeeper"}, file).Rows[0].Cells[0]; c.Bad[Stuck] != 1 {
		t.Errorf("%+v", c.Tally)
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

func unrepeatable(t *testing.T, c *Cell) (names []string) {
	t.Helper()
	for _, tried := range c.Cases() {
		if tried.Drawn {
			continue
		}
		all, err := c.Groups[tried.Group].Cases([]moment.Moment{tried.Moment})
		if err != nil {
			t.Fatal(err)
		}
		setup := runner.Setup{Scenario: all[len(all)-1].Scenario, Implementation: c.Lock.Name, Seed: 1}
		first, errFirst := runner.Record(t, setup)
		second, errSecond := runner.Record(t, setup)
		if errFirst != nil || errSecond != nil || first.Hash != second.Hash || len(first.Leaks) > 0 {
			names = append(names, tried.Name)
		}
	}
	return names
}

// Without bounds, its requests and cleanups pile up during an outage until the run is given up.
func TestRedlockDoesNotFloodAServer(t *testing.T) {
	long.ForChange(t)
	for _, name := range []string{"server-outage/restart/drawn-1001/work", "partition/majority/drawn-5001/acquire-5"} {
		if c := filled(t, 2, []string{"redis/redlock"}, name).Rows[0].Cells[0]; !c.Survived() {
			t.Errorf("%s: %+v", name, c.Tally)
		}
	}
}

// Redlock has many requests that time out or are refused together, and go-redis retries them.
func TestSimultaneousRetriesRepeat(t *testing.T) {
	long.ForChange(t)
	for _, name := range []string{"server-outage/frozen/first/work", "partition/reset/successor/acquire-3"} {
		table := filled(t, 1, []string{"redis/redlock"}, name)
		c := table.Rows[0].Cells[0]
		all, err := c.Groups[0].Cases(nil)
		if err != nil {
			t.Fatal(err)
		}
		hashes := map[uint64]bool{}
		for range 5 {
			outcome, err := runner.Finish(t, table.Setup(c.Lock, all[0].Scenario, 1))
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
