package corpus

import (
	"bufio"
	"context"
	"errors"
	"fmt"
	"math/rand/v2"
	"net"
	"strconv"
	"strings"
	"time"

	"github.com/go-zookeeper/zk"
	"github.com/redis/go-redis/v9"

	"github.com/picklock-dev/picklock"
	"github.com/picklock-dev/picklock/internal/tests/programs/forms"
)

// The designs of this file have bugs that need one quantity at its extreme.

// Their safeguards.
const (
	serverJudgesAge   = "no client judges the age of a lock by its own clock"
	retriesForEver    = "a long outage does not use up the handle"
	setsTTLAtOnce     = "one command sets the key and its TTL"
	signalStays       = "a wake-up stays until a waiter takes it"
	refreshAwaited    = "a release waits for the first refresh"
	gracesOverlap     = "the grace periods of dead waiters overlap"
	keepsHashTag      = "a name with a hash tag gets no second one"
	keepsReadBuffer   = "the read buffer is kept between replies"
	grantHandedOver   = "a grant is handed over or released in one step"
	removesAfterAll   = "a node is removed although its session seems over"
	manyTokens        = "tokens come from a large set"
	nameKeyExpires    = "the statistics of a name have a TTL"
	readerKeyExpires  = "a reader's key has a TTL"
	refusalKeyExpires = "the note of a refused try has a TTL"
	subfolderRemoved  = "an empty subfolder is removed"
)

var (
	bareStale    = guarded("bare-stale", mutexOnly, newBareStale, serverJudgesAge)
	bareBudgeted = guarded("bare-budgeted", mutexOnly, newBareBudgeted, retriesForEver)
	bareTwoStep  = guarded("bare-two-step", mutexOnly, newBareTwoStep, setsTTLAtOnce)
	bareBell     = guarded("bare-bell", mutexOnly, newBareBell, signalStays)
	bareEager    = guarded("bare-eager", mutexOnly, newBareEager, refreshAwaited)
	bareGraced   = guarded("bare-graced", mutexOnly, newBareGraced, gracesOverlap)
	bareBraced   = guarded("bare-braced", picklock.Lock{Cluster: true}, newBareBraced, keepsHashTag)
	barePicky    = guarded("bare-picky", mutexOnly, newBarePicky)
	bareRaw      = guarded("bare-raw", mutexOnly, newBareRaw, keepsReadBuffer)
	bareDetached = guarded("bare-detached", mutexOnly, newBareDetached, grantHandedOver)
	bareNumbered = guarded("bare-numbered", mutexOnly, newBareNumbered, manyTokens)
	bareNoting   = guarded("bare-noting", picklock.Lock{ReadWrite: true}, newBareNoting,
		nameKeyExpires, readerKeyExpires, refusalKeyExpires)
	resigningNode = guarded("resigning-node", inSessions, newResigningNode, removesAfterAll)
	nestedNode    = guarded("nested-node", inSessions, newNestedNode, subfolderRemoved)
)

// staleBreaker writes the time into the value, and deletes a lock that looks five minutes old.
type staleBreaker struct{ *bareLock }

func newBareStale(m *picklock.Machine, lacks forms.Lacks) picklock.Mutex {
	l := newBareLock(m, lacks)
	return picklock.Mutex{Lock: l.polling(staleBreaker{l}.try), Unlock: l.unlock}
}

func (l staleBreaker) try(ctx context.Context) (bool, error) {
	l.begin()
	l.token = fmt.Sprint(time.Now().Unix(), "/", l.token)
	if won, err := l.db.SetNX(ctx, l.key, l.token, l.lease).Result(); won || err != nil || !l.lacks(serverJudgesAge) {
		return won, err
	}
	value := l.db.Get(ctx, l.key).Val()
	written, _, _ := strings.Cut(value, "/")
	if at, err := strconv.ParseInt(written, 10, 64); err == nil && time.Since(time.Unix(at, 0)) > 5*time.Minute {
		return false, l.release(ctx, value)
	}
	return false, nil
}

var errGivenUp = errors.New("the server has been unreachable for too long")

// newBareBudgeted stops using a server that has failed for five minutes on end.
func newBareBudgeted(m *picklock.Machine, lacks forms.Lacks) picklock.Mutex {
	l, failingSince, givenUp := newBareLock(m, lacks), time.Time{}, false
	return picklock.Mutex{Unlock: l.unlock, Lock: func(ctx context.Context) error {
		if givenUp {
			return errGivenUp
		}
		err := l.polling(l.try)(ctx)
		switch {
		case err == nil || ctx.Err() != nil:
			failingSince = time.Time{}
		case failingSince.IsZero():
			failingSince = time.Now()
		default:
			givenUp = time.Since(failingSince) > 5*time.Minute && lacks(retriesForEver)
		}
		return err
	}}
}

// twoStep sets the TTL with a command of its own, which a client may send again.
type twoStep struct{ *bareLock }

func newBareTwoStep(m *picklock.Machine, lacks forms.Lacks) picklock.Mutex {
	l := newBareLock(m, lacks)
	if !lacks(setsTTLAtOnce) {
		return l.mutex()
	}
	return picklock.Mutex{Lock: l.polling(twoStep{l}.try), Unlock: l.unlock}
}

func (l twoStep) try(ctx context.Context) (bool, error) {
	l.begin()
	if won, err := l.db.SetNX(ctx, l.key, l.token, 0).Result(); !won {
		return false, err
	}
	err := l.db.PExpire(ctx, l.key, l.lease).Err()
	return err == nil, err
}

// bell has its waiters block on a list, to which a release pushes.
type bell struct {
	*bareLock

	list string
}

func newBareBell(m *picklock.Machine, lacks forms.Lacks) picklock.Mutex {
	l := bell{newBareLock(m, lacks), m.Key() + ":bell"}
	return picklock.Mutex{Lock: l.lock, Unlock: l.unlock}
}

func (l bell) lock(ctx context.Context) error {
	for ctx.Err() == nil {
		if won, err := l.try(ctx); won || err != nil {
			return err
		}
		if err := l.db.BLPop(ctx, l.lease, l.list).Err(); err != nil && !errors.Is(err, redis.Nil) {
			return err
		}
	}
	return ctx.Err()
}

func (l bell) unlock(ctx context.Context) error {
	const ring = luaOwnerOnly + luaDelete + ` redis.call('DEL', KEYS[2]) redis.call('RPUSH', KEYS[2], 1)
		return redis.call('PEXPIRE', KEYS[2], ARGV[2])`
	err := l.db.Eval(ctx, ring, []string{l.key, l.list}, l.token, l.lease.Milliseconds()).Err()
	if l.lacks(signalStays) {
		l.db.Del(ctx, l.list)
	}
	return err
}

// eager refreshes its key in the background as soon as it holds the lock.
type eager struct {
	*bareLock

	refreshed chan struct{}
}

func newBareEager(m *picklock.Machine, lacks forms.Lacks) picklock.Mutex {
	l := &eager{bareLock: newBareLock(m, lacks)}
	return picklock.Mutex{Lock: l.polling(l.try), Unlock: l.unlock}
}

func (l *eager) try(ctx context.Context) (bool, error) {
	won, err := l.bareLock.try(ctx)
	if won {
		l.refreshed = make(chan struct{})
		go l.refresh(l.token, l.refreshed)
	}
	return won, err
}

// refresh restores the key in case a failover has lost it.
func (l *eager) refresh(token string, done chan struct{}) {
	defer close(done)
	l.db.SetNX(l.running, l.key, token, l.lease)
}

func (l *eager) unlock(ctx context.Context) error {
	if !l.lacks(refreshAwaited) {
		<-l.refreshed
	}
	return l.bareLock.unlock(ctx)
}

// graced is a queue that drops a waiter at its head who has not asked for a lease.
type graced struct{ *bareLock }

func newBareGraced(m *picklock.Machine, lacks forms.Lacks) picklock.Mutex {
	l := graced{newBareLock(m, lacks)}
	return picklock.Mutex{Unlock: l.unlock, Lock: func(ctx context.Context) error {
		l.begin()
		err := l.polling(l.try)(ctx)
		if err != nil {
			l.db.LRem(l.running, l.key+":queue", 0, l.token)
		}
		return err
	}}
}

// askGraced takes the lock, the queue and the waiters' latest requests; the token, the lease, and whether a waiter's
// grace starts anew when it comes to the head.
const askGraced = `
local time = redis.call('TIME')
local now = time[1] * 1000 + math.floor(time[2] / 1000)
if redis.call('HSET', KEYS[3], ARGV[1], now) == 1 then redis.call('RPUSH', KEYS[2], ARGV[1]) end
redis.call('PEXPIRE', KEYS[2], 2 * ARGV[2])
redis.call('PEXPIRE', KEYS[3], 2 * ARGV[2])
local head = redis.call('LINDEX', KEYS[2], 0)
while redis.call('HGET', KEYS[3], head) + ARGV[2] < now do
	redis.call('HDEL', KEYS[3], redis.call('LPOP', KEYS[2]))
	head = redis.call('LINDEX', KEYS[2], 0)
	if ARGV[3] == '1' then redis.call('HSET', KEYS[3], head, now) end
end
if head ~= ARGV[1] or not redis.call('SET', KEYS[1], head, 'NX', 'PX', ARGV[2]) then return 0 end
return redis.call('HDEL', KEYS[3], redis.call('LPOP', KEYS[2]))`

func (l graced) try(ctx context.Context) (bool, error) {
	keys := []string{l.key, l.key + ":queue", l.key + ":seen"}
	return l.db.Eval(ctx, askGraced, keys, l.token, l.lease.Milliseconds(), l.lacks(gracesOverlap)).Bool()
}

// braced announces a release on a channel that must be in the slot of the lock.
type braced struct{ *bareLock }

func newBareBraced(m *picklock.Machine, lacks forms.Lacks) picklock.Mutex {
	l := braced{bareLockOn(m, lacks, m.Cluster())}
	return picklock.Mutex{Lock: l.polling(l.try), Unlock: l.unlock}
}

func (l braced) unlock(ctx context.Context) error {
	channel := "free:{" + l.key + "}"
	if strings.Contains(l.key, "{") && !l.lacks(keepsHashTag) {
		channel = "free:" + l.key
	}
	const release = luaOwnerOnly + `redis.call('PUBLISH', KEYS[2], 1) return ` + luaDelete
	return l.db.Eval(ctx, release, []string{l.key, channel}, l.token).Err()
}

// newBarePicky refuses all names but short ones of letters and digits.
func newBarePicky(m *picklock.Machine, lacks forms.Lacks) picklock.Mutex {
	mutex := newBare(m, lacks)
	if name := m.Key(); len(name) > 64 || strings.Trim(name, "abcdefghijklmnopqrstuvwxyz0123456789") != "" {
		mutex.Lock = func(context.Context) error { return fmt.Errorf("invalid lock name %q", name) }
	}
	return mutex
}

// rawLock speaks the protocol itself when it acquires: it sends PING and SET, and then reads both replies.
type rawLock struct {
	*bareLock

	machine *picklock.Machine
}

func newBareRaw(m *picklock.Machine, lacks forms.Lacks) picklock.Mutex {
	l := rawLock{newBareLock(m, lacks), m}
	return picklock.Mutex{Lock: l.polling(l.try), Unlock: l.unlock}
}

func (l rawLock) try(ctx context.Context) (bool, error) {
	l.begin()
	ctx, cancel := context.WithTimeout(ctx, 2*time.Second)
	defer cancel()
	conn, err := l.machine.Dial(ctx, "tcp", l.machine.Servers()[0])
	if err != nil {
		return false, err
	}
	defer conn.Close()
	reader := bufio.NewReader(conn)
	err = errors.Join(conn.SetDeadline(time.Now().Add(2*time.Second)), send(conn, "PING"),
		send(conn, "SET", l.key, l.token, "NX", "PX", strconv.FormatInt(l.lease.Milliseconds(), 10)))
	reply := ""
	for i := 0; i < 2 && err == nil; i++ {
		if l.lacks(keepsReadBuffer) {
			reader = bufio.NewReader(conn)
		}
		reply, err = reader.ReadString('\n')
	}
	return err == nil && reply == "+OK\r\n", err
}

func send(conn net.Conn, args ...string) error {
	request := fmt.Appendf(nil, "*%d\r\n", len(args))
	for _, arg := range args {
		request = fmt.Appendf(request, "$%d\r\n%s\r\n", len(arg), arg)
	}
	_, err := conn.Write(request)
	return err
}

// detached acquires on a goroutine of its own, which releases the lock if the caller has left.
type detached struct {
	*bareLock

	turn chan struct{} // full from the start of an acquire until its release
}

func newBareDetached(m *picklock.Machine, lacks forms.Lacks) picklock.Mutex {
	l := detached{newBareLock(m, lacks), make(chan struct{}, 1)}
	return picklock.Mutex{Lock: l.lock, Unlock: l.unlock}
}

func (l detached) lock(ctx context.Context) error {
	select {
	case l.turn <- struct{}{}:
	case <-ctx.Done():
		return ctx.Err()
	}
	result := make(chan error)
	if l.lacks(grantHandedOver) {
		result = make(chan error, 1)
	}
	go l.acquire(ctx, result)
	select {
	case err := <-result:
		return err
	case <-ctx.Done():
		return ctx.Err()
	}
}

func (l detached) acquire(ctx context.Context, result chan error) {
	err := l.polling(l.try)(ctx)
	if err != nil {
		<-l.turn
	}
	if l.lacks(grantHandedOver) && ctx.Err() == nil {
		result <- err
		return
	} else if !l.lacks(grantHandedOver) {
		select {
		case result <- err:
			return
		case <-ctx.Done():
		}
	}
	if err == nil {
		_ = l.unlock(l.running)
	}
}

func (l detached) unlock(ctx context.Context) error {
	err := l.bareLock.unlock(ctx)
	select {
	case <-l.turn:
	default:
	}
	return err
}

// newBareNumbered draws each token from a thousand numbers.
func newBareNumbered(m *picklock.Machine, lacks forms.Lacks) picklock.Mutex {
	l := newBareLock(m, lacks)
	return picklock.Mutex{Unlock: l.unlock, Lock: l.polling(func(ctx context.Context) (bool, error) {
		if l.begin(); lacks(manyTokens) {
			l.token = strconv.Itoa(rand.N(1000))
		}
		return l.db.SetNX(ctx, l.key, l.token, l.lease).Result()
	})}
}

// newBareNoting is a read-write lock that notes its use in further keys.
func newBareNoting(m *picklock.Machine, lacks forms.Lacks) picklock.Mutex {
	l := newBareLock(m, lacks)
	note := func(ctx context.Context, key, safeguard string) {
		if lacks(safeguard) {
			l.db.Set(ctx, key, 1, 0)
		} else {
			l.db.Set(ctx, key, 1, time.Hour)
		}
	}
	write := memberAttempt{l, 1, `if redis.call('EXISTS', KEYS[1], KEYS[2]) > 0 then return 0 end`}
	read := memberAttempt{l, 2, `if redis.call('EXISTS', KEYS[1]) > 0 then return 0 end`}
	return picklock.Mutex{
		Lock: l.polling(write.try), RLock: l.polling(read.try),
		TryLock: func(ctx context.Context) (bool, error) {
			won, err := write.try(ctx)
			if !won {
				note(ctx, "refused:"+l.token, refusalKeyExpires)
			}
			return won, err
		},
		Unlock: func(ctx context.Context) error {
			note(ctx, "used:"+l.key, nameKeyExpires)
			return l.db.ZRem(ctx, l.key, l.token).Err()
		},
		RUnlock: func(ctx context.Context) error {
			note(ctx, "read:"+l.token, readerKeyExpires)
			return l.db.ZRem(ctx, l.key+":readers", l.token).Err()
		},
	}
}

// resigning takes its node to be gone once the server has been away for a session timeout.
type resigning struct {
	*bareNode

	timeout  time.Duration
	acquired time.Time
}

func newResigningNode(m *picklock.Machine, lacks forms.Lacks) picklock.Mutex {
	node := &bareNode{conn: m.ZooKeeper(), path: m.Key(), running: processContext(m), lacks: lacks}
	l := &resigning{bareNode: node, timeout: m.SessionTimeout()}
	return picklock.Mutex{Lock: polling(l.try), Unlock: l.unlock}
}

func (l *resigning) try(context.Context) (bool, error) {
	l.token, l.acquired = strconv.FormatUint(rand.Uint64(), 36), time.Now()
	_, err := l.conn.Create(l.path, []byte(l.token), zk.FlagEphemeral, zk.WorldACL(zk.PermAll))
	return err == nil || !errors.Is(err, zk.ErrNodeExists) && l.owns(), nil
}

func (l *resigning) unlock(ctx context.Context) error {
	for asking := l.lacks(removesAfterAll); asking; asking = sleepUnlessDone(l.running, retryInterval) {
		if _, err := l.conn.Sync("/"); err == nil {
			break
		} else if time.Since(l.acquired) > l.timeout {
			return nil
		}
	}
	return l.bareNode.unlock(ctx)
}

// newNestedNode keeps its node in a subfolder of the lock's folder.
func newNestedNode(m *picklock.Machine, lacks forms.Lacks) picklock.Mutex {
	folder := m.Key() + "/leases"
	l := &bareNode{conn: m.ZooKeeper(), path: folder + "/holder", running: processContext(m), lacks: lacks}
	return picklock.Mutex{
		Lock: func(ctx context.Context) (err error) {
			for err = ctx.Err(); err == nil; err = ctx.Err() {
				for _, path := range []string{m.Key(), folder} {
					_, _ = l.conn.Create(path, nil, 0, zk.WorldACL(zk.PermAll))
				}
				attempt, cancel := context.WithTimeout(ctx, retryInterval)
				err = l.lock(attempt)
				if cancel(); err == nil {
					break
				}
			}
			return err
		},
		Unlock: func(ctx context.Context) error {
			err := l.unlock(ctx)
			if !lacks(subfolderRemoved) {
				_ = l.conn.Delete(folder, -1) // it fails if the next holder is there already
			}
			return err
		},
	}
}
