package writes

import (
	"slices"
	"sort"

	"github.com/picklock-dev/picklock/checker/findings"
	"github.com/picklock-dev/picklock/checker/history"
	"github.com/picklock-dev/picklock/checker/property/exclusion"
	"github.com/picklock-dev/picklock/checker/timeline"
	"github.com/picklock-dev/picklock/internal/base/quantity"
)

// CheckRenewal finds holds that were not renewed although they could have been, and lost holds that were extended.
func CheckRenewal(tl *timeline.Timeline, options findings.Options, f *findings.List) findings.Verdict {
	extensions := lostExtensions(tl, f)
	longer := 0
	foreignRenewals(tl, f)
	for _, log := range tl.Locks {
		if tl.Header.Opaque {
			revivals(tl, log, f)
		}
		if options.Guarantees.Renewed {
			longer += unrenewed(tl, log, f)
			abandoned(tl, log, f)
		}
	}
	switch {
	case longer > 0:
		return findings.Pass("%s lasted for longer than a lease", quantity.Plural(longer, "hold"))
	case extensions > 0:
		return findings.Pass("%s, none of a lost hold succeeded", quantity.Plural(extensions, "extension"))
	case !options.Guarantees.Renewed:
		return findings.Skip("the lock does not renew its holds")
	}
	return findings.Undecided("no hold lasted for longer than a lease before the first fault")
}

// unrenewed finds the holds that ended by themselves before the first fault. It counts those that outlasted a lease.
func unrenewed(tl *timeline.Timeline, log *timeline.Lock, f *findings.List) (longer int) {
	for k := range log.Claims {
		c := &log.Claims[k]
		// A deadline can lie before its acquire, and so before the fault that caused that.
		if c.Exempted || tl.FaultBy(max(c.End.Time, tl.Events[tl.Operations[c.Acquire].Ret].Time)) {
			continue
		}
		if c.Ending == timeline.EndsLost && tl.WonTooLate(&tl.Operations[c.Acquire]) {
			continue
		}
		if c.End.Time-c.Start.Time > tl.Header.Lease {
			longer++
		}
		if c.Ending.ByItself() && !resumed(tl, log, k) && !unheeded(tl, log, c) {
			f.Add(findings.Violation{
				Kind: findings.KindNotRenewed, Key: log.Key, From: c.Start.Time, To: max(c.End.Time, c.Start.Time),
			},
				[]int{tl.Operations[c.Acquire].Ret, c.End.Position}, []int{c.Client}, "the hold of %s by %s, acquired at %s, "+
					"ended at %s, before its release, although no fault had occurred", log.Key, tl.ClientName(c.Client),
				c.Start.Time, c.End.Time)
		}
	}
	return longer
}

// resumed reports whether the client of a claim that ended by itself learned later that it had been renewed in time.
func resumed(tl *timeline.Timeline, log *timeline.Lock, k int) bool {
	ended := &log.Claims[k]
	for i := k + 1; i < len(log.Claims); i++ {
		if c := &log.Claims[i]; c.Client == ended.Client && c.Number == ended.Number {
			return c.Acquire == ended.Last
		}
	}
	return false
}

// unheeded reports whether a claim expired while its client was in a call for another hold, and could not look at it.
func unheeded(tl *timeline.Timeline, log *timeline.Lock, c *timeline.Claim) bool {
	return tl.SeveralHolds && c.Ending == timeline.EndsExpired && slices.ContainsFunc(log.Operations, func(id int) bool {
		o := &tl.Operations[id]
		return o.Client == c.Client && tl.NumberOf(o) != c.Number && tl.Events[o.Call].Time <= c.End.Time &&
			(o.Ret == none || c.End.Time <= tl.Events[o.Ret].Time)
	})
}

// abandoned finds the holds that were taken over because their lock had stopped renewing without saying so.
func abandoned(tl *timeline.Timeline, log *timeline.Lock, f *findings.List) {
	if !tl.Header.Opaque {
		return
	}
	for next, open := range exclusion.Conflicts(tl, log.Claims) {
		for _, c := range open.RivalsOf(next) {
			l, stopped := exclusion.StoppedRenewing(tl, c, next.Start.Time)
			if stopped {
				f.Add(findings.Violation{Kind: findings.KindNotRenewed, Key: log.Key, From: l.Sent, To: next.Start.Time},
					[]int{tl.Operations[c.Acquire].Ret, l.Write, next.Start.Position}, []int{c.Client, next.Client},
					"%s stopped renewing %s after %s although the server was reachable, and %s acquired it at %s",
					tl.ClientName(c.Client), log.Key, l.Sent, tl.ClientName(next.Client), next.Start.Time)
			}
		}
	}
}

// lostExtensions finds the extensions that succeeded after another client had held the lock. It counts all.
func lostExtensions(tl *timeline.Timeline, f *findings.List) (n int) {
	for _, log := range tl.Locks {
		n += len(log.Extensions)
		for _, x := range log.Extensions {
			o := &tl.Operations[x.Operation]
			if o.Outcome() != history.OK || x.Acquire == none {
				continue
			}
			won, at := &tl.Operations[x.Acquire], tl.Events[o.Ret].Time
			if other := intervening(tl, log, won, o.Call); other != nil &&
				!tl.RolledBack(o.Client, tl.Events[won.Call].Time, at) {
				f.Add(findings.Violation{Kind: findings.KindLostExtended, Key: log.Key, From: other.Start.Time, To: at},
					[]int{won.Ret, tl.Operations[other.Acquire].Ret, o.Call, o.Ret}, []int{o.Client, other.Client},
					"%s extended its hold of %s at %s without an error, although %s had acquired it at %s",
					tl.ClientName(o.Client), log.Key, at, tl.ClientName(other.Client), other.Start.Time)
			}
		}
	}
	return n
}

// intervening finds a claim, begun between an acquire and a position, that left no room for the hold of that acquire.
func intervening(tl *timeline.Timeline, log *timeline.Lock, won *timeline.Operation, before int) *timeline.Claim {
	var others []*timeline.Claim
	wanted := tl.AccessOf(won)
	first := sort.Search(len(log.Claims), func(i int) bool { return log.Claims[i].Start.Position > won.Ret })
	for k := first; k < len(log.Claims) && log.Claims[k].Start.Position < before; k++ {
		if c := &log.Claims[k]; c.Client != won.Client && !c.Empty() && !c.Continued {
			others = append(slices.DeleteFunc(others, func(o *timeline.Claim) bool { return o.Over(c.Start.Time) }), c)
			if !exclusion.Admits(tl, wanted, others) {
				return c
			}
		}
	}
	return nil
}

// FailedExtensions finds the extensions of a valid hold that failed before the first fault.
func FailedExtensions(tl *timeline.Timeline, log *timeline.Lock, f *findings.List) {
	for _, x := range log.Extensions {
		if o := &tl.Operations[x.Operation]; x.Standing && o.Outcome() != history.OK && o.Ret < tl.FirstFault() {
			findings.AddNeedless(tl, log, o, findings.KindNeedlessError, "failed", "its lease had not expired", f)
		}
	}
}
