package jobs

import (
	"context"
	"crypto/rand"
	"errors"
	"slices"
	"strings"
	"time"

	"github.com/go-zookeeper/zk"
)

// Queue is a lock on ZooKeeper: the oldest ephemeral node below Path has it.
type Queue struct {
	Conn *zk.Conn
	Path string
	// Pause is the time between two attempts, and between two duties.
	Pause time.Duration
	// Session is the timeout of the connection's session.
	Session time.Duration
}

// first joins the queue unless the owner is in it, and reports whether it is at its head. The owner is in the name of
// its node, so that a create whose reply was lost is found again.
func (q Queue) first(owner string) (bool, error) {
	names, _, err := q.Conn.Children(q.Path)
	if errors.Is(err, zk.ErrNoNode) {
		if _, err = q.Conn.Create(q.Path, nil, 0, zk.WorldACL(zk.PermAll)); errors.Is(err, zk.ErrNodeExists) {
			err = nil
		}
	}
	mine := func(name string) bool { return strings.HasPrefix(name, owner) }
	if err == nil && !slices.ContainsFunc(names, mine) {
		_, err = q.Conn.Create(q.Path+"/"+owner+"-", nil, zk.FlagEphemeralSequential, zk.WorldACL(zk.PermAll))
		if err == nil {
			names, _, err = q.Conn.Children(q.Path)
		}
	}
	if err != nil || len(names) == 0 {
		return false, err
	}
	return mine(slices.MinFunc(names, func(a, b string) int {
		return strings.Compare(a[strings.LastIndex(a, "-"):], b[strings.LastIndex(b, "-"):])
	})), nil
}

// leave tries until the owner's nodes are gone: a node has no lease of its own, and would stay as long as the session.
func (q Queue) leave(owner string) {
	for ; ; time.Sleep(q.Pause) {
		names, _, err := q.Conn.Children(q.Path)
		for _, name := range names {
			if err == nil && strings.HasPrefix(name, owner) {
				err = q.Conn.Delete(q.Path+"/"+name, -1)
			}
		}
		if err == nil || errors.Is(err, zk.ErrNoNode) || errors.Is(err, zk.ErrClosing) {
			return
		}
	}
}

// SkipIfTaken does work of any length, unless another machine is at it. It cancels the work before the session can
// have expired.
func (q Queue) SkipIfTaken(ctx context.Context, work Work) error {
	owner, asked := rand.Text(), time.Now()
	defer q.leave(owner)
	if first, err := q.first(owner); !first {
		return err
	}
	safe := q.Session * 9 / 10
	if time.Since(asked) >= safe {
		return errors.New("the lock was granted too late")
	}
	held, stop := context.WithCancel(ctx)
	defer stop()
	expiry := time.AfterFunc(time.Until(asked.Add(safe)), stop)
	defer expiry.Stop()
	go func() {
		for sleep(held, q.Pause) {
			asked := time.Now()
			names, _, _ := q.Conn.Children(q.Path)
			if slices.ContainsFunc(names, func(name string) bool { return strings.HasPrefix(name, owner) }) {
				expiry.Reset(time.Until(asked.Add(safe)))
			}
		}
	}()
	return work(held)
}

// Lead does the duty for as long as this machine is at the head of the queue. It asks before each duty.
func (q Queue) Lead(ctx context.Context, duty Work) error {
	owner := rand.Text()
	defer q.leave(owner)
	for {
		if first, _ := q.first(owner); first {
			_ = duty(ctx) // one that fails is done again
		}
		if !sleep(ctx, q.Pause) {
			return ctx.Err()
		}
	}
}
