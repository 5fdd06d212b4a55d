package anomaly

import (
	"cmp"
	"math/rand/v2"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/anishathalye/porcupine"

	"github.com/picklock-dev/picklock/checker/history"
)

// drawnHolds has up to eight holds, with waits, holds and gaps both shorter and longer than the lease.
func drawnHolds(seed uint64) *script {
	type action struct {
		at      time.Duration
		process int
		do      func(at time.Duration, process int) *script
	}
	r, s := rand.New(rand.NewPCG(seed, 0)), leased()
	upToOneOf := func(limits ...int) time.Duration { return time.Duration(r.IntN(limits[r.IntN(len(limits))])) }
	var actions []action
	granted := time.Duration(0)
	for p := range 2 + r.IntN(7) {
		granted += upToOneOf(40, 120, 300)
		ended, end := granted+upToOneOf(10, 40, 250), s.unlock
		if r.IntN(8) == 0 {
			end = s.crash
		}
		asked := max(granted-upToOneOf(1, 60, 600), 0)
		actions = append(actions, action{asked, p, s.ask}, action{granted, p, s.granted}, action{ended, p, end})
	}
	slices.SortStableFunc(actions, func(a, b action) int { return cmp.Compare(a.at, b.at) })
	for _, a := range actions {
		a.do(a.at, a.process)
	}
	return s
}

func TestSearchesAgreeWithPorcupineOnAllOperations(t *testing.T) {
	shortestIllegal := func(model porcupine.Model, holds []*hold) int {
		for n := range len(holds) + 1 {
			if !porcupine.CheckOperations(model, operationsOf(holds[:n], always)) {
				return n
			}
		}
		return 0
	}
	violations, linearizableOverlaps := 0, 0
	for seed := range uint64(2000) {
		report := Check(&drawnHolds(seed).History)
		holds := report.calls.holds
		if got, want := len(untilFirstOverlap(holds, 1)), shortestIllegal(lockModel(1), holds); got != want {
			t.Fatalf("seed %d: the first overlap is hold %d, want %d", seed, got, want)
		}
		illegal, checked := report.searchGrants(holds)
		if want := shortestIllegal(report.expiringLock(0), holds); !checked || len(illegal) != want {
			t.Fatalf("seed %d: the first illegal grant is %d, want %d", seed, len(illegal), want)
		}
		if illegal != nil {
			violations++
		} else if report.has(Overlap) {
			linearizableOverlaps++
		}
	}
	if violations < 100 || linearizableOverlaps < 100 {
		t.Errorf("only %d violations and %d linearizable overlaps were drawn", violations, linearizableOverlaps)
	}
}

// queued has 1,000 clients ask at once, and serves all but the first two, the last to ask first. It returns the time.
func queued(from time.Duration) (*script, time.Duration) {
	const waiters = 1000
	s, now := leased(), from
	for p := range waiters {
		s.ask(1, p)
	}
	for p := waiters - 1; p >= 2; p-- {
		s.granted(now, p).unlock(now+1, p)
		now += 2
	}
	return s, now
}

func TestThousandWaiters(t *testing.T) {
	const afterIdleLeases = 300
	for name, test := range map[string]struct {
		firstGrant, rivalAfter time.Duration
		barges, linearizable   bool
	}{
		"two waiters at once":           {firstGrant: 2, rivalAfter: 1},
		"one overstays":                 {firstGrant: 2, rivalAfter: 100, linearizable: true},
		"one can have a late reply":     {firstGrant: afterIdleLeases, rivalAfter: 1, linearizable: true},
		"two that did not wait as long": {firstGrant: afterIdleLeases, rivalAfter: 1, barges: true},
	} {
		s, now := queued(test.firstGrant)
		if test.barges {
			s.lock(now, 1000).lock(now+test.rivalAfter, 1001)
		} else {
			s.granted(now, 0).granted(now+test.rivalAfter, 1)
		}
		report := Check(&s.History)
		overlap, verdict := report.Find(Overlap), report.Linearizability()
		if overlap == nil || !verdict.Checked || (verdict.Violation == nil) != test.linearizable {
			t.Fatalf("%s: %+v", name, verdict)
		}
		if _, found := report.ExpiryIn(*overlap); !found {
			t.Errorf("%s: no expiry decides", name)
		}
		if err := visualize(&report, new(strings.Builder)); err != nil {
			t.Errorf("%s: %v", name, err)
		}
	}
}

func TestThousandReaders(t *testing.T) {
	const readers = 1000
	s := leased()
	for p := range readers {
		s.add(1, p, history.Invoke, history.Acquire, history.Event{Read: true})
	}
	for p := range readers {
		s.granted(2, p)
	}
	report := Check(&s.lock(3, readers).History)
	if overlap := report.Find(Overlap); overlap == nil || len(overlap.Events) != readers+1 {
		t.Fatal("the writer does not overlap all readers")
	}
	if err := visualize(&report, new(strings.Builder)); err != nil {
		t.Error(err)
	}
}
