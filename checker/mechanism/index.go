package mechanism

import (
	"slices"
	"sort"
	"time"

	"github.com/picklock-dev/picklock/checker"
	"github.com/picklock-dev/picklock/checker/explain/ledger"
	"github.com/picklock-dev/picklock/checker/history"
	"github.com/picklock-dev/picklock/checker/timeline"
)

// lock is what a history tells of one lock, in order.
type lock struct {
	lease     time.Duration // as the header says; 0 = it does not
	claims    []checker.Claim
	facts     []*history.Event // RecordSet and RecordGone
	requests  []*history.Event // Request
	byProcess map[int][]*call
	byNode    map[string][]*call
	byEvent   func(e *history.Event) *call // that an event belongs to
	spread    bool                         // several servers keep it
	copies    map[int64]*history.Event     // facts about one server's record, by index
	failovers []*history.Event             // faults by which a replica took the place of a server
	ledger    *ledger.Ledger               // of an opaque lock, once it is needed
}

// failover is the first one after a fact and not after another; nil when there is none.
func (l *lock) failover(after, until *history.Event) *history.Event {
	for _, f := range l.failovers {
		if after.Index < f.Index && f.Time <= until.Time {
			return f
		}
	}
	return nil
}

// call is one acquire or release of a process; end is nil while it is open.
type call struct {
	begin, end *history.Event
	name       string // of the thread
}

func (c *call) node() string { return c.begin.Node }

// outcome is Info for a call that is still open: nobody knows.
func (c *call) outcome() history.Type {
	if c.end == nil {
		return history.Info
	}
	return c.end.Type
}

func (c *call) acquires() bool {
	return c.begin.F == history.Acquire || c.begin.F == history.TryAcquire
}

func (c *call) releases() bool { return c.begin.F == history.Release }

// index gathers what is on record of each lock.
func index(tl *timeline.Timeline) map[string]*lock {
	locks := map[string]*lock{}
	all := tl.Calls()
	calls := make([]call, len(all))
	var failovers []*history.Event
	at := func(e *history.Event) *call {
		if position, known := tl.Position(e.Index); known && tl.CallOf(position) != timeline.None {
			return &calls[tl.CallOf(position)]
		}
		return nil
	}
	of := func(key string) *lock {
		l := locks[key]
		if l == nil {
			l = &lock{
				lease: tl.Header.Lease, byProcess: map[int][]*call{}, byNode: map[string][]*call{}, byEvent: at,
				copies: map[int64]*history.Event{},
			}
			locks[key] = l
		}
		return l
	}
	for i, x := range all {
		c := &calls[i]
		c.begin = &tl.Events[x.Begin]
		c.name = tl.Name(c.begin.Process)
		if x.End != timeline.None {
			c.end = &tl.Events[x.End]
		}
		if c.acquires() || c.releases() {
			l := of(c.begin.Key)
			l.byProcess[c.begin.Process] = append(l.byProcess[c.begin.Process], c)
			l.byNode[c.node()] = append(l.byNode[c.node()], c)
		}
	}
	for i := range tl.Events {
		switch e := &tl.Events[i]; e.F {
		case history.RecordSet, history.RecordGone:
			l := of(e.Key)
			l.facts = append(l.facts, e)
		case history.Request:
			l := of(e.Key)
			l.requests = append(l.requests, e)
		case history.FaultApplied:
			if is, _, _ := readFailover(e); is {
				failovers = append(failovers, e)
			}
		}
	}
	for _, claim := range checker.Claims(tl) {
		of(claim.Lock).claims = append(of(claim.Lock).claims, claim)
	}
	for _, l := range locks { // order-free: all get the same
		l.failovers = failovers
	}
	spread(locks)
	return locks
}

// acquired is the call whose success began the hold of a process that stands at time t, nil when none does.
func (l *lock) acquired(process int, t time.Duration) *call {
	for i := range l.claims {
		if c := &l.claims[i]; c.Process == process && c.Start <= t && t <= c.End {
			return l.byEvent(&history.Event{Index: c.Acquire})
		}
	}
	return nil
}

// between are the facts whose indices lie strictly between two others.
func (l *lock) between(after, before int64) []*history.Event {
	from := sort.Search(len(l.facts), func(i int) bool { return l.facts[i].Index > after })
	to := sort.Search(len(l.facts), func(i int) bool { return l.facts[i].Index >= before })
	return l.facts[min(from, to):to]
}

// named are the facts that a violation names.
func (l *lock) named(v checker.Violation) []*history.Event {
	var facts []*history.Event
	for _, n := range v.Events {
		facts = append(facts, l.between(n-1, n+1)...)
	}
	return facts
}

// ownRecord is the last fact of a call by which the record came to name its caller, nil when none did.
func (l *lock) ownRecord(c *call) *history.Event {
	if c.end == nil {
		return nil
	}
	for _, f := range slices.Backward(l.between(c.begin.Index, c.end.Index)) {
		if f.Node == c.node() && names(f, c.begin.Owner) {
			return f
		}
	}
	return nil
}

// names reports whether the record names an owner after a fact.
func names(f *history.Event, owner string) bool { return f.Record != nil && f.Record.Owner == owner }

// beginning is the fact with which the hold began that a record tells of: the last SETNX or GETSET of its owner, or
// else the first of the unbroken row of facts that name it.
func (l *lock) beginning(record *history.Event) *history.Event {
	first := record
	k := sort.Search(len(l.facts), func(i int) bool { return l.facts[i].Index > record.Index })
	for _, f := range slices.Backward(l.facts[:k]) {
		if !names(f, record.Record.Owner) {
			break
		}
		first = f
		if f.Command == "GETSET" || f.Command == "SETNX" {
			break
		}
	}
	return first
}

// due is the simulated time at which the record that a fact set lapses if the clock that judges it goes right. It is
// false for a record that never does.
func due(f *history.Event) (time.Duration, bool) {
	return f.Time + f.Record.Left(), f.Record.Expires != 0
}

// over reports whether the time of a record was over at simulated time t, if the clock that judges it goes right.
func over(record *history.Event, t time.Duration) bool {
	end, ends := due(record)
	return ends && t > end
}

// slack is by how much of its time to live a record may lapse early without anybody's clock having jumped: clocks
// drift.
const slack = 20

// early reports whether a record was over at simulated time t well before it was due.
func early(record *history.Event, t time.Duration) bool {
	end, ends := due(record)
	return ends && t < end-(end-record.Time)/slack
}
