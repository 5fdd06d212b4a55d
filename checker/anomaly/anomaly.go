// Package anomaly says what happened in a run: whether a lock had two holders and whether that was linearizable,
// whether the resource accepted a stale write or refused a rightful one, and whether the lock stayed stuck after the
// faults.
//
// It excuses nothing, since it does not know what the lock promises. It reads the clients' calls and the resource's
// log, and for linearizability also when the servers could expire a hold. It shares no rule with package checker. That
// makes it a second opinion on that package, and the check behind the table of "picklock compare".
//
// model.go is the Porcupine model of mutual exclusion, and linearizability.go that of the second verdict. search.go
// gives the second only the stretch around an overlap. Only expiry.go reads the servers' events and clocks. Package
// verdict names the results, and words them.
package anomaly

import (
	"slices"
	"time"

	"github.com/picklock-dev/picklock/checker/history"
)

// Kind is a kind of anomaly.
type Kind string

// The kinds of anomalies.
const (
	// Overlap says that more clients relied on the lock at once than it admits.
	Overlap Kind = "overlap"
	// StaleWrite says that the resource accepted a write of one hold after a write of a later hold.
	StaleWrite Kind = "stale write"
	// Stuck says that a client waited in vain after the faults, although nobody held the lock.
	Stuck Kind = "stuck"
	// Refused says that the resource rejected a write of the rightful holder, because an earlier one had a higher token.
	Refused Kind = "refused"
)

// Anomaly is the first occurrence of its kind in a run.
type Anomaly struct {
	Kind     Kind
	From, To time.Duration
	// Events show it. For an overlap they are the grants, and for a stuck lock the call that was not served. For a stale
	// write they are its grant and its call, the grant and the write of the later hold, and its arrival. A refused
	// write has the same, with the earlier hold in place of the later one.
	Events []history.Event
}

// LastGrant is the one that began an overlap.
func (a *Anomaly) LastGrant() history.Event { return a.Events[len(a.Events)-1] }

// Report is the result of Check.
type Report struct {
	Anomalies []Anomaly
	// ContendedUntil is the last time before the heal at which two clients wanted or held the lock; negative if none did.
	ContendedUntil time.Duration
	// LongestOverlap is the longest time for which a hold was one too many.
	LongestOverlap time.Duration
	// Fenced says that the resource rejected a write, and CutShort that a hold had ended before its client released it.
	Fenced, CutShort bool

	history *history.History
	calls   *calls
	permits int
	servers *serverEvents // read when an overlap first needs them
}

// Check finds the anomalies of a history.
func Check(h *history.History) Report {
	calls := readCalls(h)
	permits := max(h.Header.Permits, 1)
	report := Report{
		ContendedUntil: calls.contendedUntil, CutShort: calls.cutShort, history: h, calls: calls, permits: permits,
	}
	report.LongestOverlap = slices.Max(append(overlapsOf(calls.holds, permits).Lengths, 0))
	if permits > 1 { // the holders of a semaphore write in any order
		calls.writes = nil
	}
	report.Fenced = slices.ContainsFunc(calls.writes, func(w write) bool { return !w.arrived.Accepted })
	for _, a := range []*Anomaly{
		findOverlap(calls.holds, permits),
		findStaleWrite(calls.writes),
		findStuck(calls, &h.Header),
		findRefusedWrite(calls.writes),
	} {
		if a != nil {
			report.Anomalies = append(report.Anomalies, *a)
		}
	}
	return report
}

// CheckWithLateService is Check, but a client that has waited for the whole grace period is stuck even if it is served
// later, as when TCP gives up after 15 minutes. The result then does not depend on how long the run goes on.
func CheckWithLateService(h *history.History) Report {
	report := Check(h)
	if report.has(Stuck) {
		return report
	}
	if late := findLateService(report.calls, &h.Header); late != nil {
		report.Anomalies = append(report.Anomalies, *late)
	}
	return report
}

// History is the one that was checked.
func (r *Report) History() *history.History { return r.history }

// Find returns the anomaly of a kind, or nil.
func (r *Report) Find(kind Kind) *Anomaly {
	i := slices.IndexFunc(r.Anomalies, func(a Anomaly) bool { return a.Kind == kind })
	if i < 0 {
		return nil
	}
	return &r.Anomalies[i]
}

// Exercised reports whether a run without an anomaly of a kind could have had one.
func (r *Report) Exercised(kind Kind) bool {
	holds, writes := r.calls.holds, r.calls.writes
	switch kind {
	case Overlap:
		return slices.ContainsFunc(holds, func(h *hold) bool { return h.call.Process != holds[0].call.Process }) ||
			slices.ContainsFunc(holds, r.calls.keptOut)
	case Stuck:
		return !r.calls.mayBeStuck()
	default:
		return slices.ContainsFunc(writes, func(w write) bool { return w.hold != writes[0].hold })
	}
}

// keptOut reports whether a client that was never served was refused during a hold, or waited through a part of it.
func (r *calls) keptOut(h *hold) bool {
	during := func(a attempt) bool {
		return a.result != history.Info && a.call.F != history.Release && a.call.Time < h.end.time && h.grant.Time <= a.until
	}
	return slices.ContainsFunc(r.clients, func(c *client) bool {
		return c.process != h.call.Process && slices.ContainsFunc(c.waiting, during)
	})
}

func (r *Report) has(kind Kind) bool { return r.Find(kind) != nil }

// OverlapAmong returns the overlap that the holds of some processes have at an instant, or nil.
func (r *Report) OverlapAmong(processes []int, instant time.Duration) *Anomaly {
	open := slices.DeleteFunc(slices.Clone(r.calls.holds), func(h *hold) bool {
		return !slices.Contains(processes, h.call.Process) || h.grant.Time > instant || h.end.time < instant
	})
	for ; len(open) > 1; open = open[:len(open)-1] {
		overlap, taken := overlapOfLast(open), 0
		for _, h := range open {
			if slices.ContainsFunc(overlap.Events, func(e history.Event) bool { return e.Index == h.grant.Index }) {
				taken += h.permits()
			}
		}
		if taken > r.permits {
			return overlap
		}
	}
	return nil
}

// OverlapBehind returns the overlap from which a stale write follows: its writer still relied on the lock when a later
// holder was granted it. It is nil if the writer's hold had ended by then, so that only the write was late.
// A refused write follows from an overlap if its writer was granted the lock while another client held it.
func (r *Report) OverlapBehind(write Anomaly) *Anomaly {
	writer := slices.IndexFunc(r.calls.holds, func(h *hold) bool { return h.grant.Index == write.Events[0].Index })
	if writer < 0 {
		return nil
	}
	if write.Kind == Refused {
		own := r.calls.holds[writer]
		for _, rival := range holdersAt(r.calls.holds, own) {
			if rival.competesWith(own) {
				return overlapOfLast([]*hold{rival, own})
			}
		}
		return nil
	}
	for i := writer + 1; i < len(r.calls.holds); i++ {
		first, later := r.calls.holds[writer], r.calls.holds[i]
		if first.competesWith(later) && first.end.order > at(later.grant).order {
			return overlapOfLast([]*hold{first, later})
		}
	}
	return nil
}

// findStaleWrite reads the resource's log. Say c1 sends a write and is paused, and c2 then acquires and writes. If the
// resource accepts c1's write after that, it has overwritten newer data. A resource that checks tokens refuses it,
// provided that c2's token is higher.
func findStaleWrite(writes []write) *Anomaly {
	newest := map[string]write{} // by the keys that the write's hold has
	for _, w := range writes {
		if !w.arrived.Accepted {
			continue
		}
		before, written := newest[w.hold.call.Keys]
		if written && w.hold.grant.Index < before.hold.grant.Index {
			return w.after(before, StaleWrite)
		}
		newest[w.hold.call.Keys] = w
	}
	return nil
}

// findRefusedWrite looks for tokens that have started again. Say c1 writes with token 7, the server loses its counter,
// and c2 then acquires and gets token 1. The resource refuses c2, although it is the rightful holder. If c2 had asked
// before c1's grant, its own grant might be the older one with a slow reply, which the resource must refuse.
func findRefusedWrite(writes []write) *Anomaly {
	var newest write
	for _, w := range writes {
		switch {
		case w.arrived.Accepted:
			newest = w
		case newest.hold != nil && newest.hold.call.Keys == w.hold.call.Keys && newest.hold.grant.Index < w.hold.call.Index:
			return w.after(newest, Refused)
		}
	}
	return nil
}

func (w write) after(before write, kind Kind) *Anomaly {
	events := []history.Event{*w.hold.grant, *w.sent, *before.hold.grant, *before.arrived, *w.arrived}
	return &Anomaly{Kind: kind, From: w.arrived.Time, To: w.arrived.Time, Events: events}
}
