// Package renewed is a lock on one Redis server that renews its lease, tells its holder of a loss, and issues fencing
// tokens. It is meant to be copied. It is neither fair nor reentrant, and a failover can lose a hold.
// The key with the last fencing token never expires, so use a bounded number of lock names.
package renewed

import (
	"context"
	"crypto/rand"
	"errors"
	"sync"
	"time"

	"github.com/redis/go-redis/v9"
)

// ErrTaken says that another client has the lock.
var ErrTaken = errors.New("the lock is taken")

// Lock may be used by several goroutines at once. Give its client a read timeout well below the lease.
type Lock struct {
	Client *redis.Client
	Key    string
	Lease  time.Duration
}

// Hold is one grant of the lock.
type Hold struct {
	// Fence rises with each grant. Send it with each write, and let the resource refuse a lower one than it has seen.
	Fence int64

	lock     *Lock
	token    string
	deadline *time.Timer
	stop     context.CancelFunc
	lost     chan struct{}
	lose     func()
}

// Acquire waits for the lock until ctx ends. A request that is under way then, and its cleanup, can each take as long
// as the client's timeouts allow.
func (l *Lock) Acquire(ctx context.Context) (*Hold, error) {
	for {
		hold, err := l.TryAcquire(ctx)
		if !errors.Is(err, ErrTaken) {
			return hold, err
		}
		select {
		case <-ctx.Done():
			return nil, ctx.Err()
		case <-time.After(min(l.Lease/10, time.Second)):
		}
	}
}

// The key and its TTL are set in one step. The client may send a request
// twice, so a key that already has our token is a success too.
var acquireScript = redis.NewScript(`
if not redis.call('SET', KEYS[1], ARGV[1], 'NX', 'PX', ARGV[2])
	and redis.call('GET', KEYS[1]) ~= ARGV[1] then
	return 0
end` + nextFence)

// A counter alone would start again after Redis has lost data, so the fencing
// token is at least the server's time in microseconds.
const nextFence = `
local now = redis.call('TIME')
local last = tonumber(redis.call('GET', KEYS[2]) or 0)
local fence = math.max(last + 1, now[1] * 1000000 + now[2])
redis.call('SET', KEYS[2], string.format('%.0f', fence))
return fence`

// TryAcquire makes one attempt. It gives a grant back that arrives too late.
func (l *Lock) TryAcquire(ctx context.Context) (*Hold, error) {
	token, sent := newToken(), time.Now()
	keys := []string{l.Key, l.Key + ":fence"}
	fence, err := acquireScript.Run(ctx, l.Client, keys, token, l.Lease.Milliseconds()).Int64()
	switch {
	case err != nil: // the request can have been executed all the same
		return nil, errors.Join(err, l.release(ctx, token))
	case fence == 0:
		return nil, ErrTaken
	case l.timeLeft(sent) <= 0: // the reply came too late to be of use
		return nil, errors.Join(ErrTaken, l.release(ctx, token))
	}
	return l.newHold(token, fence, sent), nil
}

// newToken is called for each attempt. A host name or a token that is used
// again cannot tell a hold from an earlier one that has expired.
func newToken() string { return rand.Text() }

// timeLeft counts from before the request was sent, because its reply can
// take any time. The margin allows for clocks that run at different rates.
func (l *Lock) timeLeft(sent time.Time) time.Duration {
	margin := l.Lease/100 + 2*time.Millisecond
	return l.Lease - margin - time.Since(sent)
}

// newHold starts the deadline on a timer of its own, since a renewal can hang.
func (l *Lock) newHold(token string, fence int64, sent time.Time) *Hold {
	h := &Hold{Fence: fence, lock: l, token: token, lost: make(chan struct{})}
	ctx, stop := context.WithCancel(context.Background()) // it outlasts the acquire
	h.stop, h.lose = stop, sync.OnceFunc(func() { stop(); close(h.lost) })
	h.deadline = time.AfterFunc(l.timeLeft(sent), h.lose)
	go h.keepRenewing(ctx)
	return h
}

// Lost is closed when the hold is gone, or may soon be. The work must then stop.
func (h *Hold) Lost() <-chan struct{} { return h.lost }

// keepRenewing goes on after an error, and sooner. The deadline decides when
// it is too late.
func (h *Hold) keepRenewing(ctx context.Context) {
	defer h.deadline.Stop()
	for pause := h.lock.Lease / 3; ; {
		select {
		case <-ctx.Done():
			return
		case <-time.After(pause):
		}
		pause = h.lock.Lease / 3
		if err := h.renew(ctx); err != nil {
			pause = h.lock.Lease / 10
		}
	}
}

// After a pause the key can be another's, so the script compares the token.
var renewScript = redis.NewScript(`
if redis.call('GET', KEYS[1]) == ARGV[1] then
	return redis.call('PEXPIRE', KEYS[1], ARGV[2])
end
return 0`)

// renew moves the deadline only after a success, and a refusal ends the hold.
func (h *Hold) renew(ctx context.Context) error {
	l, sent := h.lock, time.Now()
	renewed, err := renewScript.Run(ctx, l.Client, []string{l.Key}, h.token, l.Lease.Milliseconds()).Bool()
	if err != nil || ctx.Err() != nil {
		return err
	}
	if renewed {
		h.deadline.Reset(l.timeLeft(sent))
	} else {
		h.lose()
	}
	return nil
}

// Release stops the renewal first, so that the key expires if the request
// fails. It may be called again.
func (h *Hold) Release(ctx context.Context) error {
	h.stop()
	h.deadline.Stop()
	return h.lock.release(ctx, h.token)
}

// The lease can end before the release arrives, so the script compares the
// token and deletes the key in one step.
var releaseScript = redis.NewScript(`
if redis.call('GET', KEYS[1]) == ARGV[1] then
	return redis.call('DEL', KEYS[1])
end
return 0`)

// release also works after ctx has ended, as it has if the work was cancelled.
func (l *Lock) release(ctx context.Context, token string) error {
	ctx, cancel := context.WithTimeout(context.WithoutCancel(ctx), l.Lease)
	defer cancel()
	return releaseScript.Run(ctx, l.Client, []string{l.Key}, token).Err()
}
