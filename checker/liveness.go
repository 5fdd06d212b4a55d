package checker

import (
	"cmp"
	"fmt"
	"slices"
	"sort"
	"time"

	"github.com/picklock-dev/picklock/checker/history"
	"github.com/picklock-dev/picklock/internal/base/quantity"
)

// aftermath is the time that liveness is judged on: from the last heal to the end of the workload.
type aftermath struct {
	from, to instant
	bound    time.Duration
	resends  history.Resends
}

// exceeds reports whether the bound passes between two times.
func (m *aftermath) exceeds(from, to time.Duration) bool { return to > m.resends.Due(from, m.bound) }

// exceededIn reports whether the bound passes while clients wait in a gap.
func (m *aftermath) exceededIn(g *gap) bool {
	unwanted := g.to.time - g.from.time - g.waited
	return g.to.time > m.resends.Due(g.from.time, m.bound+unwanted)
}

// isShort reports whether the aftermath is too short to show anything by itself.
func (m *aftermath) isShort() bool { return !m.exceeds(m.from.time, m.to.time) }

// hidden says that packet loss has kept the bound from passing for a client that still waited at the end.
func (m *aftermath) hidden() Verdict {
	return unknown("a client still waited at the end, and packets were resent for too much of the bound of %s", m.bound)
}

// butForLoss qualifies a sentence that says that the faults are over.
func (tl *Timeline) butForLoss() string {
	if tl.healed == none {
		return ", apart from packet loss"
	}
	return ""
}

// length is how long the aftermath is.
func (m *aftermath) length() time.Duration { return max(m.to.time-m.from.time, 0) }

// short says that the aftermath is too short to show anything by itself.
func (m *aftermath) short() Verdict {
	if m.length() > m.bound {
		return unknown("packets were resent for so long after the heal that the bound of %s never passed", m.bound)
	}
	return unknown("the workload went on for %s after the heal, which is not longer than the bound of %s", m.length(),
		m.bound)
}

// quiet says that nobody asked for a lock in the aftermath.
func (m *aftermath) quiet() Verdict {
	return unknown("no client requested a lock between the heal at %s and the end at %s", m.from.time, m.to.time)
}

// aftermath finds the time to judge, or says why there is none.
func (tl *Timeline) aftermath(options Options) (m aftermath, otherwise Verdict, ok bool) {
	if options.LivenessBound <= 0 {
		return m, unknown("no bound was given for how long a lock may stay without a holder"), false
	}
	if tl.live == none {
		return m, unknown("the faults were never healed"), false
	}
	m = aftermath{bound: options.LivenessBound, from: tl.instantOf(tl.live), resends: tl.Header.Resends}
	m.to = instant{tl.Events[len(tl.Events)-1].Time, len(tl.Events)}
	if tl.end != none {
		m.to = tl.instantOf(tl.end)
	}
	return m, Verdict{}, true
}

// wait is the part of an acquire that falls into the time that is judged.
type wait struct {
	operation  int
	start, end instant
	cutOff     bool // it was still open when the workload ended
}

// waitsFor lists the acquires of live clients that were open between from and to.
func (tl *Timeline) waitsFor(log *lockLog, from, to instant) []wait {
	var waits []wait
	for _, id := range log.operations {
		o := &tl.operations[id]
		if !o.acquires() {
			continue
		}
		w := wait{operation: id, start: later(tl.instantOf(o.call), from), end: to, cutOff: true}
		over := o.ret
		if over == none {
			over = tl.clients[o.client].crashed
		}
		if over != none && tl.instantOf(over).before(to) {
			w.end, w.cutOff = tl.instantOf(over), false
		}
		if w.start.before(w.end) {
			waits = append(waits, w)
		}
	}
	return waits
}

// change is a point at which somebody starts or ends to hold or to wait.
type change struct {
	at    instant
	holds int
	waits int
}

// changes lists all starts and ends between from and to in order, starts before ends at one instant.
func changes(log *lockLog, waits []wait, from, to instant) []change {
	list := make([]change, 0, 2*(len(log.holds)+len(waits)))
	for i := range log.holds {
		c := &log.holds[i]
		if start, end := later(c.start, from), earlier(c.end, to); !c.empty() && start.before(end) {
			list = append(list, change{start, 1, 0}, change{end, -1, 0})
		}
	}
	for i := range waits {
		list = append(list, change{waits[i].start, 0, 1}, change{waits[i].end, 0, -1})
	}
	slices.SortFunc(list, func(x, y change) int {
		return cmp.Or(cmp.Compare(x.at.time, y.at.time), cmp.Compare(x.at.position, y.at.position),
			cmp.Compare(y.holds+y.waits, x.holds+x.waits))
	})
	return list
}

// judgeStarvation asks whether somebody waited for longer than the bound, after the heal, while others entered more
// often than is allowed. A try that waits for a stated time, and was not cut off, waited for no longer than it wanted.
func (tl *Timeline) judgeStarvation(options Options, f *findings) Verdict {
	m, otherwise, ok := tl.aftermath(options)
	if !ok {
		return otherwise
	}
	waits, longest := 0, time.Duration(0)
	for _, log := range tl.locks {
		waiting := tl.waitsFor(log, m.from, m.to)
		waits += len(waiting)
		var starts *succession
		for i := range waiting {
			w := &waiting[i]
			o, took := &tl.operations[w.operation], w.end.time-w.start.time
			longest = max(longest, took)
			if !m.exceeds(w.start.time, w.end.time) || !w.cutOff && o.timed {
				continue
			}
			if starts == nil {
				s := newSuccession(log)
				starts = &s
			}
			n := starts.latest(w.end) - starts.latest(w.start)
			if len(tl.keys) > 0 { // holds of other keys overtake nobody
				entered := slices.Clone(starts.claims[starts.latest(w.start)+1:][:n])
				n = len(slices.DeleteFunc(entered, func(c claim) bool { return !c.rivals(tl.accessOf(o)) }))
			}
			if n <= options.Overtakes*tl.permits() {
				continue
			}
			ret := o.ret
			if w.cutOff {
				ret = none
			}
			f.add(Violation{Kind: KindStarvation, Key: log.key, From: w.start.time, To: w.end.time}, []int{o.call, ret},
				[]int{o.client}, "%s waited for %s %s while others acquired it %d times", tl.name(o.client), log.key,
				quantity.Span(w.start.time, w.end.time), n)
		}
	}
	switch {
	case waits == 0:
		return m.quiet()
	case m.isShort():
		return m.short()
	}
	return holds("the longest of %s after the heal took %s", quantity.Plural(waits, "wait"), longest)
}

// judgeWakeUps asks whether a lock that was waited for after the heal stayed without a holder for longer than the
// bound, although its record named nobody, or somebody who was waiting for it. Where the record names somebody who has
// no use for it, that is the matter of Orphan.
func (tl *Timeline) judgeWakeUps(options Options, f *findings) Verdict {
	for _, log := range tl.locks {
		tl.revivedKeys(log, f)
	}
	m, otherwise, ok := tl.aftermath(options)
	if !ok {
		return otherwise
	}
	waits, entered, cutOff, longest, hidden := 0, 0, 0, time.Duration(0), false
	for _, log := range tl.locks {
		waiting := tl.waitsFor(log, m.from, m.to)
		waits += len(waiting)
		for _, w := range waiting {
			if w.cutOff {
				cutOff++
			} else if tl.operations[w.operation].outcome() == history.OK {
				entered++
			}
		}
		if !tl.IsMutex() {
			tl.blockedWaits(log, waiting, &m, f)
		}
		for _, g := range gaps(log, waiting, &m) {
			if g.waited > min(longest, m.bound) && !tl.blocked(log, waiting, &g) {
				longest = max(longest, g.waited)
				if m.exceededIn(&g) {
					tl.stuck(log, waiting, &g, f)
				}
				hidden = hidden || g.waited > m.bound && g.to == m.to
			}
		}
	}
	if waits == 0 {
		return m.quiet()
	}
	// A run that is shorter than the bound shows something only when it ran dry: nobody waits any more, and not because
	// everybody gave up.
	if m.isShort() && (entered == 0 || cutOff > 0) {
		return m.short()
	} else if hidden {
		return m.hidden()
	}
	return holds("after the heal at %s no free lock that was waited for stayed without a holder for longer than %s",
		m.from.time, longest)
}

// gap is a stretch in which nobody came to hold a lock although it was free, from the first instant at which somebody
// waited for it to the last. Time in which nobody waited does not count, and does not end it: whoever gave up and came
// back found the lock in the same state.
type gap struct {
	open     bool
	waited   time.Duration
	from, to instant
}

// gaps lists the gaps of one lock, in order.
func gaps(log *lockLog, waits []wait, m *aftermath) []gap {
	var list []gap
	holders, waiters := 0, 0
	last := m.from
	var g gap
	for _, x := range changes(log, waits, m.from, m.to) {
		if holders < 1 && waiters > 0 {
			if !g.open {
				g.open, g.from = true, last
			}
			g.waited += x.at.time - last.time
			g.to = x.at
		}
		last = x.at
		holders += x.holds
		waiters += x.waits
		if x.holds > 0 && g.open {
			list = append(list, g)
			g = gap{}
		}
	}
	if g.open {
		list = append(list, g)
	}
	return list
}

// blocked reports whether the record stood in the way for the longest part of a gap: it named somebody who did not
// wait.
func (tl *Timeline) blocked(log *lockLog, waits []wait, g *gap) bool {
	if tl.observedOnly() { // Orphan is not checked, so the gap counts here
		return false
	}
	_, at := tl.recordIn(log, g)
	if at == none || tl.Events[at].F != history.RecordSet {
		return false
	}
	owner := tl.Events[at].Owner
	if r := tl.Events[at].Record; r != nil {
		owner = r.Owner
	}
	t := term{owner: owner, client: tl.clientNamed(owner, tl.causeOf(at))}
	// Waits come in the order of their beginnings. Few of those that began long before a gap reach into it, but nothing
	// bounds how long before.
	k := sort.Search(len(waits), func(k int) bool { return !waits[k].start.before(g.to) })
	for k--; k >= 0; k-- {
		if w := &waits[k]; g.from.before(w.end) && tl.termIsOf(&t, tl.operations[w.operation].client) {
			return false
		}
	}
	return true
}

// stuck adds a gap that is longer than the bound.
func (tl *Timeline) stuck(log *lockLog, waits []wait, g *gap, f *findings) {
	f.longest = max(f.longest, g.waited)
	f.sum += g.waited
	record, at := tl.recordIn(log, g)
	positions := []int{at}
	var clients []int
	for i := range waits {
		if w := &waits[i]; w.start.before(g.to) && g.from.before(w.end) {
			o := &tl.operations[w.operation]
			positions = append(positions, o.call)
			if !slices.Contains(clients, o.client) {
				clients = append(clients, o.client)
			}
		}
	}
	length := ""
	v := Violation{Kind: KindStuck, Key: log.key, From: g.from.time, To: g.to.time}
	if g.waited < v.To-v.From {
		length = sentence(" for %s of it", g.waited)
	}
	if opposed := tl.opposedOrders(log, waits, g); opposed != "" {
		v.Kind, record = KindKeyOrder, opposed
	}
	if record != "" {
		record = "; " + record
	}
	f.add(v, positions, clients, "nobody held %s %s while %s waited%s%s", log.key, quantity.Span(v.From, v.To),
		quantity.List(tl.names(clients)), length, record)
}

// recordIn renders what the record of a lock said for the longest part of a gap, and gives the fact that tells, none
// if there is none.
func (tl *Timeline) recordIn(log *lockLog, g *gap) (string, int) {
	first := sort.Search(len(log.facts), func(i int) bool { return tl.Events[log.facts[i]].Time > g.from.time })
	i, longest := none, time.Duration(-1)
	for k := max(first-1, 0); k < len(log.facts); k++ {
		from, to := max(tl.Events[log.facts[k]].Time, g.from.time), g.to.time
		if from > to {
			break
		}
		if k+1 < len(log.facts) {
			to = min(to, tl.Events[log.facts[k+1]].Time)
		}
		if to-from > longest {
			i, longest = log.facts[k], to-from
		}
	}
	if i == none {
		return "", none
	}
	e := &tl.Events[i]
	if e.F == history.RecordGone {
		return "it was free on the server", i
	}
	owner, count := e.Owner, e.Count
	if e.Record != nil {
		owner, count = e.Record.Owner, e.Record.Count
	}
	name := tl.ownerName(owner, tl.causeOf(i))
	if c := tl.clientNamed(owner, tl.causeOf(i)); c != none && tl.Header.Opaque && len(tl.clients[c].machine.clients) > 1 {
		name = "a thread of " + tl.clients[c].node // they share a session
	}
	text := "on the server it belonged to " + name
	if count > 1 {
		text += fmt.Sprintf(" (count %d)", count)
	}
	return text, i
}
