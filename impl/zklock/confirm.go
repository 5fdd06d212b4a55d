package zklock

import (
	"time"

	"github.com/go-zookeeper/zk"

	"github.com/picklock-dev/picklock/impl/zklock/internal/recipe"
)

// This file applies the bounds of recipe/deadline.go to the holds of [Repaired].

// committed records a write whose reply has just arrived.
func (t *site) committed(e *recipe.Evidence, sent time.Time) {
	t.timing.AddWrite(e, recipe.Write{Sent: sent, Replied: t.clock.Now()})
}

// deadline is the time until which the session cannot expire. It is long past if there is no evidence.
func (t *site) deadline(e *recipe.Evidence) time.Time {
	switch {
	case t.off(noDeadline):
		return t.clock.Now().Add(1000 * longest)
	case t.off(deadlineFromAnswer):
		return e.Last.Replied.Add(min(t.timing.Timeout(), t.timing.Lease))
	case t.off(requestedTimeout):
		return e.Last.Sent.Add(t.timing.Usable(t.timing.Lease))
	case t.off(readProof), t.off(wholeTimeout):
		return e.Last.Sent.Add(t.timing.Usable(t.timing.Timeout()))
	}
	return t.timing.Deadline(e)
}

// period is the time between two renewals.
func (t *site) period() time.Duration {
	if t.off(readProof) {
		return min(t.timing.Timeout(), t.timing.Lease) / 3
	}
	return t.timing.Period()
}

// untilRenewal is the time until the next write is due, and zero if it is overdue.
func (t *site) untilRenewal(e *recipe.Evidence) time.Duration {
	return max(t.clock.Until(e.Last.Sent.Add(t.period())), 0)
}

// confirm checks through a quorum that a node exists, and adds that write to e. It returns zk.ErrNoNode if the node is
// gone, even if another one has its name.
func (t *site) confirm(n node, e *recipe.Evidence) error {
	sent := t.clock.Now()
	err := t.checkByQuorum(n.path)
	if err == nil && (!n.unique() || t.off(readProof) || t.off(syncProof)) {
		err = t.identify(n)
	}
	if err == nil || err == zk.ErrNoNode && t.off(ownNodeUnverified) {
		t.committed(e, sent)
		return nil
	}
	return err
}

// checkByQuorum sends a write that changes nothing, fires no watch, and fails if the path does not exist.
func (t *site) checkByQuorum(path string) (err error) {
	switch {
	case t.off(readProof):
	case t.off(syncProof):
		_, err = t.zookeeper.Sync(path)
	default:
		_, err = completeClient{t.zookeeper}.Multi(&zk.CheckVersionRequest{Path: path, Version: -1})
	}
	return err
}
