package story

import (
	"fmt"
	"slices"
	"strings"

	"github.com/picklock-dev/picklock/checker/explain/ledger"
	"github.com/picklock-dev/picklock/checker/findings"
	"github.com/picklock-dev/picklock/checker/history"
	"github.com/picklock-dev/picklock/internal/base/lockcode"
)

// This file words what happens to a job or a leader loop. Their users wrote no Lock and no Unlock, so a request goes by
// its command, and a hold is the work.

// functionLabels replace those of a lock.
var functionLabels = map[string]string{
	findings.KindOverlap:   "The work ran twice at once",
	findings.KindUngranted: "The work ran without the lock",
	lockcode.Panic:         "The application failed",
	lockcode.Exit:          "The application failed",
	lockcode.Spin:          "The application failed",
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

// isFunctionWait reports whether a violation is a time in which a job or a loop got nothing done.
func isFunctionWait(kind string) bool {
	return slices.Contains([]string{findings.KindNoWork, findings.KindNoDuty}, kind)
}
