package api_test

import (
	"context"
	"slices"
	"strings"
	"testing"

	"github.com/picklock-dev/picklock"
	"github.com/picklock-dev/picklock/checker"
)

// A verdict says why a lock cannot work with its server.
func TestMisuseOfRedisIsExplained(t *testing.T) {
	moves := func(m *picklock.Machine) (picklock.Mutex, error) {
		db := m.Redis()
		mutex := setNX(m, db)
		mutex.Unlock = func(ctx context.Context) error { return db.Move(ctx, m.Key(), 1).Err() }
		return mutex, nil
	}
	twoSlots := func(m *picklock.Machine) (picklock.Mutex, error) {
		db := m.Cluster()
		mutex := setNX(m, db)
		mutex.Lock = func(ctx context.Context) error { return db.Eval(ctx, "return 1", []string{m.Key(), "fence"}).Err() }
		return mutex, nil
	}
	onCluster := func(m *picklock.Machine) (picklock.Mutex, error) { return setNX(m, m.Cluster()), nil }
	for want, lock := range map[string]picklock.Lock{
		"does not support the command MOVE": {New: moves},
		"CROSSSLOT":                         {Cluster: true, New: twoSlots},
		"set Cluster":                       {New: onCluster},
	} {
		t.Run(want, func(t *testing.T) {
			verdicts := finish(t, setupFor(t, lock, "lock, unlock")).Verdicts
			if !slices.ContainsFunc(verdicts, func(v checker.Verdict) bool { return strings.Contains(v.String(), want) }) {
				t.Error(verdicts)
			}
		})
	}
}
