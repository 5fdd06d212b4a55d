package redislock

import (
	"context"
	"fmt"
	"time"

	"github.com/jonboulle/clockwork"

	"github.com/picklock-dev/picklock/impl"
	"github.com/picklock-dev/picklock/impl/redislock/internal/goredis"
)

// PubSub is SetNX with waiters that listen instead of asking again and again: the script that frees the key also
// publishes on the channel NAME:released, and whoever was refused sleeps until it hears of that.
//
// Messages of Redis are kept for nobody: who is not subscribed at the moment, or whose connection breaks, misses them,
// and a key whose lease ends by itself publishes nothing. So a message is a hint and never a grant: a waiter asks once
// more after it has subscribed and after each message, and it sleeps no longer than the lease that it was refused for
// still ran. Where it cannot subscribe it polls as SetNX does.
//
// Each message wakes every waiter, and each of them sends one request. Each waiter has a connection of its own; those
// of a [Locker] share one. The client must be an impl.RedisSubscriber.
type PubSub struct {
	*SetNX
	subscriber impl.RedisSubscriber
	channel    string
	seize      *goredis.Script // an ablation's
	ear        *listener       // of the call under way; nil while there is no subscription
	woken      bool            // by a message
}

func pubSubEntry() impl.Entry {
	return impl.Entry{
		Name:       "redis/pubsub",
		Backend:    "redis",
		About:      "SET NX PX with pub/sub: waiters subscribe to a channel, and unlock publishes to it",
		Guarantees: impl.Guarantees{Fenced: true, Leased: true, NotifiesLoss: true},
		Knobs:      setNXEntry().Knobs,
		Ablations:  pubSubAblations,
		New:        func(env impl.Environment, s impl.Settings) (impl.Lock, error) { return NewPubSub(env, s) },
	}
}

// NewPubSub makes a handle on the lock that waits for messages. It connects nothing yet.
func NewPubSub(env impl.Environment, settings impl.Settings) (*PubSub, error) {
	entry := pubSubEntry()
	plain, err := newSetNX(entry, env, settings)
	if err != nil {
		return nil, err
	}
	l := &PubSub{SetNX: plain, channel: settings.Name + ":released"}
	var able bool
	if l.subscriber, able = env.Redis.(impl.RedisSubscriber); !able {
		return nil, fmt.Errorf("%s: Environment.Redis cannot subscribe; give it an impl.RedisSubscriber, such as "+
			"FromGoRedis makes of a *redis.Client or a *redis.ClusterClient", entry.Name)
	}
	if l.off(publishBeforeDelete) {
		l.announce = func(ctx context.Context, id string) error {
			_, err := l.redis.Do(ctx, "PUBLISH", l.channel, id)
			return err
		}
	} else {
		l.scripts.release = goredis.NewScript("the release script", pubSubRelease)
	}
	l.rest = l.listen
	l.seek = func(ctx context.Context, limited bool, wait time.Duration) (bool, error) {
		defer func() {
			l.ear.close()
			l.ear, l.woken = nil, false
		}()
		return l.poll(ctx, limited, wait)
	}
	if l.off(messageIsGrant) {
		l.seize = goredis.NewScript("the seizing script", pubSubSeize)
		l.leased.attempt = func(ctx context.Context, id string) (outcome, time.Duration, error) {
			if l.woken {
				return l.ask(ctx, l.seize, id)
			}
			return l.ask(ctx, l.scripts.acquire, id)
		}
	}
	return l, nil
}

// forEver is how long one waits who trusts that every message arrives.
const forEver = 1000 * time.Hour

// listen is the rest of this lock: it listens, but no longer than the rival's lease still runs, if that is known.
func (l *PubSub) listen(ctx context.Context, pause, hint time.Duration, end time.Time) (bool, error) {
	left := forEver
	if !end.IsZero() {
		left = l.clock.Until(end)
	}
	if left <= 0 {
		return false, nil
	}
	if l.ear.isOver() {
		if l.ear = l.subscribe(ctx); l.ear != nil && !l.off(subscribeLate) {
			return true, nil // what was published before was not heard
		}
	}
	rest, err := forEver, error(nil)
	switch {
	case l.ear != nil && l.off(noFallbackTimer):
	case l.ear != nil && hint > 0:
		rest = hint
	default:
		rest, err = l.shorten(pause, hint)
	}
	if err == nil {
		l.woken = l.ear.wait(ctx, l.clock, min(rest, left))
	}
	return true, err
}

// subscribe returns nil when the server cannot be reached now.
func (l *PubSub) subscribe(ctx context.Context) *listener {
	subscription, err := interruptible(ctx, l.leased, func() (impl.Subscription, error) {
		return l.subscriber.Subscribe(ctx, l.channel)
	}, func(late impl.Subscription) {
		if late != nil {
			late.Close()
			(&listener{subscription: late, over: make(chan struct{})}).run() // Receive frees what Close leaves
		}
	})
	if err != nil {
		return nil
	}
	ear := &listener{subscription: subscription, heard: make(chan struct{}, 1), over: make(chan struct{})}
	ear.deaf = l.off(brokenSubscriptionIgnored)
	l.start(ear.run)
	return ear
}

// listener turns messages into wake-ups for one waiter. A nil listener hears nothing.
type listener struct {
	subscription impl.Subscription
	heard        chan struct{} // one slot: any number of messages is one reason to ask again
	over         chan struct{} // closed when the subscription has ended
	deaf         bool          // an ablation: the end is not noticed
}

// run receives messages until the subscription ends. What they say does not matter.
func (e *listener) run() {
	defer close(e.over)
	for {
		if _, err := e.subscription.Receive(); err != nil {
			return
		}
		select {
		case e.heard <- struct{}{}:
		default:
		}
	}
}

// isOver reports whether there is no subscription, or none any more.
func (e *listener) isOver() bool {
	if e == nil {
		return true
	}
	select {
	case <-e.over:
		return !e.deaf
	default:
		return false
	}
}

// wait sleeps for d, until a message has been heard, until the subscription is over, or until ctx ends. It tells
// whether a message was heard.
func (e *listener) wait(ctx context.Context, clock clockwork.Clock, d time.Duration) bool {
	timer := clock.NewTimer(d)
	defer timer.Stop()
	var heard, over <-chan struct{}
	if e != nil {
		heard = e.heard
		if !e.deaf {
			over = e.over
		}
	}
	// ranked: whatever ends the wait, the next thing is to ask again, and ctx is looked at before that
	select {
	case <-heard:
		return true
	case <-over:
	case <-timer.Chan():
	case <-ctx.Done():
	}
	return false
}

func (e *listener) close() {
	if e != nil {
		e.subscription.Close()
	}
}
