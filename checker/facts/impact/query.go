package impact

import (
	"slices"
	"time"

	"github.com/picklock-dev/picklock/checker/history"
	"github.com/picklock-dev/picklock/faults/faultkind"
)

// In lists the impacts of a history, whose clients are the machines that made calls.
func In(h *history.History) List {
	clients := map[string]bool{}
	for i := range h.Events {
		if e := &h.Events[i]; e.ByClient() {
			clients[e.Node] = true
		}
	}
	all, _ := Of(h, func(machine string) bool { return clients[machine] })
	return all
}

// First is the position of the first fault, or the number of events if there is none.
func First(h *history.History) int {
	for i := range h.Events {
		if h.Events[i].F == history.FaultApplied {
			return i
		}
	}
	return len(h.Events)
}

// End is when the stated duration of the fault at a position was over, or the heal cut it short. parse reads the
// fault's text, in a history that has nothing else.
func End(h *history.History, position int, parse func(text string) history.Fault) time.Duration {
	e := &h.Events[position]
	f := e.Fault
	if f == nil {
		f = new(parse(e.Command))
	}
	if lastsWholeRun(f) {
		return h.Events[len(h.Events)-1].Time
	}
	end := e.Time + f.For
	if !endsAtHeal(f.Kind) {
		return end
	}
	for i := position; i < len(h.Events) && h.Events[i].Time < end; i++ {
		if h.Events[i].F == history.Healed {
			return h.Events[i].Time
		}
	}
	return end
}

func lastsWholeRun(f *history.Fault) bool { return f.Kind == history.FaultDrop && f.For == 0 }

func endsAtHeal(kind history.FaultKind) bool {
	return !faultkind.Named(kind).Has(faultkind.OutlastsHeal)
}

// Size is how long the fault was in force, or by how much it delayed a message or moved a clock, whichever is more.
// It is 0 for a change of a clock's rate or unit.
func (i Impact) Size() time.Duration {
	if i.Effect == Drifts || i.Kind == history.FaultClockUnit {
		return 0
	}
	if i.Kind == history.FaultDrop {
		return i.To - i.From
	}
	return max(i.To-i.From, (i.Cleared - i.To).Abs())
}

// ReachingAny keeps those that were injected into one of some client machines, its links or the servers.
func (l List) ReachingAny(clients map[string]bool) List {
	return slices.DeleteFunc(slices.Clone(l), func(i Impact) bool {
		return len(i.clients) > 0 && !slices.ContainsFunc(i.clients, func(c string) bool { return clients[c] })
	})
}
