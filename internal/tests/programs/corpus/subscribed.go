package corpus

import (
	"context"
	"math/rand/v2"

	"github.com/picklock-dev/picklock"
	"github.com/redis/go-redis/v9"
)

// subscribed writes no key: the holder is the only subscriber of a channel. With "any-count" it ignores the others.
var subscribed = &design{name: "subscribed", lock: func(bug string) picklock.Lock {
	return picklock.Lock{Renews: true, New: func(m *picklock.Machine) (picklock.Mutex, error) {
		l := &subscribedLock{db: m.Redis(), channel: m.Key(), anyCount: bug == "any-count"}
		return picklock.Mutex{Lock: l.lock, TryLock: l.join, Unlock: l.leave}, nil
	}}
}}

type subscribedLock struct {
	db           *redis.Client
	channel      string
	anyCount     bool
	subscription *redis.PubSub
}

func (l *subscribedLock) lock(ctx context.Context) error {
	for {
		if won, err := l.join(ctx); won || err != nil {
			return err
		}
		if !sleepUnlessDone(ctx, rand.N(2*retryInterval)) { // two candidates at once both back out
			return ctx.Err()
		}
	}
}

func (l *subscribedLock) join(ctx context.Context) (bool, error) {
	l.subscription = l.db.Subscribe(ctx, l.channel)
	_, err := l.subscription.Receive(ctx)
	if err == nil {
		var counts map[string]int64
		if counts, err = l.db.PubSubNumSub(ctx, l.channel).Result(); err == nil && (counts[l.channel] == 1 || l.anyCount) {
			return true, nil
		}
	}
	_ = l.leave(ctx)
	return false, err
}

func (l *subscribedLock) leave(context.Context) error { return l.subscription.Close() }
