package corpus

import (
	"context"
	"crypto/rand"
	"errors"
	"slices"
	"strconv"
	"strings"
	"time"

	"github.com/go-zookeeper/zk"

	"github.com/picklock-dev/picklock"
	"github.com/picklock-dev/picklock/internal/tests/programs/forms"
)

// The safeguards of newRegistering.
const (
	releaseOutlivesCaller = "a cancelled caller still releases"
	monotonicTimeout      = "a timeout follows the monotonic clock"
	registersWithTTL      = "a waiter sets its key and the TTL at once"
)

// newRegistering is a polling lock whose waiters announce themselves in a key, and compute their own timeouts.
func newRegistering(m *picklock.Machine, lacks forms.Lacks) picklock.Mutex {
	l := registering{newBareLock(m, lacks), "waiter:" + m.Name()}
	return picklock.Mutex{Lock: l.lock, Unlock: func(ctx context.Context) error {
		if !lacks(releaseOutlivesCaller) {
			ctx = context.WithoutCancel(ctx)
		}
		return l.unlock(ctx)
	}}
}

type registering struct {
	*bareLock

	waiter string
}

func (l registering) lock(ctx context.Context) error {
	deadline, timed := ctx.Deadline()
	if timed && l.lacks(monotonicTimeout) {
		ctx, deadline = l.running, time.Now().Add(time.Until(deadline)).Round(0)
	}
	for !timed || time.Now().Before(deadline) {
		if l.lacks(registersWithTTL) {
			l.db.Set(ctx, l.waiter, 1, 0)
			l.db.PExpire(ctx, l.waiter, l.lease)
		} else {
			l.db.Set(ctx, l.waiter, 1, l.lease)
		}
		if won, err := l.try(ctx); won || err != nil {
			return err
		}
		if !sleepUnlessDone(ctx, l.pause) {
			return ctx.Err()
		}
	}
	return context.DeadlineExceeded
}

// The safeguards of newAging.
const (
	ordersByCreation   = "nodes are ordered by their creation"
	watchesByRead      = "a missing predecessor gets no watch"
	recreatesDirectory = "a missing directory is created again"
)

// newAging is a queue lock that allows for an old server. It does not clean up after a failed request.
func newAging(m *picklock.Machine, lacks forms.Lacks) picklock.Mutex {
	l := &aging{conn: m.ZooKeeper(), dir: m.Key(), lacks: lacks}
	return picklock.Mutex{Lock: l.lock, Unlock: func(context.Context) error { return l.conn.Delete(l.own, -1) }}
}

type aging struct {
	conn     *zk.Conn
	dir, own string
	lacks    forms.Lacks
	used     bool
}

func (l *aging) lock(ctx context.Context) (err error) {
	if !l.used || !l.lacks(recreatesDirectory) {
		_, _ = l.conn.Create(l.dir, nil, 0, zk.WorldACL(zk.PermAll))
	}
	l.used = true
	l.own, err = l.conn.Create(l.dir+"/"+rand.Text()+"_", nil, zk.FlagEphemeralSequential, zk.WorldACL(zk.PermAll))
	for err == nil {
		nodes := l.queue()
		switch place := slices.Index(nodes, l.own); place {
		case -1:
			return errNotHeld
		case 0:
			return nil
		default:
			err = l.awaitEnd(ctx, nodes[place-1])
		}
	}
	return errors.Join(err, l.conn.Delete(l.own, -1))
}

func (l *aging) queue() (nodes []string) {
	names, _, _ := l.conn.Children(l.dir)
	rank := map[string]int64{}
	for _, name := range names {
		node := l.dir + "/" + name
		if l.lacks(ordersByCreation) {
			rank[node], _ = strconv.ParseInt(name[strings.Index(name, "_")+1:], 10, 64)
		} else if exists, stat, err := l.conn.Exists(node); exists && err == nil {
			rank[node] = stat.Czxid
		}
		nodes = append(nodes, node)
	}
	slices.SortFunc(nodes, func(a, b string) int { return int(rank[a] - rank[b]) })
	return nodes
}

func (l *aging) awaitEnd(ctx context.Context, node string) error {
	var gone <-chan zk.Event
	exists := false
	if l.lacks(watchesByRead) {
		exists, _, gone, _ = l.conn.ExistsW(node)
	} else {
		_, _, gone, _ = l.conn.GetW(node)
		exists = gone != nil
	}
	if exists {
		select {
		case <-gone:
		case <-ctx.Done():
		}
	}
	return ctx.Err()
}

// The safeguards of newSignalling.
const (
	signalsEachLoss = "each loss is signalled"
	renewsEachHold  = "renewal restarts after a failed release"
)

// newSignalling is a renewing lock with state that outlasts a hold.
func newSignalling(m *picklock.Machine, lacks forms.Lacks) picklock.Mutex {
	l := &signalling{bareLock: newBareLock(m, lacks)}
	return picklock.Mutex{
		Lock: l.lock, Lost: func() <-chan struct{} { return l.lost },
		Unlock: func(ctx context.Context) error {
			l.stop()
			err := l.unlock(ctx)
			l.renewing = err != nil && lacks(renewsEachHold)
			return err
		},
	}
}

type signalling struct {
	*bareLock

	lost               chan struct{}
	stop               context.CancelFunc
	renewing, reported bool
}

func (l *signalling) lock(ctx context.Context) error {
	if err := l.polling(l.try)(ctx); err != nil {
		return err
	}
	held, stop := context.WithCancel(l.running)
	if l.lost, l.stop = make(chan struct{}), stop; !l.renewing {
		l.renewing = true
		go l.renew(held, l.token, l.lost)
	}
	return nil
}

func (l *signalling) renew(held context.Context, token string, lost chan struct{}) {
	for sleepUnlessDone(held, l.lease/4) {
		if err := l.ifOwner(held, token, luaSetLease); err != nil && held.Err() == nil {
			if !l.reported {
				close(lost)
			}
			l.reported = l.lacks(signalsEachLoss)
			return
		}
	}
}

// standAgain is a loop that renews while it leads, and asks for the lock otherwise.
func (r *reaper) standAgain(ctx context.Context) error {
	for led := false; ctx.Err() == nil; time.Sleep(reaperTick) {
		leads, err := r.claim(ctx)
		if leads {
			led = true
			_ = r.m.Duty(ctx)
		} else if led && err == nil && r.bug == "has only one term" {
			<-ctx.Done()
		}
	}
	return ctx.Err()
}

// renewInBackground is a job whose renewer should end with its call.
func (b *billing) renewInBackground(ctx context.Context) error {
	owner := rand.Text()
	if mine, err := b.take(ctx, owner); !mine {
		return err
	}
	defer b.release(ctx, owner)
	held, stop := context.WithCancel(context.Background())
	if b.m.Cleanup(stop); b.bug != "never stops its renewer" {
		defer stop()
	}
	go func() {
		for sleepUnlessDone(held, jobLease/3) {
			_, _ = b.extend(held, owner)
		}
	}()
	return b.m.Work(ctx)
}
