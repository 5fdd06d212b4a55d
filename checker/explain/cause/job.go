package cause

import (
	"cmp"
	"slices"

	"github.com/picklock-dev/picklock/checker/explain/evidence"
	"github.com/picklock-dev/picklock/checker/explain/ledger"
	"github.com/picklock-dev/picklock/checker/facts/keys"
	"github.com/picklock-dev/picklock/checker/facts/ownership"
	"github.com/picklock-dev/picklock/checker/history"
)

// workOf is the event by which a process had last begun to work at the violation.
func (a *analysis) workOf(process int) *history.Event {
	return a.LastEvent(a.at, func(e *history.Event) bool {
		return e.Process == process && e.F == history.Acquire && e.Type == history.OK
	})
}

// workOverlap explains why two calls worked at once. Each lock that both wanted has failed to keep them apart, and the
// cause is that of the outermost one which has a name.
func (a *analysis) workOverlap() []Clause {
	first, second := a.workOf(a.v.Processes[0]), a.workOf(a.v.Processes[1])
	if first == nil || second == nil {
		return nil
	}
	all := func() []Clause { return a.overlapUnder("", first, second) }
	x, y := a.ownKeys(first), a.ownKeys(second)
	var places []string
	for _, v := range slices.Concat(x, y) {
		if !slices.Contains(places, keys.Place(v.Key)) {
			places = append(places, keys.Place(v.Key))
		}
	}
	if len(places) < 2 || len(x) == 0 || len(y) == 0 || !a.Index.LockKnown() {
		return all()
	}
	var finders []finder
	for _, place := range places {
		if a.wanted(place, first) && a.wanted(place, second) {
			finders = append(finders, func() []Clause { return a.overlapUnder(place, first, second) })
		}
	}
	if finders != nil {
		return a.first(finders...)
	}
	return append(a.otherKey(x[0], y[0]), a.working(first), a.entered(Acquired, second))
}

// wanted reports whether a call had, or had asked for, one of several locks when it began to work.
func (a *analysis) wanted(place string, work *history.Event) bool {
	a.focus, work = place, a.onBehalf(work)
	defer func() { a.focus = "" }()
	return len(a.ownKeys(work)) > 0 ||
		slices.ContainsFunc(a.sentBetween(work.Process, a.callOf(work).Time-1, work.Time), a.namesLock)
}

// overlapUnder is workOverlap for one lock.
func (a *analysis) overlapUnder(place string, works ...*history.Event) []Clause {
	a.focus, a.grants = place, nil
	defer func() { a.focus = "" }()
	for _, work := range works {
		by := a.onBehalf(work)
		g := &ledger.Grant{Process: by.Process, Op: a.Op(work), Start: work.Time, End: a.v.To, Writes: a.ownKeys(work)}
		// What an earlier attempt has given back is no part of the grant.
		if rest := ledger.Filter(g.Writes, func(v *ledger.Version) bool { return !a.gaveBack(v, work) }); len(rest) > 0 {
			g.Writes = rest
		}
		g.Last = ledger.Last(a.forLock(a.sentBetween(by.Process, a.callOf(by).Time-1, work.Time)))
		g.Latest, a.grants = g.Last, append(a.grants, g)
	}
	if clauses := a.sharedLock(works[0], works[1]); clauses != nil {
		return clauses
	}
	for _, work := range slices.Backward(works) {
		if clauses := a.unlocked(work); clauses != nil {
			return clauses
		}
	}
	b := a.Breach(a.grants, a.at)
	if clauses := a.outlivedBesideFailover(b); clauses != nil {
		return clauses
	}
	switch x, y := a.grants[0].Writes, a.grants[1].Writes; {
	case b.How == 0 && len(x) == 1 && len(y) == 1 && x[0].Key != y[0].Key:
		return append(a.otherKey(x[0], y[0]), a.working(works[0]), a.entered(Acquired, works[1]))
	case b.How == 0, b.How == ledger.Unwritten:
		return nil
	case b.How != ledger.Removed:
		return a.breach(b)
	case b.Change.By.IsRequest() && (!a.From(b.Change.By, b.Holder.Process) || a.wasDeleted(b.Own)):
		clauses := a.breach(b)
		if r := a.Result(b.Change.By.Op); r != nil && r.Type == history.Fail {
			clauses = append(clauses, Clause{Fact: Skipped, Event: a.latest(r.Process, r.Index, isReturn)})
		}
		return clauses
	}
	return append(a.outlived(b.Holder, b.Change), a.entered(Acquired, a.Result(b.Rival.Op)))
}

// wasDeleted reports whether a request of another call removed a key.
func (a *analysis) wasDeleted(own *ledger.Version) bool {
	_, how := a.Loss(own)
	return how == ownership.Deleted
}

// gaveBack reports whether a call had released a key before an event.
func (a *analysis) gaveBack(own *ledger.Version, before *history.Event) bool {
	_, how := a.Loss(own)
	return how == ownership.Released && !a.stands(own, before)
}

// withdrew reports whether a call removed what it had written because its attempt had failed: it had no majority, or
// no listing had shown its node in front.
func (a *analysis) withdrew(own []*ledger.Version, end *ledger.Version, sent []*ledger.Entry) bool {
	v := own[len(own)-1]
	if keys.Place(v.Key) != v.Key {
		return !slices.ContainsFunc(sent, func(e *ledger.Entry) bool {
			ahead := func(w *ledger.Version) bool { return e.Shows(w) && w.Created.By.Number < v.Created.By.Number }
			return e.Shows(v) && e.Answered(end.By.Sent) && !slices.ContainsFunc(a.locksAt(e.Time), ahead)
		})
	}
	return 2*len(ledger.Filter(own, func(w *ledger.Version) bool {
		return w.Key == v.Key && w.By.Answered(end.By.Sent)
	})) <= a.Log.Servers
}

// sharedLock finds two calls of one process of which one began to work on the other's key.
func (a *analysis) sharedLock(first, second *history.Event) []Clause {
	if first.Index > second.Index {
		first, second = second, first
	}
	locks := ledger.Filter(a.locksAt(second.Time), func(v *ledger.Version) bool {
		return v.Writer.Client == first.Node && a.inFocus(v.Key)
	})
	if first.Node != second.Node || len(locks) != 1 || locks[0].Writer.After >= first.Index {
		return nil
	}
	if locks[0].Writer.Process == a.onBehalf(second).Process { // the other call has overtaken the holder
		if len(a.ownKeys(first)) > 0 {
			return nil
		}
		first, second = second, first
	}
	if a.wasRefusedBy(locks[0], second) {
		return nil
	}
	c := a.entered(SharedLock, second)
	c.Value, c.Other = locks[0], locks[0].Writer
	return []Clause{c, a.working(first)}
}

// wasRefusedBy reports whether a call had tried to take a key with a token of its own before its work, in vain.
func (a *analysis) wasRefusedBy(key *ledger.Version, work *history.Event) bool {
	call := a.callOf(a.onBehalf(work))
	last := ledger.Last(a.forLock(a.sentBetween(call.Process, call.Time-1, work.Time)))
	return last != nil && last.Process == call.Process && triesToWrite(last, key.Key) && last.Versions == nil &&
		last.Answered(work.Time) && !slices.Contains(last.Args, key.Value.Data)
}

func isReturn(e *history.Event) bool { return e.F == history.Return }

func (a *analysis) working(work *history.Event) Clause {
	c := a.entered(Working, work)
	c.To = a.at
	return c
}

// unlocked explains work that began while its machine had no lock key. It is nil if it had one, and also if the key had
// ended without the job's doing and the job had not asked since: such work has outlived its lease.
func (a *analysis) unlocked(work *history.Event) []Clause {
	if work == nil {
		return nil
	}
	own, began := a.ownKeys(work), a.entered(Unlocked, work)
	if began.Member = a.focus; slices.ContainsFunc(own, func(v *ledger.Version) bool { return a.stands(v, work) }) {
		return nil
	}
	call := a.callOf(a.onBehalf(work))
	sent := a.sentBetween(call.Process, call.Time-1, work.Time+1)
	sent = ledger.Filter(sent, func(e *ledger.Entry) bool { return e.SentAfter < work.Index && !e.Uncached() })
	if len(own) > 0 {
		v := own[len(own)-1]
		end, how := a.Loss(v)
		asked := ledger.Last(ledger.Filter(sent, func(e *ledger.Entry) bool {
			return e.Sent > v.By.Sent && (e.Addresses(v.Key) || e.Lists() && a.namesLock(e) && e.Number > end.By.Number)
		}))
		switch {
		case how == ownership.Released && v.By.Answered(end.By.Sent):
			if !a.withdrew(own, end, sent) {
				return append(a.ending(end), a.working(work))
			}
			sent = ledger.Filter(sent, func(e *ledger.Entry) bool { return e.Sent < end.By.Sent })
		case how == ownership.Released && v.By.SentAfter >= call.Index: // a cleanup is no retry
			sent = ledger.Filter(sent, func(e *ledger.Entry) bool { return e.Sent <= v.By.Sent })
		case !v.By.Answered(work.Time) || v.By.SentAfter < call.Index: // the call was never told that it had the key
		case asked == nil || end.By.IsRequest():
			return nil
		default:
			return slices.Concat(a.ending(end), []Clause{a.replied(asked, work.Time), began})
		}
	}
	for _, e := range sent {
		if e.Answered(work.Time) && a.ExpiresAtOnce(e) {
			a.suspect(a.ClockFault(e.Time, e.Client, e.Server), e)
			return []Clause{a.of(ExpiredAtOnce, e), began}
		}
	}
	heard := cmp.Or(a.decisive(ledger.Filter(sent, a.namesLock), work), a.failureOf(call, work, sent))
	switch {
	case heard == nil && a.askedBefore(work) != nil:
		return nil // the thread has asked, but during another call
	case heard == nil && len(a.sentBetween(call.Process, call.Time-1, work.Time)) == 0:
		return []Clause{{Fact: SentNothing, Event: work, From: call.Time, To: work.Time}, began}
	case heard == nil:
		return []Clause{began}
	}
	met := a.met(heard)
	if shared := a.borrowed(heard, met, work); shared != nil {
		return shared
	}
	return slices.Concat([]Clause{a.replied(heard, work.Time)}, a.faultsOf(heard, work.Time), met, []Clause{began})
}

// borrowed explains work whose call has only looked at a key of its own process, and so was refused nothing.
func (a *analysis) borrowed(heard *ledger.Entry, met []Clause, work *history.Event) []Clause {
	if met == nil || triesToWrite(heard, met[0].Value.Key) || met[0].Value.Writer.Client != work.Node {
		return nil
	}
	key := met[0].Value
	crash := a.Crash(key.Writer.Process, work.Time)
	if crash != nil && crash.Time >= key.Writer.Sent {
		return nil
	}
	c := a.entered(SharedLock, work)
	c.Value, c.Other = key, key.Writer
	if !a.stands(key, work) {
		c.To = heard.Time
	}
	return []Clause{a.replied(heard, work.Time), c}
}

// failureOf is for a call whose requests for a known lock key say nothing. One can have failed before it was sent.
func (a *analysis) failureOf(call, work *history.Event, sent []*ledger.Entry) *ledger.Entry {
	unsent := ledger.Last(a.FailedConnections(work.Node, call.Time, work.Time))
	if !a.Index.LockKnown() {
		return cmp.Or(a.decisive(sent, work), unsent)
	} else if len(sent) > 0 {
		unsent = cmp.Or(unsent, ledger.Last(a.FailedWrites(work.Node, call.Time, work.Time)))
	}
	return cmp.Or(unsent, a.decisive(sent, work))
}

// met finds the key of another machine that a request ran into, if its reply arrived.
func (a *analysis) met(e *ledger.Entry) []Clause {
	if e.Kind != evidence.Executed || e.Arrived == 0 || e.Rejected() {
		return nil
	}
	for _, v := range a.locksAt(e.Time) {
		if v.By.IsRequest() && !ledger.SameClient(v.By, e) && (e.Mentions(v.Key) || e.Shows(v)) {
			return []Clause{{Fact: Present, Value: v, Other: v.By, To: e.Time}}
		}
	}
	return nil
}

// decisive picks the request on which a call went on to work: the last that failed and was not repeated with success,
// or else the last that changed nothing.
func (a *analysis) decisive(sent []*ledger.Entry, work *history.Event) (last *ledger.Entry) {
	answered := map[string]bool{}
	for _, e := range slices.Backward(sent) {
		verb := ledger.Verb(e.Args)
		if a.Log.Servers > 1 { // one server's reply does not make up for another's
			verb += " " + e.Server
		}
		switch {
		case e.Answered(work.Time) && !e.Rejected():
			if answered[verb] = true; last == nil && len(e.Versions) == 0 {
				last = e
			}
		case !answered[verb]:
			return e
		}
	}
	return last
}

// outlived says how a key ended while the work went on, and what its machine had done to keep it.
func (a *analysis) outlived(holder *ledger.Grant, end *ledger.Version) []Clause {
	work, clauses := a.Result(holder.Op), a.ending(end)
	if end.By.Kind != evidence.Expired || end.IsNode() {
		return append(clauses, a.working(work))
	}
	set := end.Previous.TTLSet
	alone := Clause{Fact: LeftAlone, Event: work, Value: set, From: set.By.Sent, To: end.By.Time}
	tried := ledger.Last(ledger.Filter(a.sentBetween(holder.Process, alone.From, alone.To), func(e *ledger.Entry) bool {
		return e.Addresses(set.Key)
	}))
	between := []Clause{alone}
	if tried == nil {
		tried = a.unsentRenewal(work, max(alone.From, work.Time), alone.To)
	}
	if tried != nil {
		alone.From = tried.Sent
		between = slices.Concat([]Clause{a.replied(tried, a.at)}, a.faultsOf(tried, a.at), []Clause{alone})
		between[0].Source = cmp.Or(between[0].Source, a.Source(set.By)) // a request that was not sent has no stack
	}
	if tried != nil && a.Log.Servers > 1 && tried.Server != set.Store && tried.Sent >= work.Time {
		between = nil // the reply of another server says nothing about this key
	} else if tried != nil && tried.Answered(end.By.Time) && tried.Error == "" && tried.Sent >= work.Time {
		between = []Clause{a.of(Ineffective, tried)}
		between[0].Value = set
	} else if tried != nil && tried.Answered(work.Time) && tried.Error == "" { // it was part of the acquire
		between = []Clause{alone}
	}
	if a.has(between, LeftAlone) {
		between = append(between, a.activity(work.Node, tried, alone.From, alone.To)...)
	}
	return slices.Concat(clauses[:1], between, clauses[1:], []Clause{a.working(work)})
}

// releasedEarly finds the request by which a job deleted its key at the violation.
func (a *analysis) releasedEarly() []Clause {
	work := a.workOf(a.v.Processes[0])
	for _, v := range a.ownKeys(work) {
		switch end, how := a.Loss(v); {
		case end == nil || end.By.Time != a.at:
		case how == ownership.Deleted:
			return a.deleted(end)
		case how == ownership.Released:
			working := a.working(work)
			working.To = a.v.To
			return append(a.ending(end), working)
		}
	}
	return nil
}

// foreignWrite finds the request that deleted or changed another machine's key at the violation.
func (a *analysis) foreignWrite() []Clause {
	owner := a.v.Processes[len(a.v.Processes)-1]
	for _, e := range a.Entries {
		for _, v := range e.Versions {
			if e.Time != a.at || !a.From(e, a.v.Processes[0]) || !v.Previous.Exists() ||
				!a.From(v.Previous.Writer, owner) || !a.MayBeLock(v.Previous) {
				continue
			}
			if v.Exists() {
				return a.changed(v)
			}
			return a.deleted(v)
		}
	}
	return nil
}

// deleted says that a request removed what another call had written.
func (a *analysis) deleted(end *ledger.Version) []Clause {
	c := a.on(Deleted, end)
	c.Other = end.Previous.Writer
	return append([]Clause{c}, a.prior(end)...)
}

// otherKey says that two holders have taken different keys.
func (a *analysis) otherKey(first, second *ledger.Version) []Clause {
	c := a.on(OtherKey, second.Created)
	if !c.Request.IsRequest() {
		c = a.on(OtherKey, second)
	}
	c.Other, c.Member = first.Writer, first.Key
	return []Clause{c}
}

// leftBehind says which key a call kept, and how the call had ended.
func (a *analysis) leftBehind() []Clause {
	returned := a.cited(isReturn)
	own := ledger.Filter(a.ownKeys(returned), func(v *ledger.Version) bool {
		return a.At(v.Slot, a.at).Exists() && v.By.After >= a.callOf(returned).Index
	})
	if len(own) == 0 {
		return nil
	}
	if refreshed := a.refreshed(own[0]); refreshed != nil {
		return refreshed
	}
	v := own[0].Writer.Written(own[0].Key)
	return append([]Clause{a.stayed(v, "", v.By)}, a.callEnd(v.By)...)
}
