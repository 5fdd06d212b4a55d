package cause

import (
	"slices"
	"strconv"
	"strings"

	"github.com/picklock-dev/picklock/checker/explain/evidence"
	"github.com/picklock-dev/picklock/checker/explain/ledger"
	"github.com/picklock-dev/picklock/checker/facts/impact"
	"github.com/picklock-dev/picklock/checker/history"
	"github.com/picklock-dev/picklock/internal/base/lockcode"
)

// mostBlamedLines is how many stalled lines a cause cites. With more, it would not say where to look, and shrinking
// has to remove some first.
const mostBlamedLines = 2

// MayBlameStalls reports whether a cause would cite the stalls of a run that passes without them.
func MayBlameStalls(log *evidence.Log) bool {
	lines := map[string]bool{}
	for _, s := range log.Stalls {
		lines[s.Line] = true
	}
	return len(lines) > 0 && len(lines) <= mostBlamedLines
}

// preemptions cites, for each stalled line, the last stall before the violation in which another thread ran, or else
// the last one.
func (a *analysis) preemptions() (clauses []Clause) {
	if !a.Log.PassesWithoutStalls {
		return nil
	}
	for i := range slices.Backward(a.Log.Stalls) {
		s := &a.Log.Stalls[i]
		k := slices.IndexFunc(clauses, func(c Clause) bool { return c.Stall.Line == s.Line })
		if s.From > a.at || k >= 0 && (clauses[k].Stall.Meanwhile != nil || s.Meanwhile == nil) {
			continue
		}
		c := Clause{Fact: Preempted, Stall: s, Event: a.stallEvent(s), Other: a.newsDuring(s), Source: a.frameAt(s.Line)}
		if k >= 0 {
			clauses[k] = c
		} else {
			clauses = append(clauses, c)
		}
	}
	slices.Reverse(clauses)
	return clauses
}

func (d *Data) stallEvent(s *evidence.Stall) *history.Event {
	return d.LastFault(s.From, func(i impact.Impact) bool {
		return i.Kind == history.FaultStall && i.Machine == s.Machine && i.From == s.From && i.To == s.To &&
			slices.Contains(strings.Fields(d.History.Events[i.Position].Command), s.Line)
	})
}

// newsDuring is the first request that changed data during a stall, or the first notification that reached its machine.
func (d *Data) newsDuring(s *evidence.Stall) *ledger.Entry {
	for _, e := range d.Entries {
		if e.IsRequest() && len(e.Changes) > 0 && s.From < e.Time && e.Time < s.To ||
			e.Kind == evidence.Pushed && e.Client == s.Machine && s.From < e.Arrived && e.Arrived < s.To {
			return e
		}
	}
	return nil
}

// frameAt gives a line such as "lock.go:45" its directory, if a request was sent from one file of that name.
func (d *Data) frameAt(line string) evidence.Frame {
	colon := strings.LastIndex(line, ":")
	name := line[:max(colon, 0)]
	number, _ := strconv.Atoi(line[colon+1:])
	var paths []string
	for _, e := range d.Entries {
		for _, f := range e.Stack {
			if !slices.Contains(paths, f.File) {
				paths = append(paths, f.File)
			}
		}
	}
	paths = slices.DeleteFunc(paths, func(path string) bool { return lockcode.FileName(path) != name })
	if len(paths) == 1 {
		name = paths[0]
	}
	return evidence.Frame{File: name, Line: number}
}

// ThreadRace returns the stall that explains a violation better than the other clauses do; nil if there is none. That
// takes another thread that ran meanwhile, and facts that only say what the lock failed to do. A request that harmed a
// holder, or a fault that the lock mishandled, has a fix of its own.
func ThreadRace(h *history.History, clauses []Clause) *Clause {
	i := slices.IndexFunc(clauses, func(c Clause) bool { return c.Fact == Preempted && c.Stall.Meanwhile != nil })
	if i < 0 || slices.ContainsFunc(clauses, func(c Clause) bool { return slices.Contains(blamesRequest, c.Fact) }) ||
		impact.In(h).Has(func(i impact.Impact) bool { return i.Kind != history.FaultStall }) {
		return nil
	}
	return &clauses[i]
}

var blamesRequest = []Fact{Deleted, Changed, Present, Listened, Delayed, Deadline, DataWrite, LetGo}
