package picklock

import (
	"cmp"
	"context"
	"crypto/rand"
	"errors"
	"slices"
	"sync/atomic"
	"testing"
	"time"

	"github.com/redis/go-redis/v9"

	"github.com/picklock-dev/picklock/checker"
	"github.com/picklock-dev/picklock/internal/chance"
	"github.com/picklock-dev/picklock/internal/long"
	"github.com/picklock-dev/picklock/scenarios"
	"github.com/picklock-dev/picklock/scenarios/runner"
	"github.com/picklock-dev/picklock/sim"
)

// basic is a correct SET NX PX lock, which the tests of this file alter.
type basic struct {
	*Machine
	db          *redis.Client
	token       string
	lease, poll time.Duration
	sent        time.Time // of the latest attempt
}

func (l *basic) try(ctx context.Context) (bool, error) {
	l.token, l.sent = rand.Text(), time.Now()
	return l.db.SetNX(ctx, l.Key(), l.token, l.lease).Result()
}

func (l *basic) until() time.Time { return l.sent.Add(l.lease * 95 / 100) }

func (l *basic) wait(try func(context.Context) (bool, error)) func(context.Context) error {
	return func(ctx context.Context) error {
		for ; ctx.Err() == nil; time.Sleep(l.poll) {
			if won, err := try(ctx); won || err != nil {
				return err
			}
		}
		return ctx.Err()
	}
}

func (l *basic) expire(ctx context.Context, token string, after time.Duration) error {
	return l.db.Eval(ctx, expireIfOwned, []string{l.Key()}, token, after.Milliseconds()).Err()
}

// alteration changes the lock if on is set, and otherwise makes its twin.
type alteration func(l *basic, m *Mutex, on bool)

// playerOf returns a function that runs one seed of the suite, and returns what that violates and warns of.
func playerOf(t *testing.T, lock Lock, alter alteration, on bool) func(string, uint64) (violated, warned []string) {
	t.Helper()
	chance.Prepare(t)
	lock.Lease = cmp.Or(lock.Lease, time.Second)
	lock.New = func(m *Machine) (Mutex, error) {
		l := &basic{Machine: m, lease: m.Lease(), poll: 50 * time.Millisecond}
		if !lock.ZooKeeper {
			l.db = m.Redis()
		}
		mutex := Mutex{Lock: l.wait(l.try), Unlock: func(ctx context.Context) error { return l.expire(ctx, l.token, 0) }}
		alter(l, &mutex, on)
		return mutex, nil
	}
	entry, err := lock.Entry("altered")
	if err != nil {
		t.Fatal(err)
	}
	suite, locks := scenarios.Suite(entry, 1, lock.Lease), (*runner.Locks)(nil).With(entry)
	return func(scenario string, seed uint64) (violated, warned []string) {
		s := suite[slices.IndexFunc(suite, func(s *scenarios.Scenario) bool { return s.Name == scenario })]
		setup := runner.Setup{Scenario: s, Implementation: entry.Name, Locks: locks, Seed: seed, Trace: sim.HashOnly}
		o, err := runner.Finish(t, setup)
		if err != nil {
			t.Fatal(err)
		}
		for _, v := range checker.Check(o.Timeline.History, checker.RecordedOptions(o.Timeline.History)) {
			if v.Result == checker.Violated {
				violated = append(violated, string(v.Property))
			}
		}
		for name := range o.Warnings {
			warned = append(warned, string(name))
		}
		if o.Warned != "" {
			warned = append(warned, string(s.Warning))
		}
		return violated, warned
	}
}

// playAltered runs the first seeds of a scenario, and returns what they violate and warn of.
func playAltered(t *testing.T, lock Lock, alter alteration, on bool, scenario string, seeds uint64) (found []string) {
	t.Helper()
	play := playerOf(t, lock, alter, on)
	for seed := uint64(1); seed <= seeds; seed++ {
		violated, warned := play(scenario, seed)
		found = slices.Concat(found, violated, warned)
	}
	slices.Sort(found)
	return slices.Compact(found)
}

type defect struct {
	name, scenario string
	seeds          uint64
	lock           Lock
	want           string
	alter          alteration
}

var defects = []defect{
	{"script loaded once", "server-away", 4, Lock{}, "recovery", func(l *basic, m *Mutex, on bool) {
		if sha := l.db.ScriptLoad(context.Background(), expireIfOwned).Val(); on {
			m.Unlock = func(ctx context.Context) error { return l.db.EvalSha(ctx, sha, []string{l.Key()}, l.token, 0).Err() }
		}
	}},
	{"try refuses for ever", "contention", 1, Lock{}, "truthful-refusal", func(l *basic, m *Mutex, on bool) {
		refused := false
		m.TryLock = func(ctx context.Context) (won bool, err error) {
			if !refused {
				won, err = l.try(ctx)
			}
			refused = on && !won
			return won, err
		}
	}},
	{"release frees nothing", "contention", 1, Lock{}, "orphan", func(l *basic, m *Mutex, on bool) {
		if on {
			m.Unlock = func(ctx context.Context) error { return l.expire(ctx, "another token", 0) }
		}
	}},
	{"refused try overwrites", "contention", 1, Lock{}, "clobber", func(l *basic, m *Mutex, on bool) {
		m.TryLock = func(ctx context.Context) (bool, error) {
			won, err := l.try(ctx)
			if on && !won {
				l.db.SetArgs(ctx, l.Key(), l.token, redis.SetArgs{Mode: "XX", KeepTTL: true})
			}
			return won, err
		}
	}},
	{"refused try stays in line", "contention", 1, Lock{}, "phantom-effect", func(l *basic, m *Mutex, on bool) {
		const handOver = `if redis.call('GET',KEYS[1])~=ARGV[1] then return 0 end
			if redis.call('EXISTS',KEYS[2])==1 then return redis.call('RENAME',KEYS[2],KEYS[1]) end
			return redis.call('DEL',KEYS[1])`
		m.Unlock = func(ctx context.Context) error {
			return l.db.Eval(ctx, handOver, []string{l.Key(), "next"}, l.token).Err()
		}
		m.TryLock = func(ctx context.Context) (bool, error) {
			won, err := l.try(ctx)
			if on && !won {
				l.db.Set(ctx, "next", l.token, l.lease)
			}
			return won, err
		}
	}},
	{"extend extends nothing", "contention", 1, Lock{Extends: true}, "renewal", func(l *basic, m *Mutex, on bool) {
		m.Extend = func(ctx context.Context) error {
			if on {
				return l.db.Get(ctx, l.Key()).Err()
			}
			return l.expire(ctx, l.token, l.lease)
		}
	}},
	{"watchdog dies", "error-replies", 6, Lock{Renews: true}, "renewal", func(l *basic, m *Mutex, on bool) {
		tokens := make(chan string, 1)
		tokens <- ""
		swap := func(next func(string) string) string { t := next(<-tokens); tokens <- t; return t }
		lock, unlock := m.Lock, m.Unlock
		m.Lock = func(ctx context.Context) error {
			defer swap(func(string) string { return l.token })
			return lock(ctx)
		}
		m.Unlock = func(ctx context.Context) error { swap(func(string) string { return "" }); return unlock(ctx) }
		go func() {
			for ctx := l.env.Context; ctx.Err() == nil; time.Sleep(l.lease / 4) {
				if token := swap(func(t string) string { return t }); token != "" && l.expire(ctx, token, l.lease) != nil && on {
					return
				}
			}
		}()
	}},
	{"constant token", "contention", 1, Lock{}, "token-order", func(l *basic, m *Mutex, on bool) {
		if on {
			m.Token = func() int64 { return 0 }
		}
	}},
	{"lost at once", "contention", 1, Lock{}, "errors", func(_ *basic, m *Mutex, on bool) {
		lost := make(chan struct{})
		if m.Lost = func() <-chan struct{} { return lost }; on {
			close(lost)
		}
	}},
	{"lease too long", "contention", 1, Lock{}, "long-lease", func(l *basic, _ *Mutex, on bool) {
		if on {
			l.lease *= 4
		}
	}},
	{"constant lease", "handoff", 1, Lock{}, "fixed-lease", func(l *basic, _ *Mutex, on bool) {
		if on {
			l.lease = time.Second
		}
	}},
	{"slow polling", "handoff", 1, Lock{}, "slow-polling", func(l *basic, _ *Mutex, on bool) {
		if on {
			l.poll = l.lease / 4
		}
	}},
	{"a key for each acquire", "contention", 1, Lock{}, "leaked-keys", func(l *basic, m *Mutex, on bool) {
		lock, ttl := m.Lock, map[bool]time.Duration{false: time.Hour}[on]
		m.Lock = func(ctx context.Context) error { l.db.Set(ctx, "waiter:"+rand.Text(), 1, ttl); return lock(ctx) }
	}},
	{"a goroutine for each acquire", "contention", 1, Lock{}, "leaked-goroutines", func(l *basic, m *Mutex, on bool) {
		lock, life := m.Lock, map[bool]time.Duration{false: time.Minute, true: 1000 * time.Hour}[on]
		m.Lock = func(ctx context.Context) error {
			go func() {
				select {
				case <-time.After(life):
				case <-l.env.Context.Done():
				}
			}()
			return lock(ctx)
		}
	}},
	{"release forgets its token", "handoff", 1, Lock{}, "unretryable-release", func(l *basic, m *Mutex, on bool) {
		m.Unlock = func(ctx context.Context) error {
			token := l.token
			if token == "" {
				return errors.New("not held")
			} else if on {
				l.token = ""
			}
			return l.expire(ctx, token, 0)
		}
	}},
}

func TestDefectsAreFoundAndTheirTwinsPass(t *testing.T) {
	for i, d := range slices.Concat(defects, silenced, plausible) {
		t.Run(d.name, func(t *testing.T) {
			if i%4 != 0 {
				long.Only(t)
			}
			if found := playAltered(t, d.lock, d.alter, true, d.scenario, d.seeds); !slices.Contains(found, d.want) {
				t.Errorf("found %v, want %s", found, d.want)
			}
			found := playAltered(t, d.lock, d.alter, false, d.scenario, d.seeds)
			if d.lock.Renews { // the twin has no loss signal
				found = slices.DeleteFunc(found, func(name string) bool { return name == string(scenarios.UnknownDeadline) })
			}
			if len(found) > 0 {
				t.Errorf("the twin has %v", found)
			}
		})
	}
}

func TestASleepingWaiterIsNoLongLease(t *testing.T) {
	sleeps := func(l *basic, m *Mutex, _ bool) {
		extending(addedLease)(l, m, false)
		l.poll = 10 * l.lease
	}
	if found := playAltered(t, Lock{Extends: true}, sleeps, true, "uncontended", 1); len(found) > 0 {
		t.Errorf("found %v", found)
	}
}

// A fault that the first run of a seed meets must not be lost because the second does not.
func TestFailedRecoveryStandsIfItDoesNotRecur(t *testing.T) {
	var failures atomic.Int32
	tries := func(l *basic, m *Mutex, _ bool) {
		m.TryLock = func(ctx context.Context) (bool, error) {
			if failures.Add(-1) >= 0 {
				return false, nil
			}
			return l.try(ctx)
		}
	}
	play := playerOf(t, Lock{}, tries, true)
	if violated, _ := play("contention", 2); len(violated) > 0 {
		t.Fatal(violated)
	}
	failures.Store(7) // enough for all attempts of one probe, but not twice
	if violated, _ := play("contention", 2); !slices.Equal(violated, []string{"truthful-refusal"}) {
		t.Errorf("violated %v", violated)
	}
}

func TestRequestsAfterWinningDoNotDateTheHold(t *testing.T) {
	for _, args := range [][]any{{"INCR", "statistics"}, {"SET", "alive", 1, "PX", 1000}, {"TIME"}} {
		alter := func(l *basic, m *Mutex, _ bool) {
			lock := m.Lock
			m.Lock = func(ctx context.Context) (err error) {
				if err = lock(ctx); err == nil {
					l.db.Do(ctx, args...)
				}
				return err
			}
		}
		for _, scenario := range []string{"cut-holding", "late-acquire"} {
			if found := playAltered(t, Lock{}, alter, true, scenario, 4); len(found) > 0 {
				t.Errorf("%v in %s: %v", args, scenario, found)
			}
		}
	}
}

func TestStatedRecoveryCoversACircuitBreaker(t *testing.T) {
	const open = 10 * time.Second
	breaker := func(l *basic, m *Mutex, _ bool) {
		var opened time.Time
		m.Lock = l.wait(func(ctx context.Context) (bool, error) {
			if time.Since(opened) < open {
				return false, errors.New("the breaker is open")
			}
			won, err := l.try(ctx)
			if err != nil {
				opened = time.Now()
			}
			return won, err
		})
	}
	if found := playAltered(t, Lock{}, breaker, true, "server-away", 4); !slices.Contains(found, "recovery") {
		t.Errorf("without Recovery: %v", found)
	}
	if found := playAltered(t, Lock{Recovery: open}, breaker, true, "server-away", 4); len(found) > 0 {
		t.Errorf("with Recovery: %v", found)
	}
}

// BenchmarkRecoveryCheck reports the cost of the suite as a ratio to that of its workloads alone.
func BenchmarkRecoveryCheck(b *testing.B) {
	plain := Lock{New: func(m *Machine) (Mutex, error) {
		l := &basic{Machine: m, db: m.Redis(), lease: m.Lease(), poll: 50 * time.Millisecond}
		return Mutex{
			Lock: l.wait(l.try), TryLock: l.try, Unlock: func(ctx context.Context) error { return l.expire(ctx, l.token, 0) },
		}, nil
	}}
	for name, lock := range map[string]Lock{"plain": plain, "renewing": watchdog{signals: true}.lock()} {
		b.Run(name, func(b *testing.B) {
			lock.Lease = time.Second
			entry, err := lock.Entry(name)
			if err != nil {
				b.Fatal(err)
			}
			setup := runner.Setup{Implementation: name, Locks: (*runner.Locks)(nil).With(entry)}
			took := map[bool]time.Duration{}
			for b.Loop() {
				for _, setup.Scenario = range scenarios.Suite(entry, 1, lock.Lease) {
					for setup.Seed = 1; setup.Seed <= uint64(setup.Scenario.Seeds+3)/4; setup.Seed++ {
						for _, setup.WorkloadOnly = range []bool{false, true} {
							began := time.Now()
							if _, err := runner.Finish(new(testing.T), setup); err != nil {
								b.Fatal(err)
							}
							took[setup.WorkloadOnly] += time.Since(began)
						}
					}
				}
			}
			b.ReportMetric(float64(took[false])/float64(took[true]), "x-workload")
		})
	}
}
