package recorded

import (
	"slices"

	"github.com/picklock-dev/picklock/checker"
	"github.com/picklock-dev/picklock/checker/history"
	"github.com/picklock-dev/picklock/checker/timeline"
)

// maxTrimChecks bounds how many candidate histories Trim checks.
const maxTrimChecks = 4000

// Trim returns a small part of a history that shows the same violation: the same kind, key and processes, with the
// events that it names. Events keep their indices and times.
func (c Checker) Trim(h *history.History, p checker.Property, v checker.Violation) *history.History {
	c.Properties, c.MaxViolations = []checker.Property{p}, 1000
	pinned, units := group(h, v)
	build := func(units [][]int) *history.History {
		positions := append(slices.Concat(units...), pinned...)
		slices.Sort(positions)
		part := &history.History{Header: h.Header, Events: make([]history.Event, 0, len(positions))}
		for _, i := range slices.Compact(positions) {
			part.Events = append(part.Events, h.Events[i])
		}
		return part
	}
	checks := 0
	shows := func(units [][]int) bool {
		checks++
		verdicts := c.Check(build(units))
		return len(verdicts) > 0 && slices.ContainsFunc(verdicts[0].Violations, func(x checker.Violation) bool {
			return x.Kind == v.Kind && x.Key == v.Key && x.From == v.From && slices.Equal(x.Processes, v.Processes)
		})
	}
	for size := (len(units) + 1) / 2; size > 0; {
		before := len(units)
		for to := len(units); to > 0 && checks < maxTrimChecks; to -= size {
			if rest := slices.Concat(units[:max(to-size, 0)], units[to:]); shows(rest) {
				units = rest
			}
		}
		if size > 1 || len(units) == before {
			size /= 2
		}
	}
	// What follows the violation can go even from the units that stay.
	slices.Sort(pinned)
	for len(pinned) > 0 && checks < maxTrimChecks && !slices.Contains(v.Events, h.Events[pinned[len(pinned)-1]].Index) {
		if pinned = pinned[:len(pinned)-1]; !shows(units) {
			pinned = pinned[:len(pinned)+1]
			break
		}
	}
	short := build(units)
	// Faults help a reader even where the checker does not need them.
	for i := range h.Events {
		if e, n := &h.Events[i], len(short.Events); e.F == history.FaultApplied && n > 0 &&
			short.Events[0].Index < e.Index && e.Index < short.Events[n-1].Index {
			units = append(units, []int{i})
		}
	}
	if shows(units) {
		return build(units)
	}
	return short
}

// group partitions the events' positions into those that must stay and units that are dropped whole. A call goes with
// its return and its server events, and an acquire with what ended its hold, so that no hold appears longer than it
// was.
func group(h *history.History, v checker.Violation) (pinned []int, units [][]int) {
	type holder struct {
		process int
		owner   string
		key     string
	}
	tl, unitOf, held, latest := checker.NewTimeline(h), map[int]int{}, map[holder][]int{}, map[holder]int{}
	for i := range h.Events {
		e, call := &h.Events[i], tl.CallOf(i)
		who := holder{process: e.Process, key: e.Key}
		if h.Header.OwnersAreClients && e.Owner != "" {
			who = holder{owner: e.Owner, key: e.Key}
		}
		unit, known := unitOf[call]
		switch n := len(held[who]); {
		case known && call != timeline.None:
		case e.F == history.Release && n > 0:
			unit, held[who] = held[who][n-1], held[who][:n-1]
		case (e.StandsAlone() || e.F == history.Extend) && latest[who] > 0:
			unit = latest[who] - 1
		default:
			unit, units = len(units), append(units, nil)
		}
		unitOf[call], units[unit] = unit, append(units[unit], i)
		if (e.F == history.Acquire || e.F == history.TryAcquire) && e.Type == history.OK {
			held[who], latest[who] = append(held[who], unit), unit+1
		}
	}
	units = slices.DeleteFunc(units, func(unit []int) bool {
		stays := slices.ContainsFunc(unit, func(i int) bool {
			e := &h.Events[i]
			return slices.Contains(v.Events, e.Index) || e.F == history.Healed || e.F == history.WorkloadEnd ||
				e.F == history.Allowance
		})
		if stays {
			pinned = append(pinned, unit...)
		}
		return stays
	})
	return pinned, units
}
