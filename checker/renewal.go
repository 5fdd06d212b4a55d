package checker

import (
	"slices"
	"sort"

	"github.com/picklock-dev/picklock/checker/history"
	"github.com/picklock-dev/picklock/internal/base/quantity"
)

// judgeRenewal finds holds that were not renewed although they could have been, and lost holds that were extended.
func (tl *Timeline) judgeRenewal(options Options, f *findings) Verdict {
	extensions := tl.lostExtensions(f)
	longer := 0
	tl.foreignRenewals(f)
	for _, log := range tl.locks {
		if tl.Header.Opaque {
			tl.revivals(log, f)
		}
		if options.Guarantees.Renewed {
			longer += tl.unrenewed(log, f)
			tl.abandoned(log, f)
		}
	}
	switch {
	case longer > 0:
		return holds("%s lasted for longer than a lease", quantity.Plural(longer, "hold"))
	case extensions > 0:
		return holds("%s, none of a lost hold succeeded", quantity.Plural(extensions, "extension"))
	case !options.Guarantees.Renewed:
		return skipped("the lock does not renew its holds")
	}
	return unknown("no hold lasted for longer than a lease before the first fault")
}

// unrenewed finds the holds that ended by themselves before the first fault. It counts those that outlasted a lease.
func (tl *Timeline) unrenewed(log *lockLog, f *findings) (longer int) {
	for k := range log.claims {
		c := &log.claims[k]
		// A deadline can lie before its acquire, and so before the fault that caused that.
		if c.exempted || tl.faultBy(max(c.end.time, tl.Events[tl.operations[c.acquire].ret].Time)) {
			continue
		}
		if c.ending == EndsLost && tl.wonTooLate(&tl.operations[c.acquire]) {
			continue
		}
		if c.end.time-c.start.time > tl.Header.Lease {
			longer++
		}
		if c.ending.byItself() && !tl.resumed(log, k) && !tl.unheeded(log, c) {
			f.add(Violation{Kind: KindNotRenewed, Key: log.key, From: c.start.time, To: max(c.end.time, c.start.time)},
				[]int{tl.operations[c.acquire].ret, c.end.position}, []int{c.client}, "the hold of %s by %s, acquired at %s, "+
					"ended at %s: it was not renewed although no fault had occurred", log.key, tl.name(c.client),
				c.start.time, c.end.time)
		}
	}
	return longer
}

// resumed reports whether the client of a claim that ended by itself learned later that it had been renewed in time.
func (tl *Timeline) resumed(log *lockLog, k int) bool {
	ended := &log.claims[k]
	for i := k + 1; i < len(log.claims); i++ {
		if c := &log.claims[i]; c.client == ended.client && c.number == ended.number {
			return c.acquire == ended.last
		}
	}
	return false
}

// unheeded reports whether a claim expired while its client was in a call for another hold, and could not look at it.
func (tl *Timeline) unheeded(log *lockLog, c *claim) bool {
	return tl.severalHolds && c.ending == EndsExpired && slices.ContainsFunc(log.operations, func(id int) bool {
		o := &tl.operations[id]
		return o.client == c.client && tl.numberOf(o) != c.number && tl.Events[o.call].Time <= c.end.time &&
			(o.ret == none || c.end.time <= tl.Events[o.ret].Time)
	})
}

// abandoned finds the holds that were taken over because their lock had stopped renewing without saying so.
func (tl *Timeline) abandoned(log *lockLog, f *findings) {
	if !tl.Header.Opaque {
		return
	}
	for next, open := range tl.conflicts(log.claims) {
		for _, c := range open.rivalsOf(next) {
			r := tl.relianceOn(c, nil)
			if r.learns != neverTold || overdueAmong(next.start.time, c) != nil { // a fault kept that one from renewing
				continue
			}
			for _, l := range tl.leasesOf(r) {
				if l.Write != none && l.Lapse <= next.start.time && next.start.time <= l.End &&
					!tl.wroteAgain(tl.clients[c.client].node, l.Set, next.start.time) {
					f.add(Violation{Kind: KindNotRenewed, Key: log.key, From: l.Sent, To: next.start.time},
						[]int{tl.operations[c.acquire].ret, l.Write, next.start.position}, []int{c.client, next.client},
						"%s stopped renewing %s after %s although the server was reachable, and %s acquired it at %s",
						tl.name(c.client), log.key, l.Sent, tl.name(next.client), next.start.time)
					break
				}
			}
		}
	}
}

// extension is a call of Extend.
type extension struct {
	operation int
	acquire   int  // of the hold; none if there was none
	standing  bool // the deadline had not passed when it returned
}

// lostExtensions finds the extensions that succeeded after another client had held the lock. It counts all.
func (tl *Timeline) lostExtensions(f *findings) (n int) {
	for _, log := range tl.locks {
		n += len(log.extensions)
		for _, x := range log.extensions {
			o := &tl.operations[x.operation]
			if o.outcome() != history.OK || x.acquire == none {
				continue
			}
			won, at := &tl.operations[x.acquire], tl.Events[o.ret].Time
			if other := tl.intervening(log, won, o.call); other != nil &&
				!tl.rolledBack(o.client, tl.Events[won.call].Time, at) {
				f.add(Violation{Kind: KindLostExtended, Key: log.key, From: other.start.time, To: at},
					[]int{won.ret, tl.operations[other.acquire].ret, o.call, o.ret}, []int{o.client, other.client},
					"%s extended its hold of %s at %s without an error, although %s had acquired it at %s",
					tl.name(o.client), log.key, at, tl.name(other.client), other.start.time)
			}
		}
	}
	return n
}

// intervening finds a claim, begun between an acquire and a position, that left no room for the hold of that acquire.
func (tl *Timeline) intervening(log *lockLog, won *operation, before int) *claim {
	var others []*claim
	wanted := tl.accessOf(won)
	first := sort.Search(len(log.claims), func(i int) bool { return log.claims[i].start.position > won.ret })
	for k := first; k < len(log.claims) && log.claims[k].start.position < before; k++ {
		if c := &log.claims[k]; c.client != won.client && !c.empty() && !c.continued {
			others = append(slices.DeleteFunc(others, func(o *claim) bool { return o.over(c.start.time) }), c)
			if !tl.admits(wanted, others) {
				return c
			}
		}
	}
	return nil
}

// failedExtensions finds the extensions of a valid hold that failed before the first fault.
func (tl *Timeline) failedExtensions(log *lockLog, f *findings) {
	for _, x := range log.extensions {
		if o := &tl.operations[x.operation]; x.standing && o.outcome() != history.OK && o.ret < tl.firstFault() {
			tl.needless(log, o, KindNeedlessError, "failed", "its lease had not expired", f)
		}
	}
}
