package suite

import (
	"context"
	"crypto/rand"
	"testing"
	"time"

	"example.com/locks/turnstile"
	"github.com/picklock-dev/picklock"
)

func TestTurnstile(t *testing.T) {
	picklock.Test(t, picklock.Lock{Lease: time.Second, New: func(m *picklock.Machine) (picklock.Mutex, error) {
		client, owner := m.Redis(), picklock.PerProcess(m, "owner", rand.Text)
		eval := func(script string) bool {
			return client.Eval(context.Background(), script, []string{m.Key()}, owner).Val() == int64(1)
		}
		return picklock.Mutex{
			Lock:   func(context.Context) error { turnstile.Lock(eval); return nil },
			Unlock: func(context.Context) error { turnstile.Unlock(eval); return nil },
		}, nil
	}})
}
