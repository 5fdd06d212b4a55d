// Package queue is a fair lock on ZooKeeper that tells its holder of a loss, and issues fencing tokens. It is meant to
// be copied. It is not reentrant, and it does not allow for a sequence counter that overflows after 2^31 changes.
package queue

import (
	"context"
	"crypto/rand"
	"errors"
	"path"
	"slices"
	"strings"
	"sync"
	"time"

	"github.com/go-zookeeper/zk"
)

// Lock may be used by several goroutines at once.
type Lock struct {
	Conn *zk.Conn
	// Dir is the node below which the clients queue. Its parent must exist.
	Dir string
	// Timeout is the session timeout that the server has granted. The client does not report it, so request one within
	// the server's maxSessionTimeout, which is 40 s by default, and pass that.
	Timeout time.Duration
	// Closed ends the holds, and the cleanups in the background. Close it just before Conn.
	Closed <-chan struct{}
}

// Hold is one grant of the lock.
type Hold struct {
	// Fence rises with each grant. Send it with each write, and let the resource refuse a lower one than it has seen.
	Fence int64

	lock         *Lock
	prefix, node string
	deadline     *time.Timer
	stop         context.CancelFunc
	lost         chan struct{}
	lose         func()
}

// Acquire returns as soon as ctx ends. The client has no contexts, and waits long for a silent server. So the requests
// run on another goroutine, which releases a grant that comes too late.
func (l *Lock) Acquire(ctx context.Context) (*Hold, error) {
	type result struct {
		hold *Hold
		err  error
	}
	results := make(chan result) // without a buffer, so that a hold has exactly one owner
	go func() {
		hold, err := l.acquire(ctx)
		select {
		case results <- result{hold, err}:
		case <-ctx.Done():
			if err == nil {
				_ = hold.Release() // after an error it goes on in the background
			}
		}
	}()
	select {
	case r := <-results:
		return r.hold, r.err
	case <-ctx.Done():
		return nil, ctx.Err()
	}
}

// acquire gives its node a unique prefix. A create that fails can have been
// executed, and only the prefix finds that node again.
func (l *Lock) acquire(ctx context.Context) (*Hold, error) {
	prefix := rand.Text() + "-"
	node, err := l.enqueue(prefix)
	if err == nil {
		err = l.awaitTurn(ctx, node)
	}
	var hold *Hold
	if err == nil {
		hold, err = l.newHold(prefix, node)
	}
	if err != nil {
		go l.remove(prefix)
	}
	return hold, err
}

// enqueue makes the node ephemeral, so that it ends with the session of a
// client that has crashed. It creates Dir only if that is missing, since the
// server checks the parent's ACL even for a node that exists.
func (l *Lock) enqueue(prefix string) (node string, err error) {
	acl := zk.WorldACL(zk.PermAll)
	for {
		node, err = l.Conn.Create(l.Dir+"/"+prefix, nil, zk.FlagEphemeral|zk.FlagSequence, acl)
		if !errors.Is(err, zk.ErrNoNode) {
			return node, err
		}
		_, err = l.Conn.Create(l.Dir, nil, 0, acl)
		if err != nil && !errors.Is(err, zk.ErrNodeExists) {
			return "", err
		}
	}
}

// awaitTurn lists the queue again after each event. The predecessor can have
// given up while an older node holds the lock.
func (l *Lock) awaitTurn(ctx context.Context, node string) error {
	for {
		ahead, err := l.predecessor(node)
		if err != nil || ahead == "" {
			return err
		}
		_, _, changed, err := l.Conn.ChildrenW(ahead) // unlike GetW, it ignores heartbeats
		if errors.Is(err, zk.ErrNoNode) {
			continue // it has gone since the listing, so no event would come
		} else if err != nil {
			return err
		}
		select {
		case <-changed:
		case <-ctx.Done():
			return ctx.Err()
		}
	}
}

// predecessor is "" for the first node. It sorts by the sequence number alone,
// and fails if the node has ended with its session.
func (l *Lock) predecessor(node string) (string, error) {
	names, _, err := l.Conn.Children(l.Dir)
	if err != nil {
		return "", err
	}
	number := func(name string) string { return name[max(len(name)-10, 0):] }
	slices.SortFunc(names, func(a, b string) int { return strings.Compare(number(a), number(b)) })
	switch place := slices.Index(names, path.Base(node)); place {
	case -1:
		return "", zk.ErrNoNode
	case 0:
		return "", nil
	default:
		return l.Dir + "/" + names[place-1], nil
	}
}

// timeLeft counts from before a write was sent, since a server that is cut off
// from its ensemble still answers reads. A follower reports a session's activity
// late, so only half of the timeout is certain. That also covers clock drift.
func (l *Lock) timeLeft(sent time.Time) time.Duration {
	return l.Timeout/2 - time.Since(sent)
}

// newHold confirms the grant with a write. The deadline has a timer of its own,
// since a client learns of its session's expiry only when it reconnects.
func (l *Lock) newHold(prefix, node string) (*Hold, error) {
	sent := time.Now()
	stat, err := l.Conn.Set(node, nil, -1)
	if err != nil {
		return nil, err
	} else if l.timeLeft(sent) <= 0 {
		return nil, errors.New("the grant came too late to be of use")
	}
	h := &Hold{Fence: stat.Czxid, lock: l, prefix: prefix, node: node, lost: make(chan struct{})}
	ctx, stop := context.WithCancel(context.Background())
	h.stop, h.lose = stop, sync.OnceFunc(func() { stop(); close(h.lost) })
	h.deadline = time.AfterFunc(l.timeLeft(sent), h.lose)
	go h.heartbeat(ctx)
	return h, nil
}

// Lost is closed when the hold is gone, or may soon be. The work must then stop, and Release must still be called.
func (h *Hold) Lost() <-chan struct{} { return h.lost }

// heartbeat moves the deadline only after a write has succeeded.
func (h *Hold) heartbeat(ctx context.Context) {
	defer h.deadline.Stop()
	for {
		select {
		case <-ctx.Done():
			return
		case <-h.lock.Closed:
			h.lose()
			return
		case <-time.After(h.lock.Timeout / 8):
		}
		sent := time.Now()
		_, err := h.lock.Conn.Set(h.node, nil, -1)
		switch {
		case ctx.Err() != nil:
			return
		case err == nil:
			h.deadline.Reset(h.lock.timeLeft(sent))
		case errors.Is(err, zk.ErrNoNode), errors.Is(err, zk.ErrSessionExpired):
			h.lose()
		}
	}
}

// Release goes on in the background if the delete fails. The session can
// survive the fault, and would then keep the lock for ever. On a silent server,
// Release blocks until the client gives up its connection.
func (h *Hold) Release() error {
	h.stop()
	h.deadline.Stop()
	err := h.lock.Conn.Delete(h.node, -1)
	if err == nil || errors.Is(err, zk.ErrNoNode) {
		return nil
	}
	go h.lock.remove(h.prefix)
	return err
}

// remove repeats all its steps until they have succeeded. The fault that made
// a request fail can make the cleanup fail too.
func (l *Lock) remove(prefix string) {
	for {
		err := l.tryRemove(prefix)
		if err == nil || errors.Is(err, zk.ErrNoAuth) || errors.Is(err, zk.ErrInvalidPath) {
			return // no repetition would help
		}
		select {
		case <-l.Closed:
			return
		case <-time.After(l.Timeout / 10):
		}
	}
}

// tryRemove syncs first, since the server may not have seen the create yet.
func (l *Lock) tryRemove(prefix string) error {
	if _, err := l.Conn.Sync(l.Dir); err != nil {
		return err
	}
	names, _, err := l.Conn.Children(l.Dir)
	for _, name := range names {
		if strings.HasPrefix(name, prefix) {
			err = l.Conn.Delete(l.Dir+"/"+name, -1)
		}
	}
	if errors.Is(err, zk.ErrNoNode) {
		return nil
	}
	return err
}
