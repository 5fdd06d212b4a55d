package verify

import (
	"slices"
	"strconv"
	"strings"
	"time"

	"github.com/picklock-dev/picklock/checker"
	"github.com/picklock-dev/picklock/checker/explain/cause"
	"github.com/picklock-dev/picklock/checker/explain/evidence"
	"github.com/picklock-dev/picklock/checker/history"
)

// The checks that look at more than the cited entries.

func (c claim) returned() bool { return c.Event.Type != history.Invoke && c.invocation(c.Event) != nil }

// writtenByOther reports whether the clause's other entry had written a value before the request.
func (c claim) writtenByOther(v *evidence.Value) bool {
	return c.position(c.other) < c.position(c.request) && wrote(c.other, c.key, v, c.Member)
}

func (c claim) hasFence(e *evidence.Entry) bool {
	return slices.Contains(items(e), strconv.FormatInt(c.Event.Token, 10))
}

// stayed requires that the first removal after the value is at the stated time.
func (c claim) stayed() bool {
	removed := time.Duration(0)
	for _, e := range c.entries()[c.position(c.by):] {
		if x := change(e, c.key); removed == 0 && x.Key != "" && x.Store == c.store && !holds(x.After, c.Member) {
			removed = e.Time
		}
	}
	return holds(change(c.request, c.key).After, c.Member) && c.request.Time <= c.by.Time && removed == c.To
}

// serversWritten lists those on which the clause's acquire had left a lock key when it returned.
func (c claim) serversWritten() (servers []string) {
	left := map[[2]string]bool{}
	for _, e := range c.requests(c.Event) {
		for _, x := range e.Changes {
			isDirectory := c.any(func(other *evidence.Entry) bool {
				return slices.ContainsFunc(other.Changes, func(y evidence.Change) bool {
					return y.Store == "" && strings.HasPrefix(y.Key, x.Key+"/")
				})
			})
			isData := c.Fact == cause.WroteToFew && c.Header.LockKeys != nil && !slices.Contains(c.Header.LockKeys, x.Key)
			if e.After < c.Event.Index && !isDirectory && !isData {
				left[[2]string{x.Store, x.Key}] = x.After != nil
			}
		}
	}
	for slot, exists := range left { // order-free: only their number counts
		if exists && !slices.Contains(servers, slot[0]) {
			servers = append(servers, slot[0])
		}
	}
	return servers
}

// heldUntil reports whether the thread of the clause's acquire relied on the lock at the clause's time. The checker
// makes no holds of the recovery check's calls, which count until their release.
func (c claim) heldUntil() bool {
	if end := c.event(func(e *history.Event) bool { return e.F == history.WorkloadEnd }); end != nil &&
		c.Event.Index > end.Index && c.hold().End < c.To {
		return c.event(func(e *history.Event) bool {
			return e.Process == c.Event.Process && e.F == history.Release && e.Index > c.Event.Index && e.Time < c.To
		}) == nil
	}
	return c.hold().End >= c.To
}

func (c claim) heldBySender() bool {
	call, _ := c.call(c.request)
	return slices.ContainsFunc(c.holds, func(h checker.Claim) bool {
		return h.Node == c.request.Client && (call == nil || call.Process == h.Process) && h.Start < c.request.Time &&
			c.request.Time < h.End
	})
}

// silent requires that no request of the call was sent within the period.
func (c claim) silent() bool {
	call := c.Event
	if c.request != nil {
		call, _ = c.call(c.request)
	}
	if c.request == nil && c.any(func(e *evidence.Entry) bool {
		return isRequest(e) && e.Call == 0 && e.Client == call.Node && c.From <= e.Sent && e.Sent < c.To
	}) {
		return false // the request of an unknown call may be this one's
	}
	return c.From <= c.To && !slices.ContainsFunc(c.requests(call), func(e *evidence.Entry) bool {
		return (c.From < e.Sent || c.request == nil) && e.Sent < c.To
	})
}

// renewedBefore reports whether the holder sent a renewal to the key's server between the clause's From and an instant.
func (c claim) renewedBefore(until time.Duration) bool {
	return c.any(func(e *evidence.Entry) bool {
		return c.renews(e) && c.sentBy(e) && (e.Call == 0 || e.Call >= c.invocation(c.Event).Index) && c.From < e.Sent &&
			e.Sent < until && e.Error != "NOSCRIPT" && (c.log.Servers <= 1 || e.Server == c.store)
	})
}

func (c claim) waitsAt() bool {
	if c.Event != nil {
		return slices.Contains(c.log.Blocked[c.Event.Index], c.Source)
	}
	return slices.ContainsFunc(c.log.Background, func(g evidence.Goroutine) bool {
		return g.Time == c.To && slices.Contains(g.Stack, c.Source)
	})
}

func (c claim) renewerEnded() bool {
	seen := slices.DeleteFunc(slices.Clone(c.log.Background), func(g evidence.Goroutine) bool {
		return g.Time != c.To || g.Machine != c.Event.Node
	})
	return len(seen) > 0 && !slices.ContainsFunc(seen, func(g evidence.Goroutine) bool {
		return len(g.Stack) > 0 && (g.Call == 0 && !c.avoidsLock(g) || g.Call == c.invocation(c.Event).Index)
	})
}

// avoidsLock reports whether the function of a goroutine sends requests, and none of them names a lock key.
func (c claim) avoidsLock(g evidence.Goroutine) bool {
	own := func(e *evidence.Entry) bool {
		return len(e.Stack) > 0 && e.Stack[len(e.Stack)-1].Function == g.Stack[len(g.Stack)-1].Function
	}
	isLock := func(word string) bool { return slices.Contains(c.Header.LockKeys, word) }
	return c.any(own) && !c.any(func(e *evidence.Entry) bool { return own(e) && slices.ContainsFunc(words(e), isLock) })
}

// prolonging lists the requests that postponed the expiry of the clause's key in a period, while it existed.
func (c claim) prolonging(from, to time.Duration) (all []*evidence.Entry) {
	reached := false
	for _, e := range c.entries() {
		reached = reached || e == c.by
		switch x := change(e, c.key); {
		case x.Key == "" || x.Store != c.store:
		case x.After == nil && reached:
			return all
		case x.After == nil || x.Before == nil:
			all = nil
		case isRequest(e) && from <= e.Time && e.Time <= to && x.After.Deadline > x.Before.Deadline:
			all = append(all, e)
		}
	}
	return all
}
