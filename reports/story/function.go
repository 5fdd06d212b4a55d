package story

import (
	"fmt"
	"slices"
	"strings"

	"github.com/picklock-dev/picklock/checker"
	"github.com/picklock-dev/picklock/checker/explain/cause"
	"github.com/picklock-dev/picklock/checker/explain/ledger"
	"github.com/picklock-dev/picklock/checker/history"
	"github.com/picklock-dev/picklock/internal/base/lockcode"
	"github.com/picklock-dev/picklock/internal/base/quantity"
)

// This file words what happens to a job or a leader loop. Their users wrote no Lock and no Unlock, so a request goes by
// its command, and a hold is the work.

// functionLabels replace those of a lock.
var functionLabels = map[string]string{
	checker.KindOverlap:   "The work ran twice at once",
	checker.KindUngranted: "The work ran without the lock",
	lockcode.Panic:        "The application failed",
	lockcode.Exit:         "The application failed",
	lockcode.Spin:         "The application failed",
}

// functionStep words an event of a client, and reports whether only a job or a loop has such a step.
func (t *teller) functionStep(i int, s *ranked) bool {
	e, subject := &t.c.Events[i], t.voice.Name
	switch {
	case e.F == history.Crash && e.Command == "":
		return false
	case e.F == history.Crash:
		s.Text, s.rank = "its process exits", important
		if e.Command == history.Killed {
			s.Text = "its process is killed, since the loop has not returned"
		}
	case e.F == history.Access:
		s.Text, s.rank = accessText(e), important
	case e.F == history.Asserted && e.Error != "":
		s.Who, s.Text = "test", "the invariant fails: "+clip(e.Error, 200)
	case e.CallID == e.Index && e.Value != "":
		s.Text = fmt.Sprintf("calls %s(%s)", e.Value, strings.Join(strings.Fields(e.Keys), ", "))
	case e.CallID == e.Index:
		s.Text, s.rank = t.voice.Words.Call, rounding
	case e.F == history.Acquire && e.Type == history.OK:
		s.Text, s.turning = "begins the work"+t.stillWorking(e), true
	case e.F == history.Release && e.Type == history.Invoke:
		s.Text = "the work " + workEnding(e)
	case e.F == history.Return:
		s.Text = "the " + subject + " " + returnText(e)
		if e.Error != "" {
			s.rank = important
		}
	case e.F == history.Duty:
		s.Text = "does the duty"
	}
	if log := t.log(); log != nil {
		s.stack = log.Entered[e.Index]
		s.Source = sourceOf(s.stack)
	}
	return true
}

func (t *teller) stillWorking(e *history.Event) string {
	var others []int
	for _, hold := range t.c.Holds {
		if hold.Process != e.Process && hold.Acquire < e.Index && hold.Start <= e.Time && e.Time < hold.End &&
			t.shareInputs(hold.Acquire, e) {
			others = append(others, hold.Process)
		}
	}
	if len(others) == 0 {
		return ""
	}
	return ", while " + t.c.Names(others) + " is still working"
}

func workEnding(e *history.Event) string {
	switch e.Command {
	case history.WorkFailed:
		return "fails"
	case history.WorkCancelled:
		return "is cancelled by the caller"
	case history.WorkStopped:
		return "is cancelled by the job"
	}
	return "is done"
}

func returnText(e *history.Event) string {
	if e.Error == "" {
		return "returns"
	}
	return fmt.Sprintf("returns the error %q", clip(e.Error, 100))
}

// functionSender names a request by its command: "c1's SET (billing.go:41)".
func (d *dataLog) functionSender(e *ledger.Entry) string {
	command := e.Args[0]
	if !d.OnZooKeeper() || len(d.Slots) == 0 {
		command = ledger.Verb(e.Args)
	}
	return d.who(e) + "'s " + command + site(Source(d.Source(e)))
}

func site(s Source) string {
	if s.File == "" {
		return ""
	}
	return " (" + s.String() + ")"
}

// ofFunction words the facts of jobs and loops, and those of locks that speak of calls.
func (w wording) ofFunction() string {
	subject, e, at := w.t.voice.Name, w.Clause.Event, site(Source(w.Clause.Source))
	switch w.Fact {
	case cause.Outdated:
		return w.say("%s last read %s at %s, and %s wrote it at %s", w.Request, w.Value, w.Request.Time, w.Other,
			w.Other.Time)
	case cause.Acquired, cause.Worked:
		return w.say("%s began the work at %s", w.thread(), e.Time) + site(sourceOf(w.Log.Entered[e.Index]))
	case cause.WroteToFew:
		return w.say("%s began the work at %s with the lock on only %d of %d servers%s", w.thread(), e.Time, w.Count,
			w.Log.Servers, at)
	case cause.Unlocked:
		if w.Member != "" {
			return w.say("%s began the work at %s%s without the lock %s", w.thread(), e.Time, at, w.short(w.Member))
		}
		return w.say("%s began the work at %s%s without the lock", w.thread(), e.Time, at)
	case cause.Working, cause.Held:
		return w.say("%s was still working at %s", w.thread(), w.To) + site(sourceOf(w.Log.Entered[e.Index]))
	case cause.WorkEnded:
		if e.Command == history.WorkFailed {
			return w.say("%s's work failed at %s", w.thread(), e.Time)
		}
		return w.say("%s's work was cancelled at %s", w.thread(), e.Time)
	case cause.CallEnded, cause.Skipped, cause.SkippedDue:
		text := w.say("%s's %s returned at %s", w.thread(), subject, e.Time)
		if w.Fact != cause.CallEnded {
			text += " without having worked"
		}
		if e.Error != "" {
			text += fmt.Sprintf(", with the error %q", clip(e.Error, 100))
		}
		return text
	case cause.NotReturned:
		return w.say("the call that %s began at %s had not returned by %s", w.thread(), w.t.c.Events[e.CallID-1].Time, w.To)
	case cause.WaitsAt:
		if e != nil {
			return w.say("%s was waiting at %s when the run ended", w.thread(), Source(w.Clause.Source))
		}
	case cause.Repeated:
		return w.say("%s sent %d requests %s", w.Request.Client, w.Count, quantity.Span(w.From, w.To))
	case cause.Marked:
		return "the work of that call had ended by then"
	case cause.LetGo:
		return w.say("%s deleted its own %s at %s", w.Request, w.Value, w.Request.Time)
	case cause.SentNothing:
		if w.From == w.To {
			return w.say("no request had left %s since the call", w.thread())
		}
		return w.say("%s sent no request after %s and before %s", w.thread(), w.From, w.To)
	case cause.OnlyRead:
		return w.say("%s only read%s after %s and before %s", w.thread(), at, w.From, w.To)
	case cause.LeftAlone:
		return w.say("%s sent no further request for %s before %s", w.thread(), w.Value, w.To)
	case cause.Renewed, cause.Refreshed:
		return w.say("%s renewed %s for %s at %s", w.Request, w.Value, w.Value.Value.TTL, w.Request.Time)
	case cause.DidDuty, cause.LateDuty:
		return w.say("%s did the duty at %s%s", w.thread(), e.Time, at)
	case cause.NotOwner:
		return w.say("%s did the duty at %s%s, when the server had %s from %s", w.thread(), e.Time, at, w.Value, w.Other)
	case cause.Stopped:
		return w.say("%s was told to stop at %s", w.thread(), e.Time)
	}
	return w.ofHandler()
}

// isFunctionWait reports whether a violation is a time in which a job or a loop got nothing done.
func isFunctionWait(kind string) bool {
	return slices.Contains([]string{checker.KindNoWork, checker.KindNoDuty}, kind)
}
