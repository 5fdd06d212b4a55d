package table

import (
	"slices"
	"testing"

	"github.com/picklock-dev/picklock/checker/anomaly"
	"github.com/picklock-dev/picklock/internal/dev/long"
	"github.com/picklock-dev/picklock/scenarios"
	"github.com/picklock-dev/picklock/scenarios/table/trial"
)

// repeatedCell has a late witness for each seed from 1 to 3. It gets the results that onTime gives for their seeds.
func repeatedCell(t *testing.T, late trial.Result, onTime func(seed uint64) trial.Result) *Cell {
	t.Helper()
	table := planned(t, 1, []string{"redis/setnx-px"}, "long-work")
	c := table.Rows[0].Cells[0]
	all, err := c.Groups[0].Cases(nil)
	if err != nil {
		t.Fatal(err)
	}
	of := all[0]
	late.Counts, late.Overslept = true, true
	for seed := range scenarios.SeedsUpTo(3).All() {
		c.add(c.record(0, of), of, seed, new(late))
	}
	s := &schedule{table: table, punctual: map[string]*sharedRun{}, listener: deaf}
	c.search.Search = nil
	s.repeatOnTime(c)
	for len(s.ready) > 0 {
		next := s.ready[0]
		s.ready = s.ready[1:]
		if next.Setup.Oversleep.After != 0 {
			t.Fatal("a repeated run oversleeps")
		}
		r := onTime(next.Setup.Seed)
		r.Counts = true
		next.Then(&r)
	}
	return c
}

func TestPunctualWitnessComesFirst(t *testing.T) {
	overlap := trial.Result{Anomalies: []anomaly.Kind{anomaly.Overlap}}
	c := repeatedCell(t, overlap, func(seed uint64) trial.Result {
		if seed == 2 {
			return overlap
		}
		return trial.Result{}
	})
	if w := c.Witnesses[Overlap][0]; w.Seed != 2 || !w.Punctual || w.Overslept {
		t.Errorf("%+v", w)
	}
}

func TestResultThatNeedsLateWaitersStays(t *testing.T) {
	for _, r := range AnomalyResults {
		late := trial.Result{Anomalies: []anomaly.Kind{r.Kind}}
		c := repeatedCell(t, late, func(uint64) trial.Result { return trial.Result{} })
		if !slices.Equal(c.Results(), []Result{r}) || c.Witnesses[r][0].Punctual {
			t.Errorf("%s has become %v, or counts as punctual", r.Name, NamesOf(c.Results()))
		}
	}
}

func TestGivingUpIsACostOfPunctualWaiters(t *testing.T) {
	cut := trial.Result{Cost: trial.Cost{CutShort: true}}
	for want, onTime := range map[Result]trial.Result{GivesUp: cut, OK: {}} {
		if c := repeatedCell(t, cut, func(uint64) trial.Result { return onTime }); c.Results()[0] != want {
			t.Errorf("%v, want %s", NamesOf(c.Results()), want.Name)
		}
	}
}

// No event announces that a deadline inside a value has passed, so a waiter that oversleeps notices that late.
func TestWaitAfterACrashIsThatOfPunctualWaiters(t *testing.T) {
	long.ForChange(t)
	inValue, byTTL := cellOf(t, "redis/getset-repaired", "crash"), cellOf(t, "redis/setnx-px", "crash")
	if (inValue.LongestIdle - byTTL.LongestIdle).Abs() > byTTL.Lease/IdleResolution {
		t.Errorf("%v and %v", inValue.LongestIdle, byTTL.LongestIdle)
	}
}
