package picklock

import (
	"cmp"
	"context"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/picklock-dev/picklock/checker/history"
	"github.com/picklock-dev/picklock/impl"
	"github.com/picklock-dev/picklock/scenarios"
	"github.com/picklock-dev/picklock/scenarios/runner"
)

func TestContradictoryKinds(t *testing.T) {
	call := func(context.Context) error { return nil }
	for want, test := range map[string]struct {
		lock  Lock
		mutex Mutex
	}{
		"both Permits and ReadWrite":  {lock: Lock{Permits: 2, ReadWrite: true}},
		"both Permits and Reentrant":  {lock: Lock{Permits: 2, Reentrant: true}},
		"both Permits and Keys":       {lock: Lock{Permits: 2, Keys: 1}},
		"1000 Permits":                {lock: Lock{Permits: 1000}},
		"-1 Keys":                     {lock: Lock{Keys: -1}},
		"leave Extends out":           {lock: Lock{ZooKeeper: true, Extends: true}},
		"has no Extend":               {lock: Lock{Extends: true}},
		"no RUnlock":                  {Lock{ReadWrite: true}, Mutex{RLock: call}},
		"set ReadWrite":               {mutex: Mutex{RLock: call, RUnlock: call}},
		"which Downgrades needs":      {lock: Lock{Downgrades: true}},
		"which PermitsPerCall needs":  {lock: Lock{PermitsPerCall: true}},
		"leave LeasePerCall out":      {lock: Lock{ZooKeeper: true, LeasePerCall: true}},
		"neither IsLocked nor IsHeld": {lock: Lock{Queries: true}},
		"set Queries":                 {mutex: Mutex{IsHeld: func(context.Context) (bool, error) { return false, nil }}},
		"has no With":                 {lock: Lock{KeyPerCall: true}},
		"has With":                    {mutex: Mutex{With: func(Request) Mutex { return Mutex{} }}},
		"set RUntil": {
			Lock{ReadWrite: true, Downgrades: true}, Mutex{RLock: call, RUnlock: call, Until: time.Now},
		},
		"set Extends": {mutex: Mutex{Extend: call}},
	} {
		test.mutex.Lock, test.mutex.Unlock = call, call
		test.lock.Lease, test.lock.New = time.Second, func(*Machine) (Mutex, error) { return test.mutex, nil }
		if err := cmp.Or(test.lock.check(), test.lock.checkWith(test.mutex), test.lock.checkMutex(test.mutex)); err == nil ||
			!strings.Contains(err.Error(), want) {
			t.Errorf("got %v, want %q", err, want)
		}
	}
}

func TestTheFirstKeyDatesAHoldOfSeveral(t *testing.T) {
	entry, err := Lock{Keys: 2, Lease: time.Second, New: func(m *Machine) (Mutex, error) {
		db, life := m.Redis(), m.Environment().Context
		return Mutex{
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
