package cause

import (
	"github.com/picklock-dev/picklock/checker/explain/ledger"
	"github.com/picklock-dev/picklock/checker/history"
)

// failedCall cites the error with which a call of a job returned, after the last of its requests that the server
// rejected. It is nil if there is no such request.
func (a *analysis) failedCall() []Clause {
	returned := a.cited(func(e *history.Event) bool { return e.F == history.Return && e.Process == a.v.Processes[0] })
	if returned == nil {
		return nil
	}
	rejected := ledger.Last(ledger.Filter(a.Entries, func(e *ledger.Entry) bool {
		return a.From(e, returned.Process) && returned.CallID <= e.SentAfter && e.SentAfter < returned.Index &&
			e.Writes && e.Error != "" && !e.Uncached()
	}))
	if rejected == nil {
		return nil
	}
	return []Clause{a.replied(rejected, returned.Time), {Fact: CallEnded, Event: returned}}
}

// stoppedWork cites the end of work that the job has stopped, and points at the line that began it.
func (a *analysis) stoppedWork() []Clause {
	c := a.entered(WorkEnded, a.Event(a.v.Events[0]))
	c.Event = a.cited(endsWork)
	return []Clause{c}
}
