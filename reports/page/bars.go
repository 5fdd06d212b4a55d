package page

import (
	"cmp"
	"fmt"
	"slices"
	"strings"
	"time"

	"github.com/picklock-dev/picklock/checker"
	"github.com/picklock-dev/picklock/checker/findings"
	"github.com/picklock-dev/picklock/checker/history"
	"github.com/picklock-dev/picklock/checker/timeline"
	"github.com/picklock-dev/picklock/faults"
	"github.com/picklock-dev/picklock/faults/faultkind"
	"github.com/picklock-dev/picklock/internal/base/quantity"
	"github.com/picklock-dev/picklock/reports/chronicle"
	"github.com/picklock-dev/picklock/reports/spacetime"
	"github.com/picklock-dev/picklock/reports/story"
)

// addLock adds the bars of one lock: who believed to hold it, and whom its record named.
func (m *pageMaker) addLock(lock string) {
	c := m.c.About(lock)
	for i := range c.Holds {
		m.addHold(c, &c.Holds[i])
	}
	m.addOverlaps(c)
	for _, l := range c.Leases() {
		m.addLease(c, l)
	}
}

func (m *pageMaker) addHold(c *chronicle.Lock, claim *checker.Claim) {
	if claim.End < claim.Start {
		return // its lease was over before its holder heard of it
	}
	lane := m.processLane(claim.Process)
	label := m.holding(c)
	if claim.Keys != "" {
		label += " [" + claim.Keys + "]"
	}
	if claim.Read {
		label += " as a reader"
	}
	text := c.Name(claim.Process) + " " + label + " " + quantity.Span(claim.Start, claim.End) + ", " +
		quantity.Length(claim.End-claim.Start) + ": " + string(claim.Ending)
	m.page.Bars = append(m.page.Bars, spacetime.Bar{
		Kind: spacetime.Hold, Lane: lane, Owner: lane, From: claim.Start, To: claim.End,
		Start: m.startRow(claim), End: m.rowOfIndex(claim.EndEvent),
		Label: label, Detail: text + story.TokenWords(claim.Token),
	})
}

// holding says what a client does during a hold.
func (m *pageMaker) holding(c *chronicle.Lock) string {
	if m.page.Works {
		return "works"
	}
	return "holds " + c.Key
}

// startRow is the row of a hold's acquire, unless the hold resumes later: after an expiry or an excused time.
func (m *pageMaker) startRow(claim *checker.Claim) int {
	if i, known := m.c.Position(claim.Acquire); known && m.c.Events[i].Time == claim.Start {
		return m.row[i]
	}
	return spacetime.None
}

func (m *pageMaker) rowOfIndex(index int64) int {
	if i, known := m.c.Position(index); known {
		return m.row[i]
	}
	return spacetime.None
}

// addOverlaps marks, on the lane of each who believed to hold, the time in which another did so too.
func (m *pageMaker) addOverlaps(c *chronicle.Lock) {
	latest := map[int]int{} // the place of the latest bar of a hold
	for _, o := range c.Overlaps() {
		newest, end := &c.Holds[o.Holders[len(o.Holders)-1]], spacetime.None
		for _, i := range o.Holders {
			if c.Holds[i].End == o.To {
				end = m.rowOfIndex(c.Holds[i].EndEvent)
			}
		}
		for _, i := range o.Holders {
			if at, known := latest[i]; !known || m.page.Bars[at].To < o.From {
				lane := m.processLane(c.Holds[i].Process)
				latest[i] = len(m.page.Bars)
				m.page.Bars = append(m.page.Bars, spacetime.Bar{
					Kind: spacetime.Overlap, Lane: lane, Owner: lane, From: o.From, Start: m.startRow(newest),
					Label: "overlap",
				})
			}
			bar := &m.page.Bars[latest[i]]
			bar.To, bar.End = o.To, end
			bar.Detail = c.Name(c.Holds[i].Process) + " " + m.holding(c) + " while another client does, " +
				quantity.Span(bar.From, bar.To) + ", " + quantity.Length(bar.To-bar.From)
		}
	}
}

// addLease adds what the record said: while the lease lasted, and then until it was replaced.
func (m *pageMaker) addLease(c *chronicle.Lock, l chronicle.Lease) {
	record := c.Events[l.Fact].Record
	lane := func(process int) int {
		if process == timeline.None {
			return spacetime.None
		}
		return m.processLane(process)
	}
	end := spacetime.None
	if l.Next != timeline.None {
		end = m.row[l.Next]
	}
	name := c.OwnerName(record, l.Fact)
	bar := spacetime.Bar{
		Kind: spacetime.Lease, Lane: m.serverAt(l.From), Owner: lane(l.Owner), From: l.From, To: l.To,
		Start: m.row[l.Fact], End: end,
		Label: fmt.Sprintf("%s ×%d", name, record.Count),
		Detail: fmt.Sprintf("%s is owned by %s, hold count %d, lease %s", c.Key, name,
			record.Count, c.Clocks.Until(record, l.From)),
	}
	if l.Ends < l.To {
		if l.Ends > l.From {
			lease := bar
			lease.To, lease.End = l.Ends, spacetime.None
			m.page.Bars = append(m.page.Bars, lease)
			bar.From, bar.Start = l.Ends, spacetime.None
		}
		bar.Kind = spacetime.LeaseOver
		bar.Label += ", expired"
	}
	m.page.Bars = append(m.page.Bars, bar)
}

// settleSlots puts bars of one lane that last at the same time beside each other. An overlap lies on the hold that it
// is part of.
func (m *pageMaker) settleSlots() {
	order := make([]int, len(m.page.Bars))
	for i := range order {
		order[i] = i
	}
	slices.SortStableFunc(order, func(a, b int) int { return cmp.Compare(m.page.Bars[a].From, m.page.Bars[b].From) })
	ends := map[int][]time.Duration{} // of each lane, when its slots are free again
	holds := map[int][]int{}          // of each lane, the latest hold in each slot
	for _, i := range order {
		bar := &m.page.Bars[i]
		if bar.Kind == spacetime.Overlap {
			continue
		}
		slot := 0
		for slot < len(ends[bar.Lane]) && ends[bar.Lane][slot] > bar.From {
			slot++
		}
		if slot == len(ends[bar.Lane]) {
			ends[bar.Lane], holds[bar.Lane] = append(ends[bar.Lane], 0), append(holds[bar.Lane], 0)
		}
		ends[bar.Lane][slot] = max(bar.To, bar.From+1)
		bar.Slot = slot
	}
	m.settleOverlaps(order)
}

func (m *pageMaker) settleOverlaps(order []int) {
	latest := map[int][]int{} // of each lane, holds that may still last
	for _, i := range order {
		bar := &m.page.Bars[i]
		switch bar.Kind {
		case spacetime.Hold:
			latest[bar.Lane] = append(slices.DeleteFunc(latest[bar.Lane], func(k int) bool {
				return m.page.Bars[k].To <= bar.From
			}), i)
		case spacetime.Overlap:
			for _, k := range latest[bar.Lane] {
				if hold := &m.page.Bars[k]; hold.From <= bar.From && bar.To <= hold.To {
					bar.Slot = hold.Slot
				}
			}
		}
	}
}

var bandStyles = map[faultkind.Band]spacetime.BandKind{
	faultkind.PausedBand: spacetime.Paused, faultkind.DownBand: spacetime.Down,
	faultkind.CutBand: spacetime.Cut, faultkind.SlowBand: spacetime.Slow,
}

// addBands adds the faults that lasted: those that say how long, crashes until the machine is back, clocks that are
// wrong until they are set again.
func (m *pageMaker) addBands(verdicts []checker.Verdict) {
	for i := range m.events {
		e := &m.events[i]
		if e.F != history.FaultApplied {
			continue
		}
		fault := chronicle.ReadFault(e.Command)
		kind, lasts := bandStyles[faultkind.Of(fault.Kind).Band]
		band := spacetime.Band{
			Kind: kind, From: e.Time, To: chronicle.FaultEnd(m.c.Timeline, i),
			Label: chronicle.FaultLabel(e.Command, e.Node),
		}
		if fault.Kind.SetsClock() {
			band.Kind, band.To, lasts = spacetime.Clocked, m.clockEnd(i), true
		}
		if band.Lanes = m.struck(e, fault); lasts && band.To > band.From {
			m.page.Bands = append(m.page.Bands, band)
		}
	}
	m.addAbsences()
	for _, v := range verdicts {
		for _, violation := range v.Violations {
			if violation.Kind == findings.KindStuck || violation.Kind == findings.KindStarvation {
				m.page.Bands = append(m.page.Bands, spacetime.Band{
					Kind: spacetime.Trouble, From: violation.From, To: violation.To, Label: story.Label(violation.Kind),
				})
			}
		}
	}
}

// struck lists the lanes that a fault is about: of a link both ends.
func (m *pageMaker) struck(e *history.Event, fault faults.Fault) []int {
	names := []string{e.Node}
	if faultkind.Of(fault.Kind).Has(faultkind.OfLink) {
		names = []string{string(fault.Link.From), string(fault.Link.To)}
	}
	var lanes []int
	for _, name := range names {
		if lane := m.lane(name); lane != spacetime.None {
			lanes = append(lanes, lane)
		}
	}
	return lanes
}

// clockEnd is when a clock was set again after the fault at a position, or, if it ran wrong, when all was healed: what
// was set stays as it is set.
func (m *pageMaker) clockEnd(i int) time.Duration {
	kind := chronicle.ReadFault(m.events[i].Command).Kind
	runsWrong := kind == faults.ClockDrift || kind == faults.ClockJitter || kind == faults.ClockUnit
	for k := i + 1; k < len(m.events); k++ {
		e := &m.events[k]
		again := e.F == history.FaultApplied && e.Node == m.events[i].Node && chronicle.ReadFault(e.Command).Kind.SetsClock()
		if again || e.F == history.Healed && runsWrong {
			return e.Time
		}
	}
	return m.events[len(m.events)-1].Time
}

// addAbsences adds the time from a crash until the machine is back.
func (m *pageMaker) addAbsences() {
	gone := map[int]time.Duration{}
	finish := func(lane int, at time.Duration) {
		from, away := gone[lane]
		if delete(gone, lane); away && at > from {
			m.page.Bands = append(m.page.Bands, spacetime.Band{
				Kind: spacetime.Down, Lanes: []int{lane}, From: from, To: at, Label: m.page.Lanes[lane].Name + " has crashed",
			})
		}
	}
	last := time.Duration(0)
	for i := range m.page.Events {
		e := &m.page.Events[i]
		last = e.Time
		if e.Lane == spacetime.None {
			continue
		}
		_, away := gone[e.Lane]
		crashed := e.Kind == spacetime.Node && strings.HasPrefix(e.Detail, "crashed") ||
			e.Kind == spacetime.Belief && e.Label == "crashed"
		switch {
		case crashed && !away:
			gone[e.Lane] = e.Time
		case e.Kind == spacetime.Node && e.Detail == "restarted", away && e.Kind == spacetime.Call:
			finish(e.Lane, e.Time)
		}
	}
	for lane := range m.page.Lanes {
		finish(lane, last)
	}
}
