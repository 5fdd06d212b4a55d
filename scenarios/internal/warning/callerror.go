package warning

import (
	"fmt"
	"maps"
	"slices"
	"strings"
	"time"

	"github.com/picklock-dev/picklock/checker"
	"github.com/picklock-dev/picklock/checker/facts/impact"
	"github.com/picklock-dev/picklock/checker/findings"
	"github.com/picklock-dev/picklock/checker/history"
	"github.com/picklock-dev/picklock/checker/timeline"
)

// JobCall is a call of a job in the part of a run before anything was made to fail.
type JobCall struct {
	// Return is nil if the call had not returned by then.
	Begin, Return *history.Event
	// Done is the end of its last work; nil if it did none, or stopped it.
	Done   *history.Event
	worked bool
}

// Words are the call's entry point and inputs, as a program names them.
func (c *JobCall) Words() string { return strings.TrimSpace(c.Begin.Value + " " + c.Begin.Keys) }

// Took is how long a call took that has returned.
func (c *JobCall) Took() time.Duration { return c.Return.Time - c.Begin.Time }

// CallError is an error that no fault, cancellation or failure of the work can explain.
type CallError struct {
	*JobCall

	// Earlier are the calls that had returned before it, in that order, and then the one that was still open. Rivals are
	// those of them that overlapped it.
	Earlier, Rivals []*JobCall
}

// CallErrors lists the errors that came after completed work, and those that an interleaving may have caused. An error
// while several other calls are under way is not among the latter: it can be the refusal of a full queue.
func CallErrors(h *history.History) (afterWork, raced []CallError) {
	open, returned := map[int64]*JobCall{}, []*JobCall(nil)
	for i := range impact.First(h) {
		e := &h.Events[i]
		switch c := open[e.CallID]; {
		case e.F == history.WorkloadEnd || e.Command == history.WorkFailed:
			return afterWork, raced
		case e.CallID == e.Index:
			open[e.CallID] = &JobCall{Begin: e}
		case c == nil:
		case e.F == history.Acquire && e.Type == history.OK:
			c.worked, c.Done = true, nil
		case e.F == history.Release && e.Type == history.Invoke && e.Command == "":
			c.Done = e
		case e.F == history.Return:
			delete(open, e.CallID)
			c.Return = e
			if e.Error != "" && c.Done != nil {
				afterWork = append(afterWork, CallError{JobCall: c})
			} else if e.Error != "" && !c.worked && len(open) <= 1 {
				earlier := slices.AppendSeq(slices.Clip(returned), maps.Values(open)) // order-free: there is at most one
				raced = append(raced, withRivals(c, earlier)...)
			}
			returned = append(returned, c)
		}
	}
	return afterWork, raced
}

// withRivals is nil if none of the earlier calls overlapped the one that has failed.
func withRivals(c *JobCall, earlier []*JobCall) []CallError {
	first := slices.IndexFunc(earlier, func(other *JobCall) bool {
		return other.Return == nil || other.Return.Index > c.Begin.Index
	})
	if first < 0 {
		return nil
	}
	return []CallError{{c, earlier, earlier[first:]}}
}

// Incident describes the error in the form from which a counterexample is told.
func (c CallError) Incident(tl *timeline.Timeline) checker.Violation {
	v := checker.Violation{Kind: findings.KindNeedlessError, Key: tl.Header.Lock, From: c.Return.Time, To: c.Return.Time}
	for _, call := range append([]*JobCall{c.JobCall}, c.Rivals...) {
		v.Events = append(v.Events, call.Begin.Index)
		if call.Return != nil && call.Return.Index <= c.Return.Index {
			v.Events = append(v.Events, call.Return.Index)
		}
		v.Processes, v.Nodes = append(v.Processes, call.Begin.Process), append(v.Nodes, call.Begin.Node)
	}
	if c.Done != nil {
		v.Events = append(v.Events, c.Done.Index)
		v.Text = fmt.Sprintf("%s completed its work and then raised %.200q", tl.Name(v.Processes[0]), c.Return.Error)
	} else {
		v.Text = fmt.Sprintf("%s raised %.200q in a race with %s, but does not when it runs after that call or during "+
			"its work", tl.Name(v.Processes[0]), c.Return.Error, tl.Name(v.Processes[1]))
	}
	slices.Sort(v.Events)
	return v
}
