package story_test

import (
	"context"
	"errors"
	"iter"
	"regexp"
	"strings"
	"testing"
	"time"

	"github.com/redis/go-redis/v9"

	"github.com/picklock-dev/picklock"
	"github.com/picklock-dev/picklock/checker"
	"github.com/picklock-dev/picklock/internal/dev/long"
	"github.com/picklock-dev/picklock/internal/dev/verify"
	"github.com/picklock-dev/picklock/internal/harness/artifact"
	"github.com/picklock-dev/picklock/scenarios/runner"
	"github.com/picklock-dev/picklock/sim"
)

var errBusy = errors.New("busy")

type method func(ctx context.Context, r *redis.Client) error

// commands makes a lock of two functions. Its acquire is tried again after errBusy.
func commands(lock, unlock method) func(*picklock.Machine) (picklock.Mutex, error) {
	return func(m *picklock.Machine) (picklock.Mutex, error) {
		r := m.Redis(func(o *redis.Options) { o.ReadTimeout = -1 })
		return picklock.Mutex{
			Taken:  func(err error) bool { return errors.Is(err, errBusy) },
			Lock:   func(ctx context.Context) error { return lock(ctx, r) },
			Unlock: func(ctx context.Context) error { return unlock(ctx, r) },
		}, nil
	}
}

func setThenExpire(ctx context.Context, r *redis.Client) error {
	if !r.SetNX(ctx, "job", "locked", 0).Val() {
		return errBusy
	}
	return r.PExpire(ctx, "job", time.Second).Err()
}

func del(ctx context.Context, r *redis.Client) error { return r.Del(ctx, "job").Err() }

// popping waits for a signal, and does not look again.
func popping(ctx context.Context, r *redis.Client) error {
	if r.SetNX(ctx, "job", "locked", time.Hour).Val() {
		return nil
	}
	return r.BLPop(ctx, 0, "bell").Err()
}

func TestSteps(t *testing.T) {
	const handOver = "clients: 3\nprogram: {c1: [lock, work 100ms, unlock], c2: [wait 20ms, lock, work 1s, unlock], " +
		"c3: [wait 300ms, lock, work 5ms, unlock]}\n"
	for name, test := range map[string]struct {
		lock, unlock method
		scenario     string
		property     checker.Property
		want         string
	}{
		"a blocked command is listed when it is served": {
			popping, func(ctx context.Context, r *redis.Client) error {
				return errors.Join(del(ctx, r), r.RPush(ctx, "bell", "go").Err())
			},
			handOver, checker.MutualExclusion, `RPUSH bell go -> 1.*\n.*BLPOP bell 0 -> \[bell go\] \(blocked since 0\.02`,
		},
		"or when it begins to wait": {
			popping, func(ctx context.Context, r *redis.Client) error {
				return errors.Join(del(ctx, r), r.RPush(ctx, "bell", "go").Err(), r.Del(ctx, "bell").Err())
			},
			"clients: 2\nprogram: {c1: [lock, work 20ms, unlock], c2: [wait 15ms, lock, unlock]}\n" +
				"faults: delay c2>redis by 50ms on c2 before BLPOP\n",
			checker.Liveness, `(?s)DEL bell -> 1.*BLPOP bell 0 -> no reply \(.*blocks`,
		},
		"a timeout that is taken for a grant": {
			func(ctx context.Context, r *redis.Client) error {
				if !r.SetNX(ctx, "job", "locked", time.Second).Val() {
					<-ctx.Done()
				}
				return nil
			},
			del, "clients: 2\nprogram: {c1: [lock, work 500ms, unlock], c2: [wait 20ms, lock for 50ms, work 5ms, unlock]}\n",
			checker.MutualExclusion, `still held by c1; its timeout of 0\.050 s had passed`,
		},
		"a lost error": {
			func(ctx context.Context, r *redis.Client) error {
				return redis.NewScript("return 1").Run(ctx, r, nil).Err()
			},
			del, "clients: 1\nprogram: {c1: [lock, unlock]}\nfaults: lose reply of c1>redis silent on c1 before EVALSHA\n",
			checker.Liveness, `EVALSHA \.\. -> NOSCRIPT .* \[not received\]`,
		},
		"server time with skewed clients": {
			func(ctx context.Context, r *redis.Client) error {
				return r.Set(ctx, "job", r.Time(ctx).Val().UnixMilli(), 0).Err()
			},
			del, twoClients + "faults: |\n  clock c1 offset -2s\n  clock c2 offset -2s\n",
			checker.MutualExclusion, `SET job @0\.0\d\ds`,
		},
	} {
		t.Run(name, func(t *testing.T) {
			for text := range verifiedSteps(t, commands(test.lock, test.unlock), test.scenario, test.property, 1) {
				if !regexp.MustCompile(test.want).MatchString(text) {
					t.Errorf("want a match of %q:\n%s", test.want, text)
				}
				return
			}
			t.Errorf("%s is not violated", test.property)
		})
	}
}

// TestOmittedStepsLeaveNoGap reads long counterexamples as a user would: a key that expires was given a TTL, and one
// that is set anew had gone.
func TestOmittedStepsLeaveNoGap(t *testing.T) {
	long.ForChange(t)
	const scenario = "clients: 3\nprogram: {others: [wait 1ms..50ms, lock, work 10ms..150ms, unlock, repeat]}\n" +
		"faults: |\n  pause holder for 1100ms at 100ms..300ms\n  delay c1>redis by 540ms on c1 before PEXPIRE #2..4\n"
	expiries := 0
	for text := range verifiedSteps(t, commands(setThenExpire, del), scenario, checker.MutualExclusion, 8) {
		exists, hasTTL := false, false
		for line := range strings.Lines(text) {
			has := func(part string) bool { return strings.Contains(line, part) }
			if has("job expires") && !hasTTL || has("SET job locked nx -> OK") && exists || has("DEL job -> 1") && !exists {
				t.Errorf("%q does not follow from the steps before:\n%s", line, text)
			}
			switch {
			case has("job expires"):
				exists, hasTTL, expiries = false, false, expiries+1
			case has("DEL job -> 1"):
				exists, hasTTL = false, false
			case has("SET job locked nx -> OK"):
				exists = true
			case has("PEXPIRE job 1000 -> 1"):
				hasTTL = true
			}
		}
	}
	if expiries == 0 {
		t.Error("no counterexample has an expiry")
	}
}

// verifiedSteps yields the steps of each of the first seeds that violates a property, one on each line.
func verifiedSteps(
	t *testing.T, newMutex func(*picklock.Machine) (picklock.Mutex, error), scenario string, property checker.Property,
	seeds uint64,
) iter.Seq[string] {
	entry, err := picklock.Lock{New: newMutex, Lease: time.Second}.Entry("steps")
	if err != nil {
		t.Fatal(err)
	}
	setup := runner.Setup{
		Scenario: exampleScenario(t, scenario), Implementation: entry.Name, Locks: (*runner.Locks)(nil).With(entry),
		Trace: sim.Full, WorkloadOnly: true,
	}
	return func(yield func(string) bool) {
		for setup.Seed = 1; setup.Seed <= seeds; setup.Seed++ {
			outcome, err := runner.Finish(t, setup)
			if err != nil {
				t.Fatal(err)
			}
			choice, found := outcome.Find(runner.Wanted{Property: property})
			if !found {
				continue
			}
			s, text := artifact.Story(outcome, choice), ""
			if err := verify.Steps(outcome, s); err != nil {
				t.Errorf("seed %d: %v\n%s", setup.Seed, err, s)
			}
			for _, step := range s.Steps {
				text += step.Text + "\n"
			}
			if !yield(text) {
				return
			}
		}
	}
}
