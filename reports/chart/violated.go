package chart

import (
	"errors"
	"fmt"
	"slices"
	"strings"

	"github.com/picklock-dev/picklock/reports/sweep"
	"github.com/picklock-dev/picklock/reports/wording"
)

// smallShare is the share below which an axis ends near the data, and not at 100 %.
const smallShare = 0.5

// violatedShare plots the share of runs that show what the sweep counts, with a line for each lock and each such thing.
func violatedShare(s *sweepGrid, k *sweepKind) (*Figure, error) {
	finds, what := s.first.Finds(), wording.CountedRuns(s.first.Find, s.OfTable())
	if !s.Some(func(c *sweep.Cell) bool { return c.Found > 0 }) {
		return nil, errors.New("there is no run " + what)
	}
	y := shareAxis(s.Label(finds[0], "runs with "+wording.Find(finds[0], s.OfTable())))
	if y.low = -0.03; len(finds) > 1 { // keeps a line at zero off the axis
		y.label = "share of runs"
	}
	var shares []float64
	for _, find := range finds {
		shares = append(shares, s.Values(sweep.ShareShowing(find))...)
	}
	if slices.Max(append(shares, 0)) < smallShare {
		y.ticks, y.shrinks = percentTicks{}, true
	}
	l, places := s.overQuantity(k, "Runs "+what, y, shares)
	var counts []string
	for i, line := range s.lines {
		for j, find := range finds {
			points := l.points(line, places, sweep.ShareShowing(find))
			name, counted, figure, look := line.words, "", "", line.look
			if len(finds) > 1 { // colour shows the lock, and dashes what is counted
				counted, figure, look.Dashes = s.Label(find, wording.Find(find, s.OfTable())), find, curve(j).Dashes
			}
			if len(finds) > 1 && len(s.lines) == 1 {
				name = ""
			}
			l.tabulate(line.name, figure, points)
			l.add(i*len(finds)+j, look, lineName{l.legendName(line, name, points), counted}, points)
			found, runs := 0, 0
			for _, p := range points {
				found, runs = found+p.cell.FoundBy[find], runs+p.Runs
			}
			counts = append(counts, fmt.Sprintf("%d of %d for %s", found, runs, lineName{name, counted}))
		}
	}
	l.caption = wording.FindNote(finds, s.OfTable()) + "Bars are 95 % Wilson confidence intervals."
	l.method = "Counted: " + strings.Join(counts, "; ") + "."
	s.addPredictions(l)
	return l.fitted()
}
