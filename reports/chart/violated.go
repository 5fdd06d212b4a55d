package chart

import (
	"errors"
	"fmt"
	"slices"
	"strings"

	"github.com/picklock-dev/picklock/checker"
	"github.com/picklock-dev/picklock/checker/measure"
	"github.com/picklock-dev/picklock/internal/base/visible"
)

// shareShowing estimates the share of a cell's decided runs that show something.
func shareShowing(find string) func(*sweepCell) (estimate, bool) {
	return func(c *sweepCell) (estimate, bool) {
		runs := c.decided(find)
		if runs == 0 {
			return estimate{}, false
		}
		e := exactly(float64(c.FoundBy[find])/float64(runs), runs)
		e.low, e.high = wilson(c.FoundBy[find], runs)
		e.least, e.greatest = e.low, e.high
		return e, true
	}
}

// smallShare is the share below which an axis ends near the data, and not at 100 %.
const smallShare = 0.5

// violatedShare plots the share of runs that show what the sweep counts, with a line for each lock and each such thing.
func violatedShare(s *sweep, k *sweepKind) (*Figure, error) {
	finds, what := s.first.finds(), countedRuns(s.first.Find)
	if !s.some(func(c *sweepCell) bool { return c.Found > 0 }) {
		return nil, errors.New("there is no run " + what)
	}
	y := shareAxis(s.label(finds[0], "runs with "+findWords(finds[0])))
	if y.low = -0.03; len(finds) > 1 { // keeps a line at zero off the axis
		y.label = "share of runs"
	}
	var shares []float64
	for _, find := range finds {
		shares = append(shares, s.measured(shareShowing(find))...)
	}
	if slices.Max(append(shares, 0)) < smallShare {
		y.ticks, y.shrinks = percentTicks{}, true
	}
	l, places := s.overQuantity(k, "Runs "+what, y, shares)
	var counts []string
	for i, line := range s.lines {
		for j, find := range finds {
			points := l.points(line, places, shareShowing(find))
			name, figure, counted := line.words, "", s.label(find, findWords(find))
			if len(finds) > 1 {
				name, figure = line.words+": "+counted, find
			}
			l.tabulate(line.name, figure, points)
			look := line.look
			if len(finds) > 1 && len(s.lines) == 1 {
				name = counted
			}
			if len(finds) > 1 { // colour shows the lock, and dashes what is counted
				look.Dashes = curve(j).Dashes
			}
			l.add(i*len(finds)+j, look, l.legendName(line, name, points), points)
			found, runs := 0, 0
			for _, p := range points {
				found, runs = found+p.cell.FoundBy[find], runs+p.runs
			}
			counts = append(counts, fmt.Sprintf("%d of %d for %s", found, runs, name))
		}
	}
	l.caption = findNote(finds) + "Bars are 95 % Wilson confidence intervals. Counted: " +
		strings.Join(counts, "; ") + "."
	s.addPredictions(l)
	return l.fitted()
}

// shareWarnings says which runs a share leaves out or cannot vouch for, beyond those of missingRuns.
func (t *SweepTotals) shareWarnings() string {
	return sentences(t.uncheckedFinds(), t.unexercisedFinds())
}

// unexercisedFinds names the points at which a share of zero is no pass, since no run exercised the property.
func (t *SweepTotals) unexercisedFinds() string {
	if len(t.cells) == 0 {
		return ""
	}
	var all []string
	for _, find := range t.cells[0].finds() {
		idle := t.only(func(c *sweepCell) bool { return c.Unexercised[find] == c.decided(find) })
		gaps := idle.gaps(shortfall{runs: func(c *sweepCell) int { return c.Unexercised[find] }})
		property := checker.Property(find)
		if !property.Known() && !measure.IsResult(property) {
			property = checker.MutualExclusion
		}
		text := fmt.Sprintf("No run exercised %s: %s.", property, listGaps(gaps, t.placeText))
		if len(gaps) > 0 && !slices.Contains(all, text) {
			all = append(all, text)
		}
	}
	return visible.Line(sentences(all...))
}
