package checker

import (
	"slices"
	"sort"
	"time"

	"github.com/picklock-dev/picklock/checker/facts/impact"
	"github.com/picklock-dev/picklock/checker/history"
	"github.com/picklock-dev/picklock/internal/base/quantity"
)

// reign is the time during which one client led.
type reign struct {
	client   int
	from, to instant
}

// judgeLeaders finds the reigns that overlap. Unlike a hold, which is over once its client could know, a reign lasts
// until its client stops: so a lock that has a signal for the loss of a hold has to give it before it lets in another.
func (tl *Timeline) judgeLeaders(_ Options, f *findings) Verdict {
	if len(tl.leads) == 0 {
		return unknown("nobody led")
	}
	changes := 0
	var exempted excuses
	for _, log := range tl.locks {
		var lasting []reign // those that another may overlap
		latest := none
		for _, r := range tl.reigns(log.key) {
			if latest != none && latest != r.client {
				changes++
			}
			latest = r.client
			lasting = slices.DeleteFunc(lasting, func(old reign) bool { return old.to.time <= r.from.time })
			for _, old := range lasting {
				from, row := tl.firstUnexcused(log, old, r)
				if row != nil {
					exempted.add(row, func(f *findings) { tl.twoLeaders(log, old, r, r.from.time, f) })
					continue
				}
				tl.twoLeaders(log, old, r, from, f)
			}
			lasting = append(lasting, r)
		}
	}
	if changes == 0 {
		return unknown("the leader never changed, so the property was not exercised")
	}
	v := holds("%s of leader, %s", quantity.Plural(changes, "change"), exempted.or("no two led at once"))
	return tl.withExcuses(v, exempted)
}

// twoLeaders describes two reigns that overlap from a time on.
func (tl *Timeline) twoLeaders(log *lockLog, old, next reign, from time.Duration, f *findings) {
	end := earlier(old.to, next.to)
	v := Violation{Kind: KindTwoLeaders, Key: log.key, From: from, To: end.time}
	f.longest = max(f.longest, v.To-v.From)
	f.add(v, []int{old.from.position, next.from.position, end.position}, []int{old.client, next.client},
		"%s and %s both led as holders of %s %s", tl.name(old.client), tl.name(next.client), log.key,
		quantity.Span(v.From, v.To))
}

// reigns lists who led by a lock, in the order in which they began.
func (tl *Timeline) reigns(key string) []reign {
	var reigns []reign
	end := instant{tl.Events[len(tl.Events)-1].Time, len(tl.Events) - 1}
	for k, i := range tl.leads {
		e := &tl.Events[i]
		if e.F != history.Lead || e.Key != key {
			continue
		}
		r := reign{tl.clientNumber(e.Process), instant{e.Time, i}, end}
		if crashed := tl.clients[r.client].crashed; crashed != none {
			r.to = tl.instantOf(crashed)
		}
		for _, j := range tl.leads[k+1:] {
			if stop := &tl.Events[j]; stop.F == history.StepDown && stop.Process == e.Process && stop.Key == key {
				r.to = tl.instantOf(j)
				break
			}
		}
		reigns = append(reigns, r)
	}
	return reigns
}

// firstUnexcused is when two reigns first overlapped outside of all exemptions. If they never did, row says why.
func (tl *Timeline) firstUnexcused(log *lockLog, old, next reign) (at time.Duration, row *exemption) {
	var windows []window
	for _, r := range []reign{old, next} {
		k := sort.Search(len(log.holds), func(k int) bool { return r.from.before(log.holds[k].start) }) - 1
		for k >= 0 && log.holds[k].client != r.client {
			k--
		}
		if k < 0 {
			continue
		}
		c := log.holds[k]
		if r == old && tl.untypedFault(&c, next.from.position) {
			return 0, &untypedExemption
		}
		c.end = r.to
		leader := tl.relianceOn(&c, log.promises[int32(k)])
		leader.learns, leader.contests = bySignal, []time.Duration{next.from.time}
		exempt, _ := tl.exempt(leader)
		windows = append(windows, exempt...)
	}
	slices.SortStableFunc(windows, func(x, y window) int { return x.from.compare(y.from) })
	at = next.from.time
	for _, w := range windows {
		if w.from.time <= at && at <= w.to.time {
			if at = w.to.time; at >= earlier(old.to, next.to).time {
				return 0, w.row
			}
		}
	}
	return at, nil
}

var untypedExemption = exemption{Limitation: Limitation{
	Text: "a leader that is paused, or whose clock is wrong, cannot step down in time",
}}

// untypedFault excuses a leader in a history that does not say how long its faults lasted.
func (tl *Timeline) untypedFault(c *claim, at int) bool {
	return len(tl.impacts) > 0 && tl.impacts[0].Effect == impact.Unknown &&
		(tl.faultOf(c, at) != "" || tl.injectedSinceAcquire(history.FaultStarveTimers, c, at))
}
