package liveness

import (
	"cmp"
	"fmt"
	"slices"
	"sort"
	"time"

	"github.com/picklock-dev/picklock/checker/findings"
	"github.com/picklock-dev/picklock/checker/history"
	"github.com/picklock-dev/picklock/checker/property/writes"
	"github.com/picklock-dev/picklock/checker/timeline"
	"github.com/picklock-dev/picklock/internal/base/quantity"
)

// aftermath is the time that liveness is judged on: from the last heal to the end of the workload.
type aftermath struct {
	from, to timeline.Instant
	bound    time.Duration
	resends  history.Resends
}

// exceeds reports whether the bound passes between two times.
func (m *aftermath) exceeds(from, to time.Duration) bool { return to > m.resends.Due(from, m.bound) }

// exceededIn reports whether the bound passes while clients wait in a gap.
func (m *aftermath) exceededIn(g *gap) bool {
	unwanted := g.to.Time - g.from.Time - g.waited
	return g.to.Time > m.resends.Due(g.from.Time, m.bound+unwanted)
}

// isShort reports whether the aftermath is too short to show anything by itself.
func (m *aftermath) isShort() bool { return !m.exceeds(m.from.Time, m.to.Time) }

// hidden says that packet loss has kept the bound from passing for a client that still waited at the end.
func (m *aftermath) hidden() findings.Verdict {
	return findings.Undecided("a client still waited at the end, and packets were resent for too much of the bound of %s",
		m.bound)
}

// length is how long the aftermath is.
func (m *aftermath) length() time.Duration { return max(m.to.Time-m.from.Time, 0) }

// short says that the aftermath is too short to show anything by itself.
func (m *aftermath) short() findings.Verdict {
	if m.length() > m.bound {
		return findings.Undecided("packets were resent for so long after the heal that the bound of %s never passed", m.bound)
	}
	return findings.Undecided("the workload went on for %s after the heal, which is not longer than the bound of %s",
		m.length(),
		m.bound)
}

// quiet says that nobody asked for a lock in the aftermath.
func (m *aftermath) quiet() findings.Verdict {
	return findings.Undecided("no client requested a lock between the heal at %s and the end at %s", m.from.Time,
		m.to.Time)
}

// aftermathOf finds the time to judge, or says why there is none.
func aftermathOf(tl *timeline.Timeline, options findings.Options) (m aftermath, otherwise findings.Verdict, ok bool) {
	if options.LivenessBound <= 0 {
		return m, findings.Undecided("no bound was given for how long a lock may stay without a holder"), false
	}
	if tl.Live == none {
		return m, findings.Undecided("the faults were never healed"), false
	}
	m = aftermath{bound: options.LivenessBound, from: tl.InstantOf(tl.Live), resends: tl.Header.Resends}
	m.to = timeline.Instant{Time: tl.Events[len(tl.Events)-1].Time, Position: len(tl.Events)}
	if tl.End != none {
		m.to = tl.InstantOf(tl.End)
	}
	return m, findings.Verdict{}, true
}

// wait is the part of an acquire that falls into the time that is judged.
type wait struct {
	operation  int
	start, end timeline.Instant
	cutOff     bool // it was still open when the workload ended
}

// waitsFor lists the acquires of live clients that were open between from and to.
func waitsFor(tl *timeline.Timeline, log *timeline.Lock, from, to timeline.Instant) []wait {
	var waits []wait
	for _, id := range log.Operations {
		o := &tl.Operations[id]
		if !o.Acquires() {
			continue
		}
		w := wait{operation: id, start: timeline.Later(tl.InstantOf(o.Call), from), end: to, cutOff: true}
		over := o.Ret
		if over == none {
			over = tl.Clients[o.Client].Crashed
		}
		if over != none && tl.InstantOf(over).Before(to) {
			w.end, w.cutOff = tl.InstantOf(over), false
		}
		if w.start.Before(w.end) {
			waits = append(waits, w)
		}
	}
	return waits
}

// change is a point at which somebody starts or ends to hold or to wait.
type change struct {
	at    timeline.Instant
	holds int
	waits int
}

// changes lists all starts and ends between from and to in order, starts before ends at one instant.
func changes(log *timeline.Lock, waits []wait, from, to timeline.Instant) []change {
	list := make([]change, 0, 2*(len(log.Holds)+len(waits)))
	for i := range log.Holds {
		c := &log.Holds[i]
		if start, end := timeline.Later(c.Start, from), timeline.Earlier(c.End, to); !c.Empty() && start.Before(end) {
			list = append(list, change{start, 1, 0}, change{end, -1, 0})
		}
	}
	for i := range waits {
		list = append(list, change{waits[i].start, 0, 1}, change{waits[i].end, 0, -1})
	}
	slices.SortFunc(list, func(x, y change) int {
		return cmp.Or(cmp.Compare(x.at.Time, y.at.Time), cmp.Compare(x.at.Position, y.at.Position),
			cmp.Compare(y.holds+y.waits, x.holds+x.waits))
	})
	return list
}

// CheckStarvation asks whether somebody waited for longer than the bound, after the heal, while others entered more
// often than is allowed. A try that waits for a stated time, and was not cut off, waited for no longer than it wanted.
func CheckStarvation(tl *timeline.Timeline, options findings.Options, f *findings.List) findings.Verdict {
	m, otherwise, ok := aftermathOf(tl, options)
	if !ok {
		return otherwise
	}
	waits, longest := 0, time.Duration(0)
	for _, log := range tl.Locks {
		waiting := waitsFor(tl, log, m.from, m.to)
		waits += len(waiting)
		var starts *timeline.Succession
		for i := range waiting {
			w := &waiting[i]
			o, took := &tl.Operations[w.operation], w.end.Time-w.start.Time
			longest = max(longest, took)
			if !m.exceeds(w.start.Time, w.end.Time) || !w.cutOff && o.Timed {
				continue
			}
			if starts == nil {
				s := timeline.NewSuccession(log)
				starts = &s
			}
			n := starts.Latest(w.end) - starts.Latest(w.start)
			if len(tl.Keys) > 0 { // holds of other keys overtake nobody
				entered := slices.Clone(starts.Claims[starts.Latest(w.start)+1:][:n])
				n = len(slices.DeleteFunc(entered, func(c timeline.Claim) bool { return !c.Rivals(tl.AccessOf(o)) }))
			}
			if n <= options.Overtakes*tl.Permits() {
				continue
			}
			ret := o.Ret
			if w.cutOff {
				ret = none
			}
			f.Add(findings.Violation{Kind: findings.KindStarvation, Key: log.Key, From: w.start.Time, To: w.end.Time},
				[]int{o.Call, ret},
				[]int{o.Client}, "%s waited for %s %s while others acquired it %d times", tl.ClientName(o.Client), log.Key,
				quantity.Span(w.start.Time, w.end.Time), n)
		}
	}
	switch {
	case waits == 0:
		return m.quiet()
	case m.isShort():
		return m.short()
	}
	return findings.Pass("the longest of %s after the heal took %s", quantity.Plural(waits, "wait"), longest)
}

// CheckWakeUps asks whether a lock that was waited for after the heal stayed without a holder for longer than the
// bound, although its record named nobody, or somebody who was waiting for it. Where the record names somebody who has
// no use for it, that is the matter of Orphan.
func CheckWakeUps(tl *timeline.Timeline, options findings.Options, f *findings.List) findings.Verdict {
	for _, log := range tl.Locks {
		writes.RevivedKeys(tl, log, f)
	}
	m, otherwise, ok := aftermathOf(tl, options)
	if !ok {
		return otherwise
	}
	waits, entered, cutOff, longest, hidden := 0, 0, 0, time.Duration(0), false
	for _, log := range tl.Locks {
		waiting := waitsFor(tl, log, m.from, m.to)
		waits += len(waiting)
		for _, w := range waiting {
			if w.cutOff {
				cutOff++
			} else if tl.Operations[w.operation].Outcome() == history.OK {
				entered++
			}
		}
		if !tl.IsMutex() {
			blockedWaits(tl, log, waiting, &m, f)
		}
		for _, g := range gaps(log, waiting, &m) {
			if g.waited > min(longest, m.bound) && !stoodInTheWay(tl, log, waiting, &g) {
				longest = max(longest, g.waited)
				if m.exceededIn(&g) {
					stuck(tl, log, waiting, &g, f)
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
	return findings.Pass(
		"after the heal at %s no free lock that was waited for stayed without a holder for longer than %s",
		m.from.Time, longest)
}

// gap is a stretch in which nobody came to hold a lock although it was free, from the first instant at which somebody
// waited for it to the last. Time in which nobody waited does not count, and does not end it: whoever gave up and came
// back found the lock in the same state.
type gap struct {
	open     bool
	waited   time.Duration
	from, to timeline.Instant
}

// gaps lists the gaps of one lock, in order.
func gaps(log *timeline.Lock, waits []wait, m *aftermath) []gap {
	var list []gap
	holders, waiters := 0, 0
	last := m.from
	var g gap
	for _, x := range changes(log, waits, m.from, m.to) {
		if holders < 1 && waiters > 0 {
			if !g.open {
				g.open, g.from = true, last
			}
			g.waited += x.at.Time - last.Time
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

// stoodInTheWay reports whether the record stood in the way for the longest part of a gap: it named somebody who did
// not wait.
func stoodInTheWay(tl *timeline.Timeline, log *timeline.Lock, waits []wait, g *gap) bool {
	if tl.ObservedOnly() { // Orphan is not checked, so the gap counts here
		return false
	}
	_, at := recordIn(tl, log, g)
	if at == none || tl.Events[at].F != history.RecordSet {
		return false
	}
	owner := tl.Events[at].Owner
	if r := tl.Events[at].Record; r != nil {
		owner = r.Owner
	}
	t := timeline.Term{Owner: owner, Client: tl.ClientNamed(owner, tl.CauseOf(at))}
	// Waits come in the order of their beginnings. Few of those that began long before a gap reach into it, but nothing
	// bounds how long before.
	k := sort.Search(len(waits), func(k int) bool { return !waits[k].start.Before(g.to) })
	for k--; k >= 0; k-- {
		if w := &waits[k]; g.from.Before(w.end) && tl.TermIsOf(&t, tl.Operations[w.operation].Client) {
			return false
		}
	}
	return true
}

// stuck adds a gap that is longer than the bound.
func stuck(tl *timeline.Timeline, log *timeline.Lock, waits []wait, g *gap, f *findings.List) {
	f.Longest = max(f.Longest, g.waited)
	f.Sum += g.waited
	record, at := recordIn(tl, log, g)
	positions := []int{at}
	var clients []int
	for i := range waits {
		if w := &waits[i]; w.start.Before(g.to) && g.from.Before(w.end) {
			o := &tl.Operations[w.operation]
			positions = append(positions, o.Call)
			if !slices.Contains(clients, o.Client) {
				clients = append(clients, o.Client)
			}
		}
	}
	length := ""
	v := findings.Violation{Kind: findings.KindStuck, Key: log.Key, From: g.from.Time, To: g.to.Time}
	if g.waited < v.To-v.From {
		length = findings.Sentence(" for %s of it", g.waited)
	}
	if opposed := opposedOrders(tl, log, waits, g); opposed != "" {
		v.Kind, record = findings.KindKeyOrder, opposed
	}
	if record != "" {
		record = "; " + record
	}
	f.Add(v, positions, clients, "nobody held %s %s while %s waited%s%s", log.Key, quantity.Span(v.From, v.To),
		quantity.List(tl.ClientNames(clients)), length, record)
}

// recordIn renders what the record of a lock said for the longest part of a gap, and gives the fact that tells, none
// if there is none.
func recordIn(tl *timeline.Timeline, log *timeline.Lock, g *gap) (string, int) {
	first := sort.Search(len(log.Facts), func(i int) bool { return tl.Events[log.Facts[i]].Time > g.from.Time })
	i, longest := none, time.Duration(-1)
	for k := max(first-1, 0); k < len(log.Facts); k++ {
		from, to := max(tl.Events[log.Facts[k]].Time, g.from.Time), g.to.Time
		if from > to {
			break
		}
		if k+1 < len(log.Facts) {
			to = min(to, tl.Events[log.Facts[k+1]].Time)
		}
		if to-from > longest {
			i, longest = log.Facts[k], to-from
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
	name := tl.OwnerName(owner, tl.CauseOf(i))
	if c := tl.ClientNamed(owner, tl.CauseOf(i)); c != none && tl.Header.Opaque && len(tl.Clients[c].Machine.Clients) > 1 {
		name = "a thread of " + tl.Clients[c].Node // they share a session
	}
	text := "on the server it belonged to " + name
	if count > 1 {
		text += fmt.Sprintf(" (count %d)", count)
	}
	return text, i
}
