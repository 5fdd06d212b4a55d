package chart

import (
	"errors"
	"fmt"
	"strings"

	"github.com/picklock-dev/picklock/checker"
	"github.com/picklock-dev/picklock/checker/mechanism"
)

// countedRuns completes "runs ..." for what a sweep counts: bug patterns, properties, or any violation.
func countedRuns(find string) string {
	if first, rest, several := strings.Cut(find, ","); several {
		return countedRuns(first) + " or " + countedRuns(rest)
	}
	if m, known := mechanism.Named(find); known {
		return fmt.Sprintf("with bug %s (%s)", m.Ref, m.Name)
	}
	if find != "" {
		return "violating " + find
	}
	return "with a violation"
}

// shareShowing estimates the share of a cell's decided runs that show something.
func shareShowing(find string) func(*sweepCell) (estimate, bool) {
	return func(c *sweepCell) (estimate, bool) {
		if c.decided() == 0 {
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
	y := shareAxis(s.label(finds[0], "runs "+what))
	if y.low = -0.03; len(finds) > 1 { // keeps a line at zero off the axis
		y.label = "share of runs"
	}
	l, places := s.overQuantity(k, "Runs "+what, y)
	var counts []string
	for i, line := range s.lines {
		for j, find := range finds {
			points := l.points(line, places, shareShowing(find))
			name, figure := line.name, ""
			if len(finds) > 1 {
				name, figure = line.name+": "+s.label(find, find), find
			}
			l.tabulate(line.name, figure, points)
			look := line.look
			if len(finds) > 1 && len(s.lines) == 1 {
				name, look = s.label(find, find), curve(j)
			} else if len(finds) > 1 { // colour shows the lock, and dashes what is counted
				look.Dashes = curve(j).Dashes
			}
			l.add(i*len(finds)+j, look, name, points)
			found, runs := 0, 0
			for _, p := range points {
				found, runs = found+p.cell.FoundBy[find], runs+p.runs
			}
			counts = append(counts, fmt.Sprintf("%s %d of %d", name, found, runs))
		}
	}
	l.caption = "Bars are 95 % Wilson confidence intervals. Counted: " + strings.Join(counts, ", ") + "."
	if s.some(func(c *sweepCell) bool { return c.Unknown > 0 }) {
		l.caption += " A run with an unknown result has no value."
	}
	delete(s.tally.results, checker.Violated) // it includes violations that the figure does not count
	return l.fitted()
}
