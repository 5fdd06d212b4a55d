package cause

import (
	"slices"
	"strings"
	"time"

	"github.com/picklock-dev/picklock/checker/explain/evidence"
	"github.com/picklock-dev/picklock/checker/explain/ledger"
	"github.com/picklock-dev/picklock/checker/facts/keys"
	"github.com/picklock-dev/picklock/checker/findings"
	"github.com/picklock-dev/picklock/checker/history"
)

// ofFunction is find for a job or a leader loop. If no lock key is known, the cause names no key: it could be data.
func (a *analysis) ofFunction() []Clause {
	clauses, checks := a.functionFacts(), a.header.Checks
	namesKey := func(c Clause) bool { return c.Value != nil }
	if checks != nil && checks.NoLockKey && slices.ContainsFunc(clauses, namesKey) {
		clauses, a.clock = nil, nil
	}
	return clauses
}

func (a *analysis) functionFacts() []Clause {
	switch a.v.Kind {
	case findings.KindOverlap:
		return a.workOverlap()
	case findings.KindUngranted:
		return a.unlocked(a.workOf(a.v.Processes[0]))
	case findings.KindForeignRelease, findings.KindForeignRenewal:
		return a.foreignWrite()
	case findings.KindReleasedEarly:
		return a.releasedEarly()
	case findings.KindKeyOrder:
		return a.deadlock()
	case findings.KindBrokenInvariant:
		return a.brokenInvariant()
	case findings.KindRepeated:
		return a.repeated()
	case findings.KindSkippedPeriod:
		return a.skippedPeriod()
	case findings.KindLeftBehind:
		return a.leftBehind()
	case findings.KindNoWork, findings.KindNoDuty:
		return a.first(a.obstacle, a.idleMachines, a.lateDuty, a.takenForNobody)
	case findings.KindPending:
		return a.endlessCall()
	case findings.KindStoppedWork:
		return a.stoppedWork()
	case findings.KindNeedlessError:
		return a.failedCall()
	case findings.KindTurns, findings.KindLeaderChanged:
		return a.leaderChanged()
	case findings.KindDutyAfterStop:
		return a.dutyAfterStop()
	}
	return nil
}

// entered makes a clause about the begin of some work, or a duty. It points at the line that entered the stand-in.
func (a *analysis) entered(fact Fact, e *history.Event) Clause {
	c := Clause{Fact: fact, Event: e}
	if stack := a.Log.Entered[e.Index]; len(stack) > 0 {
		c.Source = stack[0]
	}
	return c
}

// latest is the last event of a process, up to an index, that satisfies a test; nil if there is none.
func (a *analysis) latest(process int, index int64, test func(*history.Event) bool) *history.Event {
	for e := a.Event(index); e != nil; e = a.Event(e.Index - 1) {
		if e.ByClient() && e.Process == process && test(e) {
			return e
		}
	}
	return nil
}

func isCall(e *history.Event) bool { return e.CallID == e.Index }

// callOf is the event by which the job or loop was called that an event belongs to.
func (a *analysis) callOf(e *history.Event) *history.Event { return a.Event(e.CallID) }

// onBehalf moves an event of work in the background to the call that left it behind, since the requests for its lock
// are recorded as that call's. Other events stay as they are.
func (a *analysis) onBehalf(e *history.Event) *history.Event {
	origin := a.Event(a.Log.Origins[e.CallID])
	if asked := a.askedBefore(e); asked != nil && asked.Op != none && a.Index.CallOf(a.Invocation(asked.Op)).Work == none {
		origin = a.Invocation(asked.Op)
	}
	if origin == nil {
		return e
	}
	moved := *e
	moved.Process, moved.CallID = origin.Process, origin.CallID
	return &moved
}

// askedBefore is the last request for the lock that a thread sent before its work, if no call has started that thread.
// Such requests are recorded for whichever call was open, so the thread is known by the function in which it began.
func (a *analysis) askedBefore(work *history.Event) *ledger.Entry {
	stack := a.Log.Entered[work.Index]
	if origin, inBackground := a.Log.Origins[work.CallID]; !inBackground || origin != 0 || len(stack) == 0 {
		return nil
	}
	root := stack[len(stack)-1]
	isRoot := func(f evidence.Frame) bool { return f.File == root.File && f.Function == root.Function }
	return ledger.Last(a.forLock(ledger.Filter(a.Entries, func(e *ledger.Entry) bool {
		return e.IsRequest() && e.Client == work.Node && e.SentAfter < work.CallID && slices.ContainsFunc(e.Stack, isRoot)
	})))
}

// ownKeys lists the lock keys that a process had written before an event, each as it left it last. Those are left out
// that it no longer had when its call began.
func (a *analysis) ownKeys(before *history.Event) (own []*ledger.Version) {
	before = a.onBehalf(before)
	call := a.callOf(before)
	for _, e := range a.Entries {
		if !a.From(e, before.Process) || e.After >= before.Index {
			continue
		}
		for _, v := range e.Versions {
			if a.Keeps(v) && !a.Directories[v.Key] && a.MayBeLock(v) && a.inFocus(v.Key) {
				own = append(slices.DeleteFunc(own, func(w *ledger.Version) bool {
					return w.Key == v.Key && (w.Store == v.Store || a.Log.Servers <= 1)
				}), v)
			}
		}
	}
	return a.LockKeys(slices.DeleteFunc(own, func(v *ledger.Version) bool {
		end, _ := a.Loss(v)
		return call != nil && (end != nil && end.By.After < call.Index || a.isForAnother(v, call, before))
	}))
}

// isForAnother reports whether an earlier call wrote a key, such as that of the last period, and this one has only
// asked for others.
func (a *analysis) isForAnother(v *ledger.Version, call, before *history.Event) bool {
	if v.By.SentAfter >= call.Index {
		return false
	}
	asked := ledger.Filter(a.sentBetween(call.Process, call.Time-1, before.Time), a.namesLock)
	return len(asked) > 0 &&
		!slices.ContainsFunc(asked, func(e *ledger.Entry) bool { return e.Addresses(v.Key) || inQueueOf(e, v.Key) })
}

func (a *analysis) inFocus(key string) bool { return a.focus == "" || keys.Place(key) == a.focus }

// stands reports whether a process still had a key at an event of its own.
func (a *analysis) stands(v *ledger.Version, at *history.Event) bool {
	end, _ := a.Loss(v)
	return end == nil || end.By.Time > at.Time || end.By.Time == at.Time && end.By.After >= at.Index
}

// sentBetween lists what a process can have sent after one time and before another.
func (a *analysis) sentBetween(process int, from, to time.Duration) []*ledger.Entry {
	sent := ledger.Filter(a.Entries, func(e *ledger.Entry) bool {
		return a.From(e, process) && from < e.Sent && e.Sent < to
	})
	slices.SortStableFunc(sent, func(x, y *ledger.Entry) int { return int(x.Sent - y.Sent) })
	return sent
}

// ttlOf says who gave a key the TTL with which it ended, and whether that was a renewal.
func (a *analysis) ttlOf(end *ledger.Version) Clause {
	set := end.Previous.TTLSet
	if set.Previous.Exists() && set.Previous.Value.Deadline != 0 && set.By.IsRequest() && a.Continues(set) {
		return a.on(Renewed, set)
	}
	return a.on(TTLSet, set)
}

// ending says how a key ended that no other client had touched.
func (a *analysis) ending(end *ledger.Version) []Clause {
	switch {
	case end.By.IsRequest() && a.ExpiresAtOnce(end.By):
		return []Clause{a.of(ExpiredAtOnce, end.By)}
	case end.By.IsRequest():
		return []Clause{a.on(LetGo, end)}
	case end.By.Kind == evidence.Expired && !end.IsNode():
		return []Clause{a.ttlOf(end), a.lost(end)}
	}
	return []Clause{a.lost(end)}
}

// obstacle finds a key that stayed for most of a time without work or duty, and that another machine ran into.
func (a *analysis) obstacle() []Clause {
	found := ledger.Filter(a.State(a.at), func(v *ledger.Version) bool {
		gone := a.v.To
		if end := v.End(); end != nil {
			gone = end.By.Time
		}
		// A lock without a TTL needs no call to explain it. Data is in the way only if an idle call asked for it.
		endless := a.Index.IsLock(v.Key) && v.Value.Deadline == 0 && !timestamp.MatchString(v.Value.Data)
		isData := a.Index.LockKnown() && !a.IsLockKey(v.Key)
		if isData && (a.subject.lasting || a.header.Job.MaySkip || v.IsNode() && !a.onlyRead(v)) {
			return false // a receipt is meant to stay
		}
		return v.Writer.IsRequest() && (v.Writer.Process != none || endless) && !a.Demoted(v.Store, a.at) &&
			a.lasts(v.Created.By.Time, gone) &&
			slices.ContainsFunc(a.Entries[v.Created.By.Number+1:], func(e *ledger.Entry) bool {
				return e.Kind == evidence.Executed && e.Time <= a.v.To && (e.Mentions(v.Key) || e.Shows(v)) &&
					(e.Written(v.Key) == nil || e.Written(v.Key).Writer.Client != e.Client) && (!isData || e.Time >= a.v.From)
			})
	})
	slices.SortStableFunc(found, func(x, y *ledger.Version) int { return x.Created.By.Number - y.Created.By.Number })
	found = a.LockKeys(found)
	if met := ledger.Filter(found, a.blocks); len(found) > 1 && len(met) == 1 && !a.OnZooKeeper() {
		found = met
	}
	if len(found) == 0 || len(found) > 1 && !a.OnZooKeeper() && !a.Index.IsLock(found[0].Key) {
		return nil // nobody knows which key is the lock
	}
	v, writer := found[0], a.taker(found[0])
	clauses := []Clause{a.stayed(v, "", writer)}
	if refreshed := a.refreshed(v); refreshed != nil {
		return refreshed
	}
	if by := v.Created.By; by.Op != none && a.Invocation(by.Op).F == history.Release && !v.Value.Ephemeral {
		return append(clauses, a.on(Marked, v.Created))
	}
	crash := a.Crash(writer.Process, a.at)
	switch ttl := a.on(TTLSet, v.TTLSet); {
	case v.Value.Ephemeral:
	case v.Value.Deadline == 0 && !timestamp.MatchString(v.Value.Data):
		clauses = append(clauses, a.noTTL(v, writer))
		return append(clauses, a.ended(crash)...)
	case overTwoLeases(a.header, &ttl) && ttl.Request.IsRequest():
		return slices.Concat(clauses, []Clause{ttl}, a.ended(crash))
	case v.TTLSet != v.Created && ttl.Request.IsRequest():
		clauses = append(clauses, a.ttlOf(&ledger.Version{Previous: v}))
	}
	if crash != nil {
		return append(clauses, a.ended(crash)...)
	}
	if !writer.Answered(a.at) {
		clauses = append(clauses, a.replied(writer, a.at))
	}
	return append(clauses, a.callEnd(writer)...)
}

// taker is the writer of a key, or the request that added the member whose score or value that one has renewed.
func (a *analysis) taker(v *ledger.Version) *ledger.Entry {
	for _, m := range v.Members() {
		if added, _ := v.Span(m.Name); added.By != v.Writer && added.By.Op != none && v.NewMember() == "" &&
			v.Writer.Names(m.Name) && ledger.SameClient(added.By, v.Writer) {
			return added.By
		}
	}
	return v.Writer
}

// onlyRead reports whether no request for a node tried to write it during the violation.
func (a *analysis) onlyRead(v *ledger.Version) bool {
	return !slices.ContainsFunc(a.Entries, func(e *ledger.Entry) bool {
		return e.Time >= a.v.From && e.Writes && e.Mentions(v.Key)
	})
}

// blocks reports whether a machine of the violation asked for a key, and then waited in a blocking command.
func (a *analysis) blocks(v *ledger.Version) bool {
	return slices.ContainsFunc(a.v.Processes, func(process int) bool {
		sent := a.sentBetween(process, v.Created.By.Time, a.at)
		n := len(sent)
		return n > 1 && sent[n-1].Listens() && !sent[n-1].Answered(a.at) && sent[n-2].Addresses(v.Key)
	})
}

// refreshed finds that the TTL of a key that stayed was set by a call of another machine, which did not get to work.
func (a *analysis) refreshed(v *ledger.Version) []Clause {
	by := v.TTLSet.By
	if !by.IsRequest() || !v.Writer.IsRequest() || by.Client == v.Writer.Client || by.Number < v.Writer.Number ||
		by.Op == none || !isCall(a.Invocation(by.Op)) || a.Succeeded(by.Op) {
		return nil
	}
	c := a.on(Refreshed, v.TTLSet)
	c.Other = v.Writer
	return []Clause{a.stayed(v, "", v.Writer), c}
}

// locksAt lists the lock keys that exist at an instant. Where the lock is known, the application's data is never taken
// for it.
func (a *analysis) locksAt(instant time.Duration) []*ledger.Version {
	return a.LockKeys(ledger.Filter(a.State(instant), func(v *ledger.Version) bool {
		return v.Writer.IsRequest() && !a.Demoted(v.Store, instant) && (!a.Index.LockKnown() || a.IsLockKey(v.Key))
	}))
}

// forLock keeps the requests that name a lock key, if there are any.
func (a *analysis) forLock(sent []*ledger.Entry) []*ledger.Entry {
	if own := ledger.Filter(sent, a.namesLock); len(own) > 0 {
		return own
	}
	return sent
}

func (a *analysis) namesLock(e *ledger.Entry) bool {
	return slices.ContainsFunc(a.header.LockKeys, func(key string) bool {
		return a.inFocus(key) && (e.Addresses(key) || inQueueOf(e, key))
	})
}

// inQueueOf reports whether a request lists the directory of a sequential node, or names a node in it.
func inQueueOf(e *ledger.Entry, node string) bool {
	queue := keys.Place(node)
	return queue != node && len(e.Args) > 1 && strings.HasPrefix(e.Args[1]+"/", queue)
}

// callEnd says how the call ended that had sent a request, if it had by the time in question.
func (a *analysis) callEnd(e *ledger.Entry) (clauses []Clause) {
	for x := a.Event(e.SentAfter + 1); x != nil && x.Time <= a.at; x = a.Event(x.Index + 1) {
		switch {
		case !x.ByClient() || x.Process != e.Process:
		case endsWork(x):
			if clauses = nil; x.Command != "" {
				clauses = []Clause{{Fact: WorkEnded, Event: x}}
			}
		case x.F == history.Return && a.skipped(x):
			return []Clause{{Fact: Skipped, Event: x}}
		case x.F == history.Return:
			return append(clauses, Clause{Fact: CallEnded, Event: x})
		}
	}
	return nil
}

// skipped reports whether the call of a job that ended with an event did no work.
func (a *analysis) skipped(returned *history.Event) bool {
	return !a.subject.lasting && a.Index.CallOf(returned).Work == none
}

// idleMachines says of each machine of the violation that its loop had ended, or that it sent nothing for most of the
// time. It is nil if some machine did neither.
func (a *analysis) idleMachines() (clauses []Clause) {
	for _, process := range a.v.Processes {
		last := a.LastEvent(a.at, func(e *history.Event) bool {
			return e.Process == process && (isCall(e) || e.F == history.Return)
		})
		if last == nil {
			continue
		}
		sent := ledger.Last(a.sentBetween(process, -1, a.v.To))
		source := a.Source(ledger.Last(a.forLock(a.sentBetween(process, -1, a.v.To))))
		if a.subject.lasting && last.F == history.Return {
			clauses = append(clauses, Clause{Fact: CallEnded, Event: last, Source: source})
			continue
		}
		c := Clause{Fact: SentNothing, Event: last, From: a.callOf(last).Time, To: a.v.To, Source: source}
		if sent != nil {
			c.Request, c.From = sent, sent.Sent
		}
		if !a.lasts(c.From, c.To) && a.onlyReads(process) {
			clauses = append(clauses, Clause{Fact: OnlyRead, Event: last, From: a.at, To: a.v.To, Source: source})
			continue
		} else if !a.lasts(c.From, c.To) {
			return []Clause{a.replied(sent, a.v.To)}
		}
		clauses = append(append(clauses, c), a.whySilent(c, sent)...)
		if ended := a.latest(process, last.Index, endsWork); ended != nil && ended.Command != "" {
			clauses = append(clauses, Clause{Fact: WorkEnded, Event: ended})
		}
	}
	return clauses
}

// whySilent says what kept the machine of a SentNothing from sending after a request, which may be nil.
func (a *analysis) whySilent(silence Clause, last *ledger.Entry) (clauses []Clause) {
	machine, at := silence.Event.Node, max(silence.From, a.at)
	if expired := a.withoutSession(machine, at); expired != nil {
		return expired
	}
	if last != nil && !last.Answered(a.v.To) {
		clauses = []Clause{a.replied(last, a.v.To)}
	}
	return append(clauses, a.activity(machine, last, silence.From, at)...)
}

func endsWork(e *history.Event) bool { return e.F == history.Release && e.Type == history.Invoke }
