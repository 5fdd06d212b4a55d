package api_test

import (
	"cmp"
	"context"
	"slices"
	"testing"
	"time"

	"github.com/picklock-dev/picklock"
	"github.com/picklock-dev/picklock/checker/history"
	"github.com/picklock-dev/picklock/impl"
	"github.com/picklock-dev/picklock/scenarios"
	"github.com/picklock-dev/picklock/scenarios/runner"
)

func TestTheFirstKeyDatesAHoldOfSeveral(t *testing.T) {
	entry, err := picklock.Lock{Keys: 2, Lease: time.Second, New: func(m *picklock.Machine) (picklock.Mutex, error) {
		db, life := m.Redis(), m.Environment().Context
		return picklock.Mutex{
			Lock: func(ctx context.Context) (err error) {
				for _, key := range m.Keys() {
					for won := false; !won && err == nil; {
						won, err = db.SetNX(ctx, key, m.Name(), m.Lease()).Result()
						err = cmp.Or(err, impl.Sleep(ctx, m.Clock(), m.Lease()/10))
					}
				}
				return err
			},
			Unlock: func(context.Context) error { return db.Del(life, m.Keys()...).Err() },
		}, nil
	}}.Entry("key-by-key")
	if err != nil {
		t.Fatal(err)
	}
	s, err := scenarios.Parse("keys.yaml", []byte("name: keys\nlock: {lease: 1s}\nnetwork: 1ms\nclients: 1\nuntil: 1s\n"+
		"program: {c1: [lock on a b, unlock]}\n"))
	if err != nil {
		t.Fatal(err)
	}
	locks := (*runner.Locks)(nil).With(entry)
	o, err := runner.Finish(t, runner.Setup{Scenario: s, Implementation: entry.Name, Locks: locks, Seed: 1})
	if err != nil {
		t.Fatal(err)
	}
	events := o.Timeline.Events
	granted := slices.IndexFunc(events, func(e history.Event) bool { return e.Deadline != 0 })
	if granted < 0 {
		t.Fatal("no hold has a deadline")
	}
	if keys, end := o.Timeline.Header.LockKeys, events[granted].Deadline; end > time.Second {
		t.Errorf("the first of the keys %v expires after 1 s, and the hold after %v", keys, end)
	}
}
