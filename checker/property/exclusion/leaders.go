package exclusion

import (
	"slices"
	"sort"
	"time"

	"github.com/picklock-dev/picklock/checker/facts/impact"
	"github.com/picklock-dev/picklock/checker/findings"
	"github.com/picklock-dev/picklock/checker/history"
	"github.com/picklock-dev/picklock/checker/timeline"
	"github.com/picklock-dev/picklock/internal/base/quantity"
)

// reign is the time during which one client led.
type reign struct {
	client   int
	from, to timeline.Instant
}

// CheckLeaders finds the reigns that overlap. Unlike a hold, which is over once its client could know, a reign lasts
// until its client stops: so a lock that has a signal for the loss of a hold has to give it before it lets in another.
func CheckLeaders(tl *timeline.Timeline, _ findings.Options, f *findings.List) findings.Verdict {
	if len(tl.Leads) == 0 {
		return findings.Undecided("nobody led")
	}
	changes, rule := 0, new(Rule)
	var exempted Excused
	for _, log := range tl.Locks {
		var lasting []reign // those that another may overlap
		latest := none
		for _, r := range reigns(tl, log.Key) {
			if latest != none && latest != r.client {
				changes++
			}
			latest = r.client
			lasting = slices.DeleteFunc(lasting, func(old reign) bool { return old.to.Time <= r.from.Time })
			for _, old := range lasting {
				from, row := rule.firstUnexcused(tl, log, old, r)
				if row != nil {
					exempted.Add(row, func(f *findings.List) { twoLeaders(tl, log, old, r, r.from.Time, f) })
					continue
				}
				twoLeaders(tl, log, old, r, from, f)
			}
			lasting = append(lasting, r)
		}
	}
	if changes == 0 {
		return findings.Undecided("the leader never changed, so the property was not exercised")
	}
	v := findings.Pass("%s of leader, %s", quantity.Plural(changes, "change"), exempted.Or("no two led at once"))
	return WithExcuses(tl, v, exempted)
}

// twoLeaders describes two reigns that overlap from a time on.
func twoLeaders(tl *timeline.Timeline, log *timeline.Lock, old, next reign, from time.Duration, f *findings.List) {
	end := timeline.Earlier(old.to, next.to)
	v := findings.Violation{Kind: findings.KindTwoLeaders, Key: log.Key, From: from, To: end.Time}
	f.Longest = max(f.Longest, v.To-v.From)
	f.Add(v, []int{old.from.Position, next.from.Position, end.Position}, []int{old.client, next.client},
		"%s and %s both led as holders of %s %s", tl.ClientName(old.client), tl.ClientName(next.client), log.Key,
		quantity.Span(v.From, v.To))
}

// reigns lists who led by a lock, in the order in which they began.
func reigns(tl *timeline.Timeline, key string) []reign {
	var reigns []reign
	end := timeline.Instant{Time: tl.Events[len(tl.Events)-1].Time, Position: len(tl.Events) - 1}
	for k, i := range tl.Leads {
		e := &tl.Events[i]
		if e.F != history.Lead || e.Key != key {
			continue
		}
		r := reign{tl.ClientNumber(e.Process), timeline.Instant{Time: e.Time, Position: i}, end}
		if crashed := tl.Clients[r.client].Crashed; crashed != none {
			r.to = tl.InstantOf(crashed)
		}
		for _, j := range tl.Leads[k+1:] {
			if stop := &tl.Events[j]; stop.F == history.StepDown && stop.Process == e.Process && stop.Key == key {
				r.to = tl.InstantOf(j)
				break
			}
		}
		reigns = append(reigns, r)
	}
	return reigns
}

// firstUnexcused is when two reigns first overlapped outside of all exemptions. If they never did, row says why.
func (rule *Rule) firstUnexcused(
	tl *timeline.Timeline, log *timeline.Lock, old, next reign,
) (at time.Duration, row *Exemption) {
	var windows []window
	for _, r := range []reign{old, next} {
		k := sort.Search(len(log.Holds), func(k int) bool { return r.from.Before(log.Holds[k].Start) }) - 1
		for k >= 0 && log.Holds[k].Client != r.client {
			k--
		}
		if k < 0 {
			continue
		}
		c := log.Holds[k]
		if r == old && untypedFault(tl, &c, next.from.Position) {
			return 0, &untypedExemption
		}
		c.End = r.to
		leader := relianceOn(tl, &c, log.Promises[int32(k)])
		leader.learns, leader.contests = bySignal, []time.Duration{next.from.Time}
		exempt, _ := rule.exempt(tl, leader)
		windows = append(windows, exempt...)
	}
	slices.SortStableFunc(windows, func(x, y window) int { return x.from.Compare(y.from) })
	at = next.from.Time
	for _, w := range windows {
		if w.from.Time <= at && at <= w.to.Time {
			if at = w.to.Time; at >= timeline.Earlier(old.to, next.to).Time {
				return 0, w.row
			}
		}
	}
	return at, nil
}

var untypedExemption = Exemption{Limitation: findings.Limitation{
	Text: "a leader that is paused, or whose clock is wrong, cannot step down in time",
}}

// untypedFault excuses a leader in a history that does not say how long its faults lasted.
func untypedFault(tl *timeline.Timeline, c *timeline.Claim, at int) bool {
	return len(tl.Impacts) > 0 && tl.Impacts[0].Effect == impact.Unknown &&
		(FaultOf(tl, c, at) != "" || tl.InjectedSinceAcquire(history.FaultStarveTimers, c, at))
}
