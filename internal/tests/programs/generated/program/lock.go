package program

import (
	"context"
	"crypto/rand"
	"errors"
	"math"
	"os"
	"sync/atomic"
	"time"

	"github.com/redis/go-redis/v9"

	"github.com/picklock-dev/picklock/internal/tests/programs/generated/point"
)

// forever is a patience that no run uses up.
const forever = time.Duration(math.MaxInt64)

var errLost = errors.New("the lock is lost")

// lock is one acquire of a key, and the hold that follows. redis.go and zookeeper.go have its requests.
type lock struct {
	point.Point // hides that of the process, so that one lock can be without the bug
	*process

	key     string
	lease   time.Duration
	permits int
	// token is new in each attempt, so that a late request of one cannot match the next.
	token string
	// node is its place in a queue, if that is known.
	node string
	// baton is the token of a holder that has released, for the next attempt.
	baton string
	// until is when the holder ceases to rely on the lock.
	until atomic.Pointer[time.Time]
}

func (a *process) newLock(key string, lease time.Duration) *lock {
	return &lock{Point: a.Point, process: a, key: key, lease: lease, permits: 1}
}

func (l *lock) deadline() time.Time { return *l.until.Load() }

func (l *lock) valid() bool { return time.Now().Before(l.deadline()) }

// granted is the lease that the server gives.
func (l *lock) granted() time.Duration {
	if l.OnZooKeeper() && !l.Has("bug-requestedtimeout") {
		return min(l.lease, l.m.SessionTimeout())
	}
	return l.lease
}

// leasedAt dates the lease from a request, with a margin for the drift of clocks.
func (l *lock) leasedAt(sent time.Time) { l.until.Store(new(sent.Add(l.granted() * 9 / 10))) }

// acquire tries until it has the lock, or has waited for longer than its patience.
func (l *lock) acquire(ctx context.Context, patience time.Duration) (bool, error) {
	w := l.newWaiter(ctx, patience > 0)
	defer w.close()
	for begun, failures := time.Now(), 0; ; {
		ok, err := l.try(ctx, patience > 0 && l.Has("subscribe"))
		switch failed := err != nil && ctx.Err() == nil; {
		case failed && l.Has("retry") && failures < 2:
			failures++
			sleep(ctx, time.Duration(failures)*100*time.Millisecond)
		case failed && l.Has("failsopen", "bug-erroracquire"):
			return true, nil
		case ok || err != nil || time.Since(begun) >= patience:
			return ok, err
		default:
			if err := errors.Join(w.pause(ctx), ctx.Err()); err != nil {
				return false, err
			}
		}
	}
}

// try makes one attempt. With watch, one on ZooKeeper waits for the nodes in its way.
func (l *lock) try(ctx context.Context, watch bool) (ok bool, err error) {
	if l.token, l.node = l.newToken(), ""; l.Has("bug-sharedtoken") {
		l.token = "locked"
	}
	l.leasedAt(time.Now())
	switch {
	case l.Has("zknode"):
		return l.tryNode(ctx, watch)
	case l.Has("zkqueue"):
		return l.tryQueue(ctx, watch)
	}
	if ok, err = l.onMajority(ctx, l.take); l.Has("bug-latestart") {
		l.leasedAt(time.Now())
	}
	// A minority must be given back. A library must not hand out a lock that has expired.
	if l.Has("servers3") && (!ok || !l.valid()) || l.IsLibrary() && ok && !l.valid() {
		_, _ = l.onMajority(context.WithoutCancel(ctx), l.free)
		return false, err
	}
	return ok, err
}

// waiter is what a lock does between two attempts.
type waiter struct {
	*lock

	// scale is the time to which the pauses are proportional.
	scale, backoff time.Duration
	messages       *redis.PubSub
}

func (l *lock) newWaiter(ctx context.Context, waits bool) *waiter {
	w := &waiter{lock: l, scale: l.process.lease}
	if l.IsLibrary() {
		w.scale = time.Second
	}
	if waits && l.Has("subscribe") && l.OnRedis() {
		w.messages = l.servers[0].Subscribe(ctx, l.key+":free")
	}
	return w
}

func (w *waiter) close() {
	if w.messages != nil {
		_ = w.messages.Close()
	}
}

func (w *waiter) pause(ctx context.Context) error {
	switch {
	case w.messages != nil && w.Has("bug-notimeout"):
		defer context.AfterFunc(ctx, w.close)()
		_, err := w.messages.Receive(ctx)
		return err
	case w.messages != nil:
		if _, err := w.messages.ReceiveTimeout(ctx, w.scale/5); !os.IsTimeout(err) {
			return err
		}
	case w.Has("subscribe"): // the attempt has watched a node
	case w.Has("baton"):
		return w.awaitBaton(ctx)
	case w.Has("blpop"):
		return ignoreNil(w.servers[0].BLPop(ctx, max(w.scale/5, time.Second), w.key+":signal").Err())
	case w.Has("backoff"):
		w.backoff = min(max(2*w.backoff, w.scale/50), w.scale/4)
		sleep(ctx, w.jitter(w.backoff))
	default:
		sleep(ctx, w.jitter(w.scale/10))
	}
	return nil
}

// jitter keeps waiters from splitting the servers, or losing to the same rival, in every attempt.
func (w *waiter) jitter(pause time.Duration) time.Duration {
	var random [1]byte
	_, _ = rand.Read(random[:])
	return pause/2 + pause*time.Duration(random[0])/512
}

// renew reports whether the lock is still held, and prolongs it on Redis.
func (l *lock) renew(ctx context.Context) (ok bool, err error) {
	sent := time.Now()
	if l.OnZooKeeper() {
		ok, err = l.hasNode()
	} else {
		ok, err = l.onMajority(ctx, l.prolong)
	}
	if err == nil && l.Has("bug-neverstepdown") || err != nil && l.Has("bug-leadsonerror") {
		ok, err = true, nil
	}
	if ok {
		l.leasedAt(sent)
	}
	return ok, err
}

// keep renews in the background. Its context ends at a refusal, and with "stops" also before the lease does.
func (l *lock) keep(ctx context.Context) (held context.Context, stop func()) {
	if !l.Has("watchdog", "stops") {
		return ctx, func() {}
	}
	held, lost := context.WithCancel(ctx)
	renewing := held
	if l.Has("bug-renewforever") {
		renewing = l.life
	}
	expire := func() {
		if l.Has("stops") {
			lost()
		}
	}
	if !l.valid() {
		expire()
	}
	expiry := time.AfterFunc(time.Until(l.deadline()), expire)
	go func() {
		defer expiry.Stop()
		due := func() time.Duration { return time.Until(l.deadline()) - l.granted()*13/20 } // after a quarter
		for pause := due(); sleep(renewing, pause); {
			switch ok, err := l.renew(renewing); {
			case ok:
				expiry.Reset(time.Until(l.deadline()))
				pause = due()
			case err == nil:
				lost()
				return
			case l.Has("bug-dropsonerror"):
				_ = l.release(l.life)
				return
			case l.Has("bug-renewgivesup"):
				return
			default:
				pause = l.granted() / 10
			}
		}
	}()
	return held, lost
}

// release gives back whatever the last attempt has on the servers.
func (l *lock) release(ctx context.Context) error {
	switch {
	case l.OnZooKeeper():
		l.releaseNode()
		return nil
	case l.Has("bug-firstserver"):
		_, err := l.free(ctx, l.servers[0])
		return err
	}
	freed, err := l.onMajority(ctx, l.free)
	if freed {
		l.announce(ctx)
	}
	return err
}

// remove deletes the lock, whoever has it.
func (l *lock) remove(ctx context.Context) {
	if l.OnZooKeeper() {
		_ = l.session.Delete(l.path(), -1)
	}
	for _, db := range l.servers {
		db.Del(ctx, l.key)
	}
}
