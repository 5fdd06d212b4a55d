package anomaly

import (
	"cmp"
	"errors"
	"fmt"
	"io"
	"slices"
	"strings"

	"github.com/anishathalye/porcupine"
)

// Visualize writes Porcupine's page of an overlap, up to its grant. The model is the lock with a lease if the history
// is not linearizable, and otherwise that of mutual exclusion.
func (r *Report) Visualize(w io.Writer) error {
	model := r.leasedLock()
	holds, _ := r.illegalGrants()
	if holds == nil {
		model = lockModel(r.permits)
		holds = untilFirstIllegal(model, r.calls.holds)
	}
	if holds == nil {
		return errors.New("the history has no overlap")
	}
	model.DescribeOperation = func(input, _ any) string { return input.(operation).String() }
	model.DescribeState = describeState

	var processes []int
	for _, h := range holds {
		processes = append(processes, h.grant.Process)
	}
	slices.Sort(processes)
	processes = slices.Compact(processes)
	operations := operationsOf(holds)
	for i := range operations {
		operations[i].ClientId = slices.Index(processes, operations[i].Input.(operation).hold.grant.Process)
	}
	_, info := porcupine.CheckOperationsVerbose(model, operations, 0)
	return porcupine.Visualize(model, info, w)
}

func (op operation) String() string {
	what, when := "is granted the lock", op.hold.grant.Time
	if op.release {
		what, when = "stops holding", op.hold.end.time
	}
	if op.release && op.hold.crashed {
		what = "crashes"
	}
	return fmt.Sprintf("%s %s at %.3f s", op.hold.grant.Node, what, when.Seconds())
}

func describeState(state any) string {
	if s, leased := state.(leaseState); leased {
		if s.holder == nil {
			return fmt.Sprintf("free from %.3f s", s.free.Seconds())
		}
		return fmt.Sprintf("held by %s, whose lease cannot end before %.3f s", s.holder.grant.Node, s.free.Seconds())
	}
	var names []string
	for _, h := range state.([]*hold) {
		names = append(names, h.grant.Node)
	}
	return "held by " + cmp.Or(strings.Join(names, ", "), "nobody")
}
