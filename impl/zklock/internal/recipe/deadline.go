package recipe

import (
	"cmp"
	"slices"
	"time"
)

// This file computes how long a session with timeout T is certain to last. The facts are those of ZooKeeper 3.8.
//
// The leader expires a session no earlier than T after it last heard of it, and a new leader restarts all timeouts.
// A follower reports its active sessions only in its reply to the leader's ping (Learner.ping), not when it forwards
// a request. The leader pings twice per tick, and a session has at least two ticks, so pings are at most T/4 apart.
// That assumes that minSessionTimeout was not lowered, and that the leader's pings are sent and arrive on time. An
// observer behind observerMasterPort reports through a follower, so its sessions need four ticks.
//
// It also assumes that the leader counts each report. Two narrow races, found by reading the source, can lose one. A
// follower can add a session to the map that it has just sent (LearnerSessionTracker). And a report can succeed after
// the leader has taken the session from its expiry queue, and before it marks it as closing (SessionTrackerImpl).
//
// A read proves nothing, because a partitioned follower serves reads for syncLimit ticks. Neither does a sync, which
// a partitioned leader serves without a quorum (Leader.processSync). A committed write proves that no newer leader
// existed when it was sent, and that the leader has received all earlier ping replies of the client's server.
// That gives two bounds. A Locker relies only on the second. Repaired takes the later of the two.
//
//   - One write, sent at s. The client library pings every T/3, and its pings up to s - T/4 have been reported, so
//     the session lasts until s + 5T/12. The lock relies on s + T/3, which leaves T/12 for late pings.
//     A stall of the network or the process delays pings by more. For a write that was sent less than T/4 after a
//     stall, only the last ping or write before that stall counts.
//     This bound fails behind a follower that has just been cut off from the leader for less than syncLimit. That
//     follower has answered the client's pings without reporting them, so the write can commit just before the session
//     expires.
//   - Requests a and b that go through the leader, and a write c. b was sent at least T/4 after the reply to a, and c
//     after the reply to b. The leader pinged between a and b. The follower replied to that ping before it answered b,
//     and that reply reached the leader before c. So the session lasts until T after a was sent, however long the
//     client or the follower was stalled. a and b may be syncs: if a deposed leader has served them, c needs a new
//     connection. The leader itself renews the session in each handshake, so a handshake replaces both a and b.
//
// With a write every T/10, the second bound is 0.58 T after the latest write. With a sync every 3T/10, it is at least
// 0.38 T after the next write, whenever that is sent.

const (
	renewalsPerTimeout = 10
	// leastMargin is subtracted from every deadline, because ZooKeeper counts whole milliseconds.
	leastMargin = 2 * time.Millisecond
)

// Timing derives a lock's intervals from the session timeout.
type Timing struct {
	Lease   time.Duration        // the requested session timeout; no deadline is further ahead
	Granted func() time.Duration // may be nil, or return zero
	Drift   int64                // how much the clock rates may differ, in parts per million
}

// Timeout is the session timeout that the server has granted.
func (t Timing) Timeout() time.Duration {
	if t.Granted == nil {
		return t.Lease
	}
	return cmp.Or(t.Granted(), t.Lease)
}

// Period is the time between two renewals.
func (t Timing) Period() time.Duration { return min(t.Timeout()/renewalsPerTimeout, t.Lease/3) }

// SyncPeriod is the time between two syncs of a session without holds. It must exceed PingInterval.
func (t Timing) SyncPeriod() time.Duration { return t.Timeout() * 3 / 10 }

// PingInterval is the longest time between two pings of the leader, by the client's clock.
func (t Timing) PingInterval() time.Duration { return t.Timeout()/4 + t.Allowance(t.Timeout()/4) }

// Tolerance is the longest delay that is not a stall.
func (t Timing) Tolerance() time.Duration { return t.Timeout() / 12 }

// Silence is the longest time for which a client without a stall sends nothing.
func (t Timing) Silence() time.Duration { return t.Timeout()/3 + t.Tolerance() }

// Allowance is the part of a span that is reserved for clock drift.
func (t Timing) Allowance(span time.Duration) time.Duration {
	return span/1_000_000*time.Duration(t.Drift) + leastMargin
}

// Usable is the part of a span on which a hold may rely.
func (t Timing) Usable(span time.Duration) time.Duration {
	span = min(span, t.Lease)
	return (span - t.Allowance(span)).Truncate(time.Microsecond)
}

// Write is a committed write or a sync of a session, timed by the client's clock.
type Write struct{ Sent, Replied time.Time }

// stall is a time in which the client's pings may not have reached the server.
type stall struct {
	heard time.Time // the last message before it was sent at or after this time
	ended time.Time
}

// report says that the leader has heard of the session at or after a time. Only a write that commits confirms it.
type report struct {
	heard time.Time // when a was sent
	known time.Time // when b was answered; c must not be sent earlier
}

// Evidence is what a client knows about one session.
type Evidence struct {
	Last Write // the write that was sent last

	stalls     []stall
	unreported []Write // those that the leader may not have counted as activity yet
	// reports has the latest first. A busy session adds one every T/40, and a write that takes T/4 needs an older one.
	reports  [16]report
	reported time.Time // the leader has heard of the session at or after this time
}

// AddWrite records a write whose reply has just arrived.
func (t Timing) AddWrite(e *Evidence, w Write) {
	if !w.Sent.Before(e.Last.Sent) {
		e.Last = w
	}
	for _, r := range e.reports {
		if !w.Sent.Before(r.known) && r.heard.After(e.reported) {
			e.reported = r.heard
		}
	}
	t.AddSync(e, w)
}

// AddSync records a request through the leader whose reply has just arrived. It moves no deadline by itself.
func (t Timing) AddSync(e *Evidence, w Write) {
	var heard time.Time
	for len(e.unreported) > 0 && w.Sent.Sub(e.unreported[0].Replied) >= t.PingInterval() {
		heard, e.unreported = e.unreported[0].Sent, e.unreported[1:]
	}
	e.addReport(report{heard, w.Replied})
	// Any request can serve as a, so a busy session keeps only a few.
	if n := len(e.unreported); n == 0 || w.Sent.Sub(e.unreported[n-1].Sent) >= t.Period()/4 {
		e.unreported = append(e.unreported, w)
	}
}

// AddHandshake records that each write sent after a time follows a handshake that was also sent after it.
func (e *Evidence) AddHandshake(after time.Time) {
	e.addReport(report{after, after})
	e.unreported = slices.DeleteFunc(e.unreported, func(w Write) bool { return w.Sent.Before(after) })
}

func (e *Evidence) addReport(r report) {
	if r.heard.After(e.reports[0].heard) {
		copy(e.reports[1:], e.reports[:])
		e.reports[0] = r
	}
}

// Renewable reports whether renewals can move the second bound before it passes. The oldest unreported request must
// become a in time: b is the first renewal T/4 after it, and c the next one. That fails after a long gap.
func (t Timing) Renewable(e *Evidence) bool {
	if len(e.unreported) == 0 {
		return true
	}
	a, latency, timeout := e.unreported[0], e.Last.Replied.Sub(e.Last.Sent), t.Timeout()
	moved := a.Replied.Add(t.PingInterval() + 2*max(t.Period(), latency) + latency)
	return moved.Sub(e.reports[0].heard) < timeout-t.Allowance(timeout)
}

// UntilReported is how long a write must wait to improve the second bound, as either b or c.
func (t Timing) UntilReported(e *Evidence, now time.Time) time.Duration {
	if len(e.unreported) == 0 || e.reports[0].heard.After(e.reported) {
		return 0
	}
	return e.unreported[0].Replied.Add(t.PingInterval()).Sub(now)
}

// AddStall records a stall that has just ended. It drops those that it covers, and those that are too old to matter.
func (t Timing) AddStall(e *Evidence, began, ended time.Time) {
	s := stall{began.Add(-t.Silence()), ended}
	if !e.Last.Replied.After(began) && e.Last.Sent.After(s.heard) {
		s.heard = e.Last.Sent
	}
	e.stalls = append(slices.DeleteFunc(e.stalls, func(old stall) bool {
		return !old.heard.Before(s.heard) && !old.ended.After(ended) || ended.Sub(old.ended) > t.Timeout()
	}), s)
}

// Deadline is the time until which the session cannot expire. It is long past if there is no evidence.
func (t Timing) Deadline(e *Evidence) time.Time { return t.DeadlineWith(e, t.Timeout()/3) }

// ReportedDeadline is Deadline without the first bound.
func (t Timing) ReportedDeadline(e *Evidence) time.Time { return t.DeadlineWith(e, 0) }

// DeadlineWith is Deadline for the given span of the first bound.
func (t Timing) DeadlineWith(e *Evidence, span time.Duration) time.Time {
	if e.Last.Sent.IsZero() {
		return time.Time{}
	}
	for _, s := range e.stalls {
		span = min(span, t.spanAfter(s, e.Last.Sent))
	}
	if timeout := t.Timeout(); !e.reported.IsZero() {
		span = max(span, timeout-t.Allowance(timeout)-e.Last.Sent.Sub(e.reported))
	}
	return e.Last.Sent.Add(t.Usable(span))
}

// spanAfter is the limit that a stall puts on the first bound of a write.
func (t Timing) spanAfter(s stall, sent time.Time) time.Duration {
	timeout := t.Timeout()
	if sent.Sub(s.ended) >= t.PingInterval() {
		return timeout
	}
	return timeout - t.Allowance(timeout) - sent.Sub(s.heard)
}
