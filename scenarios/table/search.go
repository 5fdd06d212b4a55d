package table

import (
	"cmp"
	"slices"
	"time"

	"github.com/picklock-dev/picklock/checker/anomaly"
	"github.com/picklock-dev/picklock/scenarios/table/cases"
	"github.com/picklock-dev/picklock/scenarios/table/moment"
	"github.com/picklock-dev/picklock/scenarios/table/trial"
)

const (
	// DefaultSeeds is the number of seeds of the default table.
	DefaultSeeds = 10
	// DrawsPerSeed is how many cases a seed draws for a cell.
	DrawsPerSeed = 10
	// builtInDrawsPerSeed is for the cells of the default table, which TestDeepSearch has searched much further.
	builtInDrawsPerSeed = 1
	// numbersPerSeed leaves room for draws that replace others.
	numbersPerSeed = 1000
	// attemptsPerDraw replaces a draw whose fault found nothing to hit.
	attemptsPerDraw = 2
)

// searchState is that of a cell's drawn cases. They follow its enumerated ones seed by seed, so the point at which the
// search ends does not depend on the order in which runs finish.
type searchState struct {
	*cases.Search

	requests []moment.Moment
	// seeds counts those that have been begun.
	seeds        int
	drawsPerSeed int
	// breaksOnLongWork says that such work would only be left out.
	breaksOnLongWork bool
}

// surveyForSearch finds out what the draws need to know of the lock.
func (s *schedule) surveyForSearch(b batch) {
	c := b.cell
	learn := func(r *trial.Result) {
		all := slices.Concat(c.search.requests, r.Moments)
		slices.SortFunc(all, moment.Compare)
		c.search.requests = slices.Compact(all)
	}
	s.share(b, c.search.Waiter, learn)
	s.share(b, c.search.Worker, func(r *trial.Result) {
		learn(r)
		c.search.breaksOnLongWork = slices.Contains(r.Anomalies, anomaly.Overlap)
		c.withinLease = c.search.breaksOnLongWork || r.CutShort
	})
}

// worthSearching is false once a cell has a long overlap. A brief one is searched as far as a good cell, since its
// length is published. Any other bad result gets no more than the default seeds.
func (c *Cell) worthSearching() bool {
	switch {
	case c.search.Search == nil || c.Runs == 0 && c.Bad[Failed] > 0:
		return false
	case c.Bad[Overlap] > 0:
		return c.LongestOverlap < min(time.Second, c.Lease/5)
	}
	return c.Bad == nil || c.search.seeds < DefaultSeeds
}

// searchOn begins the draws of the next seed.
func (s *schedule) searchOn(c *Cell) {
	if !c.worthSearching() || c.search.seeds == s.table.Seeds.Len() {
		return
	}
	seed := s.table.Seeds.At(c.search.seeds)
	c.search.seeds++
	for place := range uint64(c.search.drawsPerSeed) {
		s.draw(c, seed, seed*numbersPerSeed+place, attemptsPerDraw)
	}
}

// draw runs one case, and its control only if the result depends on that.
func (s *schedule) draw(c *Cell, seed, number uint64, attempts int) {
	d := c.search.Draw(number, c.search.requests)
	for c.search.breaksOnLongWork && d.OutlastsLease() && number%numbersPerSeed < numbersPerSeed/2 {
		number += DrawsPerSeed
		d = c.search.Draw(number, c.search.requests)
	}
	drawn, control, err := c.search.Case(d)
	if err != nil {
		s.err = cmp.Or(s.err, err)
		return
	}
	tried := c.recordDrawn(d.Group())
	s.run(c, drawn, seed, func(r *trial.Result) {
		r.CutShort = r.CutShort && !(c.withinLease && d.OutlastsLease())
		switch {
		case !r.Counts && r.Failure == "" && attempts > 1:
			s.draw(c, seed, number+DrawsPerSeed, attempts-1)
		case control == nil || r.Anomalies == nil && !r.Fenced:
			c.add(tried, drawn, seed, r)
		default:
			s.run(c, control.Case, seed, func(without *trial.Result) {
				canCompare := c.noteControl(control, seed, without)
				if !canCompare {
					c.leaveOut(tried)
					return
				}
				c.addBeyond(tried, drawn, seed, r, without)
			})
		}
	})
}
