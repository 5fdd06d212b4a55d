package cause_test

import (
	"context"
	"errors"
	"fmt"
	"slices"
	"strconv"
	"strings"
	"time"

	"github.com/go-zookeeper/zk"
	"github.com/redis/go-redis/v9"

	"github.com/picklock-dev/picklock"
	"github.com/picklock-dev/picklock/impl"
)

// broken has one bug, chosen by name. A comment "blame: NAME" marks the line that its defect must cite.
type broken struct {
	*picklock.Machine

	bug, token string
	redis      *redis.Client
	zk         *zk.Conn
	running    context.Context
	stop       context.CancelFunc
	until      time.Time
	attempts   int
	fence      int64
	failed     bool
}

var errTaken = errors.New("taken")

func newBroken(bug string, l picklock.Lock) picklock.Lock {
	l.New = func(m *picklock.Machine) (picklock.Mutex, error) {
		b := &broken{Machine: m, bug: bug, running: m.Environment().Context, stop: func() {}}
		if l.ZooKeeper {
			b.zk = m.ZooKeeper()
			return picklock.Mutex{Lock: b.enqueue, Unlock: b.dequeue}, nil
		}
		b.redis = m.Redis(func(o *redis.Options) { o.MaxRetries, o.ReadTimeout = -1, 1500*time.Millisecond })
		mutex := picklock.Mutex{Lock: b.lock, Unlock: b.unlock, Until: func() time.Time { return b.until }}
		if l.Renews {
			mutex.Until, mutex.Lost = nil, func() <-chan struct{} { return make(chan struct{}) }
			mutex.Lock = func(ctx context.Context) error {
				err := b.lock(ctx)
				if err == nil && bug != "never-renews" {
					ctx, b.stop = context.WithCancel(b.running)
					go b.renew(ctx, b.token)
				}
				return err
			}
		}
		if strings.HasPrefix(bug, "fence") {
			mutex.Token = func() int64 { return b.fence }
		}
		return mutex, nil
	}
	return l
}

func (b *broken) lock(ctx context.Context) error {
	switch {
	case b.failed && b.bug == "local-mutex":
		<-ctx.Done() // blame: local-mutex
		return ctx.Err()
	case b.failed && strings.HasPrefix(b.bug, "poisoned"):
		return errors.New("already held")
	case b.bug == "panics":
		panic("bug") // blame: panics
	case b.bug == "reentry-fails" && time.Now().Before(b.until):
		for time.Now().Before(b.until) && impl.Sleep(ctx, b.Clock(), b.Lease()/10) == nil {
			b.redis.Set(ctx, b.Key(), b.token+"-again", b.Lease()) // blame: reentry-fails
		}
		return errors.New("too late")
	case b.bug == "no-refresh" && time.Now().Before(b.until):
		b.until = time.Now().Add(b.Lease())
		return b.redis.Get(ctx, b.Key()).Err() // blame: no-refresh
	}
	for {
		b.attempts++
		b.token = fmt.Sprint("token-", b.Name(), "-", b.attempts)
		start := time.Now()
		err := b.attempt(ctx, b.Clock().Now())
		if b.bug == "late-start" {
			start = time.Now()
		}
		if b.until = start.Add(b.Lease() * 97 / 100); err == nil {
			return nil
		}
		if b.until = (time.Time{}); !errors.Is(err, errTaken) {
			if b.failed = true; b.bug == "clean-up" {
				b.redis.Del(ctx, b.Key()) // blame: clean-up
			}
			return err
		}
		if err := impl.Sleep(ctx, b.Clock(), 100*time.Millisecond); err != nil {
			return err
		}
	}
}

func (b *broken) attempt(ctx context.Context, start time.Time) error {
	expiry := []any{"PX", b.Lease().Milliseconds()}
	switch b.bug {
	case "getset":
		return b.takeOver(ctx, start)
	case "permit-by-clock":
		b.token = "\xff " + b.token // bytes that are no text
		keys, now := b.permitKeys(), start.UnixMilli()
		taken, err := b.redis.Eval(ctx, takePermit, keys, b.token, now).Bool() // blame: permit-by-clock
		if err == nil && !taken {
			return errTaken
		}
		return err
	case "permit":
		if n, err := b.redis.Incr(ctx, b.Key()).Result(); err != nil || n <= 2 { // blame: permit
			return err
		}
		return errors.Join(errTaken, b.redis.Decr(ctx, b.Key()).Err())
	case "same-token", "reused-token":
		b.token = "constant"
	case "clock":
		expiry = []any{"PXAT", start.Add(b.Lease()).UnixMilli()}
	case "no-ttl":
		expiry = nil
	case "long-ttl":
		expiry = []any{"EX", b.Lease().Milliseconds()}
	case "fence-apart":
		b.fence = b.redis.Incr(ctx, "fence").Val() // blame: fence-apart
	case "fence-local":
		b.fence++
	}
	args := append([]any{"SET", b.Key(), b.token, "NX"}, expiry...)
	err := b.redis.Do(ctx, args...).Err() // blame: late-start clock no-ttl long-ttl never-renews fence-local no-reentry
	if err == nil && b.bug == "livelock" {
		return errors.Join(errTaken, b.redis.Del(ctx, b.Key()).Err()) // blame: livelock
	} else if errors.Is(err, redis.Nil) {
		return errTaken
	}
	return err
}

// The free permits are counted, and the taken ones listed by their end. An acquire returns those that have expired.
const (
	takePermit = `
if redis.call('SETNX', KEYS[3], 1) == 1 then redis.call('SET', KEYS[1], 2) end
if redis.call('INCRBY', KEYS[1], redis.call('ZREMRANGEBYSCORE', KEYS[2], 0, ARGV[2])) == 0 then return 0 end
redis.call('DECR', KEYS[1])
return redis.call('ZADD', KEYS[2], ARGV[2] + 1000, ARGV[1])`
	returnPermit = `return redis.call('INCRBY', KEYS[1], redis.call('ZREM', KEYS[2], ARGV[1]))`
)

func (b *broken) permitKeys() []string {
	return []string{b.Key(), b.Key() + ":ends", b.Key() + ":made"}
}

// takeOver is the GETSET lock, whose loser finds its own value at the next attempt.
func (b *broken) takeOver(ctx context.Context, start time.Time) error {
	expired := func(value string) bool {
		deadline, _ := strconv.ParseInt(strings.Split(value, " ")[0], 10, 64)
		return deadline < b.Clock().Now().UnixMilli()
	}
	b.token = fmt.Sprint(start.Add(b.Lease()).UnixMilli(), " ", b.Name())
	if b.redis.SetNX(ctx, b.Key(), b.token, 0).Val() {
		return nil
	}
	switch old := b.redis.Get(ctx, b.Key()).Val(); {
	case expired(old) && expired(fmt.Sprint(b.redis.Do(ctx, "GETSET", b.Key(), b.token).Val())): // blame: getset
		return nil
	case !expired(old) && strings.HasSuffix(old, b.Name()):
		return b.redis.Set(ctx, b.Key(), b.token, 0).Err()
	}
	return errTaken
}

const ifMine = `return redis.call('GET', KEYS[1]) == ARGV[1] and redis.call(%s) or 0`

func (b *broken) renew(ctx context.Context, token string) {
	period := b.Lease() / 3
	if b.bug == "renews-late" {
		period = 2 * b.Lease()
	}
	script := fmt.Sprintf(ifMine, `'PEXPIRE', KEYS[1], 1000`)
	if b.bug == "renews-blindly" {
		script = `return redis.call('PEXPIRE', KEYS[1], 1000)`
	} else if b.bug == "renews-in-vain" {
		script, period = fmt.Sprintf(ifMine, `'EXISTS', KEYS[1]`), 2*period
	}
	for impl.Sleep(ctx, b.Clock(), period) == nil { // blame: renews
		err := b.redis.Eval(ctx, script, []string{b.Key()}, token).Err() // blame: renews
		if err != nil && b.bug == "renews-until-error" || b.bug == "renews-once" {
			return
		}
	}
}

func (b *broken) unlock(ctx context.Context) error {
	switch b.bug {
	case "permit-by-clock":
		return b.redis.Eval(ctx, returnPermit, b.permitKeys(), b.token).Err()
	case "permit":
		return b.redis.Decr(ctx, b.Key()).Err()
	case "no-owner-check":
		return b.redis.Del(ctx, b.Key()).Err() // blame: no-owner-check
	case "renews-for-ever":
	default:
		b.stop()
	}
	script := fmt.Sprintf(ifMine, `'DEL', KEYS[1]`)
	err := b.redis.Eval(ctx, script, []string{b.Key()}, b.token).Err() // blame: same-token reused-token poisoned
	b.failed = err != nil
	return err
}

func (b *broken) enqueue(ctx context.Context) error {
	acl := zk.WorldACL(zk.PermAll)
	_, _ = b.zk.Create(b.Key(), nil, 0, acl)
	node, err := b.zk.Create(b.Key()+"/n", nil, zk.FlagEphemeral|zk.FlagSequence, acl) // blame: zk-abandons zk-create
	for b.token = node; err == nil; {
		var nodes []string
		nodes, _, err = b.zk.Children(b.Key())
		slices.Sort(nodes)
		i := slices.Index(nodes, strings.TrimPrefix(node, b.Key()+"/"))
		if i <= 0 {
			break
		}
		exists, _, events, _ := b.zk.ExistsW(b.Key() + "/" + nodes[i-1]) // blame: zk-no-recheck zk-absent
		if !exists && b.bug != "zk-absent" {
			continue
		}
		select {
		case <-events:
			if b.bug == "zk-no-recheck" {
				return nil
			}
		case <-ctx.Done():
			if err = ctx.Err(); b.bug != "zk-abandons" {
				_ = b.zk.Delete(node, -1)
			}
		}
	}
	return err
}

func (b *broken) dequeue(context.Context) error {
	return b.zk.Delete(b.token, -1) // blame: zk-unlock
}
