package picklock

import (
	"context"
	"crypto/rand"
	"errors"
	"slices"
	"testing"
	"time"

	"github.com/go-zookeeper/zk"
)

// The defects of this file declare something in a way that could switch its check off, or show only on the server.

// alarmed renews each hold. With a channel it signals a loss in time, which may be before Lock returns.
func alarmed(l *basic, m *Mutex, deaf bool) {
	var lost chan struct{}
	lock := m.Lock
	m.Lost = func() <-chan struct{} { return lost }
	m.Lock = func(ctx context.Context) error {
		if err := lock(ctx); err != nil {
			return err
		}
		signal := make(chan struct{})
		if lost = either(deaf, nil, signal); time.Until(l.until()) <= 0 {
			close(signal)
			return nil
		}
		alarm := time.AfterFunc(time.Until(l.until()), func() { close(signal) })
		go func(token string) {
			for time.Sleep(l.lease / 4); ctx.Err() == nil; time.Sleep(l.lease / 4) {
				if next := time.Now().Add(l.lease * 95 / 100); l.owned(ctx, token, fullLease) == nil && alarm.Stop() {
					alarm.Reset(time.Until(next))
				}
			}
		}(l.token)
		return nil
	}
}

// oneNode makes the lock an ephemeral node. It returns the function that it calls after a refusal.
func oneNode(l *basic, m *Mutex) (refused *func()) {
	conn, refused := l.ZooKeeper(), new(func() {})
	mine := func() bool {
		for ; l.env.Context.Err() == nil; time.Sleep(l.poll) {
			if _, err := conn.Sync("/"); err != nil {
				continue
			}
			if data, _, err := conn.Get(l.Key()); err == nil || errors.Is(err, zk.ErrNoNode) {
				return string(data) == l.token
			}
		}
		return false
	}
	m.Lock = l.wait(func(context.Context) (bool, error) {
		l.token = rand.Text()
		_, err := conn.Create(l.Key(), []byte(l.token), zk.FlagEphemeral, zk.WorldACL(zk.PermAll))
		if errors.Is(err, zk.ErrNodeExists) {
			(*refused)()
			return false, nil
		}
		return err == nil || mine(), nil
	})
	m.Unlock = func(context.Context) error {
		for mine() && conn.Delete(l.Key(), -1) != nil {
			time.Sleep(l.poll)
		}
		return nil
	}
	return refused
}

var onZooKeeper = Lock{ZooKeeper: true, Lease: 2 * time.Second}

var silenced = []defect{
	{"nil loss signal", "election", 8, Lock{Renews: true}, "mutual-exclusion", alarmed},
	{"signal that never comes", "short-session", 2, onZooKeeper, "mutual-exclusion", func(l *basic, m *Mutex, on bool) {
		if oneNode(l, m); on {
			m.Lost = func() <-chan struct{} { return make(chan struct{}) }
		}
	}},
	{"release leaves the node", "contention", 1, onZooKeeper, "lost-wakeup", func(l *basic, m *Mutex, on bool) {
		if oneNode(l, m); on {
			m.Unlock = func(context.Context) error { return nil }
		}
	}},
	{"release fails in a new session", "session-expiry", 6, onZooKeeper, "recovery", func(l *basic, m *Mutex, on bool) {
		oneNode(l, m)
		unlock, first := m.Unlock, int64(0)
		m.Unlock = func(ctx context.Context) error {
			if first == 0 {
				first = l.ZooKeeper().SessionID()
			}
			return errors.Join(unlock(ctx), either(on && first != l.ZooKeeper().SessionID(), zk.ErrSessionExpired, nil))
		}
	}},
	{"a watch for each refusal", "contention", 1, onZooKeeper, "leaked-watches", func(l *basic, m *Mutex, on bool) {
		*oneNode(l, m) = func() { _, _, _, _ = l.ZooKeeper().ExistsW(either(on, "/"+l.token, l.Key())) }
	}},
	{"a node for each refusal", "contention", 1, onZooKeeper, "leaked-nodes", func(l *basic, m *Mutex, on bool) {
		*oneNode(l, m) = func() {
			_, _ = l.ZooKeeper().Create(either(on, "/"+l.token, "/x"), nil, 0, zk.WorldACL(zk.PermAll))
		}
	}},
	{"a subscription for each acquire", "handoff", 1, Lock{}, "leaked-subscriptions", func(l *basic, m *Mutex, on bool) {
		lock := m.Lock
		m.Lock = func(ctx context.Context) error {
			if news := l.db.Subscribe(ctx, l.Key()); !on {
				defer news.Close()
			}
			return lock(ctx)
		}
	}},
}

func TestHoldThatIsLostOnReturnIsEmpty(t *testing.T) {
	for _, scenario := range []string{"late-acquire", "slow-grant"} {
		if found := playAltered(t, Lock{Renews: true}, alarmed, false, scenario, 6); len(found) > 0 {
			t.Errorf("%s: %v", scenario, found)
		}
	}
}

func TestCrudeDefects(t *testing.T) {
	no := errors.New("no")
	for name, alter := range map[string]alteration{
		"unlock always fails": func(_ *basic, m *Mutex, _ bool) {
			unlock := m.Unlock
			m.Unlock = func(ctx context.Context) error { return errors.Join(unlock(ctx), no) }
		},
		"try always refuses": func(_ *basic, m *Mutex, _ bool) {
			m.TryLock = func(context.Context) (bool, error) { return false, nil }
		},
		"release frees nothing, with a constant lease": func(l *basic, m *Mutex, _ bool) {
			l.lease, m.Unlock = time.Second, func(ctx context.Context) error { return l.expire(ctx, "another token", 0) }
		},
	} {
		violated, _ := playerOf(t, Lock{}, alter, true)("handoff", 1)
		if !slices.ContainsFunc(violated, func(p string) bool { return p != "lock-code" }) {
			t.Errorf("%s: violated %v", name, violated)
		}
	}
}
