package cause

import (
	"cmp"
	"slices"
	"time"

	"github.com/picklock-dev/picklock/checker/explain/evidence"
	"github.com/picklock-dev/picklock/checker/explain/ledger"
	"github.com/picklock-dev/picklock/checker/facts/impact"
	"github.com/picklock-dev/picklock/checker/history"
)

// notRenewed explains a renewed hold that ended before its release.
func (a *analysis) notRenewed() []Clause {
	holder := a.grantOf(a.v.Processes[0])
	if holder != nil && a.OnZooKeeper() {
		return a.endedInSession(holder)
	} else if holder == nil || len(holder.Writes) == 0 {
		return nil
	}
	a.at = min(a.at, max(holder.End, holder.Start))
	own := a.leaseOf(holder, holder.Writes[0])
	latest := own
	for latest.Next.Exists() && latest.Next.By.Time <= a.at {
		latest = latest.Next
	}
	if end := latest.Next; end != nil && !end.Exists() && end.By.IsRequest() && end.By.Time < a.at {
		return a.removed(ledger.Breach{How: ledger.Removed, Holder: holder, Own: own, Change: end})
	}
	set, clauses := latest.TTLSet, []Clause{a.on(TTLSet, latest.TTLSet)}
	if latest.Value.Deadline == 0 {
		for set = latest; set != own && !a.From(set.By, holder.Process); {
			set = set.Previous
		}
		clauses = []Clause{a.lastWrote(set)}
	}
	if missed := a.missedRenewal(holder, set); missed != nil {
		return append(clauses, missed...)
	}
	if early := a.endedEarly(holder, set); early != nil {
		return append(clauses, early...)
	}
	return append(clauses, a.unrenewed(holder, set)...)
}

// endedEarly finds a hold that ended although its last renewal had worked, and before the next one was due.
func (a *analysis) endedEarly(holder *ledger.Grant, set *ledger.Version) []Clause {
	e := set.By
	if !e.Answered(holder.End) || !a.InBackground(e) || !set.Previous.Exists() || len(a.renewals(holder, set)) > 0 {
		return nil
	}
	before := set.Previous
	if before.Value.Deadline != 0 {
		before = before.TTLSet
	}
	if holder.End-e.Sent > e.Sent-before.By.Sent+roundTrip {
		return nil
	}
	return a.endedAfter(holder, e)
}

// endedInSession finds a hold on ZooKeeper that ended although its last heartbeat had succeeded.
func (a *analysis) endedInSession(holder *ledger.Grant) []Clause {
	last := ledger.Last(ledger.Filter(a.Entries, func(e *ledger.Entry) bool {
		return e.IsRequest() && a.From(e, holder.Process) && a.InBackground(e) && holder.Start < e.Sent &&
			e.Sent < holder.End
	}))
	if last == nil || last.Error != "" || !last.Answered(holder.End) {
		return nil
	}
	return a.endedAfter(holder, last)
}

// endedAfter cites a successful renewal, and the loss signal or the deadline that ended the hold all the same.
func (a *analysis) endedAfter(holder *ledger.Grant, e *ledger.Entry) []Clause {
	clauses := []Clause{a.replied(e, holder.End)}
	switch end := a.LastEvent(holder.End, func(x *history.Event) bool {
		return x.Process == holder.Process && (x.F == history.Lost || x.Deadline != 0)
	}); {
	case end != nil && end.F == history.Lost:
		return append(clauses, Clause{Fact: LossSignal, Event: end, Source: a.Source(e)})
	case end != nil:
		return append(clauses, Clause{Fact: Deadline, Event: end})
	}
	return clauses
}

// renewals lists what a holder's lock sent in the background to its key after a write, until the hold ended.
func (a *analysis) renewals(holder *ledger.Grant, set *ledger.Version) []*ledger.Entry {
	first := firstRenewer(holder, set)
	return ledger.Filter(a.Entries, func(e *ledger.Entry) bool {
		return a.From(e, holder.Process) && a.InBackground(e) && (e.Op == none || e.Op >= first) &&
			set.By.Sent < e.Sent && e.Sent < holder.End && e.Addresses(set.Key) &&
			(a.Log.Servers <= 1 || e.Server == set.Store)
	})
}

// missedRenewal finds a renewal that was sent in time and answered after the key had gone, while the holder went on.
func (a *analysis) missedRenewal(holder *ledger.Grant, set *ledger.Version) []Clause {
	end := set.End()
	if end == nil || a.Log.Servers > 1 {
		return nil
	}
	for _, e := range a.renewals(holder, set) {
		overdue := e.Sent >= a.leaseEnd(set) && a.hindered(holder, set)
		if e.Kind == evidence.Executed && e.Number > end.By.Number && e.Server == set.Store && len(e.Versions) == 0 &&
			e.Error == "" && e.Answered(a.at) && e.Arrived+roundTrip < min(a.v.To, holder.End) &&
			e.Time-e.Sent <= roundTrip && !overdue {
			c := a.of(Missed, e)
			c.Value, c.Event, c.To = end, a.Result(holder.Op), holder.End
			return []Clause{c}
		}
	}
	return nil
}

// hindered reports whether a fault hit a holder's machine or its renewals while a TTL ran.
func (a *analysis) hindered(holder *ledger.Grant, set *ledger.Version) bool {
	until := a.leaseEnd(set)
	return a.pause(holder, set) != nil || a.FailedConnections(a.Machine(holder.Process), set.By.Sent, until) != nil ||
		slices.ContainsFunc(append(a.renewals(holder, set), set.By), func(e *ledger.Entry) bool {
			return e.Sent < until && len(e.Faults) > 0
		})
}

// pause is the latest fault that held up the threads or timers of a holder's machine while a TTL ran; nil if none did.
func (a *analysis) pause(holder *ledger.Grant, set *ledger.Version) *history.Event {
	return a.LastFault(min(a.at, a.leaseEnd(set)), func(i impact.Impact) bool {
		return i.Effect == impact.Freezes && i.Machine == a.Machine(holder.Process) && i.To >= set.By.Sent
	})
}

// unrenewed lists what a renewing lock did, and did not do, while the TTL of its key ran out.
func (a *analysis) unrenewed(holder *ledger.Grant, set *ledger.Version) (clauses []Clause) {
	due := min(a.at, a.leaseEnd(set))
	if end := set.End(); end != nil {
		due = min(due, end.By.Time)
	}
	tried, next := a.attempts(holder, set, due)
	waits, paused := a.renewer(holder, set), a.pause(holder, set)
	example := a.firstRenewal(set.Key)
	source := a.Source(tried)
	if tried != nil && tried.IsHandshake() {
		source = a.Source(example)
	}
	if len(waits) > 0 {
		source = cmp.Or(source, waits[0].Source)
	}
	source = cmp.Or(source, a.Source(next), a.Source(example), a.Source(set.By))
	since, activity := set.By, a.activity(a.Machine(holder.Process), tried, set.By.Sent, due)
	switch {
	case tried != nil && tried.Answered(due) && tried.Error == "":
		c := a.of(Ineffective, tried)
		c.Value = set
		return []Clause{c}
	case tried != nil:
		c := a.replied(tried, a.at)
		c.Role, c.Source, since = ledger.Renewal, source, tried
		clauses = append([]Clause{c}, a.faultsOf(tried, a.at)...)
	case example == nil && next == nil && !a.has(waits, WaitsAt) && !a.has(activity, Starved) &&
		(paused == nil || !a.Log.Spawned):
		c := a.about(NeverRenewed, holder.Op)
		c.Value = set
		return []Clause{c}
	case paused != nil:
		clauses = []Clause{{Fact: Fault, Event: paused}}
	}
	clauses = append(clauses, activity...)
	c := Clause{Fact: NoRenewal, Event: a.Result(holder.Op), Value: set, From: since.Sent, To: holder.End, Source: source}
	if next != nil {
		c.Fact, c.Request, c.To = NextRenewal, next, 0
		return slices.Concat(clauses, []Clause{c}, ledger.Filter(waits, func(c Clause) bool { return c.Fact == WaitsAt }))
	}
	clauses = append(append(clauses, c), waits...)
	if waits == nil && !a.has(activity, Starved) && (tried == nil || tried.Failed(a.at)) {
		clauses = append(clauses, a.period(holder, set, tried)...)
	}
	return clauses
}

func (a *analysis) has(clauses []Clause, fact Fact) bool {
	return has(fact).find(a.header, clauses) != nil
}

// attempts finds the last renewal before an instant, and the first one from then on. A connection that could not be
// made counts as one.
func (a *analysis) attempts(holder *ledger.Grant, set *ledger.Version, due time.Duration) (tried, next *ledger.Entry) {
	var all []*ledger.Entry
	sent := a.renewals(holder, set)
	for i, e := range sent {
		// NOSCRIPT is routine only if the client then sends the script.
		if !e.Uncached() || !e.Answered(due) || i+1 == len(sent) || sent[i+1].Uncached() {
			all = append(all, e)
		}
	}
	machine := a.Machine(holder.Process)
	failed := a.FailedConnections(machine, set.By.Sent, holder.End-1)
	if writes := a.FailedWrites(machine, set.By.Sent, due); len(all)+len(failed) == 0 && len(writes) > 0 {
		failed = writes
	}
	for _, dial := range failed {
		if a.Log.Servers <= 1 || dial.Server == set.Store {
			all = append(all, dial)
		}
	}
	if e := set.By; e.IsRequest() && a.RoleOf(e) == ledger.Renewal && a.InBackground(e) && !e.Answered(due) {
		tried = e // it took effect, and the lock cannot know that
	}
	for _, e := range all {
		if e.Sent < due && (tried == nil || e.Sent >= tried.Sent) {
			tried = e
		} else if e.Sent >= due && (next == nil || e.Sent < next.Sent) {
			next = e
		}
	}
	// If the same request had been answered in time and had no effect, it does not matter what became of later ones.
	for _, e := range all {
		if tried != nil && !tried.IsHandshake() && !tried.Answered(due) && e.Answered(due) && e.Error == "" &&
			len(e.Versions) == 0 && ledger.Verb(e.Args) == ledger.Verb(tried.Args) && slices.Equal(e.Stack, tried.Stack) {
			return e, next
		}
	}
	return tried, next
}

// period cites a renewal that had come sooner than the holder then stayed without one. Timers leave no other trace of
// having stopped.
func (a *analysis) period(holder *ledger.Grant, set *ledger.Version, tried *ledger.Entry) []Clause {
	if set.Value.Deadline == 0 {
		return nil // no TTL dates the renewals
	}
	c, silent := Clause{Fact: RenewalPeriod}, set.By.Sent
	if tried != nil {
		c.Request, c.From, silent = tried, set.By.Sent, max(tried.Sent, tried.Arrived, tried.Reset)
		if tried == set.By && set.Previous.Exists() {
			c.From = set.Previous.TTLSet.By.Sent
		}
	}
	for _, e := range a.Entries {
		for _, v := range e.Versions {
			if tried == nil && c.Request == nil && e.IsRequest() && a.RoleOf(e) == ledger.Renewal && a.InBackground(e) &&
				v.Key == set.Key && v.Exists() && v.Previous.Exists() {
				c.Request, c.From = e, v.Previous.TTLSet.By.Sent
			}
		}
	}
	if c.Request == nil || c.Request.Sent <= c.From || holder.End-silent <= c.Request.Sent-c.From+roundTrip {
		return nil
	}
	c.To = c.Request.Sent
	return []Clause{c}
}

// renewer says where a goroutine that may renew the holder's key was waiting at the violation, or that none was
// left. It is nil if the run has not recorded the goroutines at that instant.
func (a *analysis) renewer(holder *ledger.Grant, set *ledger.Version) (clauses []Clause) {
	for _, g := range a.Log.Background {
		switch {
		case g.Time != a.at || g.Machine != a.Machine(holder.Process):
		case len(g.Stack) > 0 && (g.Call == 0 || g.Call >= a.Invocation(firstRenewer(holder, set)).Index) &&
			!a.hasOtherTask(g, set.Key):
			return []Clause{{Fact: WaitsAt, To: a.at, Source: g.Stack[len(g.Stack)-1]}} // inner frames only sleep
		case a.Log.Spawned:
			clauses = []Clause{{Fact: RenewerEnded, Event: a.Result(holder.Op), To: a.at}}
		}
	}
	return clauses
}

// hasOtherTask reports whether a goroutine of no call sends only requests that the lock does not depend on, as a
// heartbeat does.
func (a *analysis) hasOtherTask(g evidence.Goroutine, key string) bool {
	sent := ledger.Filter(a.Entries, func(e *ledger.Entry) bool {
		return len(e.Stack) > 0 && e.Stack[len(e.Stack)-1].Function == g.Stack[len(g.Stack)-1].Function
	})
	return g.Call == 0 && len(sent) > 0 &&
		!slices.ContainsFunc(sent, func(e *ledger.Entry) bool { return !a.Incidental(e) || e.Addresses(key) })
}

// unearnedDeadline finds a holder whose deadline moved beyond the lease of its last write, after a renewal had failed.
func (a *analysis) unearnedDeadline(holder *ledger.Grant) []Clause {
	stated := a.LastEvent(a.at, func(e *history.Event) bool { return e.Process == holder.Process && e.Deadline != 0 })
	if stated == nil || stated.F != history.Renew || stated.Assumed || len(holder.Writes) != 1 || a.OnZooKeeper() {
		return nil
	}
	set := holder.Writes[0]
	for _, e := range a.Entries {
		if v := e.Written(set.Key); v.Exists() && a.From(e, holder.Process) && e.Time <= stated.Time {
			set = v
		}
	}
	if set.Value.Deadline == 0 || stated.Deadline <= a.leaseEnd(set) {
		return nil
	}
	tried, _ := a.attempts(holder, set, stated.Time)
	if tried == nil || tried.Error == "" && tried.Answered(stated.Time) {
		return nil
	}
	failed := a.replied(tried, stated.Time)
	if failed.Role = ledger.Renewal; tried.IsHandshake() {
		failed.Source = a.Source(a.firstRenewal(set.Key))
	}
	return []Clause{a.on(TTLSet, set.TTLSet), failed, {Fact: Deadline, Event: stated, Source: failed.Source}}
}

// firstRenewal is the first request of the run that the lock of a successful acquire sent to a key in the background;
// nil if there is none.
func (d *Data) firstRenewal(key string) *ledger.Entry {
	for _, e := range d.Entries {
		if e.IsRequest() && d.InBackground(e) && d.RoleOf(e) == ledger.Renewal && e.Addresses(key) {
			return e
		}
	}
	return nil
}
