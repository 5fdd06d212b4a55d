package cause

import (
	"cmp"
	"slices"
	"strconv"
	"strings"

	"github.com/picklock-dev/picklock/checker"
	"github.com/picklock-dev/picklock/checker/explain/evidence"
	"github.com/picklock-dev/picklock/checker/explain/ledger"
	"github.com/picklock-dev/picklock/checker/facts/ownership"
	"github.com/picklock-dev/picklock/checker/facts/tolerance"
	"github.com/picklock-dev/picklock/checker/history"
)

// grantOf finds the acquire by which a process held at the violation; nil if there is none.
func (a *analysis) grantOf(process int) *ledger.Grant {
	var found *checker.Claim
	for i, hold := range a.holds {
		// Of several holds at once it is the one that the violation names.
		if hold.Process == process && hold.Start <= a.at && a.Event(hold.Acquire) != nil &&
			(found == nil || found.End <= a.at || !slices.Contains(a.v.Events, found.Acquire)) {
			found = &a.holds[i]
		}
	}
	if found == nil {
		return nil
	}
	return a.Grant(a.Op(a.Event(found.Acquire)), found.Start, found.End, a.at)
}

// overlap explains why the data of one holder did not keep another out.
func (a *analysis) overlap() []Clause {
	var grants []*ledger.Grant
	for _, process := range a.v.Processes {
		g := a.grantOf(process)
		if g == nil {
			return nil
		}
		grants = append(grants, g)
	}
	if a.grants = grants; slices.ContainsFunc(grants, a.uncertain) {
		return nil
	}
	return a.first(a.falselyExtended, a.cutShort, a.separateKeys, func() []Clause {
		b := a.Breach(grants, a.at)
		return a.first(func() []Clause { return a.overstayed(b) }, func() []Clause { return a.breach(b) })
	}, a.tookOverOnReplica)
}

// overstayed explains a breach that a correct lock has too: a failover, or the removal of an old member. The defect is
// then a deadline that no renewal has earned.
func (a *analysis) overstayed(b ledger.Breach) []Clause {
	regular := b.How == ledger.Unreplicated || b.How == ledger.Admitted && a.Failover(a.at) != nil ||
		b.How == ledger.Removed && (b.Change.By.Kind == evidence.Restored ||
			b.Member != "" && a.RoleOf(b.Change.By) == ledger.Acquire)
	if !regular || a.Log.Servers > 1 {
		return nil
	}
	for _, g := range append([]*ledger.Grant{b.Holder}, b.Others...) {
		if clauses := a.unearnedDeadline(g); clauses != nil {
			return clauses
		}
	}
	return a.outlivedPrimary(b)
}

// separateKeys finds two holders of a mutex whose acquires each created a key that the other's machine never asks for,
// and that compete for no key which a request releases.
func (a *analysis) separateKeys() []Clause {
	if !a.Mutex || len(a.grants) != 2 || a.Index.LockKnown() {
		return nil
	}
	var own []*ledger.Version
	for i, g := range a.grants {
		shared := func(v *ledger.Version) bool {
			return slices.ContainsFunc(a.Entries, func(e *ledger.Entry) bool {
				return e.Client == a.Machine(a.grants[1-i].Process) && (e.Addresses(v.Key) || inQueueOf(e, v.Key) || e.Shows(v) ||
					slices.Contains(e.Items, v.Key))
			})
		}
		released := ledger.Filter(g.Writes, func(v *ledger.Version) bool {
			_, how := a.Loss(v)
			return how == ownership.Released || how == ownership.Deleted || !shared(v)
		})
		if len(released) == 0 || slices.ContainsFunc(released, shared) || a.searches(g) {
			return nil
		}
		// A heartbeat also writes a key for each machine.
		inCall := slices.IndexFunc(released, func(v *ledger.Version) bool { return !a.InBackground(v.By) })
		own = append(own, released[max(inCall, 0)])
	}
	return append(a.otherKey(own[0], own[1]), a.about(Acquired, a.grants[1].Op))
}

// searches reports whether an acquire looked for keys whose names it did not know.
func (a *analysis) searches(g *ledger.Grant) bool {
	return slices.ContainsFunc(a.Requests(g.Op), func(e *ledger.Entry) bool {
		return slices.ContainsFunc(e.Commands(), func(c evidence.Command) bool {
			return ledger.Verb(c.Args) == "KEYS" || ledger.Verb(c.Args) == "SCAN"
		})
	})
}

// uncertain reports whether a write that counts as a grant's may be that of another thread's acquire.
func (a *analysis) uncertain(g *ledger.Grant) bool {
	for _, w := range g.Writes {
		for op := 0; op < a.Calls() && w.By.IsRequest() && w.By.Op == none; op++ {
			if call, r := a.Invocation(op), a.Result(op); call.Node == w.By.Client && call.Process != g.Process &&
				ledger.Acquires(call) && call.Time <= w.By.Sent && (r == nil || r.Time >= w.By.Sent) &&
				a.Crash(call.Process, w.By.Sent) == nil {
				return true
			}
		}
	}
	return false
}

// overlapInRecovery is overlap for the recovery check, whose violation names only the first holder's acquire.
func (a *analysis) overlapInRecovery() []Clause {
	won := func(e *history.Event) bool { return ledger.Acquires(e) && e.Type == history.OK }
	held := a.cited(won)
	if held == nil || a.cited(func(e *history.Event) bool { return e.Command == history.ProbeExclusion }) == nil {
		return nil
	}
	var holders []*history.Event
	for e := held; e != nil && e.F != history.Release; e = a.Event(e.Index + 1) {
		if won(e) {
			holders = append(holders, e)
		}
	}
	if len(holders) < 2 {
		return nil
	}
	inner := &analysis{Data: a.Data, v: a.v, at: holders[len(holders)-1].Time}
	for _, r := range holders {
		a.grants = append(a.grants, a.Grant(a.Op(r), r.Time, inner.at, inner.at))
	}
	inner.grants = a.grants
	clauses := inner.first(inner.separateKeys, func() []Clause { return inner.breach(a.Breach(a.grants, inner.at)) })
	a.clock = inner.clock
	return clauses
}

// falselyExtended finds an Extend that succeeded at the violation, after another thread had acquired the lock.
func (a *analysis) falselyExtended() []Clause {
	r := a.LastEvent(a.at, func(e *history.Event) bool {
		return e.Time < a.at || e.F == history.Extend && e.Type == history.OK && slices.Contains(a.v.Processes, e.Process)
	})
	if r == nil || r.Time < a.at {
		return nil
	}
	clauses := a.outcome(Returned, a.Op(r))
	latest := a.LastEvent(r.Time, func(e *history.Event) bool {
		return e.Index < r.Index && ledger.Acquires(e) && e.Type == history.OK
	})
	if latest != nil && latest.Process != r.Process {
		shared := a.passedAsOwner(ledger.Last(a.deciding(a.Op(r))), latest.Process)
		return slices.Concat([]Clause{a.about(Interrupted, a.Op(latest))}, clauses, shared)
	}
	return clauses
}

// passedAsOwner finds that a script read the key of another thread, and then wrote to it with that thread's token. The
// request may be nil.
func (a *analysis) passedAsOwner(e *ledger.Entry, owner int) []Clause {
	if e == nil || a.From(e, owner) {
		return nil
	}
	for _, v := range e.Versions {
		if v.Previous.Exists() && a.MayBeLock(v.Previous) && !triesToWrite(e, v.Key) {
			if same := a.token(e, v.Previous, &ledger.Grant{Process: owner}); same != nil {
				return same
			}
		}
	}
	return nil
}

// cutShort finds a re-entry with a lease of its own that moved the end of its hold earlier.
func (a *analysis) cutShort() []Clause {
	for _, g := range a.grants {
		for _, w := range g.Writes {
			for v, member := w.Next, w.NewMember(); v.Exists() && v.By.Time <= a.at; v = v.Next {
				if e := v.By; e.Process == g.Process && a.RoleOf(e) == ledger.Reentry && a.Invocation(e.Op).Lease > 0 &&
					(v.Shortens() || scoreFell(v, member)) {
					c := a.on(ExpiryAdvanced, v)
					if !v.Shortens() {
						c.Member = member
					}
					return []Clause{c, a.held(g)}
				}
			}
		}
	}
	return nil
}

// scoreFell reports whether a version lowered the number that belongs to a member.
func scoreFell(v *ledger.Version, member string) bool {
	now, _ := v.Member(member)
	before, _ := v.Previous.Member(member)
	x, errNow := strconv.ParseFloat(now.Value, 64)
	y, errBefore := strconv.ParseFloat(before.Value, 64)
	return errNow == nil && errBefore == nil && x < y
}

// interference explains a holder's trouble by a request that had deleted or changed its data.
func (a *analysis) interference() []Clause {
	holder := a.grantOf(a.v.Processes[0])
	if holder == nil {
		return nil
	}
	return a.breach(a.Interference(holder, a.at))
}

// lostDuringHold is interference, or else the expiry of the holder's only key while it relied on that.
func (a *analysis) lostDuringHold() []Clause {
	holder := a.grantOf(a.v.Processes[0])
	if clauses := a.interference(); clauses != nil || holder == nil || len(holder.Writes) != 1 {
		return clauses
	}
	own, during := holder.Writes[0].Leased(), &analysis{Data: a.Data, v: a.v, at: min(a.at, holder.End)}
	end := own.End()
	if end == nil || end.IsNode() || end.By.Kind != evidence.Expired || end.By.Time >= during.at {
		return nil
	}
	clauses := during.expired(holder, own, end)
	a.clock = during.clock
	return clauses
}

// breach lists the facts of a breach.
func (a *analysis) breach(b ledger.Breach) []Clause {
	switch b.How {
	case ledger.Unwritten:
		return a.unwritten(b)
	case ledger.Minority:
		c := a.about(WroteToFew, b.Rival.Op)
		c.Count = len(b.Rival.Servers())
		return []Clause{c}
	case ledger.Removed:
		return a.removed(b)
	case ledger.Replaced:
		return a.first(func() []Clause { return a.takenOver(b) }, func() []Clause { return a.replaced(b) })
	case ledger.Revived:
		return a.changed(b.Change)
	case ledger.Bypassed:
		return a.bypassed(b)
	case ledger.Unreplicated:
		missing := Clause{Fact: NotReplicated, Value: b.Own, Other: b.Change.By}
		return []Clause{a.wrote(b.Holder, b.Own), {Fact: Fault, Event: a.Failover(b.Change.By.Time)}, missing}
	case ledger.SameMember:
		c := a.of(SameToken, b.Rival.Last)
		c.Other, c.Member = b.Own.By, b.Member
		return []Clause{c, a.about(Acquired, b.Rival.Op)}
	case ledger.Admitted:
		return a.admitted(b)
	}
	return nil
}

// admitted explains an acquire beside too many holders. It points at the last request about their key or queue.
func (a *analysis) admitted(b ledger.Breach) []Clause {
	clauses, own := []Clause{a.about(Acquired, b.Rival.Op)}, b.Rival.Writes[0]
	for _, e := range a.deciding(b.Rival.Op) {
		if e.Addresses(own.Key) || e.Addresses(b.Holder.Writes[0].Key) || inQueueOf(e, own.Key) {
			clauses[0].Source = cmp.Or(a.Source(e), clauses[0].Source)
		}
	}
	for _, g := range b.Others {
		c := a.present(g.Writes[0], b.Rival)
		c.Member, c.Count = g.Writes[0].NewMember(), len(b.Others)
		clauses = append(clauses, c)
	}
	if last := a.lastLook(b.Rival.Op); own.IsNode() && a.has(last, Watched) {
		return append(clauses, last...)
	}
	if a.EndedInFailure(b.Rival) {
		return append(clauses, a.lastHeard(b.Rival.Op)...)
	}
	return clauses
}

// replaced blames the write to a holder's data, unless the holder's session had ended before it.
func (a *analysis) replaced(b ledger.Breach) []Clause {
	for _, e := range a.Requests(b.Holder.Op) {
		for _, own := range e.Versions {
			if !own.Exists() || !own.Value.Ephemeral {
				continue
			}
			end := own.End()
			if end != nil && !end.By.IsRequest() && b.Own.By.Number < end.By.Number && end.By.Number < b.Change.By.Number {
				return a.removed(ledger.Breach{How: ledger.Removed, Holder: b.Holder, Rival: b.Rival, Own: own, Change: end})
			}
		}
	}
	return slices.Concat(a.changed(b.Change), a.ownerOf(b), a.replacedByRival(b), a.acquired(b))
}

func (a *analysis) unwritten(b ledger.Breach) []Clause {
	last := b.Rival.Last
	clauses := []Clause{a.about(WroteNothing, b.Rival.Op)}
	if last != nil && a.ExpiresAtOnce(last) {
		if last.AbsoluteExpiry() {
			a.suspect(a.ClockFault(last.Time, last.Client, last.Server), last)
		}
		return append(clauses, a.of(ExpiredAtOnce, last))
	}
	clauses = append(clauses, a.lastHeard(b.Rival.Op)...)
	// Only a script can have granted the lock for the token. Other locks present it too, and are refused.
	if b.Own != nil && last != nil && last.Answered(a.at) && len(last.Nested) > 0 {
		clauses = append(clauses, a.token(last, b.Own, b.Holder)...)
	}
	return clauses
}

// removed lists what became of a holder's key, node or member.
func (a *analysis) removed(b ledger.Breach) (clauses []Clause) {
	end, holder := b.Change, b.Holder
	switch {
	case end.By.IsRequest():
		c := a.on(Deleted, end)
		c.Role, c.Member, c.Other = a.RoleOfRemoval(end.By, holder), b.Member, end.Previous.Writer
		// On Redis an error reply means that the attempt has failed. On ZooKeeper it can be a refusal.
		if e := a.Before(end.By); c.Role == ledger.Acquire && e != nil && e.Error != "" && !end.IsNode() &&
			a.header.Function() == "" {
			c.Role = ledger.CleanUp
		}
		if b.Member != "" {
			c.Other = b.Own.By
		}
		clauses = slices.Concat([]Clause{c}, a.prior(end), a.faultsOf(end.By, end.By.Time))
		if c.Role != ledger.InnerRelease {
			clauses = append(clauses, a.ownerOf(b)...)
		}
		clauses = slices.Concat(clauses, a.lateMember(b), a.acquired(b))
	case end.IsNode():
		clauses = []Clause{a.wrote(holder, b.Own), a.lost(end), a.held(holder)}
	default:
		clauses = a.lapsed(holder, b.Own, end)
	}
	for i := range clauses {
		if c := &clauses[i]; c.Value == end && c.Fact != Read {
			c.Count = len(ledger.Filter(b.Elsewhere, func(v *ledger.Version) bool { return v.By.Kind == end.By.Kind }))
		}
	}
	if end.IsNode() && holder.Last != nil && end.By.Time < holder.Last.Time && end.By.Time <= a.Result(holder.Op).Time {
		c := a.about(Unnoticed, holder.Op)
		c.Value = end
		return append(ledger.Filter(clauses, func(c Clause) bool { return c.Fact != Held }), c)
	}
	return clauses
}

// lateMember explains a member that a rival removed a whole lease after it was written, by a reply that came late.
func (a *analysis) lateMember(b ledger.Breach) []Clause {
	lease := a.header.Lease
	if b.Own.NewMember() == "" || a.header.Function() != "" || a.RoleOf(b.Change.By) != ledger.Acquire ||
		b.Change.By.Time < b.Own.By.Time+lease-tolerance.Clock(lease) {
		return nil
	}
	return a.delayed(b.Holder, b.Own.By, lease)
}

// changed says that a request wrote to what another client had written.
func (a *analysis) changed(v *ledger.Version) []Clause {
	c := a.on(Changed, v)
	c.Other = v.Previous.Writer
	// All that a job sends before or after its work counts as its acquire or release, also the requests of its watchdog.
	if a.header.Function() != "" && !v.Shortens() &&
		(c.Role == ledger.Release && v.Writer != v.By || c.Role == ledger.Acquire && a.followsGrant(v)) {
		c.Role = ledger.Renewal
	}
	prior := a.prior(v)
	if race := a.lostRace(v); race != nil {
		prior = append(ledger.Filter(prior, func(x Clause) bool { return x.Fact != Read }), *race)
	}
	return slices.Concat([]Clause{c}, prior, a.faultsOf(v.By, v.By.Time))
}

// followsGrant reports whether the call of a job that made a version had won a lease of that key by another command or
// script, and had not given it back.
func (a *analysis) followsGrant(v *ledger.Version) bool {
	return !a.subject.lasting && slices.ContainsFunc(a.Requests(v.By.Op), func(e *ledger.Entry) bool {
		won := e.Written(v.Key)
		_, how := a.Loss(won)
		return won.Exists() && won.Value.Deadline != 0 && how == ownership.Expired && e.Answered(v.By.Sent) &&
			ledger.Action(e.Args) != ledger.Action(v.By.Args)
	})
}

// prior cites what the request that made a version acted on: a read of the key, or a request that went unanswered.
func (a *analysis) prior(v *ledger.Version) []Clause {
	if e := a.Before(v.By); e != nil && !e.Answered(v.By.Sent) && !a.InBackground(v.By) && e.Faults != nil &&
		!a.Incidental(e) {
		return append([]Clause{a.replied(e, v.By.Sent)}, a.faultsOf(e, v.By.Sent)...)
	}
	read := a.DecidingRead(v.By, v.Key)
	if read == nil || ledger.Verb(read.Args) == ledger.Verb(v.By.Args) {
		return nil
	}
	c := a.of(Read, read)
	c.Value, c.Other = v, v.By
	return []Clause{c}
}

// ownerOf tells why a request could take a holder's data for its own, or for expired.
func (a *analysis) ownerOf(b ledger.Breach) []Clause {
	e := b.Change.By
	if clauses := a.token(e, b.Change.Previous, b.Holder); clauses != nil {
		return clauses
	}
	if a.RoleOf(e) != ledger.Acquire {
		return nil
	}
	if old := a.oldTimestamp(b); old != nil {
		return old
	}
	a.suspect(cmp.Or(a.clockAhead(b), a.serverClockAhead(b)), e)
	return nil
}

// token finds that a request presented the token of a hold which it did not belong to.
func (a *analysis) token(e *ledger.Entry, v *ledger.Version, holder *ledger.Grant) []Clause {
	token := a.Presents(e, v)
	if token == "" || !a.From(v.Writer, holder.Process) || a.blindWrite(e, v) {
		return nil
	}
	c := a.of(SameToken, e)
	if c.Member, c.Other = token, v.Writer; !a.From(e, holder.Process) {
		return []Clause{c}
	}
	// The hold's own Extend or renewal has its token by right.
	earlier := e.Sent < v.Writer.Sent || e.Op != none && e.Op < holder.Op ||
		e.Op == holder.Op && (!a.Late(e) || !a.header.Renews)
	if c.Fact, c.Value, c.Other = ReusedToken, v, a.SentBefore(v.Writer, token); !earlier || c.Other == nil {
		return nil
	}
	return []Clause{c}
}

// blindWrite reports whether a request replaced a value that neither it nor its client had looked at. Another token
// would have made no difference.
func (a *analysis) blindWrite(e *ledger.Entry, v *ledger.Version) bool {
	compares := slices.ContainsFunc(e.Args, func(arg string) bool {
		return slices.Contains([]string{"GET", "IFEQ", "IFDEQ"}, strings.ToUpper(arg))
	})
	read := a.DecidingRead(e, v.Key)
	return slices.Contains([]string{"SET", "SETEX", "PSETEX"}, ledger.Verb(e.Args)) && !compares &&
		(read == nil || read.Number < v.Writer.Number)
}

// bypassed explains an acquire on ZooKeeper that succeeded behind an older node.
func (a *analysis) bypassed(b ledger.Breach) []Clause {
	return append([]Clause{a.about(Acquired, b.Rival.Op), a.present(b.Own, b.Rival)}, a.lastLook(b.Rival.Op)...)
}

// lastLook cites the watch or the listing after which an acquire succeeded.
func (a *analysis) lastLook(op int) []Clause {
	requests := a.Requests(op)
	for i, e := range slices.Backward(requests) {
		next := a.Result(e.Op).Time
		if i+1 < len(requests) {
			next = requests[i+1].Sent
		}
		switch {
		case e.Watches() && (!e.Lists() || e.Arrived < next): // a listing with a watch may end the call at once
			return []Clause{a.of(Watched, e)}
		case e.Lists():
			return []Clause{a.replied(e, a.at)}
		}
	}
	return a.lastHeard(op)
}

// acquired adds the rival's success, unless the rival's acquire made the change itself.
func (a *analysis) acquired(b ledger.Breach) []Clause {
	if b.Rival == nil || b.Rival == b.Holder || b.Rival.Op == b.Change.By.Op {
		return nil
	}
	return []Clause{a.about(Acquired, b.Rival.Op)}
}

func (a *analysis) present(v *ledger.Version, rival *ledger.Grant) Clause {
	return Clause{Fact: Present, Value: v, Other: v.By, To: a.Result(rival.Op).Time}
}

// wrote cites a holder's write, and points at the last request of its acquire.
func (a *analysis) wrote(holder *ledger.Grant, v *ledger.Version) Clause {
	c := a.of(Wrote, v.Writer)
	if c.Value = v; holder.Last != nil {
		c.Source = a.Source(holder.Last)
	}
	return c
}

// held says that a hold went on at the violation. It points at what the holder had last sent.
func (a *analysis) held(holder *ledger.Grant) Clause {
	c := a.about(Held, holder.Op)
	if c.To = min(a.at, holder.End); holder.Latest != nil && len(holder.Latest.Stack) > 0 {
		c.Source = a.Source(holder.Latest)
	}
	return c
}
