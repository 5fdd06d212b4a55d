package cause

import (
	"cmp"
	"slices"

	"github.com/picklock-dev/picklock/checker/history"
	"github.com/picklock-dev/picklock/internal/explain/evidence"
	"github.com/picklock-dev/picklock/internal/explain/ledger"
)

// workOf is the event by which a process had last begun to work at the violation.
func (a *analysis) workOf(process int) *history.Event {
	return a.LastEvent(a.at, func(e *history.Event) bool {
		return e.Process == process && e.F == history.Acquire && e.Type == history.OK
	})
}

// workOverlap explains why two calls worked at once.
func (a *analysis) workOverlap() []Clause {
	var works []*history.Event
	for _, process := range a.v.Processes {
		work := a.workOf(process)
		if work == nil {
			return nil
		}
		g := &ledger.Grant{Process: process, Op: a.Op(work), Start: work.Time, End: a.v.To, Writes: a.ownKeys(work)}
		g.Last = ledger.Last(a.sentBetween(process, a.callOf(work).Time-1, work.Time))
		g.Latest = g.Last
		works, a.grants = append(works, work), append(a.grants, g)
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
	switch {
	case b.How == 0:
		return a.otherKeys(a.grants[0], a.grants[1])
	case b.How == ledger.Unwritten:
		return nil
	case b.How != ledger.Removed:
		return a.breach(b)
	case b.Change.By.IsRequest() && !a.From(b.Change.By, b.Holder.Process):
		clauses := a.breach(b)
		if r := a.Result(b.Change.By.Op); r != nil && r.Type == history.Fail {
			clauses = append(clauses, Clause{Fact: Skipped, Event: a.latest(r.Process, r.Index, isReturn)})
		}
		return clauses
	}
	return append(a.outlived(b.Holder, b.Change), a.entered(Acquired, a.Result(b.Rival.Op)))
}

// sharedLock finds two calls of one process of which one began to work on the other's key.
func (a *analysis) sharedLock(first, second *history.Event) []Clause {
	if first.Index > second.Index {
		first, second = second, first
	}
	locks := ledger.Filter(a.locksAt(second.Time), func(v *ledger.Version) bool { return v.Writer.Client == first.Node })
	if first.Node != second.Node || len(locks) != 1 || locks[0].Writer.After >= first.Index {
		return nil
	}
	if locks[0].Writer.Process == second.Process { // the other call has overtaken the holder
		if len(a.ownKeys(first)) > 0 {
			return nil
		}
		first, second = second, first
	}
	c := a.entered(SharedLock, second)
	c.Value, c.Other = locks[0], locks[0].Writer
	return []Clause{c, a.working(first)}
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
	if slices.ContainsFunc(own, func(v *ledger.Version) bool { return a.stands(v, work) }) {
		return nil
	}
	call := a.callOf(work)
	sent := a.sentBetween(work.Process, call.Time-1, work.Time+1)
	sent = ledger.Filter(sent, func(e *ledger.Entry) bool { return e.SentAfter < work.Index && !e.Uncached() })
	if len(own) > 0 {
		v := own[len(own)-1]
		end := a.loss(v, work.Process)
		asked := ledger.Last(ledger.Filter(sent, func(e *ledger.Entry) bool {
			return e.Sent > v.By.Sent && e.Addresses(v.Key)
		}))
		switch {
		case end.By.IsRequest() && a.From(end.By, work.Process) && v.By.Answered(end.By.Sent):
			return []Clause{a.on(LetGo, end), a.working(work)}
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
	heard := cmp.Or(decisive(a.forLock(sent), work), ledger.Last(a.FailedConnections(work.Node, call.Time, work.Time)))
	switch {
	case heard == nil && len(a.sentBetween(work.Process, call.Time-1, work.Time)) == 0:
		return []Clause{{Fact: SentNothing, Event: work, From: call.Time, To: work.Time}, began}
	case heard == nil:
		return []Clause{began}
	}
	return slices.Concat([]Clause{a.replied(heard, work.Time)}, a.faultsOf(heard, work.Time),
		a.met(heard), []Clause{began})
}

// met finds the key of another machine that a request ran into, if its reply arrived.
func (a *analysis) met(e *ledger.Entry) []Clause {
	if e.Kind != evidence.Executed || e.Arrived == 0 || e.Error != "" && e.Error != nodeExists {
		return nil
	}
	for _, v := range a.locksAt(e.Time) {
		if v.By.IsRequest() && v.By.Client != e.Client && (e.Mentions(v.Key) || e.Shows(v)) {
			return []Clause{{Fact: Present, Value: v, Other: v.By, To: e.Time}}
		}
	}
	return nil
}

// nodeExists is the one error that is a refusal.
const nodeExists = "NodeExists"

// decisive picks the request on which a call went on to work: the last that failed and was not repeated with success,
// or else the last that changed nothing.
func decisive(sent []*ledger.Entry, work *history.Event) (last *ledger.Entry) {
	answered := map[string]bool{}
	for _, e := range slices.Backward(sent) {
		switch verb := ledger.Verb(e.Args); {
		case e.Answered(work.Time) && (e.Error == "" || e.Error == nodeExists):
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
	if tried != nil {
		alone.From = tried.Sent
		between = slices.Concat([]Clause{a.replied(tried, a.at)}, a.faultsOf(tried, a.at), []Clause{alone})
	}
	if tried != nil && tried.Answered(end.By.Time) && tried.Error == "" && tried.Sent >= work.Time {
		between = []Clause{a.of(Ineffective, tried)}
		between[0].Value = set
	} else if tried != nil && tried.Answered(work.Time) && tried.Error == "" { // it was part of the acquire
		between = []Clause{alone}
	}
	return slices.Concat(clauses[:1], between, clauses[1:], []Clause{a.working(work)})
}

// releasedEarly finds the request by which a job deleted its key at the violation.
func (a *analysis) releasedEarly() []Clause {
	work := a.workOf(a.v.Processes[0])
	for _, v := range a.ownKeys(work) {
		if end := v.End(); end != nil && end.By.Time == a.at && a.From(end.By, work.Process) {
			working := a.working(work)
			working.To = a.v.To
			return []Clause{a.on(LetGo, end), working}
		}
	}
	return nil
}

// foreignWrite finds the request that deleted or changed another machine's key at the violation.
func (a *analysis) foreignWrite() []Clause {
	for _, e := range a.Entries {
		for _, v := range e.Versions {
			if e.Time != a.at || !a.From(e, a.v.Processes[0]) || !v.Previous.Exists() ||
				!a.From(v.Previous.Writer, a.v.Processes[1]) {
				continue
			}
			if v.Exists() {
				return a.changed(v)
			}
			c := a.on(Deleted, v)
			c.Other = v.Previous.Writer
			return append([]Clause{c}, a.prior(v)...)
		}
	}
	return nil
}

// otherKeys finds that two calls each have one key, and not the same.
func (a *analysis) otherKeys(x, y *ledger.Grant) []Clause {
	if len(x.Writes) != 1 || len(y.Writes) != 1 || x.Writes[0].Key == y.Writes[0].Key {
		return nil
	}
	c := a.on(OtherKey, y.Writes[0])
	c.Other, c.Member = x.Writes[0].By, x.Writes[0].Key
	return []Clause{c, a.working(a.Result(x.Op)), a.entered(Acquired, a.Result(y.Op))}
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
