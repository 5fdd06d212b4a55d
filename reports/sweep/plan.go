package sweep

import (
	"cmp"
	"fmt"
	"slices"
	"strings"

	"github.com/picklock-dev/picklock/checker"
	"github.com/picklock-dev/picklock/checker/measure"
	"github.com/picklock-dev/picklock/internal/base/quantity"
	"github.com/picklock-dev/picklock/internal/base/visible"
	"github.com/picklock-dev/picklock/reports/wording"
)

// HasPlan reports whether the planned runs are known. Without them, a lock or a value that never ran leaves no trace.
func (t *Totals) HasPlan() bool { return t.Some(func(c *Cell) bool { return c.Planned > 0 }) }

// Runs counts the runs that were made and those that should have been, on real servers too.
func (t *Totals) Runs() (made, expected int) {
	for _, c := range t.Cells {
		made, expected = made+c.Runs, expected+c.expected()
	}
	return made, expected
}

// expected is how many runs the cell has in a complete sweep, as far as that is known.
func (c *Cell) expected() int { return max(c.Runs, c.Planned, c.implied) }

// Ran reports whether any run of the cell was made.
func (c *Cell) Ran() bool { return c.Runs > 0 }

// implyPlan finds the gaps of a sweep that was saved without its plan. Every sweep runs all its locks with all its
// values and seeds, and once on a real server if its lock was fitted to one.
func (t *Totals) implyPlan() {
	type place struct {
		lock, besides, value string
		real                 bool
	}
	cells, numbers, onServer := map[place]*Cell{}, map[string]int64{}, map[string]bool{}
	for _, c := range t.Cells {
		cells[place{c.Lock, c.Besides, c.Value, c.Real}], numbers[c.Value] = c, c.Number
		onServer[c.Lock] = onServer[c.Lock] || c.Real || c.RoundTrip > 0
	}
	locks, seeds, first := t.Locks(), t.FullRuns(), t.Cells[0]
	besides := t.Distinct(func(c *Cell) string { return c.Besides })
	values := t.Distinct(func(c *Cell) string { return c.Value })
	if len(locks)*len(besides)*len(values) > 2*mostSweepCells { // runs are made in order, so no command saved this
		return
	}
	imply := func(p place, runs int) {
		c := cells[p]
		if c == nil {
			c = &Cell{
				Scenario: first.Scenario, Quantity: first.Quantity, Find: first.Find, Lock: p.lock, Besides: p.besides,
				Value: p.value, Number: numbers[p.value], Real: p.real,
			}
			t.Cells = append(t.Cells, c)
		}
		c.implied = runs
	}
	for _, lock := range locks {
		for _, others := range besides {
			for _, value := range values {
				if imply(place{lock, others, value, false}, seeds); onServer[lock] {
					imply(place{lock, others, value, true}, 1)
				}
			}
		}
	}
}

// shortfall is one way in which a run can fail to count.
type shortfall struct {
	one, several string // after a number of runs
	runs         func(*Cell) int
}

var shortfalls = []shortfall{
	{"was not made", "were not made", func(c *Cell) int { return c.expected() - c.Runs }},
	{"failed", "failed", func(c *Cell) int { return c.Runs - c.Measured }},
	{"has no verdict, since the checker gave up", "have no verdict, since the checker gave up", (*Cell).gaveUp},
}

// gap is the runs of one lock, simulated or on a real server, that have one shortfall.
type gap struct {
	lock   string
	real   bool
	runs   int
	all    bool // the lock has no other runs
	points []*Cell
}

func (t *Totals) gaps(s shortfall) (gaps []gap) {
	for _, real := range []bool{false, true} {
		for _, lock := range t.Locks() {
			g := gap{lock: lock, real: real, all: true}
			for _, c := range t.Cells {
				if c.Lock != lock || c.Real != real {
					continue
				}
				if g.all = g.all && s.runs(c) == c.expected(); s.runs(c) > 0 {
					g.runs, g.points = g.runs+s.runs(c), append(g.points, c)
				}
			}
			if g.runs > 0 {
				gaps = append(gaps, g)
			}
		}
	}
	return gaps
}

// These bound the text of Incomplete, which has to fit below a figure.
const (
	mostNamedGaps   = 8
	mostNamedPoints = 4
)

// Incomplete says which runs of the sweep were not made, failed, have no verdict or were too short for a
// measure, and what they did not test; "" if there is nothing to say.
func (t *Totals) Incomplete() string {
	t = cmp.Or(t.whole, t)
	return wording.Sentences(t.missingRuns(), t.missedFaults(), t.shareWarnings(), t.apart().starvation(waitCheck),
		t.apart().shortWindows(windowChecks...), t.caveats(Violated), t.leniencyWarning())
}

// Warnings says what the figure of a metric lacks or cannot vouch for; "" if there is nothing to say.
func (t *Totals) Warnings(k *Metric) string {
	ofShares := ""
	if k.Name == Violated {
		ofShares = t.shareWarnings()
	}
	return wording.Sentences(t.missingRuns(), t.missedFaults(), ofShares, t.starvation(checkOf(k.Name)),
		t.shortWindows(checkOf(k.Name)), t.caveats(k.Name), t.leniencyWarning(), t.packetLossWarning())
}

// checks reports whether some run of the cell looked for one of the things that the sweep counts.
func (c *Cell) checks(find string) bool { return c.Unchecked[find] < c.Measured }

// uncheckedFinds names the locks for which a count of 0 would be no pass, and the runs that a share leaves out.
func (t *Totals) uncheckedFinds() string {
	measured := t.Only(func(c *Cell) bool { return !c.Real && c.Measured > 0 })
	if len(measured.Cells) == 0 {
		return ""
	}
	var all []string
	for _, find := range measured.Cells[0].Finds() {
		unchecked := measured.Only(func(c *Cell) bool { return !c.checks(find) })
		if locks := unchecked.Distinct(func(c *Cell) string { return t.Label(c.Lock, c.Lock) }); len(locks) > 0 {
			all = append(all, fmt.Sprintf("The runs of %s were not checked for %s.", quantity.List(locks),
				wording.Find(find, t.OfTable())))
		}
		partly := measured.Only(func(c *Cell) bool { return c.checks(find) })
		if gaps := partly.gaps(shortfall{runs: func(c *Cell) int { return c.Unchecked[find] }}); len(gaps) > 0 {
			all = append(all, fmt.Sprintf("Some runs were not checked for %s, and are left out of its share (%s).",
				wording.Find(find, t.OfTable()), listGaps(gaps, t.gapText)))
		}
	}
	return visible.Line(wording.Sentences(all...))
}

func (t *Totals) missingRuns() string {
	t = cmp.Or(t.whole, t)
	_, expected := t.Runs()
	var all []string
	for _, s := range shortfalls {
		runs, gaps := 0, t.gaps(s)
		for _, g := range gaps {
			runs += g.runs
		}
		verb := s.several
		if runs == 1 {
			verb = s.one
		}
		if runs > 0 {
			all = append(all, fmt.Sprintf("%d of %s %s (%s).", runs, quantity.Plural(expected, "run"), verb,
				listGaps(gaps, t.gapText)))
		}
	}
	if len(all) == 0 {
		return ""
	}
	if made, _ := t.Runs(); made < expected && !t.HasPlan() {
		all = append(all, "More may have been planned.")
	}
	return visible.Line("Incomplete sweep: " + wording.Sentences(all...))
}

func listGaps(gaps []gap, text func(gap) string) string {
	var places []string
	for _, g := range gaps[:min(len(gaps), mostNamedGaps)] {
		places = append(places, text(g))
	}
	if rest := len(gaps) - len(places); rest > 0 {
		places = append(places, "some of "+quantity.Plural(rest, "further lock"))
	}
	return strings.Join(places, "; ")
}

func (t *Totals) gapText(g gap) string {
	if g.all {
		return "all of " + t.lockText(g)
	}
	return fmt.Sprintf("%d of %s", g.runs, t.placeText(g))
}

func (t *Totals) lockText(g gap) string {
	if g.real {
		return t.Label(g.lock, g.lock) + " on the real server"
	}
	return t.Label(g.lock, g.lock)
}

// placeText names the lock and the points of a gap.
func (t *Totals) placeText(g gap) string {
	return t.placeTextWith(g, (*Cell).GroupWords)
}

// placeTextWith is placeText with a suffix for each value.
func (t *Totals) placeTextWith(g gap, suffix func(*Cell) string) string {
	lock := t.lockText(g)
	var values []string
	for _, c := range g.points {
		value := c.ValueLabel()
		if c.Besides != "" {
			value += " with " + t.BesidesWords(c.Besides)
		}
		values = append(values, value+suffix(c))
	}
	values = slices.Compact(values) // the stuck and the working runs of a point can both be named
	if len(values) > mostNamedPoints {
		return fmt.Sprintf("%s at %d points", lock, len(values))
	}
	return fmt.Sprintf("%s at %s = %s", lock, t.QuantityLabel(g.points[0].Quantity), quantity.List(values))
}

// shareWarnings says which runs a share leaves out or cannot vouch for, beyond those of missingRuns.
func (t *Totals) shareWarnings() string {
	return wording.Sentences(t.uncheckedFinds(), t.unexercisedFinds())
}

// unexercisedFinds names the points at which a share of zero is no pass, since no run exercised the property.
func (t *Totals) unexercisedFinds() string {
	if len(t.Cells) == 0 {
		return ""
	}
	var all []string
	for _, find := range t.Cells[0].Finds() {
		idle := t.Only(func(c *Cell) bool { return c.Unexercised[find] == c.decided(find) })
		gaps := idle.gaps(shortfall{runs: func(c *Cell) int { return c.Unexercised[find] }})
		property := checker.Property(find)
		if !checker.IsProperty(property) && !measure.IsResult(property) {
			property = checker.MutualExclusion
		}
		text := fmt.Sprintf("No run exercised %s: %s.", property, listGaps(gaps, t.placeText))
		if len(gaps) > 0 && !slices.Contains(all, text) {
			all = append(all, text)
		}
	}
	return visible.Line(wording.Sentences(all...))
}
