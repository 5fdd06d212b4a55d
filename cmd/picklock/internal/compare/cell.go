package compare

import (
	"cmp"
	"maps"
	"slices"
	"time"

	"github.com/picklock-dev/picklock/cmd/picklock/internal/compare/cases"
	"github.com/picklock-dev/picklock/internal/anomaly"
	"github.com/picklock-dev/picklock/internal/base/moment"
	"github.com/picklock-dev/picklock/internal/trial"
)

// cell is one lock under one kind of fault. It does not depend on the order in which its runs finish.
type cell struct {
	tally

	lock   lock
	fault  string
	lease  time.Duration
	groups []*cases.Group
	tried  map[string]*triedCase
	// witnesses are the simplest runs with each result, and saved has the counterexample that was made of them.
	witnesses map[result][]witness
	saved     map[result]counterexample
}

// tally counts the runs of a cell or of a case.
type tally struct {
	runs           int // that count, see trial.Result
	bad            map[result]int
	longestOverlap time.Duration
}

type triedCase struct {
	tally

	name   string
	group  int
	moment moment.Moment
	// badControls counts the seeds that were left out, because they are bad without the fault.
	badControls int
}

type witness struct {
	cases.Case
	*trial.Result

	group int
	seed  uint64
}

// mostWitnesses leaves others to try if the simplest run does not repeat.
const mostWitnesses = 5

func newCell(l lock, fault string) *cell {
	return &cell{
		lock: l, fault: fault, tried: map[string]*triedCase{}, witnesses: map[result][]witness{},
		saved: map[result]counterexample{},
	}
}

func (c *cell) record(group int, of cases.Case) *triedCase {
	if c.tried[of.Name] == nil {
		c.tried[of.Name] = &triedCase{name: of.Name, group: group, moment: of.Moment}
	}
	return c.tried[of.Name]
}

func (c *cell) add(group int, of cases.Case, seed uint64, r *trial.Result) {
	c.count(r)
	c.record(group, of).count(r)
	for _, bad := range badResultsOf(r) {
		all := append(slices.Clone(c.witnesses[bad]), witness{of, r, group, seed})
		slices.SortFunc(all, func(a, b witness) int {
			return cmp.Or(a.Faults-b.Faults, a.group-b.group, a.Events-b.Events, cmp.Compare(a.seed, b.seed),
				cmp.Compare(a.Name, b.Name))
		})
		c.witnesses[bad] = all[:min(len(all), mostWitnesses)]
	}
}

func (t *tally) count(r *trial.Result) {
	if r.Counts {
		t.runs++
		t.longestOverlap = max(t.longestOverlap, r.LongestOverlap)
	}
	for _, bad := range badResultsOf(r) {
		if t.bad == nil {
			t.bad = map[result]int{}
		}
		t.bad[bad]++
	}
}

func badResultsOf(r *trial.Result) (all []result) {
	if r.Failure != "" {
		all = append(all, resultFailed)
	}
	for _, kind := range r.Anomalies {
		if r.Counts {
			all = append(all, resultOf(kind))
		}
	}
	return all
}

func resultOf(kind anomaly.Kind) result {
	return anomalyResults[slices.IndexFunc(anomalyResults, func(r result) bool { return r.kind == kind })]
}

// results is the verdict: whatever went wrong, or else whether anything was tested.
func (t *tally) results() (all []result) {
	for _, r := range append(slices.Clip(anomalyResults), resultFailed) {
		if t.bad[r] > 0 {
			all = append(all, r)
		}
	}
	switch {
	case all != nil:
		return all
	case t.runs == 0:
		return []result{resultNotTested}
	}
	return []result{resultOK}
}

// results takes a nil cell too.
func (c *cell) results() []result {
	if c == nil {
		return []result{resultElsewhere}
	}
	return c.tally.results()
}

func (c *cell) survived() bool { return c.results()[0] == resultOK }
func (c *cell) broken() bool   { return c.results()[0].kind != "" }

// cases lists what was tried, in the order of the column's file.
func (c *cell) cases() []*triedCase {
	return slices.SortedFunc(maps.Values(c.tried), func(a, b *triedCase) int {
		return cmp.Or(a.group-b.group, moment.Compare(a.moment, b.moment))
	})
}
