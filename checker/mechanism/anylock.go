package mechanism

import (
	"cmp"
	"fmt"
	"slices"
	"strings"
	"time"

	"github.com/picklock-dev/picklock/checker"
	"github.com/picklock-dev/picklock/checker/history"
)

// isOpaque reports whether nobody can read the lock's records.
func (l *lock) isOpaque() bool {
	return len(l.facts) == 0 && slices.ContainsFunc(l.requests, func(r *history.Event) bool { return r.Call != 0 })
}

// winner is the last request of an acquire that changed something before its caller was told that it holds.
func (l *lock) winner(c *call) *history.Event {
	for _, r := range slices.Backward(l.requests) {
		if r.Index < c.end.Index && l.byEvent(r) == c {
			return l.script(r)[0]
		}
	}
	return nil
}

// script lists the commands of the script or transaction that one is part of: they were executed at one instant.
func (l *lock) script(r *history.Event) []*history.Event {
	from := slices.Index(l.requests, r)
	to := from + 1
	for from > 0 && l.requests[from-1].Time == r.Time && l.requests[from-1].Call == r.Call {
		from--
	}
	for to < len(l.requests) && l.requests[to].Time == r.Time && l.requests[to].Call == r.Call {
		to++
	}
	return l.requests[from:to]
}

// renewedBy reports whether a request did no more than extend a record, or came after its acquire had returned to renew
// what that had won.
func renewedBy(c *call, r *history.Event) bool {
	if old := r.Previous; old != nil && names(r, old.Owner) && r.Record.Count == old.Count && !old.Lapsed() {
		return true
	}
	return c.acquires() && c.outcome() == history.OK && r.Index > c.end.Index && r.Command != "DEL"
}

// letIn explains how the second of two holders acquired the lock.
func (l *lock) letIn(v checker.Violation) *Finding {
	if len(v.Processes) != 2 {
		return nil
	}
	one, two := l.acquired(v.Processes[0], v.From), l.acquired(v.Processes[1], v.From)
	if one == nil || two == nil {
		return nil
	}
	first, second := l.winner(one), l.winner(two)
	switch {
	case first == nil:
		return neverTaken(one)
	case second == nil:
		return neverTaken(two)
	}
	if first.Index > second.Index {
		one, two, first, second = two, one, second, first
	}
	if r := l.revival(one, v.From); r != nil && r.Index > second.Index {
		return finding(LateRenewal, []*history.Event{first, second, r},
			"the %s of a renewal by %s%s was executed while %s held the lock", command(r), one.name, sentBefore(r), two.name)
	}
	key, shared := l.contested(first, second)
	if !shared {
		return nil
	}
	return l.fate(one, two, key, first, second)
}

// fate follows the first holder's key up to the request that freed or took it. Whatever happened later found the lock
// broken already, and is not blamed.
func (l *lock) fate(one, two *call, key string, first, second *history.Event) *Finding {
	kept, ttl := first, l.lease // the latest request that set the key's TTL
	for _, r := range l.requests[slices.Index(l.requests, first):] {
		c := l.byEvent(r)
		if c == nil || !touches(r, key) {
			continue
		}
		own, acquiring := c.begin.Process == one.begin.Process, c.acquires() && (c.end == nil || r.Index < c.end.Index)
		switch {
		case frees(r) && c == two && acquiring:
			return finding(TakenWhileHeld, []*history.Event{kept, r, second}, "the %s of %s deleted %s's key", command(r),
				two.name, one.name)
		case frees(r) && r.Time != first.Time:
			return l.culprit(one, two, first, r, second)
		case !own && acquiring:
			return l.taken(one, kept, ttl, r)
		case !own && !isExpire(r):
			return nil
		}
		if set, sets := ttlOf(r); sets {
			kept, ttl = r, cmp.Or(set, l.lease)
		}
	}
	return nil
}

// taken explains a write by another acquire to a key that no request had freed.
func (l *lock) taken(one *call, kept *history.Event, ttl time.Duration, r *history.Event) *Finding {
	events, two, after := []*history.Event{kept, r}, l.byEvent(r), r.Time-kept.Time
	if failover := l.failover(&history.Event{}, r); failover != nil && goesOn(failover) && failover.Index < kept.Index {
		return finding(TwoPrimaries, append(events, failover), "%s and %s acquired the lock while %s had two primaries",
			one.name, two.name, failover.Node)
	}
	expired := ttl > 0 && after >= ttl-ttl/slack
	switch by, failover := l.byEvent(kept), l.failover(kept, r); {
	case expired && by.begin.Process != one.begin.Process:
		return finding(LateRenewal, events, "the %s of %s set the TTL of %s's key to %s", command(kept), by.name,
			one.name, ttl)
	case expired:
		return finding(OutlivedLease, events, "%s wrote the key %s after %s had last set it, with a lease of %s", two.name,
			rounded(after), one.name, rounded(ttl))
	case failover != nil:
		return finding(ReplicaBehind, append(events, failover), "%s failed over after the %s of %s, and %s acquired the lock",
			failover.Node, command(kept), one.name, two.name)
	case l.isCounter(keyOf(r)):
		return nil
	case needsAbsence(r):
		return nil // the key was gone, and the history does not say why
	}
	return finding(TakenWhileHeld, events, "the %s of %s wrote the key while %s held the lock", command(r),
		two.name, one.name)
}

// isCounter reports whether a key has another name than the lock, and never expires or gets deleted.
func (l *lock) isCounter(key string) bool {
	return key != "" && !slices.ContainsFunc(l.requests, func(r *history.Event) bool {
		_, expires := ttlOf(r)
		return key == r.Key || touches(r, key) && (expires || frees(r))
	})
}

// contested is the key that the winning requests of two acquires both wrote: the lock's name, or else the first.
func (l *lock) contested(first, second *history.Event) (key string, found bool) {
	for _, r := range l.script(first) {
		k := keyOf(r)
		if !frees(r) && (!found || k == r.Key) &&
			slices.ContainsFunc(l.script(second), func(other *history.Event) bool { return keyOf(other) == k }) {
			key, found = k, true
		}
	}
	return key, found
}

func neverTaken(c *call) *Finding {
	return finding(NeverTaken, []*history.Event{c.begin, c.end},
		"%s's acquire returned success although none of its requests had changed data", c.name)
}

// revival is the latest renewal of a hold that had ended and began again at an instant, nil if it did not.
func (l *lock) revival(c *call, at time.Duration) *history.Event {
	if !slices.ContainsFunc(l.claims, func(claim checker.Claim) bool {
		return claim.Acquire == c.end.Index && claim.Start == at && at > c.end.Time
	}) {
		return nil
	}
	for _, r := range slices.Backward(l.requests) {
		if r.Time <= at && l.byEvent(r) == c && renewedBy(c, r) {
			return r
		}
	}
	return nil
}

// culprit names the request that let the second holder in.
func (l *lock) culprit(one, two *call, first, r, second *history.Event) *Finding {
	c, events := l.byEvent(r), []*history.Event{first, r, second}
	what := fmt.Sprintf("the %s of %%s by %s%s freed the lock while %s held it, and %s acquired it", command(r), c.name,
		sentBefore(r), one.name, two.name)
	switch {
	case c.releases() && c.begin.Process == one.begin.Process && c.begin.Index > one.end.Index:
		return finding(InnerRelease, events, what, "an inner or repeated release")
	case c.releases():
		return finding(LateRelease, events, what, "a release")
	}
	return finding(LateCleanUp, events, what, "a cleanup")
}

// command names the command of a request as a reader knows it.
func command(r *history.Event) string {
	if strings.HasPrefix(r.Command, "EVAL") || strings.HasPrefix(r.Command, "FCALL") {
		return "script"
	}
	return r.Command
}

// sentBefore says how long a request was on its way, if something held it up.
func sentBefore(r *history.Event) string {
	const onTime = 10 * time.Millisecond
	if r.Wait <= onTime {
		return ""
	}
	return fmt.Sprintf(", sent %s before,", rounded(r.Wait))
}

// blocked explains a lock that nobody holds while others wait by the last request that changed it before one of them
// got in, if any did.
func (l *lock) blocked(v checker.Violation) *Finding {
	var last *history.Event
	key, known := l.onlyKey()
	for _, r := range l.requests {
		c := l.byEvent(r)
		if known && touches(r, key) && r.Time < v.To && c != nil &&
			(c.end != nil && c.end.Time < v.To || !slices.Contains(v.Processes, c.begin.Process)) {
			last = r
		}
	}
	if last == nil {
		return nil
	}
	script := l.script(last)
	if first := script[0]; first.Command == "EXPIRE" || first.Command == "PEXPIRE" { // of a record that was there before
		if f := l.failover(first, &history.Event{Time: v.To}); f != nil && !losesNothing(f) {
			return finding(LeftLocked, []*history.Event{first, f},
				"%s failed over after the %s of %s, and the key was never deleted",
				f.Node, first.Command, l.byEvent(last).name)
		}
	}
	if frees(last) && slices.ContainsFunc(l.requests, func(r *history.Event) bool {
		return r.Index > last.Index && touches(r, key) && r.Time < v.From+(v.To-v.From)/2
	}) {
		return nil // a waiter has written the key since
	}
	ttl, expires := ttlOf(last)
	ttl = cmp.Or(ttl, l.lease)
	over := expires && ttl > 0 && v.To-(last.Time+ttl) > last.Time+ttl-v.From
	if c := l.byEvent(last); over && last != l.requests[len(l.requests)-1] && !c.releases() {
		if !renewedBy(c, last) {
			return nil
		}
		over = false
	}
	return l.unfreed(last, script[0], over)
}

// unfreed says what the last request did that changed a lock which nobody holds and nobody gets. First is the first
// command of its script, and over says that its lease has ended and changed nothing.
func (l *lock) unfreed(last, first *history.Event, over bool) *Finding {
	c, events := l.byEvent(last), []*history.Event{first}
	who, how := c.name, command(first)
	switch {
	case last.F == history.RecordGone || last.F == history.Request && frees(last):
		return finding(NotWoken, events, "%s freed the lock, but no waiter acquired it", who)
	case over:
		return finding(NotWoken, events, "the lease from the %s of %s expired, but no waiter acquired the lock", how, who)
	case c.releases():
		return finding(LeftLocked, events, "the %s of a release by %s changed the key but did not delete it", how, who)
	case renewedBy(c, last):
		return finding(LeftLocked, events, "the %s of a renewal by %s kept the key, which was not released", how, who)
	case c.end == nil:
		return finding(LeftLocked, events, "the %s of %s wrote the key, but its acquire never returned", how, who)
	case c.outcome() != history.OK:
		return finding(LeftLocked, events, "the %s of %s wrote the key, but its acquire failed", how, who)
	}
	return finding(LeftLocked, events, "the %s of %s wrote the key, and no release deleted it", how, who)
}

// onlyKey is the key that stands for the lock: its name if that is written, or else the only key that is.
func (l *lock) onlyKey() (key string, known bool) {
	key, known = keyOf(l.requests[0]), true
	for _, r := range l.requests {
		if keyOf(r) == r.Key {
			return r.Key, true
		}
		known = known && keyOf(r) == key
	}
	return key, known
}
