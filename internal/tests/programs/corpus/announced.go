package corpus

import (
	"context"
	"time"

	"github.com/picklock-dev/picklock"
)

// announced is the string lock with waiters that sleep until a release is published, or for a lease.
var announced = &design{
	name: "announced",
	bugs: []string{
		"publishes-first", // a release publishes before it deletes the key
	},
	lock: func(bug string) picklock.Lock {
		return picklock.Lock{New: func(m *picklock.Machine) (picklock.Mutex, error) {
			l := newStringLock(m, bug)
			mutex := l.mutex()
			mutex.Lock, mutex.Unlock = l.waitForMessage, l.unlockAndPublish
			return mutex, nil
		}}
	},
}

func (l *stringLock) waitForMessage(ctx context.Context) error {
	subscription := l.db.Subscribe(ctx, l.key+":free")
	defer subscription.Close()
	if _, err := subscription.Receive(ctx); err != nil {
		return err
	}
	messages := subscription.Channel()
	for {
		if won, err := l.tryLock(ctx); won || err != nil {
			return err
		}
		select {
		case <-messages:
		case <-time.After(l.lease):
		case <-ctx.Done():
			return ctx.Err()
		}
	}
}

func (l *stringLock) unlockAndPublish(ctx context.Context) error {
	if l.bug == "publishes-first" {
		l.db.Publish(ctx, l.key+":free", "")
		return l.unlock(ctx)
	}
	defer l.db.Publish(ctx, l.key+":free", "")
	return l.unlock(ctx)
}
