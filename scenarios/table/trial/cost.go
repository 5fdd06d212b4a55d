package trial

import (
	"time"

	"github.com/picklock-dev/picklock/checker/anomaly"
	"github.com/picklock-dev/picklock/checker/history"
)

// Cost is what a run has paid for its safety. See anomaly.Report.
type Cost struct {
	Fenced      bool          `json:",omitempty"`
	CutShort    bool          `json:",omitempty"`
	LongestIdle time.Duration `json:",omitempty"`
}

// Beyond leaves out what the same run costs without its fault.
func (c Cost) Beyond(control Cost) Cost {
	return Cost{
		Fenced:      c.Fenced && !control.Fenced,
		CutShort:    c.CutShort && !control.CutShort,
		LongestIdle: max(c.LongestIdle-control.LongestIdle, 0),
	}
}

// costOf counts a client as healthy unless a fault has hit it or one of its links. Faults at the start only set the
// run up, as when they bind each client to one server.
func costOf(h *history.History, report *anomaly.Report) Cost {
	var impaired []string
	var pauses []anomaly.Span
	for i := range h.Events {
		e := &h.Events[i]
		if e.F != history.FaultApplied || e.Time == 0 {
			continue
		}
		impaired = append(impaired, e.Node, e.Fault.From, e.Fault.To)
		if e.Fault.Kind == history.FaultPause {
			pauses = append(pauses, anomaly.Span{Node: e.Node, From: e.Time, To: e.Time + e.Fault.For})
		}
	}
	return Cost{Fenced: report.Fenced, CutShort: report.CutShort, LongestIdle: report.LongestIdle(impaired, pauses)}
}
