package exclusion

import (
	"cmp"
	"slices"
	"time"

	"github.com/picklock-dev/picklock/checker/facts/impact"
	"github.com/picklock-dev/picklock/checker/facts/keys"
	"github.com/picklock-dev/picklock/checker/facts/ownership"
	"github.com/picklock-dev/picklock/checker/facts/tolerance"
	"github.com/picklock-dev/picklock/checker/findings"
	"github.com/picklock-dev/picklock/checker/history"
	"github.com/picklock-dev/picklock/checker/timeline"
)

// granted reports whether data on a server can stand for a successful acquire.
func granted(tl *timeline.Timeline, o *timeline.Operation) bool {
	if tl.Owners.Complete() && tl.WorksAgain(o) {
		return stillGranted(tl, o)
	}
	return tl.Owners.Granted(tl.Success(o))
}

// FailedOpen is the row that excuses an acquire without a grant, if the lock is declared to go on when a fault keeps
// the server from answering. It is nil after a refusal.
func FailedOpen(tl *timeline.Timeline, o *timeline.Operation) *Exemption {
	if tl.WorksAgain(o) {
		return failedOpenAgain(tl, o)
	}
	if row := rowFor(tl, neverGranted, ""); row != nil && tl.Affected(o) && unanswered(tl, o) {
		return row
	}
	return nil
}

// unanswered reports whether a request of a call failed for good. Traffic is that of the whole machine, so beside
// another call a repetition that succeeded proves nothing.
func unanswered(tl *timeline.Timeline, o *timeline.Operation) bool {
	call, traffic := &tl.Events[o.Call], tl.Events[o.Ret].Traffic
	if tl.Header.Checks != nil && tl.Header.Checks.Nodes && (traffic != nil && traffic.Disturbed || lackedSession(tl, o)) {
		return true
	}
	// A write to a connection that the server has reset fails without a request.
	if tl.ImpactsOn(o.Client).Between(o.Call, o.Ret).Has(func(i impact.Impact) bool {
		return i.ResetsConnections && i.InForceSince(tl.TimeAt(o.Ret))
	}) {
		return true
	}
	beside := func(c *keys.Call) bool {
		return c.Node == call.Node && c.CallID != call.CallID && c.Begin < o.Ret && o.Call < c.End
	}
	return traffic != nil && (traffic.Unanswered || traffic.Disturbed && slices.ContainsFunc(tl.Owners.Calls(), beside))
}

// lackedSession reports whether a fault can have left a client of ZooKeeper without a connection during a call. Its
// requests then fail before they are sent. A call that went back to waiting for its turn has got over earlier faults.
func lackedSession(tl *timeline.Timeline, o *timeline.Operation) bool {
	since, waited := tl.Owners.LastWait(tl.Success(o))
	if !waited {
		since = tl.Events[o.Call].Time - tl.Header.Lease
	}
	return tl.ImpactsOn(o.Client).Before(o.Ret).Has(func(i impact.Impact) bool {
		return (i.Effect == impact.Obstructs || i.Effect == impact.Freezes) && i.InForceSince(since)
	})
}

// WithoutGrant finds the acquires that succeeded without a grant. It is no fault if the lock says at once that the
// hold is over, but a deadline that was only assumed does not tell the application so.
func WithoutGrant(tl *timeline.Timeline, log *timeline.Lock, f *findings.List) {
	for k := range log.Holds {
		c := &log.Holds[k]
		o := &tl.Operations[c.Acquire]
		if tl.End != none && o.Ret > tl.End { // the recovery check has rules of its own
			break
		}
		// A deadline before the run began is recorded as its first nanosecond, since 0 means that there is none.
		over := c.Empty() || c.Deadline == time.Nanosecond
		if o.Ret != c.Start.Position || over && (c.Ending != timeline.EndsExpired || !tl.Events[o.Ret].Assumed) ||
			FailedOpen(tl, o) != nil {
			continue
		}
		v := findings.Violation{Kind: findings.KindUngranted, Key: log.Key, From: c.Start.Time, To: c.Start.Time}
		if !granted(tl, o) {
			f.Add(v, []int{o.Call, o.Ret}, []int{c.Client}, "%s acquired %s at %s, although it had no lock key on the server",
				tl.ClientName(c.Client), log.Key, c.Start.Time)
		} else if holder := ignoredHolder(tl, log, o); holder != nil {
			f.Add(v, []int{tl.Operations[holder.Acquire].Ret, o.Call, o.Ret}, []int{c.Client, holder.Client},
				"%s acquired %s again at %s, although its lease had ended and %s held the lock", tl.ClientName(c.Client), log.Key,
				c.Start.Time, tl.ClientName(holder.Client))
		}
	}
}

// ignoredHolder finds a rival that held the lock throughout a re-entry which began after the caller's lease; nil if
// there is none. The workload does not rely on such a re-entry, but only by an assumed deadline, which an application
// does not have. The lock could know, unless a server has ended its lease early.
func ignoredHolder(tl *timeline.Timeline, log *timeline.Lock, o *timeline.Operation) *timeline.Claim {
	call, ret := &tl.Events[o.Call], &tl.Events[o.Ret]
	lease := cmp.Or(ret.Lease, tl.Header.Lease)
	// An assumed deadline is one margin before the end of the lease, and the lock may be wrong by another.
	if !ret.Assumed || call.Time <= ret.Deadline+2*tolerance.Clock(lease) || !tl.RecordedEffects() || tl.Permits() > 1 ||
		tl.Jumped(o.Client, ret.Deadline-lease, ret.Time) > 0 {
		return nil
	}
	for k := range log.Claims {
		if c := &log.Claims[k]; c.Client != o.Client && c.Rivals(tl.AccessOf(o)) &&
			c.Start.Before(tl.InstantOf(o.Call)) && tl.InstantOf(o.Ret).Before(c.End) {
			return c
		}
	}
	return nil
}

// stillGranted is granted for further work of a call. That rests on the call's leases: one that has run out counts
// until the job has asked for it in vain, and one that it has released does not.
func stillGranted(tl *timeline.Timeline, again *timeline.Operation) bool {
	parts := tl.EarlierParts(again)
	if len(parts) == 0 { // the history has lost its beginning
		return true
	}
	first := parts[len(parts)-1]
	node, leased := tl.Clients[again.Client].Node, func(w *ownership.Write) bool { return w.Expires != 0 || w.Ephemeral }
	if !slices.ContainsFunc(tl.Owners.Writes(node, first.Call, again.Ret), leased) {
		return first.Outcome() == history.OK && !tl.WorksAgain(first) && granted(tl, first) ||
			tl.Owners.KeptKey(tl.Success(again))
	}
	return slices.ContainsFunc(tl.Owners.Kept(node, first.Call, again.Ret), func(w *ownership.Write) bool {
		return leased(w) && (w.Expiry() >= tl.Events[again.Ret].Time || !renewalFailed(tl, again, parts, w))
	})
}

// renewalFailed reports whether a job had asked for a key again since its last write, and knew before it went on that
// this had not renewed it. After a freeze, a request without a reply tells nothing: the job may not have waited for it
// yet.
func renewalFailed(
	tl *timeline.Timeline, again *timeline.Operation, parts []*timeline.Operation, k *ownership.Write,
) bool {
	sent, began := k.Sent, tl.Events[again.Ret].Time
	frozen := AfterRunning(tl, again.Client, sent, began-sent) > began
	return slices.ContainsFunc(parts, func(o *timeline.Operation) bool {
		traffic := tl.Events[o.Ret].Traffic
		return traffic != nil && slices.ContainsFunc(traffic.Attempts, func(a history.Attempt) bool {
			return a.OwnKey && sent < a.Sent && a.Sent < began &&
				(a.Failed && !frozen || !a.Failed && k.Expires <= a.Sent && a.Ended <= began)
		})
	})
}

// failedOpenAgain is FailedOpen for further work of a call: some part of the call had a request that failed.
func failedOpenAgain(tl *timeline.Timeline, again *timeline.Operation) *Exemption {
	row := rowFor(tl, neverGranted, "")
	if row == nil {
		return nil
	}
	parts := tl.EarlierParts(again)
	if !tl.Affected(again) || !slices.ContainsFunc(parts, func(o *timeline.Operation) bool {
		traffic := tl.Events[o.Ret].Traffic
		return traffic != nil && (unanswered(tl, o) && (traffic.Disturbed || o == parts[len(parts)-1]) ||
			!granted(tl, again) && slices.ContainsFunc(traffic.Attempts, func(a history.Attempt) bool { return a.Failed }))
	}) {
		return nil
	}
	return row
}
