package api_test

import (
	"context"
	"fmt"
	"reflect"
	"runtime"
	"slices"
	"sync"
	"testing"
	"time"

	"github.com/picklock-dev/picklock"
	"github.com/picklock-dev/picklock/checker/explain/accepted"
	"github.com/picklock-dev/picklock/internal/dev/long"
	"github.com/picklock-dev/picklock/internal/harness/decide"
	"github.com/picklock-dev/picklock/scenarios"
	"github.com/picklock-dev/picklock/scenarios/campaign"
)

const leakName = "code/leaked/goroutines"

// Each of these stays on one line, which lineOf finds.
func renewForever() { <-make(chan int) }
func watchForever() { <-make(chan int) }
func sweepForever() { watchForever() }

func lineOf(f func()) string {
	entry := reflect.ValueOf(f).Pointer()
	_, line := runtime.FuncForPC(entry).FileLine(entry)
	return fmt.Sprint("leaks_test.go:", line)
}

// starter is called for each new handle, and its result for each hold.
type starter func(*picklock.Machine) func()

func perHold(f func()) starter {
	return func(*picklock.Machine) func() { return func() { go f() } }
}

func inConstructor(*picklock.Machine) func() {
	go sweepForever()
	return func() {}
}

func lazyPool(*picklock.Machine) func() {
	return sync.OnceFunc(func() {
		for range 4 {
			go sweepForever()
		}
	})
}

func lazyPerProcess(m *picklock.Machine) func() {
	return picklock.PerProcess(m, "sweeper", func() func() { return sync.OnceFunc(func() { go sweepForever() }) })
}

func perHoldByDispatcher(*picklock.Machine) func() {
	holds := make(chan struct{})
	go func() {
		for range holds {
			go renewForever()
		}
	}()
	return func() { holds <- struct{}{} }
}

// leakRows runs seeds from 1 on. The first also makes further handles in each process.
func leakRows(t *testing.T, seeds int, known []picklock.Defect, starters ...starter) []*campaign.Row {
	t.Helper()
	setup := setupFor(t, picklock.Lock{Known: known, New: func(m *picklock.Machine) (picklock.Mutex, error) {
		inner, atHold := setNX(m, m.Redis()), []func(){}
		for _, s := range starters {
			atHold = append(atHold, s(m))
		}
		return picklock.Mutex{Unlock: inner.Unlock, Lock: func(ctx context.Context) error {
			if err := inner.Lock(ctx); err != nil {
				return err
			}
			for _, start := range atHold {
				start()
			}
			return nil
		}}, nil
	}}, "lock, unlock, lock, unlock, lock, unlock, lock, unlock")
	c := campaign.Campaign{
		Implementations: []string{setup.Implementation}, Locks: setup.Locks, NameDefects: true,
		Scenarios: []*scenarios.Scenario{setup.Scenario}, Seeds: scenarios.SeedsUpTo(seeds),
	}
	rows, err := c.Run(t.Context())
	if err != nil {
		t.Fatal(err)
	} else if rows[0].Ran != seeds || rows[0].Failures.Seeds > 0 {
		t.Fatalf("%d seeds ran, with the failures %v", rows[0].Ran, rows[0].Failures)
	}
	return rows
}

func TestLeaksAreToldApart(t *testing.T) {
	long.ForChange(t)
	type site struct{ source, signature string }
	renews := site{lineOf(renewForever), "goroutine: renewForever"}
	watches := site{lineOf(watchForever), "goroutine: watchForever"}
	sweeps := site{watches.source, "goroutine: sweepForever > watchForever"}
	for name, test := range map[string]struct {
		starters []starter
		want     []site
	}{
		"per-hold":    {[]starter{perHold(renewForever)}, []site{renews}},
		"dispatched":  {[]starter{perHoldByDispatcher}, []site{renews}},
		"constructor": {[]starter{inConstructor}, nil},
		"lazy":        {[]starter{lazyPerProcess}, nil},
		"pool":        {[]starter{lazyPool}, nil},
		"both":        {[]starter{lazyPerProcess, perHold(watchForever)}, []site{watches}},
		"two":         {[]starter{perHold(watchForever), perHold(renewForever)}, []site{renews, watches}},
		"one-line":    {[]starter{perHold(watchForever), perHold(sweepForever)}, []site{sweeps, watches}},
	} {
		t.Run(name, func(t *testing.T) {
			row := leakRows(t, 2, nil, test.starters...)[0]
			d, got := row.Defect(leakName), []site(nil)
			for _, v := range d.Variants {
				got = append(got, site{v.Source, v.Signature})
			}
			if !slices.Equal(got, test.want) || d.Seeds != row.Leaks.Seeds {
				t.Errorf("got %v in %d of %d leaking seeds, want %v", got, d.Seeds, row.Leaks.Seeds, test.want)
			}
		})
	}
}

// A crash, and the end of a run, stop the ticker for which a waiter is waiting.
func TestCallThatWasCutOffIsNoLeak(t *testing.T) {
	for name, test := range map[string]struct {
		program, fault string
		atHold         func()
		leaks          bool
	}{
		"crash":        {program: "lock, work 900ms, unlock", fault: "crash c2 at 500ms"},
		"end":          {program: "lock, work 900ms, unlock", fault: "crash c1 at 500ms"},
		"beside crash": {"lock, unlock, lock, unlock, lock, work 900ms, unlock", "crash c2 at 500ms", renewForever, true},
	} {
		t.Run(name, func(t *testing.T) {
			setup := setupFor(t, picklock.Lock{New: func(m *picklock.Machine) (picklock.Mutex, error) {
				db := m.Redis()
				return picklock.Mutex{
					Lock: func(context.Context) error {
						tick := m.Clock().NewTicker(10 * time.Millisecond)
						defer tick.Stop()
						for range tick.Chan() {
							if db.SetNX(context.Background(), m.Key(), "taken", 0).Val() {
								break
							}
						}
						if test.atHold != nil {
							go test.atHold()
						}
						return nil
					},
					Unlock: func(ctx context.Context) error { return db.Del(ctx, m.Key()).Err() },
				}, nil
			}}, test.program)
			var err error
			setup.Scenario, err = scenarios.Parse("test.yaml", fmt.Appendf(nil, `{name: test, lock: {lease: 1s}, clients: 2,
  program: {c1: [%s], c2: [wait 100ms, lock, unlock]}, faults: %q, heal: 1s, until: 2s, grace: 1s}`,
				test.program, test.fault))
			if err != nil {
				t.Fatal(err)
			}
			setup.WorkloadOnly = true
			if got := finish(t, setup).LeakSites; len(got) > 1 || (len(got) == 1) != test.leaks {
				t.Errorf("it leaks at %v", got)
			}
		})
	}
}

func TestEntriesForTwoLeaks(t *testing.T) {
	long.ForChange(t)
	const renews, watches = "goroutine: renewForever", "goroutine: watchForever"
	for name, test := range map[string]struct {
		signatures, needs string
		unlisted          []string
	}{
		"name-only":    {},
		"unattributed": {"unattributed", accepted.NeedsUnknown, []string{renews, watches}},
		"one":          {renews, accepted.NeedsUnknown, []string{watches}},
		"both":         {renews + "; " + watches, accepted.NeedsUnknown, nil},
	} {
		t.Run(name, func(t *testing.T) {
			entry := picklock.Defect{Name: leakName, Signatures: test.signatures, Needs: test.needs, Reason: "a test"}
			rows := leakRows(t, 1, []picklock.Defect{entry}, perHold(renewForever), perHold(watchForever))
			var failing []string
			for _, d := range decide.Rows(rows, decide.Options{OwnSeeds: true}).Defects {
				if d.Name == leakName && d.Fails() {
					failing = append(failing, d.Signatures)
				}
			}
			if !slices.Equal(failing, test.unlisted) {
				t.Errorf("%q fail, want %q", failing, test.unlisted)
			}
		})
	}
}
