package picklock

import (
	"context"
	"crypto/rand"
	"fmt"
	"slices"
	"sync/atomic"
	"testing"
	"time"

	"github.com/redis/go-redis/v9"

	"github.com/picklock-dev/picklock/checker"
	"github.com/picklock-dev/picklock/impl"
	"github.com/picklock-dev/picklock/internal/chance"
	"github.com/picklock-dev/picklock/scenarios"
	"github.com/picklock-dev/picklock/scenarios/runner"
	"github.com/picklock-dev/picklock/sim"
)

const expireIfOwned = `return redis.call('GET',KEYS[1])==ARGV[1] and redis.call('PEXPIRE',KEYS[1],ARGV[2]) or 0`

// watchdog describes a renewing lock that states no deadline.
type watchdog struct {
	signals   bool // it has Lost
	tied      bool // renewals end with the context of Lock
	wallClock bool // bug: it measures its lease on the wall clock
	givesUp   bool // bug: it stops renewing at the first error
	deaf      bool // bug: it takes a refused renewal for a success
}

func (w watchdog) lock() Lock {
	return Lock{Renews: true, New: func(m *Machine) (Mutex, error) {
		db, stop := m.Redis(), func() {}
		var token string
		var lost chan struct{}
		mutex := Mutex{
			Lock: func(ctx context.Context) error {
				token = rand.Text()
				asked, err := pollSetNX(ctx, m, db, token)
				if err != nil {
					return err
				}
				if !w.tied {
					ctx = m.env.Context
				}
				ctx, cancel := context.WithCancel(ctx)
				lost, stop = make(chan struct{}), cancel
				w.keep(ctx, m, db, token, asked, lost)
				return nil
			},
			Unlock: func(ctx context.Context) error {
				stop()
				return db.Eval(ctx, expireIfOwned, []string{m.Key()}, token, 0).Err()
			},
		}
		if w.signals {
			mutex.Lost = func() <-chan struct{} { return lost }
		}
		return mutex, nil
	}}
}

func pollSetNX(ctx context.Context, m *Machine, db *redis.Client, token string) (asked time.Time, err error) {
	for ; ; m.Clock().Sleep(m.Lease() / 20) {
		asked = m.Clock().Now()
		if won, err := db.SetNX(ctx, m.Key(), token, m.Lease()).Result(); won || err != nil {
			return asked, err
		}
	}
}

func (w watchdog) keep(
	ctx context.Context, m *Machine, db *redis.Client, token string, won time.Time, lost chan struct{},
) {
	clock := m.Clock()
	var renewed atomic.Pointer[time.Time]
	renewed.Store(&won)
	go func() {
		for impl.Sleep(ctx, clock, m.Lease()/3) == nil {
			asked := clock.Now()
			held, err := db.Eval(ctx, expireIfOwned, []string{m.Key()}, token, m.Lease().Milliseconds()).Bool()
			if err != nil && w.givesUp {
				return
			} else if err == nil && (held || w.deaf) {
				renewed.Store(&asked)
			}
		}
	}()
	go func() {
		for impl.Sleep(ctx, clock, m.Lease()/19) == nil {
			since := *renewed.Load()
			if w.wallClock {
				since = since.Round(0)
			}
			if clock.Since(since) > m.Lease()*9/10 {
				close(lost)
				return
			}
		}
	}()
}

// runHere runs one seed of a scenario with two clients and a lease of 1s in this process.
func runHere(t *testing.T, lock Lock, first, faults string) *runner.Outcome {
	t.Helper()
	scenario, err := scenarios.Parse("test.yaml", fmt.Appendf(nil, `{name: test, lock: {lease: 1s}, clients: 2,
  program: {c1: [%s], c2: [wait 100ms, lock, write, work 5s, unlock]}, faults: %q, heal: 6s, until: 7s, grace: 9s}`,
		first, faults))
	if err != nil {
		t.Fatal(err)
	}
	chance.Prepare(t)
	lock.Lease = time.Second
	runner.Register(*lock.entry(t.Name()))
	outcome, err := runner.Finish(t, runner.Setup{Scenario: scenario, Implementation: t.Name(), Seed: 1, Trace: sim.Full})
	if err != nil {
		t.Fatal(err)
	}
	if slices.Contains(outcome.Strikes, 0) {
		t.Fatalf("a fault was not injected: %v", outcome.Strikes)
	}
	return outcome
}

func TestDelayThatOutlastsTheHealIsNoLostWakeUp(t *testing.T) {
	patient := Lock{New: func(m *Machine) (Mutex, error) {
		db := m.Redis(func(o *redis.Options) { o.ReadTimeout = time.Minute })
		l := &basic{Machine: m, db: db, lease: m.Lease(), poll: 50 * time.Millisecond}
		return Mutex{Lock: l.wait(l.try), Unlock: func(ctx context.Context) error { return l.expire(ctx, l.token, 0) }}, nil
	}}
	o := runHere(t, patient, "wait 5s, lock, unlock", "delay c1>redis by 11s at 4s")
	if found, violated := o.Find(runner.Wanted{}); violated {
		t.Errorf("violated: %+v", found)
	}
}

func TestHoldModel(t *testing.T) {
	const (
		partition = "cut c1-redis for 3s silent at 500ms"
		stepBack  = partition + "\nclock c1 step -2s at 600ms"
		lostReply = "lose reply to renewal #1 of c1"
		removal   = "clock redis step +2s at 500ms"
	)
	for _, test := range []struct {
		name     string
		lock     watchdog
		faults   string
		exempted int
		violated checker.Property
	}{
		{"timers frozen before the grant", watchdog{signals: true}, "starve timers of c1 for 2s before acquire #1", 1, ""},
		{"paused", watchdog{signals: true}, "pause c1 for 2s at 500ms", 1, ""},
		{"tied to the context of Lock", watchdog{tied: true}, "", 0, ""},
		{"monotonic clock", watchdog{signals: true}, stepBack, 0, ""},
		{"wall clock", watchdog{signals: true, wallClock: true}, stepBack, 0, checker.MutualExclusion},
		{"notices an early end", watchdog{signals: true}, removal, 1, ""},
		{"ignores an early end", watchdog{signals: true, deaf: true}, removal, 0, checker.MutualExclusion},
		{"silent in a partition", watchdog{}, partition, 1, ""},
		{"silent and paused", watchdog{}, "pause c1 for 1s at 500ms", 1, ""},
		{"silent and retrying", watchdog{}, lostReply, 0, ""},
		{"silent and giving up", watchdog{givesUp: true}, lostReply, 0, checker.Renewal},
	} {
		t.Run(test.name, func(t *testing.T) {
			outcome := runHere(t, test.lock.lock(), "lock for 200ms, write, work 4s, write, unlock", test.faults)
			for _, v := range outcome.Verdicts {
				if (test.violated == "" || v.Property == test.violated) && (v.Result == checker.Violated) != (test.violated != "") {
					t.Error(v)
				}
				if v.Property == checker.MutualExclusion && v.Exempted != test.exempted {
					t.Errorf("%d overlaps exempted, want %d", v.Exempted, test.exempted)
				}
				decides := v.Property == checker.MutualExclusion || v.Property == checker.Linearizability
				if decides && v.By[0] != checker.ByPorcupine {
					t.Errorf("%s was decided by %v", v.Property, v.By)
				}
			}
		})
	}
}

// TestCallback needs the release to be recognized although the goroutine of the acquire sends it.
func TestCallback(t *testing.T) {
	outcome := runHere(t, Lock{New: func(m *Machine) (Mutex, error) {
		db := m.Redis()
		return Callback(m, func(ctx context.Context, section func(context.Context)) error {
			token := rand.Text()
			if _, err := pollSetNX(ctx, m, db, token); err != nil {
				return err
			}
			section(ctx)
			return db.Eval(ctx, expireIfOwned, []string{m.Key()}, token, 0).Err()
		}), nil
	}}, "lock for 100ms, work 200ms, unlock, lock, write, unlock with retry", "lose reply to release #2 of c1")
	if checker.Overall(outcome.Verdicts) != checker.Holds || len(outcome.Leaks) > 0 {
		t.Error(outcome.Verdicts, outcome.Leaks)
	}
}
