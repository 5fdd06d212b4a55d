package chart

import (
	"errors"
	"fmt"
	"strings"

	"github.com/picklock-dev/picklock/checker"
)

// shareShowing estimates the share of a cell's decided runs that show something.
func shareShowing(find string) func(*sweepCell) (estimate, bool) {
	return func(c *sweepCell) (estimate, bool) {
		if c.decided() == 0 || !c.checks(find) {
			return estimate{}, false
		}
		e := exactly(float64(c.FoundBy[find])/float64(c.decided()), c.decided())
		e.low, e.high = wilson(c.FoundBy[find], c.decided())
		e.least, e.greatest = e.low, e.high
		return e, true
	}
}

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
	if s.some(func(c *sweepCell) bool { return c.Unknown > 0 }) {
		l.caption += " A run with an unknown result has no value."
	}
	delete(s.tally.results, checker.Violated) // it includes violations that the figure does not count
	return l.fitted()
}
