package picklock

import (
	"context"
	"slices"
	"strings"
	"testing"

	"github.com/picklock-dev/picklock/checker"
)

// A verdict says why a lock cannot work with its server.
func TestMisuseOfRedisIsExplained(t *testing.T) {
	moves := func(m *Machine) (Mutex, error) {
		db := m.Redis()
		mutex := setNX(m, db)
		mutex.Unlock = func(ctx context.Context) error { return db.Move(ctx, m.Key(), 1).Err() }
		return mutex, nil
	}
	twoSlots := func(m *Machine) (Mutex, error) {
		db := m.Cluster()
		mutex := setNX(m, db)
		mutex.Lock = func(ctx context.Context) error { return db.Eval(ctx, "return 1", []string{m.Key(), "fence"}).Err() }
		return mutex, nil
	}
	for want, lock := range map[string]Lock{
		"does not support the command MOVE": {New: moves},
		"CROSSSLOT":                         {Cluster: true, New: twoSlots},
		"set Cluster":                       {New: func(m *Machine) (Mutex, error) { return setNX(m, m.Cluster()), nil }},
	} {
		t.Run(want, func(t *testing.T) {
			verdicts := finish(t, setupFor(t, lock, "lock, unlock")).Verdicts
			if !slices.ContainsFunc(verdicts, func(v checker.Verdict) bool { return strings.Contains(v.String(), want) }) {
				t.Error(verdicts)
			}
		})
	}
}

func TestRedisDeploymentIsValidated(t *testing.T) {
	for want, lock := range map[string]Lock{
		`unknown server version "redis 6.2": want redis 7.0|`: {ServerVersion: "redis 6.2"},
		"leave Servers out": {Cluster: true, Servers: 3},
		"are for Redis":     {Cluster: true, ZooKeeper: true},
	} {
		if err := lock.check(); err == nil || !strings.Contains(err.Error(), want) {
			t.Errorf("got %v, want %q", err, want)
		}
	}
}
