package verdict

import (
	"fmt"
	"slices"

	"github.com/picklock-dev/picklock/checker"
	"github.com/picklock-dev/picklock/checker/anomaly"
	"github.com/picklock-dev/picklock/checker/history"
	"github.com/picklock-dev/picklock/internal/base/quantity"
)

// Violation words an anomaly.
func Violation(h *history.Header, a anomaly.Anomaly) checker.Violation {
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
		v.Kind = checker.KindOverlap
		v.Text = fmt.Sprintf("%s held %s %s", Holders(a), h.Lock, quantity.Span(a.From, a.To))
	case anomaly.StaleWrite:
		sent, newer := a.Events[1], a.Events[3]
		v.Kind, v.Key = checker.KindStaleWrite, h.Resource
		v.Text = fmt.Sprintf("at %s the resource accepted a write that %s had begun at %s, although the later holder %s "+
			"had written at %s", quantity.Seconds(a.From), sent.Node, quantity.Seconds(sent.Time), newer.Node,
			quantity.Seconds(newer.Time))
	case anomaly.Refused:
		sent, earlier := a.Events[1], a.Events[3]
		v.Kind = checker.KindTokenFell
		v.Text = fmt.Sprintf("at %s the resource refused a write of %s, whose hold is later than the one in which %s "+
			"had written at %s", quantity.Seconds(a.From), sent.Node, earlier.Node, quantity.Seconds(earlier.Time))
	case anomaly.Stuck:
		v.Kind = checker.KindStuck
		v.Text = fmt.Sprintf("%s was not served %s, although nobody held %s", v.Nodes[0], quantity.Span(a.From, a.To),
			h.Lock)
	}
	return v
}

// Holders names the machines of an overlap.
func Holders(a anomaly.Anomaly) string {
	var machines []string
	for _, grant := range a.Events {
		if slices.Contains(machines, grant.Node) {
			grant.Node = "another thread of " + grant.Node
		}
		machines = append(machines, grant.Node)
	}
	return quantity.List(machines)
}

// illegalGrant words the overlap that no expiry explains.
func illegalGrant(h *history.Header, overlap anomaly.Anomaly) checker.Violation {
	v := Violation(h, overlap)
	v.Kind, v.To = checker.KindIllegalAcquire, v.From
	v.Text = fmt.Sprintf("no expiry explains that %s held %s at %s", Holders(overlap), h.Lock, quantity.Seconds(v.From))
	slices.Reverse(v.Processes) // the offender comes first
	slices.Reverse(v.Nodes)
	return v
}
