package checker

import (
	"slices"
	"time"

	"github.com/picklock-dev/picklock/checker/history"
)

// allowance is time for which a correct lock may stay without a holder, beyond the grace of its scenario.
type allowance struct {
	causes []string
	// combine makes one length of several of these causes.
	combine func(a, b time.Duration) time.Duration
	// floor says that the length is a least bound, and no addition.
	floor bool
	// prolongs reports whether the run goes on for as much longer while clients still wait; nil = never.
	prolongs func(*history.Header) bool
	applies  func(*history.Header) bool // nil = to every lock
}

func longest(a, b time.Duration) time.Duration { return max(a, b) }

func total(a, b time.Duration) time.Duration { return a + b }

func always(*history.Header) bool { return true }

// gatesUserCode reports whether a run decides a pass of user-supplied code, which must not end before its bound.
func gatesUserCode(h *history.Header) bool { return h.Opaque && h.HelpsHolders() }

// allowances is the only place that lengthens the liveness bound.
var allowances = []allowance{
	// Both count from the heal, so a client waits for the later one.
	{causes: []string{history.AllowTimeout, history.AllowRetransmission}, combine: longest, prolongs: always},
	// One sleep is enough, because the retry then finds the faults gone.
	{causes: []string{history.AllowBackOff}, combine: longest, prolongs: always},
	{causes: []string{history.AllowRecovery}, combine: longest, prolongs: always},
	{causes: []string{history.AllowPolling}, combine: longest, prolongs: always},
	{causes: []string{history.AllowSetBack}, combine: total, prolongs: gatesUserCode},
	// The grace of the suite, which user-supplied locks run, covers these messages already.
	{
		causes: []string{history.AllowOverdue}, combine: longest,
		applies: func(h *history.Header) bool { return !h.Opaque },
	},
	{causes: []string{history.AllowHandshake}, combine: longest, floor: true},
	// It excuses errors. An ensemble's handshake allowance is longer than an election.
	{causes: []string{history.AllowElection}, combine: longest, floor: true},
}

// Bounds are the limits in time that follow from a scenario's grace and a run's allowances.
type Bounds struct {
	// Liveness is Options.LivenessBound.
	Liveness time.Duration
	// Overtime is for how long a run goes on after its clients have stopped to begin calls, if one still waits.
	Overtime time.Duration
}

// BoundsOf derives the bounds from a header with Checks, and from the history.Allowance events among events.
func BoundsOf(h *history.Header, events []history.Event) Bounds {
	lengths := make([]time.Duration, len(allowances))
	for i := range events {
		if e := &events[i]; e.F == history.Allowance {
			k := slices.IndexFunc(allowances, func(a allowance) bool { return slices.Contains(a.causes, e.Command) })
			if k >= 0 {
				lengths[k] = allowances[k].combine(lengths[k], e.Wait)
			}
		}
	}
	b, floor := Bounds{h.Checks.Grace, h.Checks.Grace}, time.Duration(0)
	if h.Opaque { // without the server's records, only a longer wait tells a stuck lock from bad luck
		b.Overtime += h.Checks.Grace
	}
	for k, a := range allowances {
		switch {
		case a.applies != nil && !a.applies(h):
		case a.floor:
			floor = max(floor, lengths[k])
		case a.prolongs != nil && a.prolongs(h):
			b.Liveness, b.Overtime = b.Liveness+lengths[k], b.Overtime+lengths[k]
		default:
			b.Liveness += lengths[k]
		}
	}
	b.Liveness = max(b.Liveness, floor)
	return b
}

// RecordedOptions are the options with which the run that recorded a history checked it. They are zero for a history
// that does not say, such as one that was recorded elsewhere.
func RecordedOptions(h *history.History) Options {
	c := h.Header.Checks
	if c == nil {
		return Options{}
	}
	return Options{
		Guarantees: Guarantees{
			Reentrant: c.Reentrant, Fenced: c.Fenced, Leased: c.Leased, Fair: c.Fair, NotifiesLoss: c.NotifiesLoss,
			Renewed: h.Header.Renews,
		},
		LivenessBound: BoundsOf(&h.Header, h.Events).Liveness, Margin: c.Margin,
		Properties: rulesOf(&h.Header).recorded(&h.Header),
	}
}

// recordedProperties leaves out those that the history of a user-supplied lock cannot show.
func recordedProperties(h *history.Header) []Property {
	if h.Checks != nil && h.Checks.OnlyExclusion {
		return []Property{MutualExclusion}
	}
	if !h.Opaque {
		return nil
	}
	return slices.DeleteFunc(Properties(), func(p Property) bool {
		return find(ofLock, p).fromRecords && !IsProbed(p) || p == Order && sharesSessions(h)
	})
}

// sharesSessions reports whether nothing tells whose place in a queue a node is.
func sharesSessions(h *history.Header) bool {
	return h.Opaque && h.Checks != nil && h.Checks.SharedSessions
}
