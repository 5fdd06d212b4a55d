package story_test

import (
	"context"
	"errors"
	"regexp"
	"strings"
	"testing"
	"time"

	"github.com/redis/go-redis/v9"

	"github.com/picklock-dev/picklock"
	"github.com/picklock-dev/picklock/checker"
	"github.com/picklock-dev/picklock/scenarios/runner"
)

// scripted makes a lock whose acquire is one script, which returns 1 if it succeeds. It has no read timeout, and
// after a failed release each acquire fails.
func scripted(acquire string) func(*picklock.Machine) (picklock.Mutex, error) {
	return func(m *picklock.Machine) (picklock.Mutex, error) {
		client, errTaken := m.Redis(func(o *redis.Options) { o.ReadTimeout = -1 }), errors.New("taken")
		var failure error
		return picklock.Mutex{
			Taken: func(err error) bool { return errors.Is(err, errTaken) },
			Lock: func(ctx context.Context) error {
				if failure != nil {
					return errors.New("still locked")
				}
				won, err := client.Eval(ctx, acquire, []string{m.Key()}, m.Name()).Bool()
				if err == nil && !won {
					return errTaken
				}
				return err
			},
			Unlock: func(ctx context.Context) error {
				failure = client.Del(ctx, m.Key()).Err()
				return failure
			},
		}, nil
	}
}

// usableOnce makes a lock whose second acquire never returns.
func usableOnce(m *picklock.Machine) (picklock.Mutex, error) {
	mutex, err := scripted("return redis.call('SET', KEYS[1], ARGV[1], 'NX', 'PX', 1000) and 1 or 0")(m)
	lock, used := mutex.Lock, false
	mutex.Lock = func(ctx context.Context) error {
		if used {
			<-m.Environment().Context.Done()
		}
		used = true
		return lock(ctx)
	}
	return mutex, err
}

// dawdling makes a lock whose acquire on c1 sets the key for good, and then runs out of time.
func dawdling(m *picklock.Machine) (picklock.Mutex, error) {
	mutex, err := scripted("return redis.call('SET', KEYS[1], ARGV[1], 'NX') and 1 or 0")(m)
	lock := mutex.Lock
	mutex.Lock = func(ctx context.Context) error {
		if err := lock(ctx); err != nil || m.Name() != "c1" {
			return err
		}
		<-ctx.Done()
		return ctx.Err()
	}
	return mutex, err
}

// relayed is a lock whose requests all leave from one goroutine, which New has started.
type relayed struct {
	requests chan []any
	replies  chan error
	life     context.Context
}

func newRelayed(m *picklock.Machine) (picklock.Mutex, error) {
	l, client := &relayed{make(chan []any), make(chan error, 1), m.Environment().Context}, m.Redis()
	go func() {
		for {
			select {
			case request := <-l.requests:
				l.replies <- client.Do(l.life, request...).Err()
			case <-l.life.Done():
				return
			}
		}
	}()
	taken := func(err error) bool { return errors.Is(err, redis.Nil) }
	return picklock.Mutex{Lock: l.take, Unlock: l.free, Taken: taken}, nil
}

func (l *relayed) take(context.Context) error { return l.do("SET", "job", "locked", "NX", "PX", 1000) }
func (l *relayed) free(context.Context) error { return l.do("DEL", "job") }

func (l *relayed) do(request ...any) error {
	select {
	case l.requests <- request:
		return <-l.replies
	case <-l.life.Done():
		return l.life.Err()
	}
}

func TestCounterexamplesOfUserLocks(t *testing.T) {
	const (
		three = "clients: 3\nprogram: {c1: [lock, work 500ms, unlock], c2: [wait 20ms, lock, work 500ms, unlock], " +
			"c3: [wait 40ms, try, work 50ms, unlock]}\n"
		join     = "redis.call('RPUSH', KEYS[1], ARGV[1]) "
		shortTTL = "return redis.call('SET', KEYS[1], ARGV[1], 'NX', 'PX', 90) and 1 or 0"
	)
	for name, test := range map[string]struct {
		lock           picklock.Lock
		scenario       string
		property       checker.Property
		want, unwanted string
	}{
		"no-limit": {
			picklock.Lock{Permits: 2, New: scripted(join + "return 1")},
			three, checker.MutualExclusion,
			`c3's Lock .* acquired .* c1's Lock .* still existed .* c2's Lock .* still existed`, `TryLock`,
		},
		"evicts-a-member": {
			picklock.Lock{Permits: 2, New: scripted(join + "redis.call('LTRIM', KEYS[1], -2, -1) return 1")},
			three, checker.MutualExclusion, `c3's Lock .* deleted c1 in job`, `TryLock`,
		},
		"reentry-recreates": {
			picklock.Lock{Reentrant: true, New: scripted(shortTTL)},
			"clients: 2\nprogram: {c1: [lock, work 200ms, lock, work 500ms, unlock, unlock], " +
				"c2: [wait 400ms, lock, work 50ms, unlock]}\n",
			checker.MutualExclusion, `job expired at 0\.29`, `job expired at 0\.09`,
		},
		"after-failover": {
			picklock.Lock{New: scripted(shortTTL)},
			"replicas: 1\nclients: 2\nprogram: {c1: [lock, work 500ms, unlock], c2: [wait 50ms, lock, work 5ms, unlock]}\n" +
				"faults: fail over redis losing nothing at 30ms\n",
			checker.MutualExclusion, `replica1 +job expires`, `redis +job expires`,
		},
		"no-read-timeout": {
			picklock.Lock{New: scripted(shortTTL)},
			twoClients + "faults: lose reply of c2>redis silent on c2 before EVAL\n",
			checker.Liveness, `EVAL that c2's Lock .* had got no reply`, `not-woken`,
		},
		"handshake-lost": {
			picklock.Lock{New: scripted(shortTTL)},
			twoClients + "retries: 1\nfaults: |\n  lose reply of c2>redis on c2 before EVAL\n" +
				"  lose reply of c2>redis silent on c2 before HELLO #2\n",
			checker.Liveness, `c2's attempt to connect .* had got no reply`, `not-woken`,
		},
		"writer-goroutine": {
			picklock.Lock{New: newRelayed},
			"clients: 3\nprogram: {c1: [lock, wait 1200ms, unlock], c2: [wait 1100ms, lock, work 500ms, unlock], " +
				"c3: [wait 1300ms, lock, unlock]}\n",
			checker.MutualExclusion, `(?s)Unlock: DEL job.* free userlocks_test.go:`, `newRelayed`,
		},
		"hangs-after-the-workload": {
			picklock.Lock{New: usableOnce},
			"clients: 1\nprogram: {c1: [lock, work 5ms, unlock]}\n",
			checker.Recovery, `[1-9]\d\.\d+ s +c1 .*is still in Lock`, ` \d\.\d+ s +c1 .*is still in`,
		},
		"try-runs-out-of-time": {
			picklock.Lock{New: dawdling},
			"clients: 2\nprogram: {c1: [try, unlock], c2: [wait 50ms, lock, unlock]}\n",
			checker.Liveness, `(?s)gives up after 1\.0.*c1's Lock \S* ?returned without the lock`, `refused`,
		},
		"only-errors": {
			picklock.Lock{New: scripted(shortTTL)},
			"clients: 1\nprogram: {c1: [wait 100ms, lock, work 5ms, unlock, repeat]}\nfaults: lose release of c1\n",
			checker.Recovery, `0\.1\d+ s +c1 .*Unlock: `, `omitted`,
		},
	} {
		t.Run(name, func(t *testing.T) {
			test.lock.Lease = time.Second
			entry, err := test.lock.Entry(name)
			if err != nil {
				t.Fatal(err)
			}
			runner.Register(entry)
			text := explain(t, name, exampleScenario(t, test.scenario), test.property).String()
			t.Log(text)
			text = strings.ReplaceAll(text, "\n       ", " ")
			if !regexp.MustCompile(test.want).MatchString(text) || regexp.MustCompile(test.unwanted).MatchString(text) {
				t.Errorf("want a match of %q, and none of %q", test.want, test.unwanted)
			}
		})
	}
}
