package picklock

import (
	"cmp"
	"context"
	"strings"
	"testing"
	"time"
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

func TestRedisDeploymentIsValidated(t *testing.T) {
	for want, lock := range map[string]Lock{
		`unknown server version "redis 6.2": want redis 7.0|`: {ServerVersion: "redis 6.2"},
		"leave Servers out": {Cluster: true, Servers: 3},
		"is for Redis":      {Cluster: true, ZooKeeper: true},
	} {
		lock.New = func(*Machine) (Mutex, error) { return Mutex{}, nil }
		if _, err := lock.Entry("lock"); err == nil || !strings.Contains(err.Error(), want) {
			t.Errorf("got %v, want %q", err, want)
		}
	}
}
