package story

import (
	"cmp"
	"fmt"
	"slices"
	"strings"
	"time"

	"github.com/picklock-dev/picklock/checker"
	"github.com/picklock-dev/picklock/checker/explain/ledger"
	"github.com/picklock-dev/picklock/checker/findings"
	"github.com/picklock-dev/picklock/checker/history"
	"github.com/picklock-dev/picklock/checker/timeline"
	"github.com/picklock-dev/picklock/faults"
	"github.com/picklock-dev/picklock/internal/base/quantity"
	"github.com/picklock-dev/picklock/reports/chronicle"
)

// eventSteps are the steps that stand for events of the history.
func (t *teller) eventSteps() (steps []ranked) {
	faulty, planned := false, time.Duration(0) // until when faults were to last
	stalls := map[string]bool{}                // a stall is injected each time that a thread comes to its line
	for i := 0; i < len(t.c.Events) && t.c.Events[i].Time <= t.until(); i++ {
		e := &t.c.Events[i]
		s := ranked{Step: Step{Time: e.Time, Event: e.Index, Machine: e.Node}, order: orderOf(i), rank: telling}
		named := slices.Contains(t.named, i)
		switch {
		case e.F == history.FaultApplied:
			//nolint:forbidigo // the planned end tells whether the heal cut the fault short
			faulty, planned = true, max(planned, e.Time+chronicle.ReadFault(e.Command).For)
			t.faultStep(i, &s)
			s.fault = !stalls[e.Command]
			s.essential, stalls[e.Command] = s.fault, chronicle.ReadFault(e.Command).Kind == faults.Stall
		case e.Time < t.since && !named && i < t.first-farBack:
		case e.F == history.Abort:
			s.Who, s.Source = cmp.Or(e.Node, "lock"), t.abortSource()
			s.Text = t.c.Header.AbortKind(e) + ": " + clip(e.Error, 200)
		case e.F == history.Healed && planned > e.Time:
			s.Who, s.Text, s.rank = "test", "ends all faults", important
		case e.F == history.Healed && t.waiting && faulty:
			s.Who, s.Text, s.rank = "test", "ends all faults", rounding
		case e.F == history.Applied && named:
			s.Who, s.Text = t.c.Name(t.c.Process(i)), appliedText(e)
		case chronicle.IsFact(e) || e.F == history.Request:
			t.serverStep(i, &s)
		case e.Process >= 0:
			t.clientStep(i, &s)
		}
		if named && (!t.waiting || e.Type != history.Invoke) {
			s.rank = vital
		}
		if s.Text != "" {
			steps = append(steps, s)
		}
	}
	return steps
}

// farBack is how many events before the window are still worded. A short run is shown whole.
const farBack = 500

// clientStep words what a client did or learned.
func (t *teller) clientStep(i int, s *ranked) {
	e := &t.c.Events[i]
	s.Who, s.Clock = t.c.Name(e.Process), t.c.Clocks.Reading("own clock", e.Clock, e.Time)
	if chronicle.Acquires(e) && e.Type == history.OK {
		s.Acquired = e.Index
	}
	f := e.F
	if t.voice.step(t, i, s) {
		f = ""
	}
	switch f {
	case history.Crash:
		if !t.crashedByFault(i) {
			s.Text, s.rank = "crashes", important
		}
	case history.Lost:
		if e.Command != string(history.FaultCancelCaller) { // that fault has a step of its own
			s.Text, s.rank = "is notified that it has lost "+t.c.Key, important
		}
	case history.Lead:
		s.Text = "begins work that ignores deadlines and stops at a loss signal"
	case history.StepDown:
		s.Text = "ends that work"
	case history.Renew:
		if s.Text = "renews its hold"; e.Deadline != 0 {
			s.Text = "its hold is now " + validity(e)
		}
	case history.Acquire, history.TryAcquire, history.Release, history.Extend, history.IsLocked, history.IsHeld:
		if e.Key == t.c.Key && t.c.CallAt[i] != none {
			t.callStep(i, s)
		}
	case history.Write:
		if e.Type == history.Invoke && slices.Contains(t.named, i) {
			s.Text = "sends a write to " + e.Key + TokenWords(e.Token)
		}
	}
	if e.Time < t.since || !t.involves(e.Process) || s.rank > important && t.beside(i) {
		s.rank = aside
	}
}

// lockMethod is the name of a call as Go code has it, with its keys.
func (t *teller) lockMethod(invoke *history.Event) string {
	name := ledger.Method(invoke, t.log())
	var arguments []string
	if invoke.Keys != "" && invoke.F != history.Extend {
		arguments = append(arguments, invoke.Keys)
	}
	if invoke.Permits > 1 {
		arguments = append(arguments, quantity.Plural(invoke.Permits, "permit"))
	}
	if invoke.Lease > 0 && invoke.Type == history.Invoke {
		arguments = append(arguments, "lease "+quantity.Length(invoke.Lease))
	}
	if len(arguments) > 0 {
		name += "(" + strings.Join(arguments, ", ") + ")"
	}
	return name
}

func isQuery(e *history.Event) bool { return e.F == history.IsLocked || e.F == history.IsHeld }

// callStep words the invocation or the return of a call.
func (t *teller) callStep(i int, s *ranked) {
	e, id := &t.c.Events[i], t.c.CallAt[i]
	invoke := &t.c.Events[t.calls[id].begin]
	s.call, s.role, s.label = id, response, t.method(invoke)
	switch {
	case e.Type == history.Invoke:
		s.role, s.label, s.rank, s.Text = invocation, "", rounding, "calls "+t.method(e)
		if e.Wait > 0 {
			s.Text += " with a timeout of " + timeout(e)
		}
	case e.Error != "":
		s.Text, s.rank = fmt.Sprintf("returns the error %q", clip(e.Error, 100)), important
	case e.Type == history.Info:
		s.Text, s.rank = "returns with an unknown outcome", important
	case isQuery(e):
		s.Text = fmt.Sprint("returns ", e.Answer)
	case e.Type == history.Fail && !chronicle.Acquires(e):
		s.Text, s.rank = "refused: not the owner", important
	case e.Type == history.Fail && invoke.Wait > 0:
		s.Text = "gives up after " + quantity.Seconds(e.Time-invoke.Time) + ", with a timeout of " + timeout(invoke)
	case e.Type == history.Fail && ledger.Waits(invoke, t.log()):
		s.Text = "gives up after " + quantity.Seconds(e.Time-invoke.Time)
	case e.Type == history.Fail:
		s.Text = "refused"
	case chronicle.Acquires(e):
		s.Text, s.turning = t.acquiredText(e), true
		if invoke.Wait > 0 && e.Time-invoke.Time >= invoke.Wait && t.timedOut(id) {
			s.Text += "; its timeout of " + timeout(invoke) + " had passed"
		}
	default:
		if s.Text = "returns success"; e.F == history.Release && e.Count > 0 {
			s.Text += fmt.Sprintf(", hold count %d", e.Count)
		} else if e.F == history.Extend && e.Deadline != 0 {
			s.Text += ", " + validity(e)
		}
	}
	if s.role == response && t.data != nil && !t.data.sentDuring(id) {
		s.notes = append(s.notes, "no request was sent")
		s.Source = Source(t.data.Log.Methods[ledger.Method(invoke, t.data.Log)])
	}
}

// timeout words that of an acquire. One that had passed before the call is recorded as 1 ns.
func timeout(invoke *history.Event) string {
	return quantity.Length(invoke.Wait.Truncate(time.Microsecond))
}

// timedOut reports whether it matters that an acquire succeeded after its timeout: the violation names it, and no write
// that was answered after the timeout explains its success. The lock may have taken the timeout for a grant.
func (t *teller) timedOut(id int) bool {
	c := t.calls[id]
	if t.data == nil || !slices.Contains(t.named, c.end) {
		return false
	}
	invoke := &t.c.Events[c.begin]
	return !slices.ContainsFunc(t.data.Entries, func(e *ledger.Entry) bool {
		return e.Op == id && len(e.Changes) > 0 && e.Arrived >= invoke.Time+invoke.Wait && e.Arrived <= t.c.Events[c.end].Time
	})
}

var contextEnds = map[history.ContextEnd]string{
	history.ContextCancelled: "was cancelled", history.ContextTimedOut: "reached its deadline",
}

func (t *teller) acquiredText(e *history.Event) string {
	text := "acquired" + TokenWords(e.Token)
	if e.Count > 1 {
		text += fmt.Sprintf(", hold count %d", e.Count)
	}
	if e.Deadline != 0 {
		text += ", " + validity(e)
	}
	if e.ContextEnd != "" {
		text += "; then its context " + contextEnds[e.ContextEnd]
	}
	var holders []int
	for _, hold := range t.c.Holds {
		if hold.Process != e.Process && hold.Acquire < e.Index && hold.Start <= e.Time && e.Time < hold.End {
			holders = append(holders, hold.Process)
		}
	}
	if len(holders) > 0 && t.c.IsMutex() {
		text += "; still held by " + t.c.Names(holders)
	} else if len(holders) > 0 && e.Keys == "" {
		text += "; also held by " + t.c.Names(holders)
	}
	return text
}

func validity(e *history.Event) string {
	if e.Assumed {
		return "assumed valid until " + quantity.Seconds(e.Deadline)
	}
	return "valid until " + quantity.Seconds(e.Deadline)
}

func appliedText(e *history.Event) string {
	text := "its write reaches " + e.Key + TokenWords(e.Token)
	switch {
	case e.Accepted:
		return text + " and is accepted"
	case e.Token != 0:
		return text + " and is rejected"
	}
	return text
}

// TokenWords names a fencing token, if there is one.
func TokenWords(token int64) string {
	if token == 0 {
		return ""
	}
	return fmt.Sprintf(" with token %d", token)
}

// crashedByFault reports whether a crash has a fault's step already.
func (t *teller) crashedByFault(i int) bool {
	for k := i - 1; k >= 0 && t.c.Events[k].Time == t.c.Events[i].Time; k-- {
		if e := &t.c.Events[k]; e.F == history.FaultApplied && e.Node == t.c.Events[i].Node &&
			slices.Contains([]faults.Kind{faults.Crash, faults.Restart, faults.Down}, chronicle.ReadFault(e.Command).Kind) {
			return true
		}
	}
	return false
}

func (t *teller) faultStep(i int, s *ranked) {
	e := &t.c.Events[i]
	fault := chronicle.ReadFault(e.Command)
	s.Who, s.Text = t.faultWords(e)
	if fault.Kind == faults.CancelCaller || fault.Kind == faults.CancelCall {
		s.Text = cmp.Or(t.voice.Words.Cancel, s.Text)
	}
	s.rank, s.turning = important, fault.Kind != faults.Stall
	switch fault.Kind {
	case faults.ExpireSession, faults.AddPath, faults.RemovePath, faults.RollBack, faults.Evict:
		s.order = none // its effect is recorded before it
	}
	processes := t.c.Nodes[s.Who]
	if len(processes) > 0 && !slices.ContainsFunc(processes, t.involves) {
		s.rank = aside
	} else if !fault.Kind.SetsClock() && chronicle.FaultEnd(t.c.Timeline, i) < t.since {
		s.rank = telling
	}
}

// derived is a step that has no event of its own.
func derived(at time.Duration, who, text string, rank int) ranked {
	return ranked{Step: Step{Time: at, Who: who, Text: text}, order: none, rank: rank}
}

// faultEnds are the ends of pauses and outages.
func (t *teller) faultEnds() (steps []ranked) {
	texts := map[faults.Kind]string{faults.Pause: "resumes", faults.Down: "is back up"}
	for i := range t.last + 1 {
		if e := &t.c.Events[i]; e.F == history.FaultApplied {
			text, end := texts[chronicle.ReadFault(e.Command).Kind], chronicle.FaultEnd(t.c.Timeline, i)
			if who, _ := chronicle.FaultWords(e); text != "" && end > max(e.Time, t.since) {
				steps = append(steps, derived(end, who, text, rounding))
			}
		}
	}
	return steps
}

// holdEnds are the deadlines at which clients stopped relying on the lock.
func (t *teller) holdEnds() (steps []ranked) {
	text := "its hold reaches its deadline"
	if t.violation.Kind == findings.KindTwoLeaders {
		text += " without a loss signal, which a leader waits for"
	}
	for _, hold := range t.c.Holds {
		if hold.Ending == timeline.EndsExpired && t.involves(hold.Process) && hold.End > max(t.since, hold.Start) {
			words := text
			if !slices.ContainsFunc(t.c.Events, func(e history.Event) bool {
				return e.Process == hold.Process && e.Deadline == hold.End
			}) && t.c.Header.Opaque {
				words = t.excusedHold(hold)
			}
			words = cmp.Or(t.voice.Words.Excused, words)
			step := derived(hold.End, t.c.Name(hold.Process), words, rounding)
			if words != text {
				step.order = orderOf(len(t.c.Events)) // after the fault
			}
			steps = append(steps, step)
		}
	}
	return steps
}

func (t *teller) excusedHold(hold checker.Claim) string {
	for _, later := range t.c.Holds {
		if later.Acquire == hold.Acquire && later.Start >= hold.End && t.c.Header.Excuses() {
			return "a limitation excuses its hold, but only until " + quantity.Seconds(later.Start)
		}
	}
	if t.c.Header.Excuses() {
		return "its hold stops counting: a limitation excuses it"
	}
	return "its hold is no longer guaranteed"
}

// faultWords does not take the name of a trigger for a fact: a fault for a renewal hits any request during a hold.
func (t *teller) faultWords(e *history.Event) (who, what string) {
	who, what = chronicle.FaultWords(e)
	if !t.c.Header.Renews {
		what = strings.ReplaceAll(what, "renewal request", "request during the hold")
	}
	return who, what
}
