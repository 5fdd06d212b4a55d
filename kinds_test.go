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
		"both Permits and ReadWrite": {lock: Lock{Permits: 2, ReadWrite: true}},
		"both Permits and Reentrant": {lock: Lock{Permits: 2, Reentrant: true}},
		"both Permits and Keys":      {lock: Lock{Permits: 2, Keys: 1}},
		"1000 Permits":               {lock: Lock{Permits: 1000}},
		"-1 Keys":                    {lock: Lock{Keys: -1}},
		"leave Extends out":          {lock: Lock{ZooKeeper: true, Extends: true}},
		"has no Extend":              {lock: Lock{Extends: true}},
		"no RUnlock":                 {Lock{ReadWrite: true}, Mutex{RLock: call}},
		"set ReadWrite":              {mutex: Mutex{RLock: call, RUnlock: call}},
		"set Extends":                {mutex: Mutex{Extend: call}},
	} {
		test.lock.Lease, test.lock.New = time.Second, func(*Machine) (Mutex, error) { return test.mutex, nil }
		if err := cmp.Or(test.lock.check(), test.lock.checkMutex(test.mutex)); err == nil ||
			!strings.Contains(err.Error(), want) {
			t.Errorf("got %v, want %q", err, want)
		}
	}
}
