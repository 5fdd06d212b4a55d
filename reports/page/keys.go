package page

import (
	"fmt"
	"slices"
	"time"

	"github.com/picklock-dev/picklock/checker/explain/evidence"
	"github.com/picklock-dev/picklock/checker/explain/ledger"
	"github.com/picklock-dev/picklock/internal/base/quantity"
	"github.com/picklock-dev/picklock/internal/base/visible"
	"github.com/picklock-dev/picklock/reports/spacetime"
)

// mostKeyBars is how many bars fit beside the lane of a server.
const mostKeyBars = 4

// addKeys shows on the servers' lanes who wrote each lock key, or each key if those are not known. A built-in lock has
// bars from its decoded values instead.
func (m *pageMaker) addKeys() {
	l := m.ledger
	if l == nil || len(m.c.Facts) > 0 {
		return
	}
	known := slices.ContainsFunc(l.Slots, func(s ledger.Slot) bool { return !s.IsNode() && l.IsLockKey(s.Key) })
	var bars []spacetime.Bar
	for _, e := range l.Entries {
		for _, v := range e.Versions {
			if v.Exists() && !l.Directories[v.Key] && (!known || l.IsLockKey(v.Key)) {
				bars = append(bars, m.barsFrom(v)...)
			}
		}
	}
	ends, omitted := map[int][]time.Duration{}, 0
	for _, bar := range bars {
		ends[bar.Lane] = slices.DeleteFunc(ends[bar.Lane], func(end time.Duration) bool { return end <= bar.From })
		if len(ends[bar.Lane]) == mostKeyBars || bar.Lane == spacetime.None {
			omitted++
			continue
		}
		ends[bar.Lane], m.page.Bars = append(ends[bar.Lane], bar.To), append(m.page.Bars, bar)
	}
	if omitted > 0 {
		m.page.Notices = append(m.page.Notices,
			fmt.Sprintf("The diagram shows %d keys of a server at once, and omits %d.", mostKeyBars, omitted))
	}
}

// barsFrom lists the bars that begin with a version: one for each new member of a collection, and otherwise one if the
// key has a new writer.
func (m *pageMaker) barsFrom(v *ledger.Version) (bars []spacetime.Bar) {
	for _, member := range v.Members() {
		if !v.Previous.Has(member.Name) {
			_, end := v.Span(member.Name)
			bars = append(bars, m.keyBar(member.Name+" in "+v.Key, v, end))
		}
	}
	sameWriter := func(other *ledger.Version) bool {
		return other.Exists() && other.Writer.Client == v.Writer.Client && other.Writer.Process == v.Writer.Process
	}
	if v.Value.Collection || sameWriter(v.Previous) {
		return bars
	}
	end := v.Next
	for sameWriter(end) {
		end = end.Next
	}
	return []spacetime.Bar{m.keyBar(v.Key, v, end)}
}

// keyBar lasts from one version to another, or to the end of the run if that is nil.
func (m *pageMaker) keyBar(what string, from, end *ledger.Version) spacetime.Bar {
	bar := spacetime.Bar{
		Kind: spacetime.Lease, Lane: m.lane(from.Store), Owner: m.senderLane(from.Writer), From: from.By.Time,
		To: max(m.events[len(m.events)-1].Time, from.By.Time), Start: spacetime.None, End: spacetime.None,
	}
	if from.IsNode() {
		bar.Lane = m.serverAt(bar.From)
	}
	if end != nil {
		if bar.To = end.By.Time; end.By.Kind == evidence.Expired {
			bar.Ending = spacetime.Shorten(visible.Line(from.Key)) + " expires"
		}
	}
	bar.Detail = clip(visible.Line(what)) + ", " + quantity.Span(bar.From, bar.To)
	if bar.Owner != spacetime.None {
		bar.Label = m.page.Lanes[bar.Owner].Name
		bar.Detail += ", written by " + bar.Label
	}
	return bar
}
