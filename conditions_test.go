package picklock

import (
	"context"
	"crypto/rand"
	"errors"
	"runtime"
	"slices"
	"sync"
	"testing"
	"time"

	"github.com/redis/go-redis/v9"

	"github.com/picklock-dev/picklock/internal/chance"
	"github.com/picklock-dev/picklock/internal/long"
	"github.com/picklock-dev/picklock/scenarios"
	"github.com/picklock-dev/picklock/scenarios/campaign"
	"github.com/picklock-dev/picklock/scenarios/runner"
)

// flawed is a lock on a majority of servers. It is correct but for the flaws that it is given.
type flawed struct {
	flaws   []string
	servers []*redis.Client
	lease   time.Duration
	nests   bool
	renews  bool
	now     func() time.Time
	began   time.Time // of the latest attempt

	mu    sync.Mutex
	token string
	depth int
}

func (l *flawed) has(flaw string) bool { return slices.Contains(l.flaws, flaw) }

// ask reports whether a majority of the servers replies 1.
func (l *flawed) ask(script, token string) (bool, error) {
	var errs []error
	yes := 0
	for _, server := range l.servers {
		n, err := server.Eval(context.Background(), "local mine = redis.call('GET', 'k') == ARGV[1] "+script+" return 0",
			nil, token, l.lease.Milliseconds()).Int()
		if errs, yes = append(errs, err), yes+n; yes > len(l.servers)/2 && !l.has("needs all servers") {
			return true, nil
		}
	}
	return yes == len(l.servers), errors.Join(errs...)
}

const releaseOwn = `if mine then return redis.call('DEL', 'k') end`

func (l *flawed) lock(ctx context.Context) error {
	if l.nests && l.depth > 0 {
		return l.reenter()
	}
	script := `if redis.call('SET', 'k', ARGV[1], 'NX', 'PX', ARGV[2]) then redis.call('SET', 'n', 1) return 1 end `
	if !l.has("acquire is not idempotent") {
		script += `if mine then return redis.call('PEXPIRE', 'k', ARGV[2]) end `
	}
	if l.has("caps the holder's TTL") {
		script += `if redis.call('PTTL', 'k') > 0 + ARGV[2] then redis.call('PEXPIRE', 'k', ARGV[2]) end`
	}
	for ctx.Err() == nil || l.has("ignores ctx") {
		token := rand.Text()
		l.mu.Lock()
		l.began = l.now()
		l.mu.Unlock()
		won, err := l.ask(script, token)
		if won {
			l.swap(token, 1)
			go l.renew(token)
		}
		if won || err != nil {
			return err
		}
		if !l.has("never sleeps") {
			time.Sleep(30 * time.Millisecond)
		}
	}
	return errors.New("timed out") // not every lock wraps the error of its context
}

func (l *flawed) until() time.Time {
	l.mu.Lock()
	defer l.mu.Unlock()
	switch deadline := l.began.Add(l.lease * 9 / 10); {
	case l.has("wall-clock deadline"):
		return deadline.Round(0)
	case l.has("monotonic deadline"):
		return deadline
	}
	return time.Time{}
}

func (l *flawed) reenter() error {
	mine, err := l.ask(`if mine then redis.call('INCR', 'n') return redis.call('PEXPIRE', 'k', ARGV[2]) end`, l.token)
	if !mine {
		return errors.Join(err, errors.New("not held"))
	}
	l.depth++
	return nil
}

func (l *flawed) swap(token string, depth int) (previous string) {
	l.mu.Lock()
	defer l.mu.Unlock()
	previous, l.token, l.depth = l.token, token, depth
	return previous
}

func (l *flawed) renew(token string) {
	for n := 0; l.renews && (n < 256 || !l.has("renews 256 times")); n++ {
		time.Sleep(l.lease / 3)
		mine, err := l.ask(`if mine then return redis.call('PEXPIRE', 'k', ARGV[2]) end`, token)
		if !mine && (err == nil || errors.Is(err, redis.ErrClosed) || l.has("stops at an error")) {
			return
		}
	}
}

func (l *flawed) unlock(context.Context) (err error) {
	if l.nests && l.depth > 1 {
		if l.depth--; l.has("counts on the server") {
			_, err = l.ask(`if mine and redis.call('DECR', 'n') == 0 then redis.call('DEL', 'k') end`, l.token)
		}
		return err
	}
	token := l.swap("", 0)
	if token == "" && l.has("second unlock panics") {
		panic("not locked")
	}
	if _, err = l.ask(releaseOwn, token); l.has("clears its token late") {
		l.swap("", 0)
	}
	return err
}

// runFlawed runs the default seeds of one scenario in this process.
func runFlawed(t *testing.T, lock Lock, scenario string, flaws ...string) *campaign.Row {
	t.Helper()
	lock.Lease = time.Second
	lock.New = func(m *Machine) (Mutex, error) {
		l := &flawed{flaws: flaws, lease: time.Second, nests: lock.Reentrant, renews: lock.Renews}
		l.servers = m.Redises(func(o *redis.Options) {
			if l.has("no retries") {
				o.MaxRetries = -1
			}
		})
		if !l.has("built-in lease") {
			l.lease = m.Lease()
		}
		l.now = m.Clock().Now
		return Mutex{Lock: l.lock, Unlock: l.unlock, Until: l.until, ownClock: true}, nil
	}
	entry := lock.entry(t.Name())
	runner.Register(*entry)
	suite := campaign.Campaign{
		Implementations: []string{entry.Name}, Until: []runner.Wanted{{}},
		Scenarios: slices.DeleteFunc(scenarios.Suite(*entry, lock.Servers, lock.Lease),
			func(s *scenarios.Scenario) bool { return s.Name != scenario }),
	}
	rows, err := suite.Run(t.Context())
	if err != nil || len(rows) != 1 {
		t.Fatalf("%d rows: %v", len(rows), err)
	}
	if rows[0].Failures.Seeds > 0 {
		t.Fatal(rows[0].Failures.First)
	}
	return rows[0]
}

// Each production condition exposes a flaw, and passes the lock's twin.
func TestProductionConditions(t *testing.T) {
	long.Only(t)
	defer runtime.GOMAXPROCS(runtime.GOMAXPROCS(1))
	for _, test := range []struct {
		scenario, flaw string
		lock           Lock
		twin           []string
	}{
		{"production-reentry", "counts on the server", Lock{Reentrant: true}, []string{"counts on the server", "no retries"}},
		{"mixed-leases", "caps the holder's TTL", Lock{}, nil},
		{"mixed-leases", "caps the holder's TTL", Lock{}, []string{"built-in lease"}},
		{"clock-step-back", "wall-clock deadline", Lock{}, []string{"monotonic deadline"}},
		{"retried-unlock", "second unlock panics", Lock{}, nil},
		{"shared-handle", "clears its token late", Lock{SharedHandle: true}, nil},
		{"long-hold", "renews 256 times", Lock{Renews: true}, nil},
		{"ignores-context", "ignores ctx", Lock{}, nil},
		{"busy-waiting", "never sleeps", Lock{}, nil},
		{"minority-stall", "needs all servers", Lock{Servers: 3}, nil},
		{"fragile-renewal", "stops at an error", Lock{Renews: true}, nil},
		{"self-blocking", "acquire is not idempotent", Lock{}, nil},
	} {
		t.Run(test.scenario, func(t *testing.T) {
			chance.Prepare(t)
			row := runFlawed(t, test.lock, test.scenario, test.flaw)
			if probe := row.Scenario.Warning != ""; probe && row.Warned.Seeds == 0 || !probe && row.Catch == nil {
				t.Errorf("not detected: %s", test.flaw)
			}
			row = runFlawed(t, test.lock, test.scenario, test.twin...)
			if row.Catch != nil || row.Warned.Seeds > 0 {
				t.Errorf("the twin is blamed: %v %v", row.Judgement.Reasons, row.Warned.First)
			}
		})
	}
}
