package corpus

import (
	"context"
	"crypto/rand"
	"time"

	"github.com/picklock-dev/picklock"
	"github.com/picklock-dev/picklock/internal/tests/programs/forms"
)

// The safeguards of newBareWithResources.
const (
	waiterKeyExpires   = "a waiter's key has a TTL"
	timerEnds          = "the goroutine of an acquire ends"
	unsubscribes       = "an acquire ends its subscription"
	connectionReturned = "a late release closes its connection"
)

// newBareWithResources uses a key, a goroutine and a subscription for each acquire, and a connection for each release.
func newBareWithResources(m *picklock.Machine, lacks forms.Lacks) picklock.Mutex {
	db := m.Redis()
	l, keyTTL, timer := bareLockOn(m, lacks, db), time.Hour, time.Minute
	if lacks(waiterKeyExpires) {
		keyTTL = 0
	}
	if lacks(timerEnds) {
		timer = 1000 * time.Hour
	}
	return picklock.Mutex{
		Lock: func(ctx context.Context) error {
			db.Set(ctx, "waiter:"+rand.Text(), 1, keyTTL)
			go sleepUnlessDone(l.running, timer)
			if news := db.Subscribe(ctx, l.key); !lacks(unsubscribes) {
				defer news.Close()
			}
			return l.polling(l.try)(ctx)
		},
		Unlock: func(ctx context.Context) error {
			conn := db.Conn()
			released, err := conn.Eval(ctx, luaOwnerOnly+"return "+luaDelete, []string{l.key}, l.token).Bool()
			if released || !lacks(connectionReturned) {
				_ = conn.Close()
			}
			return err
		},
	}
}
