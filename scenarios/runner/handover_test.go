package runner

import (
	"context"
	"errors"
	"testing"
	"time"

	"github.com/picklock-dev/picklock/impl"
	"github.com/picklock-dev/picklock/internal/base/chance"
	"github.com/picklock-dev/picklock/scenarios"
)

// ticketLock sets its TTLs in the release. Only its first acquire writes the key "issued".
type ticketLock struct{ impl.Environment }

func (l ticketLock) TryLock(ctx context.Context) (bool, error) {
	const issue = `if redis.call('set', 'issued', 1, 'NX') then redis.call('rpush', 'tickets', 1) end return 0`
	_, issueErr := l.Redis.Do(ctx, "EVAL", issue, 0)
	ticket, err := l.Redis.Do(ctx, "LPOP", "tickets")
	return ticket != nil, errors.Join(issueErr, err)
}

func (l ticketLock) TryLockFor(ctx context.Context, _ time.Duration) (bool, error) {
	return l.TryLock(ctx)
}

func (l ticketLock) Lock(ctx context.Context) error {
	for {
		held, err := l.TryLock(ctx)
		if held || err != nil {
			return err
		}
		l.Clock.Sleep(100 * time.Millisecond)
	}
}

func (l ticketLock) Unlock(ctx context.Context) error {
	const free = `redis.call('rpush', 'tickets', 1) redis.call('expire', 'tickets', 300)
		return redis.call('expire', 'issued', 300)`
	_, err := l.Redis.Do(ctx, "EVAL", free, 0)
	return err
}

func TestEarlierReleaseDoesNotDateAcquireOfRecoveryCheck(t *testing.T) {
	chance.Prepare(t)
	Register(impl.Entry{
		Name: "ticket-lock", Backend: scenarios.RedisMachine, Guarantees: impl.Guarantees{Leased: true},
		New: func(env impl.Environment, _ impl.Settings) (impl.Lock, error) { return ticketLock{env}, nil },
	})
	s, err := scenarios.Parse("s.yaml", []byte(`name: s
black-box: true
lock: {lease: 30s}
clients: 2
program: {c1: [lock, unlock, wait 1m], c2: [wait 1s]}
until: 2m`))
	if err != nil {
		t.Fatal(err)
	}
	outcome, err := Finish(t, Setup{Scenario: s, Implementation: "ticket-lock", Seed: 1})
	if err != nil {
		t.Fatal(err)
	}
	if outcome.Unrecovered {
		t.Errorf("the recovery check has failed: %+v", outcome.Verdicts)
	}
}
