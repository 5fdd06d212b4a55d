package checker

import (
	"cmp"
	"slices"

	"github.com/picklock-dev/picklock/checker/history"
)

func (tl *Timeline) relianceOn(c *claim, promises []promise) *reliance {
	granted := &tl.Events[tl.operations[c.acquire].ret]
	return &reliance{
		claim: c, promises: promises, lease: cmp.Or(granted.Lease, tl.Header.Lease), notifies: granted.Notifies,
	}
}

// protect makes the claims of a lock from its holds: it cuts out what the exemption table covers, and counts the
// overlaps that go with it.
func (tl *Timeline) protect(log *lockLog) {
	log.claims = log.holds
	if len(tl.jumps) == 0 && (!tl.Header.Opaque || len(tl.faults) == 0) {
		return
	}
	windows := make(map[*claim][]window)
	for k := range log.holds {
		if c := &log.holds[k]; !c.empty() {
			if exempt := tl.exempt(tl.relianceOn(c, log.promises[int32(k)])); len(exempt) > 0 {
				windows[c] = exempt
			}
		}
	}
	if len(windows) == 0 {
		return
	}
	contested := tl.countExempted(log, windows)
	log.claims = make([]claim, 0, len(log.holds))
	for k := range log.holds {
		c := &log.holds[k]
		if !contested[c] { // a freeze that did no harm leaves the hold in one piece
			windows[c] = slices.DeleteFunc(windows[c], func(w window) bool { return !w.row.byServer })
		}
		c.hold = int32(k)
		log.claims = append(log.claims, cut(*c, windows[c])...)
	}
	slices.SortStableFunc(log.claims, func(x, y claim) int { return x.start.compare(y.start) })
	tl.reassign(log)
}

// countExempted counts the overlaps of holds that begin in a window, and returns all holds that overlap.
func (tl *Timeline) countExempted(log *lockLog, windows map[*claim][]window) map[*claim]bool {
	contested := make(map[*claim]bool)
	for next, holders := range tl.conflicts(log.holds) {
		var row *exemption
		for _, c := range append(holders, next) {
			contested[c] = true
			for _, w := range windows[c] {
				if row == nil && w.from.before(next.start) && !w.to.before(next.start) {
					row = w.row
				}
			}
		}
		if row != nil {
			tl.exempted = append(tl.exempted, row)
		}
	}
	return contested
}

// cut returns the parts of a hold outside of some windows. The first part is there even if it is empty.
func cut(rest claim, windows []window) (parts []claim) {
	for _, w := range windows {
		if len(parts) == 0 || rest.start.before(w.from) {
			part := rest
			part.deadline = max(w.from.time, rest.start.time)
			part.end, part.ending, part.exempted = instant{part.deadline, none}, EndsExpired, true
			parts = append(parts, part)
		}
		if rest.start, rest.continued = later(rest.start, w.to), true; rest.empty() {
			return parts
		}
	}
	return append(parts, rest)
}

// reassign points operations at claims in the place of holds. One inside a window finds its hold expired.
func (tl *Timeline) reassign(log *lockLog) {
	parts := make([][]int32, len(log.holds))
	for k := range log.claims {
		hold := log.claims[k].hold
		parts[hold] = append(parts[hold], int32(k))
	}
	for _, id := range log.operations {
		o := &tl.operations[id]
		if o.claim == none {
			continue
		}
		at := tl.instantOf(o.call)
		if o.acquires() {
			at = tl.instantOf(o.ret)
		}
		own := parts[o.claim]
		o.claim = own[0]
		for _, k := range own {
			c := &log.claims[k]
			if c.start.before(at) {
				o.claim = k
			}
			if c.exempted && o.acquires() && o.outcome() == history.OK {
				log.expiries = append(log.expiries, expiry{position: max(tl.firstAt(c.end), o.call), acquire: id})
			}
		}
		if c := &log.claims[o.claim]; c.exempted && c.end.before(at) && o.before > 0 {
			if o.before, o.stale = 0, o.stale+o.before; !o.acquires() {
				o.claim = none
			}
		}
	}
}
