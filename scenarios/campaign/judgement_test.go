package campaign

import (
	"slices"
	"strings"
	"testing"

	"github.com/picklock-dev/picklock/checker"
	"github.com/picklock-dev/picklock/checker/tally"
	"github.com/picklock-dev/picklock/internal/base/lockcode"
	"github.com/picklock-dev/picklock/scenarios"
	"github.com/picklock-dev/picklock/scenarios/runner"
)

// goodRow is a row of 50 seeds in which everything was put to the test and came out well.
func goodRow() *Row {
	row := &Row{
		Scenario: &scenarios.Scenario{
			Name: "synthetic",
		}, Implementation: "redis/setnx-px", Stated: true, Seeds: scenarios.SeedsUpTo(50),
		Tally: Tally{Ran: 50, Faults: []tally.Fault{{Text: "crash c1 at 1s", Planned: 50, Struck: 50}}},
	}
	for _, p := range checker.Properties() {
		row.Properties = append(row.Properties, tally.Property{Property: p, Holds: 50})
	}
	return row
}

// violate has a property violated in two seeds, first in seed 3.
func (row *Row) violate(property checker.Property) {
	for i := range row.Properties {
		if p := &row.Properties[i]; p.Property == property {
			p.Holds, p.Violated, p.First = 48, 2, &tally.First{Seed: 3}
		}
	}
}

// recognise has R1 recognised in seed 3, as a breach of mutual exclusion.
func (row *Row) recognise() {
	row.violate(checker.MutualExclusion)
	row.Mechanisms = []tally.Mechanism{{
		Number: "R1", Seeds: 2, First: tally.First{Seed: 3},
		Properties: []checker.Property{checker.MutualExclusion},
	}}
}

func findR1(within int) []scenarios.MustFind {
	return []scenarios.MustFind{{What: "R1", Within: within}}
}

func TestJudge(t *testing.T) {
	for _, test := range []struct {
		name   string
		change func(*Row)
		want   Conclusion
		reason string // part of the first reason; "" = there is none
	}{
		{"all holds", func(*Row) {}, AsExpected, ""},
		{"nothing ran", func(r *Row) { r.Ran = 0 }, NothingRan, "no seed was run"},
		{"a violation where nothing is stated", func(r *Row) {
			r.Stated = false
			r.violate(checker.Resource)
		}, Violation, "resource is violated in seed 3 (2 of 50 seeds)"},
		{"a violation that is not expected", func(r *Row) {
			r.violate(checker.Resource)
		}, Unexpected, "resource is violated in seed 3 (2 of 50 seeds), which the scenario does not expect"},
		{"a violation and a leak beside what must be found", func(r *Row) {
			r.violate(checker.MutualExclusion)
			r.violate(checker.Resource)
			r.Leaks = remark(4, "c1/lock")
			r.Expectation.Find = []scenarios.MustFind{{What: "mutual-exclusion", Within: 3}}
		}, AsExpected, "known bug: [resource, leaks]"},
		{"a violation that allow does not list", func(r *Row) {
			r.recognise()
			r.violate(checker.Resource)
			r.Expectation = scenarios.Expectation{Find: findR1(3), Allow: []checker.Property{}}
		}, Unexpected, "resource is violated"},
		{"errors that allow does not list", func(r *Row) {
			r.recognise()
			r.violate("errors")
			r.Expectation = scenarios.Expectation{Find: findR1(3), Allow: []checker.Property{checker.Resource}}
		}, Unexpected, "errors is violated"},
		{"a leak that allow does not list", func(r *Row) {
			r.recognise()
			r.violate(checker.Resource)
			r.Leaks = remark(4, "c1/lock")
			r.Expectation = scenarios.Expectation{Find: findR1(3), Allow: []checker.Property{checker.Resource}}
		}, Unexpected, "leaked goroutines"},
		{"a known bug is found late on fresh seeds", func(r *Row) {
			r.recognise()
			r.Seeds, r.Expectation.Find = scenarios.Seeds{{First: 2, Last: 51}}, findR1(1)
		}, AsExpected, ""},
		{"a known bug is missed on few fresh seeds", func(r *Row) {
			r.Seeds, r.Expectation.Find = scenarios.Seeds{{First: 2, Last: 51}}, findR1(3)
		}, AsExpected, "can be chance"},
		{"a known bug is missed on many fresh seeds", func(r *Row) {
			r.Seeds, r.Expectation.Find = scenarios.Seeds{{First: 2, Last: 51}}, findR1(2)
		}, Unexpected, "not found in 50"},
		{"a property that must be found", func(r *Row) {
			r.violate(checker.Resource)
			r.Expectation.Find = []scenarios.MustFind{{What: "resource", Within: 3}}
		}, AsExpected, ""},
		{"a mechanism that must be found, with the property that it breaks", func(r *Row) {
			r.recognise()
			r.Expectation.Find = []scenarios.MustFind{{What: "R1", Within: 50}}
		}, AsExpected, ""},
		{"a mechanism by its name", func(r *Row) {
			r.recognise()
			r.Expectation.Find = []scenarios.MustFind{{What: "loser-enters", Within: 50}}
		}, AsExpected, ""},
		{"found too late", func(r *Row) {
			r.violate(checker.Resource)
			r.Expectation.Find = []scenarios.MustFind{{What: "resource", Within: 2}}
		}, Unexpected, "resource was expected within 2 seeds but first occurred in the 3rd, seed 3"},
		{"not found", func(r *Row) {
			r.Expectation.Find = []scenarios.MustFind{{What: "R1", Within: 50}}
		}, Unexpected, "R1 was expected within 50 seeds but was not found in 50"},
		{"not found in too few seeds", func(r *Row) {
			r.Ran = 20
			r.Expectation.Find = []scenarios.MustFind{{What: "R1", Within: 50}}
		}, Inconclusive, "R1 is expected within 50 seeds and only 20 were run; run at least 50"},
		{"no answer in one seed", func(r *Row) {
			i := slices.Index(checker.Properties(), checker.Linearizability)
			r.Properties[i].Unknown, r.Properties[i].GaveUp = 1, 1
		}, Inconclusive, "the checker gave up on linearizability in 1 of 50 seeds"},
		{"mutual exclusion never tested", func(r *Row) {
			r.Properties[0] = tally.Property{Property: checker.MutualExclusion, Unknown: 50}
		}, Inconclusive, "mutual-exclusion was not exercised in any seed"},
		{"another property never tested", func(r *Row) {
			r.Properties[6] = tally.Property{Property: checker.NotEarly, Unknown: 50}
		}, AsExpected, ""},
		{"a property that the lock does not guarantee", func(r *Row) {
			r.Properties[0] = tally.Property{Property: checker.MutualExclusion, Skipped: 50}
		}, AsExpected, ""},
		{"a fault that never struck", func(r *Row) {
			r.Faults[0].Struck = 0
		}, Inconclusive, "a fault was never injected (50 seeds planned it): crash c1 at 1s"},
		{"a fault that no plan held", func(r *Row) {
			r.Faults[0] = tally.Fault{Text: "crash c1 at 1s"}
		}, AsExpected, ""},
		{"a leak", func(r *Row) {
			r.Leaks = Remarks{2, []Remark{{4, "c1/lock"}}}
		}, Unexpected, "seed 4 leaked goroutines (and 1 more): c1/lock"},
		{"a run that differs", func(r *Row) {
			r.Unstable = remark(8, "")
		}, NotDeterministic, "seed 8 ran differently when it was run again"},
		{"a run that fails", func(r *Row) {
			r.Failures = remark(6, "the run made no progress")
		}, Broken, "seed 6 could not be finished: the run made no progress"},
		{"a run without CPU time", func(r *Row) {
			starved := tallyOf(6, &runner.Outcome{Err: lockcode.ErrStarved}, 0)
			r.join(&starved)
		}, Inconclusive, "the result of seed 6 is unknown: " + lockcode.ErrStarved.Error()},
		{"the first run fails", func(r *Row) {
			r.Ran, r.Failures = 0, remark(1, "boom")
		}, Broken, "seed 1 could not be finished: boom"},
		{"interrupted", func(r *Row) {
			r.Ran, r.Interrupted = 20, true
		}, Inconclusive, "interrupted after 20 of 50 seeds"},
		{"the budget is spent", func(r *Row) {
			r.Ran, r.EndedEarly = 20, true
		}, AsExpected, "the budget ended after 20 of 50 seeds"},
		{"the weightiest reason counts", func(r *Row) {
			r.Faults[0].Struck = 0
			r.Unstable = remark(8, "")
			r.violate(checker.Resource)
		}, NotDeterministic, "seed 8 ran differently"},
	} {
		t.Run(test.name, func(t *testing.T) {
			row := goodRow()
			test.change(row)
			got := judge(row)
			if got.Conclusion != test.want {
				t.Errorf("the conclusion is %q, want %q; reasons: %+v", got.Conclusion, test.want, got.Reasons)
			}
			if (test.reason == "") != (len(got.Reasons) == 0) {
				t.Fatalf("the reasons are %+v, want %q", got.Reasons, test.reason)
			}
			if test.reason != "" && !strings.Contains(got.Reasons[0].Text, test.reason) {
				t.Errorf("the first reason is %q, want %q", got.Reasons[0].Text, test.reason)
			}
		})
	}
}

func TestConclude(t *testing.T) {
	for _, test := range []struct {
		rows []Conclusion
		want Conclusion
	}{
		{nil, NothingRan},
		{[]Conclusion{NothingRan, NothingRan}, NothingRan},
		{[]Conclusion{AsExpected, NothingRan}, Inconclusive},
		{[]Conclusion{AsExpected, AsExpected}, AsExpected},
		{[]Conclusion{AsExpected, Inconclusive}, Inconclusive},
		{[]Conclusion{Inconclusive, Violation}, Violation},
		{[]Conclusion{Violation, Unexpected}, Unexpected},
		{[]Conclusion{NotDeterministic, Unexpected}, NotDeterministic},
		{[]Conclusion{NotDeterministic, Broken, NothingRan}, Broken},
	} {
		var rows []*Row
		for _, c := range test.rows {
			rows = append(rows, &Row{Judgement: Judgement{Conclusion: c}})
		}
		if got := Conclude(rows); got != test.want {
			t.Errorf("rows %v conclude to %q, want %q", test.rows, got, test.want)
		}
	}
}

func TestOrdinal(t *testing.T) {
	for n, want := range map[int]string{
		1: "1st", 2: "2nd", 3: "3rd", 4: "4th", 11: "11th", 12: "12th", 13: "13th", 21: "21st", 102: "102nd", 113: "113th",
	} {
		if got := ordinal(n); got != want {
			t.Errorf("ordinal(%d) = %q, want %q", n, got, want)
		}
	}
}
