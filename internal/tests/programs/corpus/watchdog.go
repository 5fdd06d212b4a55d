package corpus

import (
	"context"
	"slices"
	"strings"
	"sync"
	"time"

	"github.com/redis/go-redis/v9"

	"github.com/picklock-dev/picklock"
)

// The string lock with a goroutine that renews it. If it states a deadline, a renewal bug ends the hold early. If it
// only signals a loss, the same bug lets a rival in. Bugs can be joined with "+":
//
//	renews-once      the goroutine ends after its first renewal
//	slow             it renews after one and a half leases, and trusts the hold until then
//	checks-only      a renewal checks the token and leaves the TTL
//	misreads         a renewal expects the reply OK
//	bad-ttl          a renewal sends the TTL as "1s", which the server rejects
//	tiny-ttl         a renewal sends the lease's seconds as milliseconds
//	hasty            a renewal times out after 10 ms
//	gives-up         an error ends the goroutine
//	retries-refusal  a refusal is treated like an error
var (
	signalledRenewal = &design{
		name: "signalled-renewal", lock: func(bug string) picklock.Lock { return renewed(bug, false) },
	}
	datedRenewal = &design{
		name: "dated-renewal", lock: func(bug string) picklock.Lock { return renewed(bug, true) },
	}
)

func renewed(bugs string, statesDeadline bool) picklock.Lock {
	return picklock.Lock{Renews: true, New: func(m *picklock.Machine) (picklock.Mutex, error) {
		key, process := newStringLock(m, ""), processContext(m)
		var hold *renewer
		var stop context.CancelFunc
		try := func(ctx context.Context) (bool, error) {
			won, err := key.tryLock(ctx)
			if won {
				hold = &renewer{
					bugs: strings.Split(bugs, "+"), key: key, token: key.token, until: key.until, lost: make(chan struct{}),
				}
				ctx, stop = context.WithCancel(process)
				go hold.run(ctx)
			}
			return won, err
		}
		mutex := picklock.Mutex{
			Lock: polling(try), TryLock: try, Lost: func() <-chan struct{} { return hold.lost },
			Unlock: func(ctx context.Context) error {
				stop()
				return key.unlock(ctx)
			},
		}
		if statesDeadline {
			mutex.Until = func() time.Time { return hold.deadline() }
		}
		return mutex, nil
	}}
}

// renewer keeps one hold.
type renewer struct {
	bugs  []string
	key   *stringLock
	token string
	lost  chan struct{}

	mu    sync.Mutex
	until time.Time
}

func (r *renewer) has(bug string) bool { return slices.Contains(r.bugs, bug) }

func (r *renewer) deadline() time.Time {
	r.mu.Lock()
	defer r.mu.Unlock()
	return r.until
}

func (r *renewer) run(ctx context.Context) {
	lose := sync.OnceFunc(func() { close(r.lost) })
	for wait := r.period(); sleepUnlessDone(ctx, wait); {
		start := time.Now()
		left := time.Until(r.deadline())
		if r.has("slow") {
			left = r.key.lease
		}
		alarm := time.AfterFunc(left, lose) // the request may outlast the hold
		owner, err := r.renew(ctx)
		inTime := alarm.Stop()
		switch {
		case !inTime, err == nil && !owner && !r.has("retries-refusal"):
			lose()
			return
		case owner && r.has("renews-once"), err != nil && r.has("gives-up"):
			return
		case owner:
			r.mu.Lock()
			r.until = safeUntil(start, r.key.lease)
			r.mu.Unlock()
			wait = r.period()
		case time.Until(r.deadline()) <= 0: // an error can come before the alarm has had its turn
			lose()
			return
		default:
			wait = min(retryInterval, time.Until(r.deadline()))
		}
	}
}

// period is the time to the next renewal.
func (r *renewer) period() time.Duration {
	if r.has("slow") {
		return r.key.lease * 3 / 2
	}
	return min(r.key.lease*3/10, time.Until(r.deadline()))
}

var checkOwner = redis.NewScript(`return redis.call('GET', KEYS[1]) == ARGV[1] and 1 or 0`)

func (r *renewer) renew(ctx context.Context) (owner bool, err error) {
	script, timeout := expireIfOwner, r.key.lease/4
	var ttl any = r.key.lease.Milliseconds()
	switch {
	case r.has("checks-only"):
		script = checkOwner
	case r.has("bad-ttl"):
		ttl = r.key.lease.String()
	case r.has("tiny-ttl"):
		ttl = int(r.key.lease.Seconds())
	case r.has("hasty"):
		timeout = 10 * time.Millisecond
	}
	ctx, cancel := context.WithTimeout(ctx, timeout)
	defer cancel()
	reply := script.Run(ctx, r.key.db, []string{r.key.key}, r.token, ttl)
	if r.has("misreads") {
		return reply.Val() == "OK", reply.Err()
	}
	return reply.Bool()
}
