package forms

import (
	"context"
	"crypto/rand"
	"slices"
	"sync"
	"sync/atomic"
	"time"

	"github.com/go-zookeeper/zk"
	"github.com/redis/go-redis/v9"

	"github.com/picklock-dev/picklock"
)

// The safeguards that a scenario of the suite is written for; see Variants.
const (
	wakeAll         = "a release wakes every waiting thread of a process"
	renewOwnHold    = "a reader renews only its own hold"
	outlivesWinner  = "a shared subscription outlives a thread that acquires"
	outlivesLeaver  = "a shared subscription outlives a thread that gives up"
	refusedLeaves   = "a refused try leaves the queue"
	keepPlace       = "a live waiter keeps its place for more than ten leases"
	keepUnreachable = "servers that are unreachable at construction count toward the quorum"
	resetOrLead     = "a reset and the leadership check exclude each other"
)

// newTryingQueue makes the queue lock so that TryLock alone can lack its cleanup.
func newTryingQueue(m *picklock.Machine, lacks Lacks) picklock.Mutex {
	trying := false
	mutex := newQueue(m, func(s string) bool { return s == leaveQueue && trying && lacks(refusedLeaves) })
	try := mutex.TryLock
	mutex.TryLock = func(ctx context.Context) (bool, error) {
		trying = true
		defer func() { trying = false }()
		return try(ctx)
	}
	return mutex
}

// newRenewingQueue makes the queue lock for holds of any length.
func newRenewingQueue(m *picklock.Machine, lacks Lacks) picklock.Mutex {
	l := queueLock{newClient(m, lacks)}
	k := &keeper{lease: l.lease, running: l.running, lacks: lacks}
	asking := func(ctx context.Context, try attempt) error {
		queued := time.Now()
		return poll(ctx, func(ctx context.Context) (bool, error) {
			start := time.Now()
			if lacks(keepPlace) && start.Sub(queued) > 10*l.lease {
				_, _ = l.leave(ctx, l.token) // the next request joins at the tail
				queued = start
			}
			won, err := try(ctx)
			if token := l.token; won {
				k.keep(start, func(ctx context.Context) (bool, error) { return l.extendString(ctx, token) })
			}
			return won, err
		})
	}
	return picklock.Mutex{
		Lock:   func(ctx context.Context) error { return l.wait(ctx, asking) },
		Unlock: func(ctx context.Context) error { k.stop(); return l.release(ctx, l.leave) },
		Until:  k.Until, Lost: k.Lost,
	}
}

// newProbingRedlock makes a Redlock that pings its servers at construction.
func newProbingRedlock(m *picklock.Machine, lacks Lacks) picklock.Mutex {
	l := &redlock{client: newClient(m, lacks), acquire: (*client).setString}
	for _, server := range m.Redises(func(o *redis.Options) { o.ContextTimeoutEnabled = true }) {
		if server.Ping(l.running).Err() != nil && lacks(keepUnreachable) {
			continue
		}
		c := *l.client
		c.redis = server
		l.servers = append(l.servers, &c)
	}
	return picklock.Mutex{Lock: l.lock, Unlock: l.unlock, Until: func() time.Time { return l.until }}
}

// waiters are the waiting threads of one process, which share a subscription.
type waiters struct {
	mu           sync.Mutex
	threads      []chan struct{}
	subscription *redis.PubSub
}

func (w *waiters) join(c *client) chan struct{} {
	w.mu.Lock()
	defer w.mu.Unlock()
	woken := make(chan struct{}, 1)
	if w.threads = append(w.threads, woken); len(w.threads) == 1 {
		w.subscription = c.redis.Subscribe(c.running, c.key+":free")
		go w.dispatch(w.subscription, c.lacks)
	}
	return woken
}

// dispatch also passes on the confirmation of the subscription: a release may have come before it.
func (w *waiters) dispatch(subscription *redis.PubSub, lacks Lacks) {
	for range subscription.ChannelWithSubscriptions() {
		w.mu.Lock()
		for _, woken := range w.threads {
			if len(woken) == 0 {
				woken <- struct{}{}
			}
			if lacks(wakeAll) {
				break
			}
		}
		w.mu.Unlock()
	}
}

// wait tries after each release, and once per lease because an expiry sends no message.
func (w *waiters) wait(ctx context.Context, c *client, try attempt) (err error) {
	woken := w.join(c)
	defer func() {
		w.mu.Lock()
		defer w.mu.Unlock()
		w.threads = slices.DeleteFunc(w.threads, func(thread chan struct{}) bool { return thread == woken })
		if len(w.threads) == 0 || err == nil && c.lacks(outlivesWinner) || err != nil && c.lacks(outlivesLeaver) {
			_ = w.subscription.Close()
		}
	}()
	for {
		if won, err := try(ctx); won || err != nil {
			return err
		}
		select {
		case <-ctx.Done():
			return ctx.Err()
		case <-woken:
		case <-time.After(c.lease):
		}
	}
}

// waiting exists once in each simulated process, like any package variable.
var waiting waiters

// newNotifiedMutex makes the channel lock with one subscription per process.
func newNotifiedMutex(m *picklock.Machine, lacks Lacks) picklock.Mutex {
	c := newClient(m, lacks)
	mutex := c.mutex(c.setString, c.deleteAndPublish)
	mutex.Lock = func(ctx context.Context) error { return waiting.wait(ctx, c, mutex.TryLock) }
	return mutex
}

// liveHolders begins a script on a sorted set of holders, scored by expiry. A holder's name begins with its mode.
const liveHolders = `
local time = redis.call('TIME')
local now = time[1] * 1000 + math.floor(time[2] / 1000)
redis.call('ZREMRANGEBYSCORE', KEYS[1], '-inf', now)
local holders = redis.call('ZRANGE', KEYS[1], 0, -1)`

var addHolder = redis.NewScript(liveHolders + `
if holders[1] and (holders[1]:sub(1, 5) == 'write' or ARGV[1]:sub(1, 5) == 'write') then
	return 0
end
return redis.call('ZADD', KEYS[1], now + ARGV[2], ARGV[1])`)

var renewHolder = redis.NewScript(liveHolders + `
for _, holder in ipairs(holders) do
	if holder == ARGV[1] or ARGV[3] == '1' then
		redis.call('ZADD', KEYS[1], now + ARGV[2], holder)
	end
end
return redis.call('ZSCORE', KEYS[1], ARGV[1]) and 1 or 0`)

var removeHolder = redis.NewScript(`
redis.call('PUBLISH', KEYS[1] .. ':free', '')
return redis.call('ZREM', KEYS[1], ARGV[1])`)

// newNotifiedReadWrite makes a read-write lock with a renewed lease per holder and one subscription per process.
func newNotifiedReadWrite(m *picklock.Machine, lacks Lacks) picklock.Mutex {
	c := newClient(m, lacks)
	k := &keeper{lease: c.lease, running: c.running, lacks: lacks}
	lock := func(mode string) func(context.Context) error {
		try := func(ctx context.Context) (bool, error) {
			token, start := mode+":"+rand.Text(), time.Now()
			won, err := c.run(ctx, addHolder, token, c.lease.Milliseconds())
			if won {
				c.token = token
				k.keep(start, func(ctx context.Context) (bool, error) {
					return c.run(ctx, renewHolder, token, c.lease.Milliseconds(), lacks(renewOwnHold))
				})
			}
			return won, err
		}
		return func(ctx context.Context) error { return waiting.wait(ctx, c, try) }
	}
	unlock := func(ctx context.Context) error {
		k.stop()
		_, err := c.run(ctx, removeHolder, c.token)
		return err
	}
	return picklock.Mutex{
		Lock: lock("write"), Unlock: unlock, RLock: lock("read"), RUnlock: unlock, Until: k.Until, Lost: k.Lost,
	}
}

// newLatch makes a ZooKeeper queue whose waiters reset when they reconnect: they start over with a new node.
func newLatch(m *picklock.Machine, lacks Lacks) picklock.Mutex {
	conn, events, err := zk.Connect(m.Servers(), m.Lease(), zk.WithLogInfo(false))
	if err != nil {
		panic(err)
	}
	m.Cleanup(conn.Close)
	awaitSession(running(m), events)
	l := &zkQueue{conn: conn, dir: m.Key(), running: running(m), lacks: lacks}
	l.keeper = sessionKeeper(l.running, m, lacks)
	return picklock.Mutex{
		Lock: func(ctx context.Context) error {
			return poll(ctx, func(ctx context.Context) (bool, error) { return leadUnlessReset(ctx, l, events), nil })
		},
		Unlock: l.unlock, Until: l.keeper.promised, Lost: l.keeper.Lost,
	}
}

// leadUnlessReset waits with one node, which belongs to the first to claim it: the leadership check or a reset.
func leadUnlessReset(ctx context.Context, l *zkQueue, events <-chan zk.Event) bool {
	ctx, cancel := context.WithCancel(ctx)
	defer cancel()
	var claimed atomic.Bool
	token := make(chan string, 1)
	go func() {
		if !awaitSession(ctx, events) || claimed.Load() {
			return
		}
		// Only a preemption here lets the waiter become the leader, whose node must stay.
		if !claimed.Swap(true) || l.lacks(resetOrLead) {
			cancel()
			l.leave(<-token)
		}
	}()
	err := l.lock(ctx)
	if token <- l.token; err != nil {
		return false
	}
	if claimed.Swap(true) {
		l.keeper.stop()
		return false
	}
	return true
}

// awaitSession reports whether the client connects before ctx ends.
func awaitSession(ctx context.Context, events <-chan zk.Event) bool {
	for {
		select {
		case <-ctx.Done():
			return false
		case e, open := <-events:
			if !open || e.State == zk.StateHasSession {
				return open
			}
		}
	}
}
