package backend

import (
	"maps"
	"slices"
	"strconv"
	"strings"
	"sync"
	"sync/atomic"
	"time"

	"github.com/picklock-dev/picklock/impl"
	"github.com/picklock-dev/picklock/impl/internal/locker"
	"github.com/picklock-dev/picklock/impl/redislock/internal/goredis"
)

// forbiddenPause is how long waiters poll before a subscription that the server has refused is tried again.
const forbiddenPause = time.Minute

// handoff is the message of a release that has written the key for a waiter; see releaseScript.
type handoff struct {
	token   int64
	ttl     time.Duration
	attempt int64
}

// parseMessage returns the waiter that a message is for, and its handoff if it has one.
func parseMessage(message string) (id string, h *handoff) {
	id, rest, _ := strings.Cut(message, " ")
	var numbers [3]int64
	for i := range numbers {
		var field string
		var err error
		field, rest, _ = strings.Cut(rest, " ")
		if numbers[i], err = strconv.ParseInt(field, 10, 64); err != nil {
			return id, nil
		}
	}
	return id, &handoff{numbers[0], time.Duration(numbers[1]) * time.Millisecond, numbers[2]}
}

// mailbox has the messages for one waiter.
type mailbox struct {
	signal   chan struct{}
	called   chan struct{}           // closed by the first message
	isCalled bool                    // guarded by the mutex of wakeups
	handoff  atomic.Pointer[handoff] // the latest
}

func (m *mailbox) wake() {
	select {
	case m.signal <- struct{}{}:
	default:
	}
}

// wakeups is the one subscription of a Locker. Each message is for a waiter whose turn has come.
type wakeups struct {
	runtime   *locker.Runtime
	subscribe func(channel string) (impl.Subscription, error) // nil if the client cannot subscribe
	channel   string

	messages atomic.Int64 // how many have arrived

	mutex        sync.Mutex // never held across a wait
	waiters      map[string]*mailbox
	subscription impl.Subscription
	listening    bool // a goroutine has the subscription, or is making it
	failures     int  // since the last message
	notBefore    time.Time
}

func newWakeups(runtime *locker.Runtime, channel string) *wakeups {
	return &wakeups{runtime: runtime, channel: channel, waiters: map[string]*mailbox{}}
}

func (w *wakeups) add(id string, m *mailbox) {
	m.signal, m.called = make(chan struct{}, 1), make(chan struct{})
	w.mutex.Lock()
	defer w.mutex.Unlock()
	w.waiters[id] = m
}

func (w *wakeups) remove(id string) {
	w.mutex.Lock()
	defer w.mutex.Unlock()
	delete(w.waiters, id)
}

func (w *wakeups) removeAll() {
	w.mutex.Lock()
	defer w.mutex.Unlock()
	clear(w.waiters)
}

// deliver drops a message for a call that has ended. The cleanup of that call has passed the lock on.
func (w *wakeups) deliver(message string) {
	w.messages.Add(1)
	id, h := parseMessage(message)
	w.mutex.Lock()
	defer w.mutex.Unlock()
	m := w.waiters[id]
	if m == nil {
		return
	}
	if h != nil {
		m.handoff.Store(h)
	}
	if !m.isCalled {
		m.isCalled = true
		close(m.called)
	}
	m.wake()
}

// connect reports whether there is a subscription. If not, it has one made in the background.
func (w *wakeups) connect() bool {
	w.mutex.Lock()
	defer w.mutex.Unlock()
	if w.subscribe != nil && !w.listening && w.runtime.Clock.Until(w.notBefore) <= 0 {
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
	subscription, err := w.subscribe(w.channel)
	if err == nil {
		if w.setSubscription(subscription); w.runtime.Context.Err() != nil {
			subscription.Close()
		}
		for message, err := subscription.Receive(); err == nil; message, err = subscription.Receive() {
			w.failures = 0
			w.deliver(message)
		}
		subscription.Close()
		w.setSubscription(nil)
	}
	w.failures++
	pause := locker.Backoff(w.failures)
	if goredis.Permanent(err) {
		pause = forbiddenPause
		w.runtime.Warn("lock subscription refused, waiters poll", "error", err)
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
	w.wakeAllLocked()
}

func (w *wakeups) wakeAll() {
	w.mutex.Lock()
	defer w.mutex.Unlock()
	w.wakeAllLocked()
}

func (w *wakeups) wakeAllLocked() {
	for _, id := range slices.Sorted(maps.Keys(w.waiters)) {
		w.runtime.Go(w.waiters[id].wake) // the simulator runs these in turn, which keeps a run deterministic
	}
}
