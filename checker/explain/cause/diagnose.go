package cause

import (
	"time"

	"github.com/picklock-dev/picklock/checker"
	"github.com/picklock-dev/picklock/checker/explain/evidence"
	"github.com/picklock-dev/picklock/checker/explain/ledger"
	"github.com/picklock-dev/picklock/checker/facts/impact"
)

// Facts that tell the flaws of one name apart. Event is the return of a call.
const (
	BesideOwnThread Fact = "beside-own-thread" // another thread of Event's machine had held the lock since From
	Reentered       Fact = "reentered"         // the re-acquire returned success, and had written nothing
	EarlierSession  Fact = "earlier-session"   // the acquire had a new session; Request ended its former one, with Member
	Cancelled       Fact = "cancelled"         // the acquire was cancelled at From, and returned success
	TimeUp          Fact = "time-up"           // the acquire returned success when its timeout had passed
	NoDeadline      Fact = "no-deadline"       // the acquire stated no deadline
	Token           Fact = "token"             // the acquire returned its fencing token, or none
	LeaseRan        Fact = "lease-ran"         // the lease that Request stored had begun at From, and was gone at To
	ClockRanAhead   Fact = "clock-ran-ahead"   // on a server's clock, a lease that began at From had passed by To
	StillListed     Fact = "still-listed"      // the reply to Request showed the node that Value had deleted
	ConnectionEnded Fact = "connection-ended"  // a connection of the machine Member ended at From
	SameConnection  Fact = "same-connection"   // Request used the connection of Other, whose call had failed by then
	DataLost        Fact = "data-lost"         // a server lost data at From
	Unserved        Fact = "unserved"          // no request of the machine Member was executed after From and up to To
)

// run is a violation of a lock, with the facts that give its name.
type run struct {
	Facts

	explained Cause
	at        time.Duration
	faults    impact.List
	earlyEnds []impact.EarlyEnd
}

// diagnosis is a flaw with the facts that show it.
type diagnosis struct {
	*Flaw

	facts []Clause
	// source is the line to look at; nil for the one that the name blames.
	source *evidence.Frame
	// decisive are the only requests that matter, if others are cited too.
	decisive []*ledger.Entry
}

func found(flaw *Flaw, facts ...Clause) *diagnosis { return &diagnosis{Flaw: flaw, facts: facts} }

func (d *diagnosis) blaming(line evidence.Frame) *diagnosis {
	d.source = &line
	return d
}

// rule returns nil if it does not apply.
type rule func() *diagnosis

func firstOf(rules ...rule) *diagnosis {
	for _, apply := range rules {
		if d := apply(); d != nil {
			return d
		}
	}
	return nil
}

// blamesRival has the names which say that an acquire took a holder's key. That can have been its right.
var blamesRival = AnyOf(OverlapOverwrittenAcquire, OverlapOverwrittenGetSet, OverlapDeletedAcquire)

// diagnose gives a named cause its flaw.
func (d *Data) diagnose(v checker.Violation, c *Cause) {
	if c.Kind != nil {
		c.Flaw = &c.Kind.flaw
	}
	r := &run{Facts: d.Facts(Violated{Violation: v}, *c), explained: *c, at: StateTime(v)}
	if r.Has(SentAfterEnd) {
		c.Flaw = RenewerOutlivesHold
		return
	}
	if d.header.Function() != "" || len(v.Processes) == 0 || r.Has(Aborted, Starved, Overdue, ContextEnded) {
		return
	}
	clients := map[string]bool{}
	for op := range r.Calls() {
		clients[r.Invocation(op).Node] = true
	}
	r.faults, r.earlyEnds = impact.Of(r.History, func(machine string) bool { return clients[machine] })
	x := firstOf(r.ofOverlap, r.ofStuck, r.ofTokens)
	if x == nil || x.Flaw == c.Flaw {
		return
	}
	c.Flaw, c.FlawClauses, c.decisive = x.Flaw, x.facts, x.decisive
	if x.Kind != nil && r.isNamed(blamesRival) {
		c.Kind = x.Kind
		c.Source, c.Signature = x.facts[0].Source, d.signature(&x.facts[0])
	}
	if x.source != nil {
		c.Source = *x.source
	}
}

func (r *run) isNamed(names ...Set) bool {
	return r.explained.Kind != nil && AnyOf(names...).Includes(r.explained.Kind.Name)
}
