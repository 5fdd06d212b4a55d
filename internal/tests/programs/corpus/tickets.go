package corpus

import (
	"context"
	"crypto/rand"
	"errors"
	"slices"
	"strconv"
	"strings"

	"github.com/go-zookeeper/zk"

	"github.com/picklock-dev/picklock"
)

// tickets is a queue of sequential nodes on ZooKeeper. Its client cannot cancel a request, so each acquire has a
// goroutine that may outlive the call, and that removes the ticket in the end.
var tickets = &design{
	name: "tickets",
	bugs: []string{
		"interrupted",      // an acquire that is cancelled during its create leaves the ticket
		"sorts-by-name",    // tickets are ordered by their whole name, which begins with the machine
		"skips-zero",       // the search for the predecessor cannot find number 0
		"watches-self",     // a waiter watches its own ticket
		"watches-absent",   // a waiter waits for a predecessor that is gone
		"ignores-deletion", // a waiter waits for another type of event
		"leaves-and-waits", // a waiter whose predecessor is gone removes its own ticket, and waits without a watch
		"yields-to-self",   // a waiter behind a ticket of its own machine removes its own, and waits without a watch
		"one-session",      // a handle refuses to work in a new session
		"empties-queue",    // the cleanup after a release removes all tickets
	},
	lock: func(bug string) picklock.Lock {
		return picklock.Lock{ZooKeeper: true, Renews: true, New: func(m *picklock.Machine) (picklock.Mutex, error) {
			q := &ticketQueue{
				bug: bug, conn: m.ZooKeeper(), dir: m.Key(), machine: m.Name(), process: processContext(m),
			}
			return picklock.Mutex{Lock: q.lock, Unlock: q.unlock}, nil
		}}
	},
}

var errNoTicket = errors.New("the ticket is gone")

type ticketQueue struct {
	bug          string
	conn         *zk.Conn
	dir, machine string
	process      context.Context
	session      int64 // of its latest hold
	latest       *ticket
}

// ticket is one acquire and its hold.
type ticket struct {
	prefix, name string
	won          chan error
	end          context.CancelFunc // makes its goroutine remove the node
	removed      chan struct{}
}

func (q *ticketQueue) lock(ctx context.Context) error {
	if q.bug == "one-session" && q.session != 0 && q.session != q.conn.SessionID() {
		return zk.ErrSessionExpired
	}
	t := &ticket{prefix: q.machine + "-" + rand.Text()[:8] + "-", won: make(chan error, 1), removed: make(chan struct{})}
	var life context.Context
	life, t.end = context.WithCancel(q.process)
	q.latest = t
	go q.serve(life, t)
	select {
	case err := <-t.won:
		if err == nil {
			q.session = q.conn.SessionID()
		}
		return err
	case <-ctx.Done():
		t.end()
		return ctx.Err()
	}
}

func (q *ticketQueue) unlock(ctx context.Context) error {
	q.latest.end()
	select {
	case <-q.latest.removed:
		return nil
	case <-ctx.Done():
		return ctx.Err()
	}
}

// serve is a ticket's goroutine.
func (q *ticketQueue) serve(life context.Context, t *ticket) {
	defer close(t.removed)
	err := q.join(t)
	if life.Err() != nil && q.bug == "interrupted" {
		return
	}
	if err == nil {
		err = q.awaitTurn(life, t)
	}
	if t.won <- err; err == nil {
		<-life.Done()
	}
	for q.leave(t) != nil && sleepUnlessDone(q.process, retryInterval) {
	}
	if err == nil && q.bug == "empties-queue" {
		q.empty()
	}
}

func (q *ticketQueue) join(t *ticket) error {
	acl := zk.WorldACL(zk.PermAll)
	for {
		path, err := q.conn.Create(q.dir+"/"+t.prefix, nil, zk.FlagEphemeralSequential, acl)
		if err == nil {
			t.name = strings.TrimPrefix(path, q.dir+"/")
		}
		if !errors.Is(err, zk.ErrNoNode) {
			return err
		}
		if _, err := q.conn.Create(q.dir, nil, 0, acl); err != nil && !errors.Is(err, zk.ErrNodeExists) {
			return err
		}
	}
}

func (q *ticketQueue) awaitTurn(ctx context.Context, t *ticket) error {
	for ctx.Err() == nil {
		names, err := q.list()
		switch place := slices.Index(names, t.name); {
		case err != nil:
			return err
		case place < 0:
			return errNoTicket
		case place == 0:
			return q.confirm(t)
		default:
			if err := q.watch(ctx, t, q.predecessor(names, place)); err != nil {
				return err
			}
		}
	}
	return ctx.Err()
}

func sequenceNumber(name string) int {
	n, _ := strconv.Atoi(name[strings.LastIndex(name, "-")+1:])
	return n
}

func (q *ticketQueue) list() ([]string, error) {
	names, _, err := q.conn.Children(q.dir)
	if slices.Sort(names); q.bug != "sorts-by-name" {
		slices.SortFunc(names, func(a, b string) int { return sequenceNumber(a) - sequenceNumber(b) })
	}
	return names, err
}

func (q *ticketQueue) predecessor(names []string, place int) string {
	switch {
	case q.bug == "watches-self":
		return names[place]
	case q.bug == "skips-zero" && sequenceNumber(names[place-1]) == 0:
		return "none"
	}
	return names[place-1]
}

// watch returns when it is time to list the queue again.
func (q *ticketQueue) watch(ctx context.Context, t *ticket, name string) error {
	if q.bug == "yields-to-self" && strings.HasPrefix(name, q.machine+"-") {
		if exists, _, _ := q.conn.Exists(q.dir + "/" + name); exists && q.leave(t) == nil {
			<-ctx.Done()
			return ctx.Err()
		}
	}
	exists, _, events, err := q.conn.ExistsW(q.dir + "/" + name)
	switch {
	case err != nil:
		return err
	case !exists && q.bug == "leaves-and-waits":
		_, events = q.leave(t), nil
	case !exists && q.bug != "watches-absent":
		return nil
	}
	select {
	case event := <-events:
		if q.bug == "ignores-deletion" && event.Type != zk.EventNodeDataChanged {
			<-ctx.Done()
		}
	case <-ctx.Done():
	}
	return ctx.Err()
}

// confirm has the leader vouch for the ticket, since a follower's listing can be stale.
func (q *ticketQueue) confirm(t *ticket) error {
	_, err := q.conn.Multi(&zk.CheckVersionRequest{Path: q.dir + "/" + t.name, Version: -1})
	return err
}

// leave removes a ticket, also one whose create was not answered.
func (q *ticketQueue) leave(t *ticket) error {
	if t.name == "" {
		if _, err := q.conn.Sync(q.dir); err != nil {
			return unlessAbsent(err)
		}
		names, err := q.list()
		i := slices.IndexFunc(names, func(name string) bool { return strings.HasPrefix(name, t.prefix) })
		if i < 0 {
			return unlessAbsent(err)
		}
		t.name = names[i]
	}
	return unlessAbsent(q.conn.Delete(q.dir+"/"+t.name, -1))
}

func (q *ticketQueue) empty() {
	names, _ := q.list()
	for _, name := range names {
		_ = q.conn.Delete(q.dir+"/"+name, -1)
	}
}

func unlessAbsent(err error) error {
	if errors.Is(err, zk.ErrNoNode) {
		return nil
	}
	return err
}
