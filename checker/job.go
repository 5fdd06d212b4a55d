package checker

import (
	"slices"
	"time"

	"github.com/picklock-dev/picklock/checker/facts/impact"
	"github.com/picklock-dev/picklock/checker/facts/keys"
	"github.com/picklock-dev/picklock/checker/facts/ownership"
	"github.com/picklock-dev/picklock/checker/facts/tolerance"
	"github.com/picklock-dev/picklock/internal/base/quantity"
)

const (
	noWork      = "no call of the job entered the work"
	noOwnership = "no lock key is known, or the history does not show what requests wrote"
)

// knownToWork reports whether a base run has reached the stand-in. A run that never does is then stuck.
func (tl *Timeline) knownToWork() bool { return tl.Header.Checks != nil && tl.Header.Checks.Works }

// works are the holds of a job, by their start.
func (tl *Timeline) works() []claim {
	if len(tl.locks) == 0 {
		return nil
	}
	return tl.locks[0].holds
}

// judgeWork is judgeExclusion in the words of a job. A call that skips has put the lock to the test as well as one that
// waits and then works.
func (tl *Timeline) judgeWork(options Options, f *findings) Verdict {
	v := tl.withinPeriods(options, f)
	reword := func(o *Violation) {
		o.Text = sentence("%s and %s both did the work %s", tl.Name(o.Processes[0]), tl.Name(o.Processes[1]),
			quantity.Span(o.From, o.To))
	}
	for i := range v.Violations {
		reword(&v.Violations[i])
	}
	for i := range v.ExcusedOverlaps {
		reword(&v.ExcusedOverlaps[i].Overlap)
	}
	switch works := len(tl.works()); {
	case v.GaveUp:
	case v.Result == Violated:
		v.Why = sentence("%s; %s in all", v.Violations[0].Text, quantity.Plural(v.Found, "overlap"))
	case works == 0:
		v.Result, v.Why = Unknown, noWork
	case len(tl.clients) < 2:
		v.Result, v.Why = Unknown, "only one machine called the job"
	default:
		v.Result, v.Why = Holds, "the work was done "+quantity.Plural(works, "time")+", with no unexcused overlap"
	}
	return v
}

// nextWork is the position at which the first work on one of some inputs began that had not ended at a position;
// len(Events) if there is none.
func (tl *Timeline) nextWork(after int, inputs uint64) int {
	for _, w := range tl.works() {
		if w.keys&inputs != 0 && tl.instantOf(after).before(w.end) {
			return w.start.position
		}
	}
	return len(tl.Events)
}

// timeAt is the time of the event at a position, or of the last one for a position behind it.
func (tl *Timeline) timeAt(position int) time.Duration {
	return tl.Events[min(position, len(tl.Events)-1)].Time
}

// judgeLeftBehind finds a call that returned and kept its key, so that a call that began half a lease later did not get
// to work. A release in the background has had its time by then. Any fault can keep a release from working, except for
// a cancellation during the work, after which the job can still release.
func (tl *Timeline) judgeLeftBehind(_ Options, f *findings) Verdict {
	if !tl.owners.Complete() {
		return skipped(noOwnership)
	}
	calls, calm, judged := tl.owners.Calls(), tl.firstObstruction(), 0
	for _, c := range calls {
		if !c.Returned || c.End > calm {
			continue
		}
		returned, next := tl.timeAt(c.End), tl.nextWork(c.End, tl.inputsOf(c))
		k := slices.IndexFunc(calls, func(later *keys.Call) bool { return tl.testsRelease(c, later) })
		if k >= 0 && calls[k].Begin < calm || next > c.End && next < calm {
			judged++
		}
		if k < 0 || next < calls[k].Begin {
			continue
		}
		if key, until := tl.keptKey(c, calls[k].Begin); key != "" && tl.keptOut(calls[k], key, until, next, calm) {
			later := calls[k]
			v := Violation{Kind: KindLeftBehind, Key: tl.Header.Lock, From: returned, To: tl.timeAt(min(later.End, next))}
			f.add(v, []int{c.Begin, c.End, later.Begin}, []int{tl.caller(c), tl.caller(later)},
				"%s returned from the job at %s and kept %s, so that a call by %s at %s was refused or had to wait",
				tl.Name(c.Process), returned, key, tl.Name(later.Process), later.Time)
			break // later calls may only have met the same key
		}
	}
	if judged == 0 {
		return unknown("no call without a fault was followed by another")
	}
	return holds("%s returned, and none left the lock behind", quantity.Plural(judged, "call"))
}

// keptKey finds a lock key that a call took before it worked, and that nobody else had touched at a position. until is
// when it expires. What a call first writes after its work may be a result, and is not its lock.
func (tl *Timeline) keptKey(c *keys.Call, at int) (key string, until time.Duration) {
	tookIt := func(w *ownership.Write) bool { return c.Begin < w.Position && w.Position < decidedAt(c) }
	for _, last := range tl.owners.Kept(c.Node, c.Begin, at) {
		t := last.Tenure
		touched := len(t.Foreign) > 0 && t.Foreign[0].Position <= at
		if t.StandsAt(at, tl.timeAt(at)) && !touched && tl.isOnlyOf(c, last, at) && slices.ContainsFunc(t.Writes, tookIt) &&
			!tl.owners.HasResult(t, at) && (key == "" || last.Expiry() < until) {
			key, until = last.Key, last.Expiry()
		}
	}
	return key, until
}

// isOnlyOf reports whether a write of a call's machine is not that of a call beside it, as far as a position shows.
func (tl *Timeline) isOnlyOf(c *keys.Call, w *ownership.Write, at int) bool {
	return !slices.ContainsFunc(tl.owners.Calls(), func(other *keys.Call) bool {
		return c.RunsBeside(other) && (w.Call == other || w.Call == nil && other.End > at)
	})
}

// keptOut reports whether a call skipped, or waited, for as long as a key lasted. next is where the next work began.
func (tl *Timeline) keptOut(c *keys.Call, key string, until time.Duration, next, calm int) bool {
	if tl.Header.Job.MaySkip && c.Work == none && tl.owners.TookOver(c, key) { // it had nothing to do
		return false
	}
	if c.Returned && c.End < min(next, calm) { // unless another call was about to work
		return next == len(tl.Events) || tl.timeAt(next) >= min(until, tl.timeAt(c.End)+tl.Header.Lease/handoverPart)
	}
	waited := tl.timeAt(min(next, calm))
	return waited >= until || next == len(tl.Events) && waited > tl.timeAt(c.Begin)+tl.Header.Lease
}

// firstObstruction is the position of the first fault, other than a cancellation during the work.
func (tl *Timeline) firstObstruction() int {
	for _, i := range tl.impacts {
		if i.Effect != impact.Cancels || !slices.ContainsFunc(tl.works(), func(w claim) bool {
			return tl.clients[w.client].node == i.Machine && w.start.position < i.Position &&
				tl.instantOf(i.Position).before(w.end)
		}) {
			return i.Position
		}
	}
	return len(tl.Events)
}

// judgeWorkResumes finds a time after the heal, as long as the bound, in which nobody worked although the job was
// called. Otherwise it looks for a call that never returns.
func (tl *Timeline) judgeWorkResumes(options Options, f *findings) Verdict {
	switch tl.deadlocks(f); {
	case len(tl.works()) == 0 && !tl.knownToWork():
		return unknown(noWork)
	case tl.live == none || options.LivenessBound == 0:
		return unknown("the history has no heal, or no bound was given")
	}
	resumed := false
	for i := range max(len(tl.keys), 1) {
		resumed = tl.resumes(1<<i, options.LivenessBound+tl.Header.Job.Every, f) || resumed
	}
	tl.endlessCalls(options.LivenessBound+tl.Header.Job.Every, f)
	if !resumed {
		return unknown("no work began after the heal")
	}
	return holds("work began again after the heal")
}

// resumes is that for one input, and reports whether work on it began after the heal.
func (tl *Timeline) resumes(input uint64, bound time.Duration, f *findings) (resumed bool) {
	works, calls := tl.worksOn(input), tl.callsOn(input)
	from := tl.live // of the present time without work
	idle := func(to int) {
		due := tl.Header.Resends.Due(tl.furtherLeasesEnd(from), bound)
		if from > to || tl.timeAt(to) <= due {
			return
		}
		if wanting := tl.unservedCalls(calls, tl.timeAt(from), due, to); len(wanting) > 0 {
			v := Violation{Kind: KindNoWork, Key: tl.Header.Lock, From: tl.timeAt(from), To: tl.timeAt(to)}
			var events, clients []int
			for _, c := range wanting {
				events, clients = append(events, c.Begin), append(clients, tl.caller(c))
			}
			f.add(v, events, clients, "nobody did the work %s, although %s called the job and no fault was left%s",
				quantity.Span(v.From, v.To), quantity.List(tl.names(clients)), tl.butForLoss())
		}
	}
	for _, w := range works {
		idle(w.start.position)
		from, resumed = max(from, tl.firstAt(w.end)), resumed || w.start.position > tl.live
	}
	idle(len(tl.Events))
	return resumed
}

// furtherLeasesEnd is the time of a position, or the end of a further lock that stood then with a longer lease of its
// own. If a batch is locked for 2 min and its item for the declared 30 s, a crash may block the job for 2 min.
func (tl *Timeline) furtherLeasesEnd(at int) time.Duration {
	now := tl.timeAt(at)
	if tl.Header.Checks == nil || tl.Header.Checks.LongestLease == 0 {
		return now
	}
	end, declared, longest := now, tl.Header.Lease, tl.Header.Checks.LongestLease
	for _, t := range tl.owners.Tenures() {
		// A request that was sent earlier can arrive, or fail on a broken connection, after the heal.
		if own := t.Lease(); t.Taken().Sent <= now+declared && own > declared+tolerance.TTL(declared) {
			end = max(end, min(t.End, max(now, t.Taken().Time)+longest))
		}
	}
	return end
}

// unservedCalls lists a call of each machine that still wanted to work at a time, and had not by a position. It is
// empty if they were all waiting and another machine had ceased to call, since that one might have worked.
func (tl *Timeline) unservedCalls(calls []*keys.Call, since, due time.Duration, to int) (wanting []*keys.Call) {
	skipped := false
	for _, c := range calls {
		if c.Begin > to || tl.timeAt(c.End) < due {
			continue
		} else if c.Work == to && tl.timeAt(to)-c.Time < tl.Header.Lease { // it was only called late
			continue
		} else if tl.Header.Job.MaySkip && c.Work == none && c.Returned && !tl.metStandingLock(since, c) {
			continue
		}
		skipped = skipped || c.Returned && c.End < to && tl.timeAt(c.Begin) >= due
		if !slices.ContainsFunc(wanting, func(w *keys.Call) bool { return w.Node == c.Node }) {
			wanting = append(wanting, c)
		}
	}
	alive := map[string]bool{}
	for _, c := range tl.clients {
		if c.first < to && (c.crashed == none || tl.timeAt(c.crashed) >= due) {
			alive[c.node] = true
		}
	}
	if !skipped && len(wanting) < len(alive) {
		return nil
	}
	return wanting
}
