package chart

import (
	"errors"
	"slices"
	"strconv"
	"strings"
	"time"

	"github.com/picklock-dev/picklock/checker"
	"github.com/picklock-dev/picklock/checker/history"
	"github.com/picklock-dev/picklock/checker/timeline"
	"github.com/picklock-dev/picklock/reports/chronicle"
	"github.com/picklock-dev/picklock/reports/story"
)

// The kinds of marks.
const (
	claimed   = "claim"
	leased    = "lease"
	leaseOver = "lease-over" // the record is still there, but dead
	overlap   = "overlap"
	nobody    = "nobody" // the violation, if it is that nobody holds or that somebody never does
	faulted   = "fault"
	crashed   = "crash"
	swapped   = "getset"
)

// The details of a GETSET: what it replaced.
const (
	overExpired = "expired"
	overValid   = "valid"
	overNothing = "absent"
)

// mark is something that lasted or, if both times are equal, happened at one instant.
type mark struct {
	kind     string
	lane     int // negative = all of them
	process  int // negative = none in particular
	from, to time.Duration
	detail   string
}

// holding is who believed they held a lock when, whom its record named, and what went wrong meanwhile.
type holding struct {
	c        *chronicle.Lock
	machines []string // whose processes asked for the lock, c2 before c10
	marks    []mark
	faults   []fault
	from, to time.Duration // what is shown
}

// newHolding collects what there is to see of a violation or, if there is none, of a whole run.
func newHolding(tl *timeline.Timeline, violation *checker.Violation) (*holding, error) {
	if tl.Err != nil {
		return nil, tl.Err
	}
	about := checker.Violation{}
	if violation != nil {
		about = *violation
	}
	d := &holding{c: chronicle.Of(tl, chronicle.LockOf(tl, about))}
	if d.machines = d.c.Callers(); len(d.machines) == 0 {
		return nil, errors.New("this history has no acquire, so there is nothing to draw")
	}
	end := tl.Events[len(tl.Events)-1].Time
	d.to = end
	if violation != nil {
		from, to := story.Window(tl, about)
		room := max((to-from)/12, time.Millisecond)
		d.from, d.to = max(from-room, 0), min(to+room, end)
	}
	d.to = max(d.to, d.from+time.Millisecond)
	for _, claim := range d.c.Holds {
		d.add(mark{
			kind: claimed, lane: d.lane(claim.Process), process: claim.Process, from: claim.Start, to: claim.End,
			detail: string(claim.Ending),
		})
	}
	d.addLeases()
	d.addSwaps()
	d.addOverlaps()
	if _, waits := nobodyHolds[about.Kind]; waits {
		d.add(mark{kind: nobody, lane: -1, process: -1, from: about.From, to: about.To, detail: about.Kind})
	}
	d.addFaults()
	return d, nil
}

func (d *holding) lane(process int) int { return slices.Index(d.machines, d.c.Machine(process)) }

// add adds a mark, unless it lies outside of the time that is shown.
func (d *holding) add(m mark) (shown bool) {
	if shown = m.to >= d.from && m.from <= d.to; shown {
		d.marks = append(d.marks, m)
	}
	return shown
}

// addLeases adds the lease of each record on the lane of the client that it names, until it is replaced.
func (d *holding) addLeases() {
	for _, l := range d.c.Leases() {
		lane := -1
		if l.Owner != timeline.None {
			lane = d.lane(l.Owner)
		}
		if lane < 0 {
			continue
		}
		m := mark{lane: lane, process: l.Owner, detail: strconv.FormatInt(d.c.Events[l.Fact].Record.Count, 10)}
		if l.Ends > l.From || l.Ends == l.To {
			m.kind, m.from, m.to = leased, l.From, l.Ends
			d.add(m)
		}
		if l.Ends < l.To {
			m.kind, m.from, m.to = leaseOver, l.Ends, l.To
			d.add(m)
		}
	}
}

// addSwaps adds each GETSET on the lane of its sender.
func (d *holding) addSwaps() {
	for _, i := range d.c.Facts {
		e, process := &d.c.Events[i], d.c.Process(i)
		if e.Command != "GETSET" || process == timeline.None {
			continue
		}
		m := mark{kind: swapped, lane: d.lane(process), process: process, from: e.Time, to: e.Time, detail: overValid}
		if e.Previous == nil {
			m.detail = overNothing
		} else if d.c.ReplacedExpired(i) {
			m.detail = overExpired
		}
		d.add(m)
	}
}

// addFaults adds faults and crashes.
func (d *holding) addFaults() {
	for _, one := range faultsOf(d.c.Timeline) {
		e := &d.c.Events[one.event]
		m := mark{
			kind: faulted, lane: slices.Index(d.machines, e.Node), process: -1, from: one.from, to: one.to,
			detail: one.detail(e),
		}
		if !d.add(m) {
			continue
		}
		if m.lane >= 0 { // it is shaded there alone
			one.to = one.from
		}
		d.faults = append(d.faults, one)
	}
	for i := range d.c.Events {
		if e := &d.c.Events[i]; e.F == history.Crash {
			d.add(mark{kind: crashed, lane: d.lane(e.Process), process: -1, from: e.Time, to: e.Time})
		}
	}
}

// addOverlaps adds the stretches in which at least two believed they held the lock.
func (d *holding) addOverlaps() {
	for _, o := range d.c.Overlaps() {
		var who []int
		for _, i := range o.Holders {
			who = append(who, d.c.Holds[i].Process)
		}
		d.add(mark{
			kind: overlap, lane: -1, process: -1, from: o.From, to: o.To,
			detail: strings.ReplaceAll(d.c.Names(who), " and ", ", "),
		})
	}
}
