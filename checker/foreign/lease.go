package foreign

import (
	"cmp"
	"fmt"
	"slices"
	"time"

	"github.com/picklock-dev/picklock/checker/history"
	"github.com/picklock-dev/picklock/internal/base/quantity"
)

const (
	leaseBegins = "a lease begins when its acquire or renewal takes effect; the client relies on it for one lease " +
		"from the start of that call"
	inheritedLease = "a renewal without a lease of its own has that of its hold"
	partlyLeased   = "a hold without a lease lasts until it is released or reported lost"
	lateGrants     = "the lease leaves %s without a hold until a renewal (the first at %s), since it counts from the " +
		`call; to check mutual exclusion there, record each grant's "deadline", or each attempt as a call of its own`
)

// reliance follows the calls by which one client sets the lease of one lock.
type reliance struct {
	lease  time.Duration // that it asked for last
	open   []*call
	latest *call // of those that have succeeded
}

// supplyLeases gives each acquire and renewal its lease, and each success without a deadline the one that its client
// can rely on. No server starts counting before the call.
func (in *interpretation) supplyLeases() {
	if in.Header.Lease != 0 && in.Lease > 0 && in.Header.Lease != in.Lease {
		in.remark(fmt.Sprintf("the file's lease of %v overrides --lease", in.Header.Lease))
	}
	if !in.external && (in.Header.Lease != 0 || in.Lease == 0) || in.Header.Lease != 0 && !in.Leased {
		return
	}
	in.Header.Lease = cmp.Or(in.Header.Lease, in.Lease)
	if in.Header.Lease > 0 {
		in.Assumed.withdraw(NoLease)
	}
	derived := in.grantsWithoutDeadline()
	reliances := map[clientLock]*reliance{}
	visit := func(step func(*reliance, *call)) func(*call) {
		return func(c *call) {
			if c.setsLease() {
				hold := clientLock{in.clientOf(c), c.Key}
				reliances[hold] = cmp.Or(reliances[hold], &reliance{})
				step(reliances[hold], c)
			}
		}
	}
	in.replay(visit(in.supplyLease), visit(func(r *reliance, c *call) {
		r.open = slices.DeleteFunc(r.open, func(other *call) bool { return other == c })
		if c.succeeded() {
			r.latest = c
		}
	}))
	if in.Assumed.Has(DerivedDeadlines) && len(in.grantsWithoutDeadline()) > 0 {
		in.remark(partlyLeased)
	}
	in.reportLateGrants(derived)
}

// checkDeadlines refuses a deadline that had passed before its call. It is usually a duration, and would leave the
// hold out of the check. A re-acquire may repeat the deadline of its hold.
func (in *interpretation) checkDeadlines() error {
	depths := map[clientLock]int{}
	for i := range in.calls {
		c := &in.calls[i]
		hold := clientLock{in.clientOf(c), c.Key}
		switch {
		case c.F == history.Release:
			depths[hold] = max(depths[hold]-1, 0)
		case !c.setsLease() || !c.succeeded():
		case c.result.Deadline != 0 && c.result.Deadline < c.Time && (c.renews() || depths[hold] == 0):
			return fmt.Errorf(`%s: "deadline" is earlier than its call: want a time on the clock of "time"; `+
				`record a duration as "own_lease"`, in.where(c.end))
		case !c.renews():
			depths[hold]++
		}
	}
	return nil
}

func (in *interpretation) grantsWithoutDeadline() (grants []*call) {
	for i := range in.calls {
		if c := &in.calls[i]; acquires(c.F) && c.succeeded() && c.result.Deadline == 0 {
			grants = append(grants, c)
		}
	}
	return grants
}

// reportLateGrants counts the grants that came after the deadline that was derived for them, as when a client has
// waited for a whole lease. Mutual exclusion cannot be violated by them, only unknown.
func (in *interpretation) reportLateGrants(grants []*call) {
	inTime := func(c *call) bool { return c.result.Deadline == 0 || c.result.Deadline > c.result.Time }
	late := slices.DeleteFunc(grants, inTime)
	if len(late) > 0 {
		in.remark(fmt.Sprintf(lateGrants, quantity.Plural(len(late), "grant"), in.where(late[0].end)))
	}
}

func (in *interpretation) supplyLease(r *reliance, c *call) {
	own := c.ownLease()
	if own == 0 && c.renews() && r.lease > 0 {
		own = r.lease
		in.remark(inheritedLease)
	}
	r.lease, c.Lease, c.result.Lease = own, own, own
	lease := cmp.Or(own, in.Header.Lease)
	if lease <= 0 {
		return
	}
	if c.succeeded() && c.result.Deadline == 0 {
		c.result.Deadline, c.result.Assumed = later(c.Time, lease), in.external
		in.Assumed.add(DerivedDeadlines, leaseBegins)
	}
	// A shorter lease replaces a longer one as soon as the server gets it, and concurrent calls can arrive in any order.
	shorten := func(granted *call, lease time.Duration) {
		if in.external && granted != nil && granted.result.Assumed {
			granted.result.Deadline = min(granted.result.Deadline, later(c.Time, lease))
		}
	}
	shorten(r.latest, lease)
	for _, other := range r.open {
		shorten(other, lease)
		shorten(c, cmp.Or(other.Lease, in.Header.Lease))
	}
	r.open = append(r.open, c)
}

// askAboutFailedRenewals finds a renewal after whose error the client may have given up its hold. With a lease that
// does not matter, since the hold ends by itself.
func (in *interpretation) askAboutFailedRenewals() {
	if in.Lease > 0 || !in.Assumed.Has(NoLease) {
		return
	}
	var first *call
	wentOn := map[clientLock]bool{} // a later renewal or release of the same hold has succeeded
	for _, c := range slices.Backward(in.calls) {
		switch hold := (clientLock{in.clientOf(&c), c.Key}); {
		case c.succeeded() && !queries(c.F):
			wentOn[hold] = !acquires(c.F)
		case isDoubtfulRenewal(c.result) && !wentOn[hold]:
			first = &c
		}
	}
	if first != nil {
		in.ask(in.where(first.end)+": the hold may have expired after this renewal did not succeed",
			"pass --refusal renew if the client then gives up, or else --lease", false,
			func(r *Reading) { r.refusesRenewals = true })
	}
}

// later adds without overflowing.
func later(t, by time.Duration) time.Duration {
	const last = time.Duration(1<<63 - 1)
	if t > last-by {
		return last
	}
	return t + by
}
