package verify

import (
	"errors"
	"fmt"
	"slices"
	"strings"
	"time"

	"github.com/picklock-dev/picklock/checker"
	"github.com/picklock-dev/picklock/checker/explain/cause"
	"github.com/picklock-dev/picklock/checker/explain/evidence"
	"github.com/picklock-dev/picklock/checker/findings"
	"github.com/picklock-dev/picklock/checker/history"
	"github.com/picklock-dev/picklock/checker/timeline"
)

// Headline reports what the name of a lock's cause says beyond its clauses, and the record does not support. True
// clauses give a false name if they are about another process, call, server or key than the violation.
func Headline(tl *timeline.Timeline, log *evidence.Log, v checker.Violation, c cause.Cause) error {
	if c.Kind == nil || tl.Header.Function() != "" {
		return nil
	}
	h := headline{v: v, at: cause.StateTime(v)}
	for _, clause := range c.Clauses {
		h.claims = append(h.claims, newClaim(tl, log, clause))
	}
	var all []error
	for _, rule := range implications {
		for _, x := range h.claims {
			if rule.names.Includes(c.Kind.Name) && x.Fact == rule.fact && !rule.holds(h, x) {
				all = append(all, fmt.Errorf("%s implies that %s, but the record does not show it", c.Kind.Name, rule.says))
			}
		}
	}
	return errors.Join(all...)
}

type headline struct {
	v      checker.Violation
	at     time.Duration
	claims []claim
}

// implications has what some names say about their clauses with a fact.
var implications = []struct {
	names cause.Set
	fact  cause.Fact
	says  string
	holds func(headline, claim) bool
}{
	{cause.StuckAsleep, cause.Silent, "the call is in progress", headline.inProgress},
	{cause.StuckAsleepNoRetry, cause.Silent, "no notification came", headline.unnotified},
	{cause.StuckAsleepSession, cause.SessionExpired, "the session is the caller's", headline.ownSession},
	{cause.ErrorsHandle, cause.SessionExpired, "the session is the caller's", headline.ownSession},
	{cause.StuckLeaked, cause.Stayed, "the data is on the current primary", headline.onPrimary},
	{cause.StuckLeaked, cause.Stayed, "a request that renewed the key is cited", headline.citesRenewal},
	{cause.StuckLeakedNoTTL, cause.Returned, "no release has left the key without a fault", headline.hindered},
	{cause.OverlapOverwrittenGetSet, cause.Changed, "a GETSET has lost a race", headline.citesRace},
	{cause.OverlapExpiredOldTimestamp, cause.OldTimestamp, "it was a lease old too soon", headline.agedEarly},
	{cause.OverlapClass, cause.TTLSet, "the key is the lock's", headline.ofLock},
	{cause.OverlapClass, cause.LastWrote, "the key is the lock's", headline.ofLock},
}

func (h headline) inProgress(c claim) bool {
	call := c.Event
	if c.request != nil {
		call, _ = c.call(c.request)
	}
	end := c.result(call)
	if end == nil {
		end = c.event(func(e *history.Event) bool { return e.F == history.Crash && e.Process == call.Process })
	}
	return call.Time <= h.at && (end == nil || end.Time > h.at && (end.Time >= c.To || end.F == history.Crash))
}

func (h headline) unnotified(c claim) bool {
	i := slices.IndexFunc(h.claims, func(x claim) bool { return x.Fact == cause.Gone })
	return i >= 0 && !c.any(func(e *evidence.Entry) bool {
		return e.Kind == evidence.Pushed && e.Client == c.request.Client && e.Arrived != 0 && e.Arrived <= h.at &&
			c.position(e) > max(c.position(c.request), c.position(h.claims[i].by)) &&
			slices.ContainsFunc(e.Topics, func(topic string) bool { return slices.Contains(c.request.Topics, topic) })
	})
}

// ownSession requires that the machine did not crash between a request of the session and its expiry.
func (headline) ownSession(c claim) bool {
	return !c.any(func(e *evidence.Entry) bool {
		return isRequest(e) && e.Session == c.request.Session && c.event(func(x *history.Event) bool {
			return x.F == history.Crash && x.Node == e.Client && e.Sent < x.Time && x.Time < c.request.Time
		}) != nil
	})
}

// onPrimary also accepts a former primary that clients have not left.
func (h headline) onPrimary(c claim) bool {
	usedSince := func(server string) bool {
		return c.any(func(e *evidence.Entry) bool { return isRequest(e) && e.Server == server && e.Time >= h.at })
	}
	return usedSince(c.store) || !slices.ContainsFunc(c.log.Failovers, func(f evidence.Failover) bool {
		return f.From == c.store && f.Time <= h.at && usedSince(f.To) && c.any(func(e *evidence.Entry) bool {
			return isRequest(e) && e.Server == f.To && e.Time <= h.at
		})
	})
}

func (h headline) citesRenewal(c claim) bool {
	return c.Member != "" || !isRequest(c.request) || h.v.Kind != findings.KindStuck ||
		len(c.prolonging(h.v.From, h.v.To)) == 0 || slices.ContainsFunc(h.claims, func(x claim) bool {
		return slices.Contains([]cause.Fact{cause.Prolonged, cause.RenewedUnheld, cause.TTLSet, cause.NoTTL}, x.Fact)
	})
}

func (headline) hindered(c claim) bool {
	return c.Event.F != history.Release || c.Event.Type != history.OK || c.faultBy(c.Event.Time) ||
		c.any(func(e *evidence.Entry) bool { return isRequest(e) && e.Call == 0 }) // the release's may be among them
}

func (h headline) citesRace(claim) bool {
	return slices.ContainsFunc(h.claims, func(x claim) bool {
		return x.Fact == cause.LostRace && slices.ContainsFunc(words(x.other), func(word string) bool {
			return strings.EqualFold(word, "GETSET")
		})
	})
}

// agedEarly requires that the rival came less than a lease after the write, and about a lease after the first attempt.
func (h headline) agedEarly(c claim) bool {
	taken, lease := h.claims[0].request.Time, c.Header.Lease
	return taken < c.request.Time+lease && taken+10*time.Millisecond >= c.other.Sent+lease
}

// ofLock accepts a lock key, and a key that a request names beside one, such as a session's. The lock keys of a lock
// with several names are known for only one of them.
func (headline) ofLock(c claim) bool {
	isLock := func(word string) bool { return slices.Contains(c.Header.LockKeys, word) }
	several := c.event(func(e *history.Event) bool { return e.Keys != "" || e.Read }) != nil
	return len(c.Header.LockKeys) == 0 || several || c.any(func(e *evidence.Entry) bool {
		return slices.Contains(words(e), c.key) && slices.ContainsFunc(words(e), isLock)
	})
}
