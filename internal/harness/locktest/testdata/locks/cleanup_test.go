package locks

import (
	"crypto/rand"
	"testing"
	"time"

	"github.com/picklock-dev/picklock"
)

// cleansNothing declares CleansUp falsely.
func cleansNothing(t *testing.T, lease func(*picklock.Machine) time.Duration) {
	const declared = 500 * time.Millisecond
	in(t, "prompt")
	picklock.Test(t, picklock.Lock{Lease: declared, CleansUp: true, New: func(m *picklock.Machine) (picklock.Mutex, error) {
		l := &Lock{Client: m.Redis(), Key: m.Key(), Lease: lease(m), NewToken: rand.Text}
		return picklock.Mutex{Lock: l.Lock, Unlock: l.Unlock}, nil
	}})
}

func TestCleansNothing(t *testing.T) { cleansNothing(t, (*picklock.Machine).Lease) }

func TestCleansNothingUnseen(t *testing.T) {
	cleansNothing(t, func(*picklock.Machine) time.Duration { return 500 * time.Millisecond })
}
