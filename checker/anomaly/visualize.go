package anomaly

import (
	"cmp"
	"errors"
	"fmt"
	"slices"
	"strings"

	"github.com/anishathalye/porcupine"

	"github.com/picklock-dev/picklock/checker/history"
	"github.com/picklock-dev/picklock/checker/internal/bounded"
)

// Picture is Porcupine's search for an order, ready to be drawn.
type Picture struct {
	Model porcupine.Model
	Info  porcupine.LinearizationInfo
	// Rows names the clients, and Blamed is the position of the illegal grant among the operations.
	Rows   []string
	Blamed int
}

// ErrTooManyHolders says that Porcupine's search for a picture did not end within its limit.
var ErrTooManyHolders = errors.New("the overlap has too many holders to draw")

// Picture shows an overlap, up to its grant. The model is the lock whose holds can expire if that grant is the first
// that is not linearizable, and otherwise that of mutual exclusion. A row for the server has the deciding expiry.
func (r *Report) Picture(overlap *Anomaly, clientOf func(history.Event) string) (p Picture, err error) {
	if overlap == nil {
		return p, errors.New("the history has no overlap")
	}
	model, operations := r.showing(overlap)
	model.DescribeOperation = func(input, _ any) string { return input.(operation).describe(clientOf) }
	model.DescribeState = describeState

	var processes []int
	for _, o := range operations {
		processes = append(processes, o.Input.(operation).hold.grant.Process)
	}
	slices.Sort(processes)
	processes = slices.Compact(processes)
	p = Picture{Model: model, Rows: make([]string, len(processes))}
	for i := range operations {
		op := operations[i].Input.(operation)
		row := slices.Index(processes, op.hold.grant.Process)
		operations[i].ClientId, p.Rows[row] = row, clientOf(*op.hold.grant)
		if !op.release && op.hold.grant.Index == overlap.LastGrant().Index {
			p.Blamed = i
		}
	}
	result, info := bounded.Explain(model, operations)
	if result != porcupine.Illegal {
		return p, ErrTooManyHolders
	}
	if expiry, found := r.ExpiryIn(*overlap); found {
		info.AddAnnotations([]porcupine.Annotation{r.annotationOf(expiry)})
	}
	p.Info = info
	return p, nil
}

// showing returns the model that an overlap violates, and the operations that show it.
func (r *Report) showing(overlap *Anomaly) (porcupine.Model, []porcupine.Operation) {
	grant := overlap.LastGrant().Index
	if holds, _ := r.illegalGrants(); holds != nil {
		if illegal := r.illegalOverlap(holds); illegal.LastGrant().Index == grant {
			s := r.stretchSince(holds, illegal.Events[0].Index)
			model := r.expiringLock(s.free)
			_, operations := decide(model, s.holds)
			return model, operations
		}
	}
	holds := untilFirstOverlap(r.calls.holds, r.permits)
	if holds[len(holds)-1].grant.Index != grant { // Porcupine would stop at the earlier overlap
		holds = slices.DeleteFunc(slices.Clone(r.calls.holds), func(h *hold) bool {
			return !slices.ContainsFunc(overlap.Events, func(e history.Event) bool { return e.Index == h.grant.Index })
		})
		return lockModel(r.permits), operationsOf(holds, func(*hold) bool { return false })
	}
	// The page has the latest holds, and those that are still open. If that makes too many, their waits are left out.
	recent := max(len(holds)-bounded.MaxConcurrent, 0)
	earlier := holdersAt(holds[:recent], holds[len(holds)-1])
	movable := func(*hold) bool { return earlier == nil }
	return lockModel(r.permits), operationsOf(slices.Concat(earlier, holds[recent:]), movable)
}

// annotationOf places an expiry before the first event that is not earlier.
func (r *Report) annotationOf(expiry Expiry) porcupine.Annotation {
	events := r.history.Events
	order := at(&events[len(events)-1]).order + 1
	for i := range events {
		if events[i].Time >= expiry.Time {
			order = at(&events[i]).order - 1
			break
		}
	}
	return porcupine.Annotation{Tag: "server", Start: order, Description: expiry.String()}
}

// String says when the hold can expire.
func (x Expiry) String() string {
	lease := x.Node + "'s lease"
	switch {
	case x.Never:
		return x.Node + "'s session did not expire"
	case x.OfSession:
		return fmt.Sprintf("%s's session expired at %.3f s", x.Node, x.Time.Seconds())
	case x.Renewed:
		lease = x.Node + "'s renewed lease"
	}
	text := fmt.Sprintf("%s could expire from %.3f s on", lease, x.Time.Seconds())
	if x.ByWrongClock {
		text += ", by the server's wrong clock"
	}
	return text
}

func (op operation) describe(name func(history.Event) string) string {
	what, when := "is granted the lock", op.hold.grant.Time
	if op.release {
		what, when = "stops holding", op.hold.end.time
	}
	if op.release && op.hold.crashed {
		what = "crashes"
	}
	return fmt.Sprintf("%s %s at %.3f s", name(*op.hold.grant), what, when.Seconds())
}

func describeState(state any) string {
	if s, expires := state.(expiringState); expires {
		if s.holder == nil {
			return fmt.Sprintf("free from %.3f s", s.expiry.Time.Seconds())
		}
		return fmt.Sprintf("held by %s; %s", s.holder.grant.Node, s.expiry)
	}
	var names []string
	for _, h := range state.([]*hold) {
		names = append(names, h.grant.Node)
	}
	return "held by " + cmp.Or(strings.Join(names, ", "), "nobody")
}
