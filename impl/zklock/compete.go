package zklock

import (
	"errors"
	"slices"
	"strings"
	"time"

	"github.com/go-zookeeper/zk"

	"github.com/picklock-dev/picklock/impl"
	"github.com/picklock-dev/picklock/impl/zklock/internal/recipe"
)

// attempt is one try to win the lock, from the making of a node to the hold or the removal of the node.
type attempt struct {
	*contender
	*operation
	once        bool
	listed      int64           // a valid fencing token from a listing, 0 = none
	id          string          // of all the nodes that it makes
	session     int64           // when the last of them was asked for
	doubtful    bool            // a node may have been made without an answer
	node        *node           // in the queue, nil = none
	czxid       int64           // of the node, 0 = not known yet
	directory   int64           // czxid of the directory in which the node was listed, 0 = not listed yet
	evidence    recipe.Evidence // about the session of the node
	permanent   []string        // children of that directory that no session owns
	inspected   string          // the path of the predecessor that zk/herd read last
	directories int             // how often the directory was made
	running     time.Time       // see progress
	stalled     bool
	failing     time.Time // since when no request was answered, zero = the last one was
	pause       time.Duration
}

// errRefused ends an attempt that may not wait.
var errRefused = errors.New("zklock: somebody else holds the lock")

// errSlow reports that a hold's deadline had passed before the hold began.
var errSlow = errors.New("ZooKeeper's replies take a third of the session timeout or longer; use a longer timeout")

// compete tries to win the lock and answers its caller. Whatever it has made and nobody wants it removes. The turn is
// held, and compete leaves it.
func (c *contender) compete(o *operation, once bool) {
	defer c.events.subscribe(c.sessionChanged)()
	a := &attempt{contender: c, operation: o, once: once}
	h, err := a.win()
	if err == nil && o.claim() {
		c.enter(h)
		c.turn.leave() // before the caller returns: an Unlock whose context has ended does not wait for the turn
		o.deliver(true, nil)
		return
	}
	defer c.turn.leave()
	switch err {
	case errRefused:
		o.answer(false, nil)
		if c.off(triedNodeStays) {
			return
		}
	default:
		o.answer(false, err)
	}
	a.withdraw()
}

// win goes on until the lock is won or something ends the attempt.
func (a *attempt) win() (*hold, error) {
	for {
		if err := a.ctx.Err(); err != nil {
			return nil, err
		}
		a.progress(0)
		h, err := a.advance()
		switch {
		case h != nil:
			return h, nil
		case err == nil:
			a.failing = time.Time{}
			if a.ctx.Err() == nil {
				a.obstacle.Store(nil)
			}
		case err == errRefused:
			return nil, err
		default:
			if err := a.bear(err); err != nil {
				return nil, err
			}
		}
	}
}

// bear decides what a failed request means: it returns nil, after a pause, where the attempt goes on.
func (a *attempt) bear(err error) error {
	now := a.clock.Now()
	if a.failing.IsZero() {
		a.failing, a.pause = now, a.retry
	}
	if err == zk.ErrSessionExpired {
		a.abandonNode()
	}
	switch {
	case a.ctx.Err() != nil:
		return a.ctx.Err()
	case a.once || recipe.Refused(err) || a.events.closed.Load() || now.Sub(a.failing) >= a.timing.Lease:
		return err
	}
	a.obstacle.Store(&err)
	pause := a.pause
	a.pause = min(2*pause, a.retryMax)
	defer a.progress(pause)
	return impl.Sleep(a.ctx, a.clock, pause)
}

// abandonNode forgets a node that is gone, or will be with the session that it was made in.
func (a *attempt) abandonNode() {
	a.node, a.czxid, a.directory, a.listed = nil, 0, 0, 0
	a.evidence, a.permanent, a.inspected = recipe.Evidence{}, nil, ""
}

// advance makes one step towards the lock: into the queue, on to the next wait, or to the hold.
func (a *attempt) advance() (*hold, error) {
	if a.node == nil {
		return nil, a.join()
	}
	select {
	case <-a.nudge: // a change of the session that the list will show
	default:
	}
	names, directory, err := a.list()
	if err == zk.ErrNoNode || err == nil && a.directory != 0 && a.directory != directory.Czxid {
		a.abandonNode() // its directory was deleted
		return nil, nil
	}
	if err != nil {
		return nil, err
	}
	a.directory = directory.Czxid
	own := strings.TrimPrefix(a.node.path, a.dir+"/")
	if !slices.Contains(names, own) && a.stale == nil {
		a.abandonNode()
		return nil, nil
	}
	if a.listed == 0 && a.node.unique() && a.isYoungest(names, own) {
		// The directory's latest change is no older than the own node, and older than the node of any later holder.
		a.listed = directory.Pzxid
	}
	predecessor, err := a.predecessor(names, own)
	switch {
	case err != nil:
		return nil, err
	case predecessor == "":
		return a.prove()
	case a.once:
		return nil, a.refuse(predecessor)
	case a.parent != nil:
		return nil, a.waitForChildren(predecessor)
	default:
		return a.wait(predecessor)
	}
}

// prove makes a hold of the own node, which is first in the queue. The node must belong to the current session.
func (a *attempt) prove() (*hold, error) {
	if a.listed != 0 && a.node.session != 0 && !a.sessionEnded(a.node.session) {
		return a.grant(a.listed)
	}
	sent := a.clock.Now()
	exists, stat, err := a.zookeeper.Exists(a.node.path)
	if err != nil {
		return nil, err
	}
	if a.off(readProof) || a.off(deadlineFromAnswer) {
		a.committed(&a.evidence, sent)
	}
	if a.stale != nil && !exists {
		a.committed(&a.evidence, sent)
		return a.grant(max(a.token, 1))
	}
	if !exists || stat.EphemeralOwner != a.zookeeper.SessionID() {
		a.abandonNode()
		return nil, nil
	}
	a.node.session = stat.EphemeralOwner
	return a.grant(stat.Czxid)
}

// grant returns the hold. Its deadline rests on the write that created the node, unless that leaves too little time
// for a renewal.
func (a *attempt) grant(token int64) (*hold, error) {
	waited, err := a.outlastStall()
	if err != nil || waited && a.stalled {
		return nil, err
	}
	if waited || a.clock.Until(a.deadline(&a.evidence)) < 2*a.period() {
		switch err := a.confirm(*a.node, &a.evidence); {
		case err == zk.ErrNoNode:
			a.abandonNode()
			return nil, nil
		case err != nil:
			return nil, err
		case a.clock.Until(a.deadline(&a.evidence)) <= 0:
			return nil, errSlow
		}
	}
	return &hold{node: *a.node, token: token, evidence: a.evidence}, nil
}

// refuse ends an attempt that may not wait, unless the node in front is no contender after all.
func (a *attempt) refuse(predecessor string) error {
	exists, stat, err := a.zookeeper.Exists(a.dir + "/" + predecessor)
	switch {
	case err != nil:
		return err
	case !exists || a.isPermanent(predecessor, stat):
		return nil
	}
	return errRefused
}

// latchWindow is how long the ablation of the published window between watch and wait takes.
const latchWindow = 100 * time.Microsecond

// wait returns when the predecessor may be gone. It does not say that it is, except to an ablation.
func (a *attempt) wait(predecessor string) (*hold, error) {
	path := a.dir + "/" + predecessor
	if path != a.watched || len(a.watch) > 0 {
		data, stat, watch, err := a.zookeeper.GetW(path)
		if err == zk.ErrNoNode {
			if a.off(absentEnters) {
				return a.prove()
			}
			return nil, nil
		}
		if err != nil {
			return nil, err
		}
		a.watched, a.watchedStat, a.watch = path, stat, watch
		if a.doubtful && string(data) == a.id {
			return nil, a.moveTo(path)
		}
	}
	if a.isPermanent(predecessor, a.watchedStat) || a.isYounger(a.watchedStat) {
		return nil, nil
	}
	watch := a.watch
	if a.off(eventBeforeWait) {
		a.clock.Sleep(latchWindow)
		if len(watch) > 0 {
			watch = nil
		}
	}
	a.block(watch)
	if a.off(noRecheck) && a.ctx.Err() == nil {
		return a.prove()
	}
	return nil, nil
}

// block returns when the watch fires, the session changes or the context ends.
func (a *attempt) block(watch <-chan zk.Event) {
	a.obstacle.Store(&errRefused)
	a.progress(0)
	interval := a.timing.PingInterval()
	defer a.progress(interval)
	timer := a.clock.NewTimer(interval) // shows a pause of the process
	defer timer.Stop()
	for {
		// ranked: the timer changes nothing, the others lead to a new look, and ctx is looked at first
		select {
		case <-timer.Chan():
			a.stalled = false // the replies before this wait have been reported by now
			a.progress(interval)
			timer.Reset(interval)
			continue
		case <-watch:
			a.watched, a.watch = "", nil
		case <-a.nudge:
		case <-a.ctx.Done():
		}
		return
	}
}

// moveTo takes over an earlier node of this attempt, which came to light only now, and gives up the present one.
func (a *attempt) moveTo(path string) error {
	later, until := *a.node, a.deadline(&a.evidence)
	a.abandonNode()
	a.node = &node{path: path, id: a.id, session: a.session, doubtful: true}
	if err := a.delete(later, until); !recipe.Settled(err) {
		return err // what is left of it goes with the id, at the end
	}
	return nil
}

// isYounger reports whether a node was created after the own one. Such a node can have taken the predecessor's name
// since the listing, and waiting for it would deadlock.
func (a *attempt) isYounger(stat *zk.Stat) bool { return a.czxid != 0 && stat.Czxid > a.czxid }

// isPermanent reports whether a node belongs to no session and so cannot be that of a contender. It remembers such
// nodes.
func (a *attempt) isPermanent(name string, stat *zk.Stat) bool {
	permanent := stat.EphemeralOwner == 0 && !a.off(foreignCounted)
	if permanent {
		a.permanent = append(a.permanent, name)
	}
	return permanent
}
