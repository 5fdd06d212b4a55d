package zklock

import (
	"cmp"
	"math"
	"time"

	"github.com/go-zookeeper/zk"
)

// This file computes how long a session with timeout T is certain to last. The facts are those of ZooKeeper 3.8.
//
// The leader expires a session no earlier than T after it last heard of it, and a new leader restarts all timeouts.
// A follower reports its active sessions only in its reply to the leader's ping (Learner.ping), not when it forwards
// a request. The leader pings twice per tick, and a session has at least two ticks, so pings are at most T/4 apart.
// That assumes that minSessionTimeout was not lowered, and that the leader's ping thread runs on time.
//
// A read proves nothing, because a partitioned follower serves reads for syncLimit ticks. Neither does a sync, which
// a partitioned leader serves without a quorum (Leader.processSync). A committed write proves that no newer leader
// existed when it was sent, and that the leader has received all earlier ping replies of the client's server.
// That gives two bounds, of which the later one is the deadline:
//
//   - One write, sent at s. The client library pings every T/3, and its pings up to s - T/4 have been reported, so
//     the session lasts until s + 5T/12. The lock relies on s + T/3, which leaves T/12 for late pings.
//     stall.go and WatchTimeout handle pings that were later than that.
//   - Three writes a, b and c, where b was sent at least T/4 after the reply to a. The leader pinged in between. The
//     follower replied to that ping before it committed b, and that reply reached the leader before c. So the session
//     lasts until T after a was sent, however long any message was delayed.
//
// With a write every T/10, the second bound is 0.6 T after the latest write.

// renewalsPerTimeout is how many writes a holder sends in one session timeout.
const renewalsPerTimeout = 10

// leastMargin is subtracted from every deadline, because ZooKeeper counts whole milliseconds.
const leastMargin = 2 * time.Millisecond

// write is a committed write of a session, timed by the client's clock.
type write struct{ sent, replied time.Time }

// evidence is what the successive writes of one contender prove about its session.
type evidence struct {
	last       write
	unreported []write   // those that the leader may not have counted as activity yet
	reported   time.Time // the leader has heard of the session at or after this time
}

// add records a write that was sent after the reply to the previous one.
func (e *evidence) add(w write, pingInterval time.Duration) {
	for len(e.unreported) > 0 && e.last.sent.Sub(e.unreported[0].replied) >= pingInterval {
		e.reported, e.unreported = e.unreported[0].sent, e.unreported[1:]
	}
	e.last, e.unreported = w, append(e.unreported, w)
}

// committed records a write whose reply has just arrived.
func (t *site) committed(e *evidence, sent time.Time) {
	e.add(write{sent, t.clock.Now()}, t.pingInterval())
}

// pingInterval is the longest time between two pings of the leader, by the client's clock.
func (t *site) pingInterval() time.Duration { return t.timeout()/4 + t.allowance(t.timeout()/4) }

// deadline is the time until which the session cannot expire. It is long past if there is no evidence.
func (t *site) deadline(e *evidence) time.Time {
	timeout := t.timeout()
	span := timeout / 3
	switch {
	case t.off(noDeadline):
		return t.clock.Now().Add(1000 * longest)
	case t.off(deadlineFromAnswer):
		return e.last.replied.Add(min(timeout, t.lease))
	case t.off(requestedTimeout):
		span = t.lease
	case t.off(readProof), t.off(wholeTimeout):
		span = timeout
	case !e.reported.IsZero():
		span = max(span, timeout-t.allowance(timeout)-e.last.sent.Sub(e.reported))
	}
	span = min(span, t.lease)
	return e.last.sent.Add((span - t.allowance(span)).Truncate(time.Microsecond))
}

// allowance is the part of a span that is reserved for clock drift.
func (t *site) allowance(span time.Duration) time.Duration {
	return span/1_000_000*time.Duration(t.drift) + leastMargin
}

// timeout is the session timeout that the server has granted.
func (t *site) timeout() time.Duration {
	if t.granted == nil {
		return t.lease
	}
	return cmp.Or(t.granted(), t.lease)
}

// period is the time between two renewals.
func (t *site) period() time.Duration {
	if t.off(readProof) {
		return min(t.timeout(), t.lease) / 3
	}
	return min(t.timeout()/renewalsPerTimeout, t.lease/3)
}

// untilRenewal is the time until the next write is due, and zero if it is overdue.
func (t *site) untilRenewal(e *evidence) time.Duration {
	return max(t.clock.Until(e.last.sent.Add(t.period())), 0)
}

// confirm checks through a quorum that a node exists, and adds that write to e. It returns zk.ErrNoNode if the node is
// gone, even if another one has its name.
func (t *site) confirm(n node, e *evidence) error {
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

// transactor is a client with transactions, such as *zk.Conn.
type transactor interface {
	Multi(ops ...any) ([]zk.MultiResponse, error)
}

// checkByQuorum sends a write that changes nothing, fires no watch, and fails if the path does not exist.
func (t *site) checkByQuorum(path string) (err error) {
	client, transacts := t.zookeeper.(transactor)
	switch {
	case t.off(readProof):
	case t.off(syncProof):
		_, err = t.zookeeper.Sync(path)
	case transacts:
		_, err = client.Multi(&zk.CheckVersionRequest{Path: path, Version: -1})
	default:
		// impl.ZooKeeper has no Multi. A quorum also commits the failure of a write, and no node has this version.
		if err = t.zookeeper.Delete(path, math.MaxInt32); err == zk.ErrBadVersion {
			return nil
		}
	}
	return err
}
