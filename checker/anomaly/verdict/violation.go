package verdict

import (
	"fmt"
	"slices"

	"github.com/picklock-dev/picklock/checker"
	"github.com/picklock-dev/picklock/checker/anomaly"
	"github.com/picklock-dev/picklock/checker/findings"
	"github.com/picklock-dev/picklock/checker/timeline"
	"github.com/picklock-dev/picklock/internal/base/quantity"
)

// Violation words an anomaly.
func Violation(tl *timeline.Timeline, a anomaly.Anomaly) checker.Violation {
	h := &tl.Header
	v := checker.Violation{Key: h.Lock, From: a.From, To: a.To}
	for _, e := range a.Events {
		v.Events = append(v.Events, e.Index)
		if !slices.Contains(v.Processes, e.Process) {
			v.Processes, v.Nodes = append(v.Processes, e.Process), append(v.Nodes, e.Node)
		}
	}
	slices.Sort(v.Events)
	switch a.Kind {
	case anomaly.Overlap:
		v.Kind = findings.KindOverlap
		holders := Holders(tl, a)
		if len(a.Events) == 2 {
			holders += " both"
		}
		v.Text = fmt.Sprintf("%s held %s %s", holders, h.Lock, quantity.Span(a.From, a.To))
	case anomaly.StaleWrite:
		sent, newer := a.Events[1], a.Events[3]
		v.Kind, v.Key = findings.KindStaleWrite, h.Resource
		v.Text = fmt.Sprintf("at %s the resource accepted a write that %s had begun at %s, although the later holder %s "+
			"had written at %s", quantity.Seconds(a.From), tl.Name(sent.Process), quantity.Seconds(sent.Time),
			tl.Name(a.Events[2].Process), quantity.Seconds(newer.Time))
	case anomaly.Refused:
		sent, earlier := a.Events[1], a.Events[3]
		v.Kind = findings.KindTokenFell
		v.Text = fmt.Sprintf("at %s the resource refused a write of %s, whose hold is later than the one in which %s "+
			"had written at %s", quantity.Seconds(a.From), tl.Name(sent.Process), tl.Name(a.Events[2].Process),
			quantity.Seconds(earlier.Time))
	case anomaly.Stuck:
		v.Kind = findings.KindStuck
		v.Text = fmt.Sprintf("%s was not served %s, although nobody held %s", tl.Name(v.Processes[0]),
			quantity.Span(a.From, a.To), h.Lock)
	}
	return v
}

// Holders names the clients of an overlap as the steps of a counterexample do, such as c1/2 for a second thread.
func Holders(tl *timeline.Timeline, a anomaly.Anomaly) string {
	var names []string
	for _, grant := range a.Events {
		names = append(names, tl.Name(grant.Process))
	}
	return quantity.List(names)
}

// illegalGrant words the overlap that no expiry explains.
func illegalGrant(tl *timeline.Timeline, overlap anomaly.Anomaly) checker.Violation {
	v := Violation(tl, overlap)
	v.Kind, v.To = findings.KindIllegalAcquire, v.From
	v.Text = fmt.Sprintf("no expiry explains that %s held %s at %s", Holders(tl, overlap), v.Key, quantity.Seconds(v.From))
	slices.Reverse(v.Processes) // the offender comes first
	slices.Reverse(v.Nodes)
	return v
}
