package table

import (
	"cmp"
	"fmt"
	"slices"

	"github.com/picklock-dev/picklock/scenarios/runner"
	"github.com/picklock-dev/picklock/scenarios/table/cases"
	"github.com/picklock-dev/picklock/scenarios/table/trial"
)

// Waiters oversleep to make the search cheap. The last stage of a cell repeats what people will read, its
// counterexamples, its longest overlap and its costs, with waiters that are on time.

// MostTracedSteps bounds a counterexample with punctual waiters. A waiter that spins would fill megabytes of its trace,
// so the run in which it oversleeps is saved then.
const MostTracedSteps = 3000

// IdleResolution is into how many parts of a lease a wait is resolved.
const IdleResolution = 100

// repeatOnTime begins that stage.
func (s *schedule) repeatOnTime(c *Cell) {
	c.repeated = true
	s.repeatWitnesses(c)
	// A lock that counts its lease from its first attempt gives up only because it overslept.
	s.repeatWitness(c, GivesUp, 0, c.forgetGivingUp)
	s.repeatWait(c, 0)
	s.repeatOverlap(c)
}

// lateOverlap is a run with late waiters, whose overlap began later than it would have.
type lateOverlap struct {
	Witness

	tried *TriedCase
}

func (c *Cell) noteOverlap(tried *TriedCase, w Witness) {
	if !w.Counts || w.LongestOverlap == 0 {
		return
	} else if !w.Overslept {
		tried.punctualOverlap = max(tried.punctualOverlap, w.LongestOverlap)
		return
	}
	old := c.lateOverlap
	if old.tried == nil || cmp.Or(cmp.Compare(old.LongestOverlap, w.LongestOverlap), simplerFirst(w, old.Witness)) < 0 {
		c.lateOverlap = lateOverlap{w, tried}
	}
}

// repeatOverlap measures the longest overlap again. Its length stays if it occurs only with late waiters.
func (s *schedule) repeatOverlap(c *Cell) {
	late := c.lateOverlap
	if late.tried == nil || late.LongestOverlap < c.LongestOverlap {
		return
	}
	s.runOnTime(c, late.Case, late.Seed, func(punctual *trial.Result) {
		if !punctual.Counts || punctual.LongestOverlap == 0 {
			return
		}
		late.tried.LongestOverlap = max(late.tried.punctualOverlap, punctual.LongestOverlap)
		c.LongestOverlap = 0
		for _, tried := range c.Cases() {
			c.LongestOverlap = max(c.LongestOverlap, tried.LongestOverlap)
		}
	})
}

func (s *schedule) repeatWitnesses(c *Cell) {
	for _, r := range BadResults {
		s.repeatWitness(c, r, 0, func() {}) // it stays in its cell, and its counterexample says that waiters were late
	}
}

// repeatWitness tries the witnesses of a result from the i-th on, until one has it on time too. That one then comes
// first. If there are witnesses and none does, it calls onlyLate.
func (s *schedule) repeatWitness(c *Cell, r Result, i int, onlyLate func()) {
	all := c.Witnesses[r]
	if i == len(all) {
		if i > 0 {
			onlyLate()
		}
		return
	}
	w := all[i]
	if i == 0 && !w.Overslept {
		return
	}
	s.runOnTime(c, w.Case, w.Seed, func(punctual *trial.Result) {
		keepsVerdict := r != Overlap || punctual.NotLinearizable == all[0].NotLinearizable
		if !slices.Contains(resultsToShow(punctual), r) || !keepsVerdict || punctual.Failure != w.Failure {
			s.repeatWitness(c, r, i+1, onlyLate)
			return
		}
		w.Punctual = true
		if punctual.Steps <= MostTracedSteps {
			w.Result = punctual
		}
		c.Witnesses[r] = slices.Concat([]Witness{w}, all[:i], all[i+1:])
	})
}

func (c *Cell) forgetGivingUp() {
	c.CutShort, c.GaveUp = c.CutShort-c.GaveUp, 0
	for _, tried := range c.Cases() {
		tried.CutShort, tried.GaveUp = tried.CutShort-tried.GaveUp, 0
	}
}

// noteWait takes the wait of a run if nobody was late in it or in its control. Otherwise it is only a candidate.
func (c *Cell) noteWait(w Witness, control *trial.Result) {
	if !w.Overslept && !control.Overslept {
		c.LongestIdle = max(c.LongestIdle, w.LongestIdle)
		return
	}
	c.lateWaits = append(c.lateWaits, w)
	slices.SortFunc(c.lateWaits, func(a, b Witness) int {
		return cmp.Or(cmp.Compare(b.LongestIdle, a.LongestIdle), simplerFirst(a, b))
	})
	c.lateWaits = c.lateWaits[:min(len(c.lateWaits), mostWitnesses)]
}

// repeatWait measures the candidates from the i-th on, for as long as one may be visibly longer than the longest wait
// so far.
func (s *schedule) repeatWait(c *Cell, i int) {
	if i == len(c.lateWaits) || c.lateWaits[i].LongestIdle <= c.LongestIdle+c.Lease/IdleResolution {
		return
	}
	w := c.lateWaits[i]
	s.runOnTime(c, cases.Case{Scenario: c.Groups[w.group].ControlScenario()}, w.Seed, func(control *trial.Result) {
		s.runOnTime(c, w.Case, w.Seed, func(punctual *trial.Result) {
			if punctual.Counts {
				c.LongestIdle = max(c.LongestIdle, punctual.Beyond(control.Cost).LongestIdle)
			}
			s.repeatWait(c, i+1)
		})
	})
}

// runOnTime makes each run once for a lock. Without a scenario the result is empty.
func (s *schedule) runOnTime(c *Cell, of cases.Case, seed uint64, then func(*trial.Result)) {
	if of.Scenario == nil {
		then(&trial.Result{})
		return
	}
	setup := s.table.Setup(c.Lock, of.Scenario, seed)
	setup.Oversleep = runner.Oversleep{}
	key := fmt.Sprintf("%s %d %s", c.Lock, seed, withoutName(of.Scenario))
	s.once(s.punctual, key, trial.Trial{Setup: setup, Stage: of.Stage, Then: s.await(c, then)})
}
