package corpus

import (
	"context"
	"errors"
	"sync"
	"time"

	"github.com/go-zookeeper/zk"

	"github.com/picklock-dev/picklock"
)

// heartbeats is a lock of one ephemeral node, whose holder stops unless a write has confirmed it lately. It does not
// clean up after a failed request, so its rows test only its deadline. Its bugs are:
//
//	from reply   the deadline counts from the reply to a write
//	wall clock   the deadline is measured on the wall clock
//	never moves  a write does not move the deadline
var heartbeats = &design{name: "zk-heartbeats", lock: func(bug string) picklock.Lock {
	return picklock.Lock{ZooKeeper: true, Renews: true, New: func(m *picklock.Machine) (picklock.Mutex, error) {
		l := &heartbeatLock{conn: m.ZooKeeper(), node: m.Key(), session: m.SessionTimeout(), bug: bug}
		return picklock.Mutex{Lock: polling(l.try), Unlock: l.unlock, Lost: func() <-chan struct{} { return l.lost }}, nil
	}}
}}

type heartbeatLock struct {
	conn      *zk.Conn
	node, bug string
	session   time.Duration

	lost chan struct{}
	stop context.CancelFunc
}

func (l *heartbeatLock) try(ctx context.Context) (bool, error) {
	sent := time.Now()
	_, err := l.conn.Create(l.node, nil, zk.FlagEphemeral, zk.WorldACL(zk.PermAll))
	if errors.Is(err, zk.ErrNodeExists) {
		return false, nil
	} else if err != nil {
		return false, err
	}
	lost := make(chan struct{})
	ctx, stop := context.WithCancel(context.WithoutCancel(ctx))
	l.lost, l.stop = lost, stop
	go l.confirm(ctx, time.AfterFunc(l.timeLeft(sent), sync.OnceFunc(func() { stop(); close(lost) })))
	return true, nil
}

func (l *heartbeatLock) timeLeft(sent time.Time) time.Duration {
	switch l.bug {
	case "from reply":
		sent = time.Now()
	case "wall clock":
		sent = sent.Round(0)
	}
	return l.session*2/3 - time.Since(sent)
}

func (l *heartbeatLock) confirm(ctx context.Context, deadline *time.Timer) {
	defer deadline.Stop()
	for sleepUnlessDone(ctx, l.session/8) {
		sent := time.Now()
		_, err := l.conn.Set(l.node, nil, -1)
		if err == nil && l.bug != "never moves" {
			deadline.Reset(l.timeLeft(sent))
		}
	}
}

func (l *heartbeatLock) unlock(context.Context) error {
	l.stop()
	_, stat, err := l.conn.Get(l.node)
	if err != nil {
		return err
	} else if stat.EphemeralOwner != l.conn.SessionID() {
		return errors.New("the hold was lost")
	}
	return l.conn.Delete(l.node, stat.Version)
}
