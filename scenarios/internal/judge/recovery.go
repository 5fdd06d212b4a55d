package judge

import (
	"time"

	"github.com/picklock-dev/picklock/checker"
	"github.com/picklock-dev/picklock/checker/history"
)

// Recovery is the record of the check that every surviving handle of a lock works like a new one.
type Recovery struct {
	LeftOut string // why it was not made
	// Begun says that the run's hash is sealed, Recorded that the check's calls are in the history.
	Begun, Recorded, Complete bool
	Sealed                    time.Duration // when it began
	End                       time.Duration // of those calls
	Exercised                 []string      // probes
	Failure                   *Failure
	Attempts                  int
}

// Failure is a probe that a client has failed.
type Failure struct {
	Node, Probe string
	// Text continues a sentence that begins with the name of the client.
	Text string
	// Call is the index of the invocation, if the calls were recorded.
	Call int64
}

// addProbes ends the history with the results of the recovery check. After a failure nothing counts as passed.
func (rec *Recording) addProbes() {
	h, result := rec.History, &rec.Recovery
	add := func(e history.Event) {
		n := len(h.Events)
		e.Index, e.Process, e.F, e.Time = int64(n)+1, history.ProcessFault, history.Probe, max(result.End, h.Events[n-1].Time)
		h.Events = append(h.Events, e)
	}
	switch f := result.Failure; {
	case result.LeftOut != "":
		add(history.Event{Type: history.Info, Error: result.LeftOut})
	case f != nil:
		add(history.Event{
			Type: history.Fail, Key: h.Header.Lock, Node: f.Node, Command: f.Probe, Error: f.Text,
			Count: int64(result.Attempts), Call: f.Call,
		})
	case result.Complete:
		for _, probe := range result.Exercised {
			add(history.Event{Type: history.OK, Command: probe})
		}
	}
}

// keepOnlyNewFailure drops the result of the recovery check, unless it fails a run that would pass otherwise. Saved
// scripts of built-in locks list every event, so a run that has its verdict from the workload must keep its history.
func (rec *Recording) keepOnlyNewFailure() {
	if rec.Recovery.Recorded || rec.Recovery.Failure != nil && !workloadViolates(rec.History) {
		return
	}
	rec.Recovery, rec.Outcome.Unrecovered = Recovery{}, false
}

func workloadViolates(h *history.History) bool {
	tl := checker.NewTimeline(h)
	return tl.Err == nil && checker.Overall(checker.CheckTimeline(tl, checker.RecordedOptions(h))) == checker.Violated
}
