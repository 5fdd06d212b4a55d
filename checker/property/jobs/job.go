package jobs

import (
	"slices"
	"time"

	"github.com/picklock-dev/picklock/checker/facts/impact"
	"github.com/picklock-dev/picklock/checker/facts/keys"
	"github.com/picklock-dev/picklock/checker/facts/ownership"
	"github.com/picklock-dev/picklock/checker/facts/tolerance"
	"github.com/picklock-dev/picklock/checker/findings"
	"github.com/picklock-dev/picklock/checker/history"
	"github.com/picklock-dev/picklock/checker/internal/threshold"
	"github.com/picklock-dev/picklock/checker/property/liveness"
	"github.com/picklock-dev/picklock/checker/timeline"
	"github.com/picklock-dev/picklock/internal/base/quantity"
)

const (
	noWork      = "no call of the job entered the work"
	noOwnership = "no lock key is known, or the history does not show what requests wrote"
)

// knownToWork reports whether a base run has reached the stand-in. A run that never does is then stuck.
func knownToWork(tl *timeline.Timeline) bool {
	return tl.Header.Checks != nil && tl.Header.Checks.Works
}

// CheckWork is Check in the words of a job. A call that skips has put the lock to the test as well as one that
// waits and then works.
func CheckWork(tl *timeline.Timeline, options findings.Options, f *findings.List) findings.Verdict {
	v := withinPeriods(tl, options, f)
	reword := func(o *findings.Violation) {
		o.Text = findings.Sentence("%s and %s both did the work %s", tl.Name(o.Processes[0]), tl.Name(o.Processes[1]),
			quantity.Span(o.From, o.To))
	}
	for i := range v.Violations {
		reword(&v.Violations[i])
	}
	for i := range v.ExcusedOverlaps {
		reword(&v.ExcusedOverlaps[i].Overlap)
	}
	switch works := len(tl.Works()); {
	case v.GaveUp:
	case v.Result == findings.Violated:
		v.Why = findings.Sentence("%s; %s in all", v.Violations[0].Text, quantity.Plural(v.Found, "overlap"))
	case works == 0:
		v.Result, v.Why = findings.Unknown, noWork
	case len(tl.Clients) < 2:
		v.Result, v.Why = findings.Unknown, "only one machine called the job"
	default:
		v.Result, v.Why = findings.Holds, "the work was done "+quantity.Plural(works, "time")+", with no unexcused overlap"
	}
	return v
}

// nextWork is the position at which the first work on one of some inputs began that had not ended at a position;
// len(Events) if there is none.
func nextWork(tl *timeline.Timeline, after int, inputs uint64) int {
	for _, w := range tl.Works() {
		if w.Keys&inputs != 0 && tl.InstantOf(after).Before(w.End) {
			return w.Start.Position
		}
	}
	return len(tl.Events)
}

// CheckLeftBehind finds a call that returned and kept its key, so that a call that began half a lease later did not get
// to work. A release in the background has had its time by then. Any fault can keep a release from working, except for
// a cancellation during the work, after which the job can still release.
func CheckLeftBehind(tl *timeline.Timeline, _ findings.Options, f *findings.List) findings.Verdict {
	if !tl.Owners.Complete() {
		return findings.Skip(noOwnership)
	}
	calls, calm, judged := tl.Owners.Calls(), firstObstruction(tl), 0
	for _, c := range calls {
		if !c.Returned || c.End > calm {
			continue
		}
		returned, next := tl.TimeAt(c.End), nextWork(tl, c.End, inputsOf(tl, c))
		k := slices.IndexFunc(calls, func(later *keys.Call) bool { return testsRelease(tl, c, later) })
		if k >= 0 && calls[k].Begin < calm || next > c.End && next < calm {
			judged++
		}
		if k < 0 || next < calls[k].Begin {
			continue
		}
		if key, until := keptKey(tl, c, calls[k].Begin); key != "" && keptOut(tl, calls[k], key, until, next, calm) {
			later := calls[k]
			v := findings.Violation{
				Kind: findings.KindLeftBehind, Key: tl.Header.Lock, From: returned, To: tl.TimeAt(min(later.End, next)),
			}
			f.Add(v, []int{c.Begin, c.End, later.Begin}, []int{tl.Caller(c), tl.Caller(later)},
				"%s returned from the job at %s and kept %s, so that a call by %s at %s was refused or had to wait",
				tl.Name(c.Process), returned, key, tl.Name(later.Process), later.Time)
			break // later calls may only have met the same key
		}
	}
	if judged == 0 {
		return findings.Undecided("no call without a fault was followed by another")
	}
	return findings.Pass("%s returned, and none left the lock behind", quantity.Plural(judged, "call"))
}

// keptKey finds a lock key that a call took before it worked, and that nobody else had touched at a position. until is
// when it expires. What a call first writes after its work may be a result, and is not its lock.
func keptKey(tl *timeline.Timeline, c *keys.Call, at int) (key string, until time.Duration) {
	tookIt := func(w *ownership.Write) bool { return c.Begin < w.Position && w.Position < decidedAt(c) }
	for _, last := range tl.Owners.Kept(c.Node, c.Begin, at) {
		t := last.Tenure
		touched := len(t.Foreign) > 0 && t.Foreign[0].Position <= at
		if t.StandsAt(at, tl.TimeAt(at)) && !touched && isOnlyOf(tl, c, last, at) && slices.ContainsFunc(t.Writes, tookIt) &&
			!tl.Owners.HasResult(t, at) && (key == "" || last.Expiry() < until) {
			key, until = last.Key, last.Expiry()
		}
	}
	return key, until
}

// isOnlyOf reports whether a write of a call's machine is not that of a call beside it, as far as a position shows.
func isOnlyOf(tl *timeline.Timeline, c *keys.Call, w *ownership.Write, at int) bool {
	return !slices.ContainsFunc(tl.Owners.Calls(), func(other *keys.Call) bool {
		return c.RunsBeside(other) && (w.Call == other || w.Call == nil && other.End > at)
	})
}

// keptOut reports whether a call skipped, or waited, for as long as a key lasted. next is where the next work began.
func keptOut(tl *timeline.Timeline, c *keys.Call, key string, until time.Duration, next, calm int) bool {
	if tl.Header.Job.MaySkip && c.Work == none && tl.Owners.TookOver(c, key) { // it had nothing to do
		return false
	}
	if c.Returned && c.End < min(next, calm) { // unless another call was about to work
		return next == len(tl.Events) ||
			tl.TimeAt(next) >= min(until, tl.TimeAt(c.End)+tl.Header.Lease/threshold.HandoverPart)
	}
	waited := tl.TimeAt(min(next, calm))
	return waited >= until || next == len(tl.Events) && waited > tl.TimeAt(c.Begin)+tl.Header.Lease
}

// firstObstruction is the position of the first fault, other than a cancellation during the work.
func firstObstruction(tl *timeline.Timeline) int {
	for _, i := range tl.Impacts {
		if i.Effect != impact.Cancels || !slices.ContainsFunc(tl.Works(), func(w timeline.Claim) bool {
			return tl.Clients[w.Client].Node == i.Machine && w.Start.Position < i.Position &&
				tl.InstantOf(i.Position).Before(w.End)
		}) {
			return i.Position
		}
	}
	return len(tl.Events)
}

// CheckWorkResumes finds a time after the heal, as long as the bound, in which nobody worked although the job was
// called. Otherwise it looks for a call that never returns.
func CheckWorkResumes(tl *timeline.Timeline, options findings.Options, f *findings.List) findings.Verdict {
	switch deadlocks(tl, f); {
	case len(tl.Works()) == 0 && !knownToWork(tl):
		return findings.Undecided(noWork)
	case tl.Live == none || options.LivenessBound == 0:
		return findings.Undecided("the history has no heal, or no bound was given")
	}
	resumed := false
	for i := range max(len(tl.Keys), 1) {
		resumed = resumes(tl, 1<<i, options.LivenessBound+tl.Header.Job.Every, f) || resumed
	}
	liveness.EndlessCalls(tl, options.LivenessBound+tl.Header.Job.Every, f)
	if !resumed {
		return findings.Undecided("no work began after the heal")
	}
	return findings.Pass("work began again after the heal")
}

// resumes is that for one input, and reports whether work on it began after the heal.
func resumes(tl *timeline.Timeline, input uint64, bound time.Duration, f *findings.List) (resumed bool) {
	works, calls := worksOn(tl, input), callsOn(tl, input)
	from := tl.Live // of the present time without work
	idle := func(to int) {
		due := tl.Header.Resends.Due(furtherLeasesEnd(tl, from), bound)
		if from > to || tl.TimeAt(to) <= due {
			return
		}
		if wanting := unservedCalls(tl, calls, tl.TimeAt(from), due, to); len(wanting) > 0 {
			v := findings.Violation{Kind: findings.KindNoWork, Key: tl.Header.Lock, From: tl.TimeAt(from), To: tl.TimeAt(to)}
			var events, clients []int
			for _, c := range wanting {
				events, clients = append(events, c.Begin), append(clients, tl.Caller(c))
			}
			f.Add(v, events, clients, "nobody did the work %s, although %s called the job and no fault was left%s",
				quantity.Span(v.From, v.To), quantity.List(tl.ClientNames(clients)), findings.ButForLoss(tl))
		}
	}
	for _, w := range works {
		idle(w.Start.Position)
		from, resumed = max(from, tl.FirstAt(w.End)), resumed || w.Start.Position > tl.Live
	}
	idle(len(tl.Events))
	return resumed
}

// furtherLeasesEnd is the time of a position, or the end of a further lock that stood then with a longer lease of its
// own. If a batch is locked for 2 min and its item for the declared 30 s, a crash may block the job for 2 min.
func furtherLeasesEnd(tl *timeline.Timeline, at int) time.Duration {
	now := tl.TimeAt(at)
	if tl.Header.Checks == nil || tl.Header.Checks.LongestLease == 0 {
		return now
	}
	end, declared, longest := now, tl.Header.Lease, tl.Header.Checks.LongestLease
	for _, t := range tl.Owners.Tenures() {
		// A request that was sent earlier can arrive, or fail on a broken connection, after the heal.
		if own := t.Lease(); t.Taken().Sent <= now+declared && own > declared+tolerance.TTL(declared) {
			end = max(end, min(t.End, max(now, t.Taken().Time)+longest))
		}
	}
	return end
}

// unservedCalls lists a call of each machine that still wanted to work at a time, and had not by a position. It is
// empty if they were all waiting and another machine had ceased to call, since that one might have worked. It is also
// empty if all the calls only linger after their work.
func unservedCalls(tl *timeline.Timeline, calls []*keys.Call, since, due time.Duration, to int) (wanting []*keys.Call) {
	skipped, allLinger := false, true
	for _, c := range calls {
		if c.Begin > to || tl.TimeAt(c.End) < due {
			continue
		} else if c.Work == to && tl.TimeAt(to)-c.Time < tl.Header.Lease { // it was only called late
			continue
		} else if tl.Header.Job.MaySkip && c.Work == none && c.Returned && !metStandingLock(tl, since, c) {
			continue
		}
		allLinger = allLinger && lingers(tl, c, due)
		skipped = skipped || c.Returned && c.End < to && tl.TimeAt(c.Begin) >= due
		if !slices.ContainsFunc(wanting, func(w *keys.Call) bool { return w.Node == c.Node }) {
			wanting = append(wanting, c)
		}
	}
	alive := map[string]bool{}
	for _, c := range tl.Clients {
		if c.First < to && (c.Crashed == none || tl.TimeAt(c.Crashed) >= due) {
			alive[c.Node] = true
		}
	}
	if allLinger || !skipped && len(wanting) < len(alive) {
		return nil
	}
	return wanting
}

// lingers reports whether a call had done its work by a time, and was busy with something other than the lock. The lock
// must have been free then. A call that has waited for a lost reply was not busy.
func lingers(tl *timeline.Timeline, c *keys.Call, at time.Duration) bool {
	stands := func(t *ownership.Tenure) bool { return tl.Owners.IsLock(t) && t.Taken().Time <= at && at < t.End }
	if c.Work == none || tl.TimeAt(c.Work) >= at || !tl.Owners.Complete() ||
		slices.ContainsFunc(tl.Owners.Tenures(), stands) {
		return false
	}
	if !c.Returned {
		return during(tl, c, func(e *history.Event) bool { return e.Lingers })
	}
	return !slices.ContainsFunc(tl.Events[c.Work+1:], func(e history.Event) bool {
		worksAgain, disturbed := e.F == history.Acquire, e.Traffic != nil && e.Traffic.Disturbed
		return e.CallID == c.CallID && e.Time >= at && (worksAgain || disturbed)
	})
}
