package checker

import (
	"cmp"
	"slices"
	"time"

	"github.com/picklock-dev/picklock/checker/history"
)

func (tl *Timeline) relianceOn(c *claim, promises []promise) *reliance {
	granted := &tl.Events[tl.operations[c.acquire].ret]
	r := &reliance{claim: c, promises: promises, lease: cmp.Or(granted.Lease, tl.Header.Lease), learns: neverTold}
	if c.deadline != 0 {
		r.learns = byDeadline
	} else if granted.Notifies {
		r.learns = bySignal
	}
	return r
}

// protect makes the claims of a lock from its holds: it cuts out what the rule excuses, and counts the overlaps that go
// with it.
func (tl *Timeline) protect(log *lockLog) {
	log.claims = log.holds
	if len(tl.earlyEnds) == 0 && (!tl.Header.Opaque || len(tl.impacts) == 0) {
		return
	}
	contests, contestedUntil := make(map[*claim][]time.Duration), make(map[*claim]time.Duration)
	for next, open := range tl.conflicts(log.holds) {
		end := open.conflictEnd(next).time
		for _, c := range append(open.rivalsOf(next), next) {
			contests[c] = append(contests[c], next.start.time)
			contestedUntil[c] = max(contestedUntil[c], min(c.end.time, end))
		}
	}
	windows := make(map[*claim][]window)
	for k := range log.holds {
		c := &log.holds[k]
		if c.empty() {
			continue
		}
		r := tl.relianceOn(c, log.promises[int32(k)])
		r.contests = contests[c]
		exempt, lost := tl.exempt(r)
		if lost < c.end.time {
			c.doubted = max(lost, c.start.time, 1)
		}
		// A built-in lock has to survive all but an early end. A lapse that did no harm leaves the hold in one piece.
		if len(r.contests) == 0 || !tl.Header.Opaque {
			exempt = slices.DeleteFunc(exempt, func(w window) bool { return w.row.manner != cutsShort })
		}
		exempt, c.overdue = withoutOverdue(exempt, contestedUntil[c])
		if len(exempt) > 0 {
			windows[c] = exempt
		}
	}
	if len(windows) == 0 {
		return
	}
	tl.countExempted(log, windows)
	log.claims = make([]claim, 0, len(log.holds))
	for k := range log.holds {
		c := &log.holds[k]
		c.hold = int32(k)
		log.claims = append(log.claims, cut(*c, windows[c])...)
	}
	slices.SortStableFunc(log.claims, func(x, y claim) int { return x.start.compare(y.start) })
	tl.reassign(log)
}

// countExempted counts the overlaps of holds that begin in a window.
func (tl *Timeline) countExempted(log *lockLog, windows map[*claim][]window) {
	for next, open := range tl.conflicts(log.holds) {
		rivals := open.rivalsOf(next)
		var row *exemption
		for _, c := range append(rivals, next) {
			for _, w := range windows[c] {
				if row == nil && w.from.before(next.start) && !w.to.before(next.start) {
					row = w.row
				}
			}
		}
		if row != nil {
			end := open.conflictEnd(next)
			tl.exempted.add(row, func(f *findings) { tl.describeConflict(log, next, rivals, end, f) })
		}
	}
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

// Unexcused is the timeline for drawing what happened: its Claims are the whole holds. It cannot be checked.
func (tl *Timeline) Unexcused() *Timeline {
	whole := *tl
	whole.locks = nil
	for _, log := range tl.locks {
		copied := *log
		copied.claims = log.holds
		whole.locks = append(whole.locks, &copied)
	}
	return &whole
}

// StoppedHolders lists the machines that gave up a hold at a deadline which the lock had not stated. Only a gate has
// its clients assume one.
func (tl *Timeline) StoppedHolders() (machines []string) {
	for _, log := range tl.locks {
		for _, hold := range log.holds {
			granted := &tl.Events[tl.operations[hold.acquire].ret]
			if hold.ending == EndsExpired && granted.Assumed && !slices.Contains(machines, granted.Node) {
				machines = append(machines, granted.Node)
			}
		}
	}
	return machines
}
