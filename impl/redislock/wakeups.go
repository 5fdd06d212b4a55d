package redislock

import (
	"maps"
	"slices"
	"sync"
	"time"

	"github.com/picklock-dev/picklock/impl"
	"github.com/picklock-dev/picklock/impl/internal/locker"
)

// forbiddenPause is how long waiters poll before a subscription that the server has refused is tried again.
const forbiddenPause = time.Minute

// wakeups is the one subscription of a Locker. Each message is the ID of a waiter whose turn has come.
type wakeups struct {
	runtime *locker.Runtime
	client  impl.RedisSubscriber // nil if the client cannot subscribe
	channel string

	mutex        sync.Mutex // never held across a wait
	waiters      map[string]chan struct{}
	subscription impl.Subscription
	listening    bool // a goroutine has the subscription, or is making it
	failures     int  // since the last message
	notBefore    time.Time
}

func newWakeups(runtime *locker.Runtime, client impl.Redis, channel string) *wakeups {
	subscriber, _ := client.(impl.RedisSubscriber)
	return &wakeups{runtime: runtime, client: subscriber, channel: channel, waiters: map[string]chan struct{}{}}
}

func (w *wakeups) add(id string) <-chan struct{} {
	w.mutex.Lock()
	defer w.mutex.Unlock()
	w.waiters[id] = make(chan struct{}, 1)
	return w.waiters[id]
}

func (w *wakeups) remove(id string) {
	w.mutex.Lock()
	defer w.mutex.Unlock()
	delete(w.waiters, id)
}

func (w *wakeups) wake(id string) {
	w.mutex.Lock()
	defer w.mutex.Unlock()
	select {
	case w.waiters[id] <- struct{}{}:
	default:
	}
}

// connect reports whether there is a subscription. If not, it has one made in the background.
func (w *wakeups) connect() bool {
	w.mutex.Lock()
	defer w.mutex.Unlock()
	if w.client != nil && !w.listening && w.runtime.Clock.Until(w.notBefore) <= 0 {
		w.listening = true
		w.runtime.Go(w.listen)
	}
	return w.subscription != nil
}

// disconnect ends the subscription. The next refused waiter makes a new one.
func (w *wakeups) disconnect() {
	w.mutex.Lock()
	defer w.mutex.Unlock()
	if w.subscription != nil {
		w.subscription.Close()
	}
}

func (w *wakeups) listen() {
	subscription, err := w.client.Subscribe(w.runtime.Context, w.channel)
	if err == nil {
		if w.setSubscription(subscription); w.runtime.Context.Err() != nil {
			subscription.Close()
		}
		for id, err := subscription.Receive(); err == nil; id, err = subscription.Receive() {
			w.failures = 0
			w.wake(id)
		}
		subscription.Close()
		w.setSubscription(nil)
	}
	w.failures++
	pause := locker.Backoff(w.failures)
	if permanent(err) {
		pause = forbiddenPause
	}
	w.mutex.Lock()
	defer w.mutex.Unlock()
	w.listening, w.notBefore = false, w.runtime.Clock.Now().Add(pause)
}

// setSubscription wakes all waiters, since any may have missed a message.
func (w *wakeups) setSubscription(subscription impl.Subscription) {
	w.mutex.Lock()
	defer w.mutex.Unlock()
	w.subscription = subscription
	for _, id := range slices.Sorted(maps.Keys(w.waiters)) {
		w.runtime.Go(func() { w.wake(id) }) // the simulator runs these in turn, which keeps a run deterministic
	}
}
