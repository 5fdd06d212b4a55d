package story

import (
	"slices"
	"time"

	"github.com/picklock-dev/picklock/checker"
	"github.com/picklock-dev/picklock/checker/explain/cause"
	"github.com/picklock-dev/picklock/checker/findings"
	"github.com/picklock-dev/picklock/checker/history"
	"github.com/picklock-dev/picklock/checker/mechanism"
	"github.com/picklock-dev/picklock/checker/timeline"
	"github.com/picklock-dev/picklock/reports/chronicle"
)

// none stands for "no such position" wherever a position is kept.
const none = timeline.None

// teller picks what a story is made of.
type teller struct {
	c         *chronicle.Lock
	voice     voice
	calls     []call
	spans     map[int][]stretch // of each process: from the call of a claim's acquire to the answer to its release
	waiting   bool              // the violation is about somebody who waits
	queue     bool              // the records are nodes in a queue, of which the first is who has the lock
	violation checker.Violation
	finding   *mechanism.Finding
	named     []int // positions of the events that the violation and the finding name, in order
	involved  []int // processes, the violation's own first
	// The window is from first to last, positions of events. The record that was in force at its start was set at
	// cause, none if there was none.
	first, last, cause int
	// anchors are the named events and the calls that a cause refers to. Holds without one are beside the point.
	anchors []int
	since   time.Duration // what is earlier is left out of a long counterexample
	data    *dataLog      // nil without evidence
}

func newTeller(tl *timeline.Timeline, violation checker.Violation, finding *mechanism.Finding) *teller {
	t := &teller{
		c: chronicle.Of(tl, chronicle.LockOf(tl, violation)), violation: violation, finding: finding, cause: none,
		spans: map[int][]stretch{}, voice: voiceOf(&tl.Header),
	}
	for _, c := range tl.Calls() {
		t.calls = append(t.calls, call{begin: c.Begin, end: c.End})
	}
	for _, i := range t.c.Facts {
		if id := t.c.CallAt[i]; id != none && !t.late(i) {
			t.calls[id].facts = append(t.calls[id].facts, i)
		}
		t.queue = t.queue || isQueueNode(t.c.Events[i].Value)
	}
	for i := range t.c.Holds {
		claim := &t.c.Holds[i]
		t.spans[claim.Process] = append(t.spans[claim.Process], t.spanOf(claim))
	}
	switch violation.Kind {
	case findings.KindStuck, findings.KindStarvation, findings.KindPending, findings.KindBlocked, findings.KindKeyOrder:
		t.waiting = true
	default:
		t.waiting = isFunctionWait(violation.Kind)
	}
	t.nameEvents()
	t.nameHolds()
	t.findInvolved()
	t.findWindow()
	if len(tl.Events) > 0 {
		t.since = tl.Events[t.first].Time
	}
	t.anchors = slices.Clone(t.named)
	t.findCause()
	t.findRobbers()
	t.findLeadUp()
	t.findFirstErrors()
	return t
}

// nameEvents gathers the events that are named. A violation of liveness names every call of those who wait, of which
// the first of each says enough.
func (t *teller) nameEvents() {
	indices := slices.Clone(t.violation.Events)
	if t.finding != nil {
		indices = append(indices, t.finding.Events...)
	}
	asked := map[int]bool{}
	slices.Sort(indices)
	for _, index := range slices.Compact(indices) {
		i, known := t.c.Position(index)
		if !known {
			continue
		}
		e := &t.c.Events[i]
		if t.waiting && e.Type == history.Invoke && chronicle.Acquires(e) {
			if asked[e.Process] {
				continue
			}
			asked[e.Process] = true
		}
		t.named = append(t.named, i)
	}
	if t.violation.Kind == findings.KindPending { // for whom it waited
		if k := t.lastFactBy(t.violation.From); k != none && t.c.Events[k].Record != nil && !slices.Contains(t.named, k) {
			t.named = append(t.named, k)
			slices.Sort(t.named)
		}
	}
	if t.waiting && len(t.named) > 0 {
		t.nameOrigin()
	}
}

// nameOrigin adds the fact by which the record came to name its present owner: in a lock that is stuck, that is where
// the trouble began.
func (t *teller) nameOrigin() {
	origin := none
	for _, i := range t.named {
		if chronicle.IsFact(&t.c.Events[i]) {
			origin = i
		}
	}
	for origin != none {
		e := &t.c.Events[origin]
		if e.Record == nil || e.Previous == nil || e.Previous.Owner != e.Record.Owner {
			break
		}
		origin = t.factBefore(origin)
	}
	if origin != none && !slices.Contains(t.named, origin) {
		t.named = append(t.named, origin)
		slices.Sort(t.named)
	}
}

// nameHolds adds, for each named write and unlock, the hold that it belongs to: its story begins there.
func (t *teller) nameHolds() {
	for _, i := range slices.Clone(t.named) {
		e := &t.c.Events[i]
		if unlocks := e.F == history.Release && e.Type == history.Invoke || isChange(e) && t.inRelease(i); !unlocks &&
			e.F != history.Applied {
			continue
		}
		index, process := e.Index, t.c.Process(i)
		if isChange(e) {
			index = e.Call
		}
		latest := int64(0)
		for _, claim := range t.c.Holds {
			if claim.Process == process && claim.Acquire < index {
				latest = claim.Acquire
			}
		}
		if at, known := t.c.Position(latest); known && !slices.Contains(t.named, at) {
			t.named = append(t.named, at)
		}
	}
	slices.Sort(t.named)
}

// findInvolved gathers those that the violation names, those that caused a named event, and those whose record one of
// these replaced.
func (t *teller) findInvolved() {
	add := func(process int) {
		if process != none && process >= 0 && !slices.Contains(t.involved, process) {
			t.involved = append(t.involved, process)
		}
	}
	for _, p := range t.violation.Processes {
		add(p)
	}
	for _, i := range t.named {
		e := &t.c.Events[i]
		if e.Key != t.c.Key && chronicle.IsFact(e) {
			continue
		}
		add(t.c.Process(i))
		if chronicle.IsFact(e) && e.Previous != nil {
			add(t.c.OwnerOf(e.Previous, t.factBefore(i)))
		}
		if chronicle.IsFact(e) && e.Record != nil {
			add(t.c.OwnerOf(e.Record, i))
		}
	}
}

func (t *teller) involves(process int) bool { return slices.Contains(t.involved, process) }

// findWindow settles where the story begins and ends. It begins with the earliest call that a named event is part of.
// It ends with the violation, or with the answer to the call that it is about.
func (t *teller) findWindow() {
	t.first, t.last = 0, max(len(t.c.Events)-1, 0)
	if len(t.named) == 0 {
		return
	}
	t.first, t.last = t.named[0], t.named[len(t.named)-1]
	for _, i := range t.named {
		if id := t.c.CallAt[i]; id != none && t.belongs(t.calls[id]) {
			t.first = min(t.first, t.calls[id].begin)
		}
	}
	for i := t.factBefore(t.first); i != none && t.c.Events[i].Time == t.c.Events[t.first].Time; i = t.factBefore(i) {
		t.first = i // a record that was gone when the next came
	}
	if id := t.c.CallAt[t.last]; id != none && t.calls[id].end != none && t.c.Events[t.last].F != history.Write &&
		t.violation.Kind != findings.KindOverlap {
		t.last = max(t.last, t.calls[id].end)
	}
	for i := t.last + 1; i < len(t.c.Events) && t.c.Events[i].Time <= t.violation.To; i++ {
		t.last = i
	}
}

// findCause looks at the record that was in force when the window opened. It is the first cause, unless it was its own
// owner who removed it in time.
func (t *teller) findCause() {
	cause := t.factBefore(t.first)
	if cause == none || t.c.Events[cause].Record == nil {
		return
	}
	record := t.c.Events[cause].Record
	owner := t.c.OwnerOf(record, cause)
	for i := t.c.FactAfter(cause); i != none && i <= t.last; i = t.c.FactAfter(i) {
		e := &t.c.Events[i]
		if e.Record != nil && e.Record.Owner == record.Owner {
			continue
		}
		if e.Record == nil && t.c.Process(i) == owner && !e.Previous.Lapsed() {
			return
		}
		break
	}
	t.cause, t.anchors = cause, append(t.anchors, cause)
	t.follow(owner, cause)
}

// follow takes up what befell a process from a position on.
func (t *teller) follow(process, from int) {
	if process == none {
		return
	}
	if !t.involves(process) {
		t.involved = append(t.involved, process)
	}
	t.since = min(t.since, t.c.Events[from].Time)
}

// findRobbers follows those who took the live record of somebody involved away, from the call on by which they did so.
func (t *teller) findRobbers() {
	for _, i := range t.c.Facts {
		e := &t.c.Events[i]
		if i < t.first || i > t.last || e.Previous == nil || t.c.CallAt[i] == none {
			continue
		}
		if e.Previous.Lapsed() || e.Record != nil && e.Record.Owner == e.Previous.Owner {
			continue
		}
		robber := t.c.Process(i)
		if victim := t.c.OwnerOf(e.Previous, t.factBefore(i)); victim != robber && t.involves(victim) {
			t.follow(robber, t.calls[t.c.CallAt[i]].begin)
		}
	}
}

// findLeadUp follows the last calls of a machine whose code has failed.
func (t *teller) findLeadUp() {
	abort, wanted := cause.AbortBy(t.c.History, t.violation), 3
	for id := len(t.calls) - 1; abort != nil && id >= 0 && wanted > 0; id-- {
		if begin := t.calls[id].begin; t.c.Events[begin].Node == abort.Node && t.c.Events[begin].Key == t.c.Key {
			t.anchors = append(t.anchors, begin)
			t.follow(t.c.Events[begin].Process, begin)
			wanted--
		}
	}
}

// findFirstErrors goes back to where a client that gets nothing but errors began to fail.
func (t *teller) findFirstErrors() {
	// A failed probe names no process if it did not fail again when its calls were to be recorded.
	if t.violation.Kind != findings.KindErrors || len(t.violation.Processes) == 0 {
		return
	}
	process := t.violation.Processes[0]
	var calls []int // its last successful acquire, and those after it
	for _, c := range t.calls {
		if c.end == none || t.c.Events[c.begin].Process != process || t.c.Events[c.begin].F == history.Write {
			continue
		}
		if e := &t.c.Events[c.end]; chronicle.Acquires(e) && e.Type == history.OK {
			calls = nil
		}
		calls = append(calls, c.begin)
	}
	for _, begin := range calls[:min(len(calls), 3)] {
		t.anchors = append(t.anchors, begin)
		t.follow(process, begin)
	}
}

// belongs reports whether a call may begin the story: not one that had been waiting for long before its first named
// event, as in a wait that the violation is about.
func (t *teller) belongs(c call) bool {
	return !t.waiting || len(c.facts) > 0 || t.c.Events[c.begin].Time >= t.violation.From
}

// beside reports whether an event belongs to a hold, or to an attempt at one, in which nothing is named.
func (t *teller) beside(i int) bool {
	from, to := i, i
	if id := t.c.CallAt[i]; id != none {
		from, to = t.calls[id].begin, max(t.calls[id].end, i)
	}
	process := t.c.Process(i)
	for _, s := range t.spans[process] {
		if s.from <= to && from <= s.to {
			from, to = min(from, s.from), max(to, s.to)
		}
	}
	for _, n := range t.anchors {
		if from <= n && n <= to && t.c.Process(n) == process {
			return false
		}
	}
	return true
}

// Window is the time that the story of a violation is about. What came long before is left to the story, so that the
// violation itself can be seen.
func Window(tl *timeline.Timeline, violation checker.Violation) (from, to time.Duration) {
	t := newTeller(tl, violation, nil)
	from, to = t.c.Events[t.first].Time, max(t.endTime(), violation.To)
	if t.cause != none {
		from = t.c.Events[t.cause].Time
	}
	near := to - 8*(violation.To-violation.From)
	if len(t.named) > 0 {
		near = min(near, t.c.Events[t.named[0]].Time)
	}
	return max(from, near), to
}

// late reports whether a fact was caused by a request whose caller had given up on it.
func (t *teller) late(i int) bool {
	id := t.c.CallAt[i]
	return id != none && t.calls[id].end != none && t.calls[id].end < i
}

// factBefore is the last fact about the record before a position, none if there is none.
func (t *teller) factBefore(position int) int {
	k, _ := slices.BinarySearch(t.c.Facts, position)
	if k == 0 {
		return none
	}
	return t.c.Facts[k-1]
}

// spanOf is the stretch from the call by which a claim began to the answer to the call that ended it.
func (t *teller) spanOf(claim *checker.Claim) stretch {
	s := stretch{to: len(t.c.Events) - 1}
	s.from, _ = t.c.Position(claim.Acquire)
	if id := t.c.CallAt[s.from]; id != none {
		s.from = t.calls[id].begin
	}
	if claim.EndEvent != 0 {
		s.to, _ = t.c.Position(claim.EndEvent)
		if id := t.c.CallAt[s.to]; id != none && t.calls[id].end != none {
			s.to = t.calls[id].end
		}
	}
	return s
}

// call is one operation of a client: the positions of its call and its return, none while it is open.
type call struct {
	begin, end int
	facts      []int // the record facts that its requests caused before it returned
}

// stretch is a run of events, both ends included.
type stretch struct{ from, to int }

func (t *teller) endTime() time.Duration { return t.c.Events[t.last].Time }

// until is the time of the last step. An overlap is explained once it has begun.
func (t *teller) until() time.Duration {
	if t.overlaps() {
		return t.violation.From
	}
	return max(t.endTime(), t.violation.To)
}

func (t *teller) overlaps() bool {
	return t.violation.Kind == findings.KindOverlap || t.violation.Kind == findings.KindTwoLeaders
}

// lastFactBy is the last fact about the record at or before an instant, none if there is none.
func (t *teller) lastFactBy(at time.Duration) int {
	for _, i := range slices.Backward(t.c.Facts) {
		if t.c.Events[i].Time <= at {
			return i
		}
	}
	return none
}

func (t *teller) inRelease(i int) bool {
	id := t.c.CallAt[i]
	return id != none && t.c.Events[t.calls[id].begin].F == history.Release
}
