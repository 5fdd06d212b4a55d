package trial

import (
	"context"
	"crypto/rand"
	"errors"
	"path"
	"slices"
	"strings"
	"time"

	"github.com/go-zookeeper/zk"
	"github.com/picklock-dev/picklock"
)

var errNodeGone = errors.New("the contender's node is gone")

// queue is the correct ZooKeeper lock that the ports start from: an ephemeral sequential node for each contender,
// which waits for the one before it. A port replaces blocker or watch.
type queue struct {
	m     *picklock.Machine
	alive context.Context // ends with the process
	// blocker picks the node to wait for from the sorted nodes, or "" if the own one leads.
	blocker func(nodes []string, own string) (string, error)
	// watch returns a channel that tells of the node's end, or nil if it is gone already.
	watch func(node string) (<-chan zk.Event, error)

	id   string // begins the name of the present node
	hold *hold
}

func newQueue(m *picklock.Machine) *queue {
	alive, end := context.WithCancel(context.Background())
	m.Cleanup(end)
	q := &queue{m: m, alive: alive}
	q.blocker = func(nodes []string, own string) (string, error) {
		switch i := slices.Index(nodes, own); i {
		case -1:
			return "", errNodeGone
		case 0:
			return "", nil
		default:
			return nodes[i-1], nil
		}
	}
	q.watch = func(node string) (<-chan zk.Event, error) {
		_, _, events, err := m.ZooKeeper().GetW(node)
		if errors.Is(err, zk.ErrNoNode) {
			return nil, nil
		}
		return events, err
	}
	return q
}

func (q *queue) lock(ctx context.Context) error {
	id := rand.Text()
	node, err := q.enqueue(id)
	if err == nil {
		err = q.await(ctx, path.Base(node))
	}
	if err == nil {
		err = q.begin(node)
	}
	if err != nil {
		go q.removeEventually(id)
		return err
	}
	q.id = id
	return nil
}

func (q *queue) enqueue(id string) (string, error) {
	conn, acl := q.m.ZooKeeper(), zk.WorldACL(zk.PermAll)
	for {
		node, err := conn.Create(q.m.Key()+"/"+id+"-", nil, zk.FlagEphemeral|zk.FlagSequence, acl)
		if !errors.Is(err, zk.ErrNoNode) {
			return node, err
		}
		if _, err := conn.Create(q.m.Key(), nil, 0, acl); err != nil && !errors.Is(err, zk.ErrNodeExists) {
			return "", err
		}
	}
}

func (q *queue) await(ctx context.Context, own string) error {
	for ctx.Err() == nil {
		nodes, _, err := q.m.ZooKeeper().Children(q.m.Key())
		if err != nil {
			return err
		}
		sequence := func(node string) string { return node[strings.IndexByte(node, '-'):] }
		slices.SortFunc(nodes, func(a, b string) int { return strings.Compare(sequence(a), sequence(b)) })
		blocker, err := q.blocker(nodes, own)
		if blocker == "" {
			return err
		}
		events, err := q.watch(q.m.Key() + "/" + blocker)
		if err != nil {
			return err
		}
		if events == nil {
			continue
		}
		select {
		case event := <-events:
			if event.Err != nil {
				return event.Err
			}
		case <-ctx.Done():
		}
	}
	return ctx.Err()
}

// begin starts the hold. It lasts two thirds of the session timeout from the last write that the session made.
func (q *queue) begin(node string) error {
	timeout := q.m.SessionTimeout()
	deadline := func(start time.Time) time.Time { return start.Add(timeout * 2 / 3) }
	touch := func() (bool, error) {
		_, err := q.m.ZooKeeper().Set(node, nil, -1)
		if errors.Is(err, zk.ErrNoNode) {
			return false, nil
		}
		return err == nil, err
	}
	for {
		until := deadline(time.Now())
		switch ok, err := touch(); {
		case err != nil:
			return err
		case !ok:
			return errNodeGone
		case time.Now().Before(until):
			q.hold = newHold(until)
			go q.hold.keep(timeout, deadline, touch)
			return nil
		}
	}
}

func (q *queue) unlock(context.Context) error {
	if q.hold == nil {
		return nil
	}
	q.hold.end()
	err := q.remove(q.id)
	if err != nil {
		go q.removeEventually(q.id)
	}
	return err
}

// remove finds the node by its ID, since the reply that named it may have been lost.
func (q *queue) remove(id string) error {
	conn := q.m.ZooKeeper()
	_, err := conn.Sync(q.m.Key())
	var nodes []string
	if err == nil {
		nodes, _, err = conn.Children(q.m.Key())
	}
	if i := slices.IndexFunc(nodes, func(node string) bool { return strings.HasPrefix(node, id) }); i >= 0 {
		err = conn.Delete(q.m.Key()+"/"+nodes[i], -1)
	}
	if errors.Is(err, zk.ErrNoNode) {
		return nil
	}
	return err
}

func (q *queue) removeEventually(id string) {
	for q.remove(id) != nil && sleep(q.alive, 100*time.Millisecond) {
	}
}

func (q *queue) mutex() picklock.Mutex {
	return picklock.Mutex{Lock: q.lock, Unlock: q.unlock, Lost: func() <-chan struct{} { return q.hold.ctx.Done() }}
}
