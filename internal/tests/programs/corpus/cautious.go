package corpus

import (
	"context"
	"crypto/rand"
	"errors"
	"sync/atomic"
	"time"

	"github.com/go-zookeeper/zk"
	"github.com/redis/go-redis/v9"

	"github.com/picklock-dev/picklock"
	"github.com/picklock-dev/picklock/internal/tests/programs/forms"
)

// The safeguards of cautiousLock.
const (
	lockDelay       = "a winner waits for a lease"
	tellsHolder     = "the holder learns of a loss"
	awaitsReplica   = "a write waits for the replica"
	quorumConfirms  = "a quorum confirms the hold"
	quorumSetsUntil = "a quorum confirms the deadline"
)

// These designs are the attempt to write a lock that needs no excuse.
var (
	cautious           = guarded("cautious", renews, cautiousOnRedis(0), lockDelay, tellsHolder)
	cautiousReplicated = guarded("cautious-replicated", renews, cautiousOnRedis(1), awaitsReplica)
	cautiousQuorum     = guarded("cautious-quorum", picklock.Lock{Renews: true, Servers: 3}, cautiousOnRedis(0), lockDelay)
	cautiousNode       = guarded("cautious-node", picklock.Lock{ZooKeeper: true}, cautiousOnZooKeeper, lockDelay)
	promptNode         = guarded("prompt-node", picklock.Lock{ZooKeeper: true}, alwaysLacking(lockDelay, cautiousOnZooKeeper),
		quorumConfirms, quorumSetsUntil)
)

// cautiousLock keeps a grant for a whole lease before it enters. By then every earlier holder has passed its deadline,
// however its key was lost.
type cautiousLock struct {
	take, confirm, release func(token string) bool
	// trusted is for how long a confirmation counts.
	trusted, lease time.Duration
	running        context.Context
	lacks          forms.Lacks

	token string
	until *atomic.Pointer[time.Time]
	held  context.Context
	end   context.CancelFunc
}

func (l *cautiousLock) mutex() picklock.Mutex {
	mutex := picklock.Mutex{Lock: l.lock, Unlock: l.unlock}
	if l.lacks(tellsHolder) {
		return mutex
	}
	if mutex.Lost = func() <-chan struct{} { return l.held.Done() }; !l.lacks(quorumConfirms) {
		mutex.Until = func() time.Time { return *l.until.Load() }
	}
	return mutex
}

func (l *cautiousLock) lock(ctx context.Context) error {
	for {
		l.token = rand.Text()
		if sent := time.Now(); l.take(l.token) {
			if l.keep(sent); l.lacks(lockDelay) || sleepUnlessDone(ctx, l.lease) && l.held.Err() == nil {
				return nil
			}
			l.end()
		}
		if l.release(l.token); !sleepUnlessDone(ctx, l.lease/10) {
			return ctx.Err()
		}
	}
}

// keep renews a grant until it is released or its deadline passes.
func (l *cautiousLock) keep(sent time.Time) {
	held, end := context.WithCancel(l.running)
	token, until := l.token, new(atomic.Pointer[time.Time])
	l.held, l.end, l.until = held, end, until
	until.Store(new(safeUntil(sent, l.trusted)))
	alarm := time.AfterFunc(time.Until(*until.Load()), end)
	go func() {
		defer alarm.Stop()
		for sleepUnlessDone(held, l.trusted/4) {
			if next := safeUntil(time.Now(), l.trusted); l.confirm(token) && alarm.Stop() {
				until.Store(&next)
				alarm.Reset(time.Until(next))
			}
		}
	}()
}

func (l *cautiousLock) unlock(context.Context) error {
	if l.end(); !l.release(l.token) {
		return errNotOwner
	}
	return nil
}

// cautiousOnRedis needs a majority of the servers, each with so many replicas.
func cautiousOnRedis(replicas int) maker {
	return func(m *picklock.Machine, lacks forms.Lacks) picklock.Mutex {
		l := &cautiousLock{trusted: m.Lease(), lease: m.Lease(), running: processContext(m), lacks: lacks}
		servers := m.Redises(func(o *redis.Options) { o.DialTimeout, o.ReadTimeout = l.lease/10, l.lease/10 })
		waits := replicas > 0 && !lacks(awaitsReplica)
		onMajority := func(script string) func(string) bool {
			return func(token string) bool {
				agreed := 0
				for _, server := range servers {
					conn := server.Conn()
					if conn.Eval(l.running, script, []string{m.Key()}, token, l.lease.Milliseconds()).Val() == int64(1) &&
						(!waits || conn.Wait(l.running, replicas, l.lease/20).Val() == int64(replicas)) {
						agreed++
					}
					_ = conn.Close()
				}
				return 2*agreed > len(servers)
			}
		}
		const ifOwner = "return redis.call('GET', KEYS[1]) == ARGV[1] and "
		l.take = onMajority("return redis.call('SET', KEYS[1], ARGV[1], 'NX', 'PX', ARGV[2]) and 1")
		l.confirm = onMajority(ifOwner + "redis.call('PEXPIRE', KEYS[1], ARGV[2])")
		l.release = onMajority(ifOwner + "redis.call('DEL', KEYS[1])")
		return l.mutex()
	}
}

// cautiousOnZooKeeper has the lock's node and one with the holder's token, which come and go together.
func cautiousOnZooKeeper(m *picklock.Machine, lacks forms.Lacks) picklock.Mutex {
	conn, session := m.ZooKeeper(), m.SessionTimeout()
	l := &cautiousLock{trusted: session / 2, lease: session, running: processContext(m), lacks: lacks}
	commits := func(requests ...any) bool {
		_, err := conn.Multi(requests...)
		return err == nil
	}
	create := func(path string) any {
		return &zk.CreateRequest{Path: path, Acl: zk.WorldACL(zk.PermAll), Flags: zk.FlagEphemeral}
	}
	l.take = func(token string) bool { return commits(create(m.Key()), create(m.Key()+token)) }
	l.release = func(token string) bool {
		for { // the nodes would last for as long as the session
			_, err := conn.Multi(&zk.DeleteRequest{Path: m.Key() + token}, &zk.DeleteRequest{Path: m.Key()})
			if err == nil || errors.Is(err, zk.ErrNoNode) || !sleepUnlessDone(l.running, session/10) {
				return err == nil
			}
		}
	}
	l.confirm = func(token string) bool {
		if lacks(quorumConfirms) || lacks(quorumSetsUntil) {
			exists, _, err := conn.Exists(m.Key() + token)
			return exists && err == nil
		}
		return commits(&zk.CheckVersionRequest{Path: m.Key() + token})
	}
	return l.mutex()
}
