package sweep

import (
	"maps"
	"slices"
	"strings"

	"github.com/picklock-dev/picklock/checker"
	"github.com/picklock-dev/picklock/checker/measure"
	"github.com/picklock-dev/picklock/internal/base/visible"
)

// Flaw is a reason not to compare a point with the others: in some of its runs the lock did not work. The figure
// itself shows it, since figures get copied without their page.
type Flaw struct {
	Word string // beside a value or a lock's name
	// lead begins the sentence that names the points.
	lead string
}

// A point can have several flaws.
var (
	UnsafeFlaw = &Flaw{"unsafe", "Unsafe"}
	StuckFlaw  = &Flaw{"stuck", "Stuck"}
	OtherFlaw  = &Flaw{"violation", "With a violation"}
)

var flaws = []*Flaw{UnsafeFlaw, StuckFlaw, OtherFlaw}

// flawOfResult has the marks of a lock in a measurement. Any other violation is an OtherFlaw.
var flawOfResult = map[checker.Property]*Flaw{
	checker.MutualExclusion: UnsafeFlaw, measure.StaleWrite: UnsafeFlaw, measure.Stuck: StuckFlaw,
}

// flawOfProperty is the same for runs that lack the table's results: those of jobs, leader loops, the view of a gate,
// and some stored sweeps.
var flawOfProperty = map[checker.Property]*Flaw{
	checker.MutualExclusion: UnsafeFlaw, checker.OneLeader: UnsafeFlaw, checker.GrantExclusivity: UnsafeFlaw,
	checker.Resource: UnsafeFlaw, checker.ResourceFenced: UnsafeFlaw, checker.Invariant: UnsafeFlaw,
	checker.LostWakeUp: StuckFlaw, checker.Orphan: StuckFlaw, checker.Recovery: StuckFlaw,
}

func (c *Cell) flawOf(shown string) *Flaw {
	if c.TableResults {
		return flawOfResult[checker.Property(shown)]
	}
	return flawOfProperty[checker.Property(shown)]
}

// stalled reports whether a steady state that stopped granting counts as stuck by itself.
func (c *Cell) stalled(w *measure.Window) bool {
	return !c.TableResults && w != nil && w.Cut == measure.CutByStall
}

// Flaws lists the flaws that some run of the cell had.
func (c *Cell) Flaws() []*Flaw {
	has := map[*Flaw]bool{
		UnsafeFlaw: c.Figures[Holders].N > 0, // also where a fault excuses the overlap
		StuckFlaw:  c.stalled(c.Window),
	}
	for shown := range c.Shown { // order-free: a set
		has[c.flawOf(shown)] = true
	}
	has[OtherFlaw] = c.Results[checker.Violated] > 0 && !has[UnsafeFlaw] && !has[StuckFlaw]
	return slices.DeleteFunc(slices.Clone(flaws), func(f *Flaw) bool { return !has[f] })
}

// FlawsOf lists the flaws that the kind marks for any of the cells. It skips nil.
func (k *Metric) FlawsOf(cells ...*Cell) []*Flaw {
	if k.ofViolations {
		return nil
	}
	return slices.DeleteFunc(slices.Clone(flaws), func(f *Flaw) bool {
		return !slices.ContainsFunc(cells, func(c *Cell) bool { return c != nil && slices.Contains(c.Flaws(), f) })
	})
}

// FlawWords names flaws, as in "unsafe, stuck".
func FlawWords(flaws []*Flaw) string {
	var words []string
	for _, f := range flaws {
		words = append(words, f.Word)
	}
	return strings.Join(words, ", ")
}

// FlawWarning names the points with each flaw, also those that have no value to mark; "" if there are none.
func (t *Totals) FlawWarning(k *Metric) string {
	var sentences []string
	for _, f := range flaws {
		flawed := t.Only(func(c *Cell) bool { return slices.Contains(k.FlawsOf(c), f) })
		gaps := flawed.gaps(shortfall{runs: func(c *Cell) int { return c.Measured }})
		if len(gaps) == 0 {
			continue
		}
		place := func(g gap) string {
			return t.placeTextWith(g, func(*Cell) string { return "" }) + f.properties(g.points)
		}
		sentences = append(sentences, f.lead+": "+listGaps(gaps, place)+".")
	}
	return visible.Line(strings.Join(sentences, " "))
}

// properties names the violated properties that give points the flaw, in parentheses after a space.
func (f *Flaw) properties(points []*Cell) string {
	shown := map[string]bool{}
	for _, c := range points {
		for name := range c.Shown { // order-free: a set
			if name != f.Word && (f == OtherFlaw || c.flawOf(name) == f) {
				shown[name] = true
			}
		}
	}
	names := slices.Sorted(maps.Keys(shown))
	if len(names) == 0 {
		return ""
	}
	return " (" + strings.Join(names, ", ") + ")"
}
