package corpus

import (
	"cmp"
	"flag"
	"slices"
	"strings"
	"testing"

	"github.com/picklock-dev/picklock/checker/explain/cause"
	"github.com/picklock-dev/picklock/impl"
	tier "github.com/picklock-dev/picklock/internal/dev/long"
	"github.com/picklock-dev/picklock/scenarios"
	"github.com/picklock-dev/picklock/scenarios/campaign"
	"github.com/picklock-dev/picklock/scenarios/runner"
	"github.com/picklock-dev/picklock/sim"
)

var findFlag = flag.Bool("find", false, "run TestSuiteFinds")

// TestSuiteFinds expects the default seeds of the suite to find each bug.
func TestSuiteFinds(t *testing.T) {
	if !*findFlag {
		tier.ForRelease(t)
	}
	forEachRow(t, func(t *testing.T, r row, w *worker) {
		if r.missed != "" {
			t.Skip(r.missed)
		} else if r.bug == "" && r.suite != "" {
			r.checkTwinInSuite(t, w.lock(t, r, ""))
			return
		} else if r.bug == "" || r.defect == "" && r.warning == "" {
			t.Skip("there is nothing to find")
		}
		l, anyName := w.lock(t, r, r.bug), r.nameNeedsItsCase()
		if anyName {
			r.defect, r.violates, r.warning = "", "", ""
		}
		found := r.find(t, l)
		if anyName && *twinsFlag { // else the failure may be one of the design, and not of the bug
			found = r.findBeyondTwin(t, l, w, found)
		}
		t.Logf("seed %d of %s", found.Seed, found.Scenario.Name)
		if r.violates != "" {
			r.checkProperty(t, l, found)
		}
		if r.conditions != nil && r.defect != "" {
			r.checkConditions(t, l, found)
		}
		if r.suite != "" && *twinsFlag {
			r.checkTwinInSuite(t, w.lock(t, r, ""))
		}
	})
}

// findBeyondTwin returns a seed that the twin passes. Some designs never stop their holder, or never renew. If the twin
// shows that in the seed that was found, the search accepts it, as a user would, and begins again.
func (r row) findBeyondTwin(t *testing.T, l *testedLock, w *worker, found runner.Setup) runner.Setup {
	t.Helper()
	ofDesign := []string{noDeadline, "overlap/outlived/not-renewed"}
	var accepted []string
	for {
		twin, err := play(w.lock(t, r, ""), found, sim.Full)
		if err != nil {
			t.Fatal(err)
		}
		if !slices.Contains(ofDesign, twin.defect) || slices.Contains(accepted, twin.defect) {
			break
		}
		accepted = append(accepted, twin.defect)
		found = r.find(t, l, accepted...)
	}
	if err := r.checkTwin(t, w, found); err != nil {
		t.Error(err)
	}
	return found
}

// nameNeedsItsCase reports whether the row's case was written to bring about its name. In the suite the same bug may
// take another course, and get another name.
func (r row) nameNeedsItsCase() bool {
	return r.scenario != "" && r.suite == "" && r.defect != "" && !r.inCode()
}

// inCode reports whether the row's defect is a failure of the lock's code, such as a leak or the death of its worker.
func (r row) inCode() bool { return strings.HasPrefix(r.defect, "code/") }

// find returns the first default seed of the suite that shows the row's defect, or else its warning. For a row with
// neither, any defect will do that is not accepted.
func (r row) find(t *testing.T, l *testedLock, accepted ...string) runner.Setup {
	t.Helper()
	for _, part := range r.searchOrder(t, l) {
		if found, ok := r.findIn(t, l, part, accepted); ok {
			return found
		}
	}
	t.Fatalf("no default seed of %s shows %s; if that is as it should be, say why in missed",
		cmp.Or(r.suite, "the suite"), cmp.Or(r.defect, string(r.warning), string(r.violates), "a defect"))
	return runner.Setup{}
}

// searchOrder divides the suite into the campaigns of a search. The scenario that the case came from goes first.
func (r row) searchOrder(t *testing.T, l *testedLock) (parts [][]*scenarios.Scenario) {
	t.Helper()
	first := cmp.Or(r.suite, string(r.warning))
	if setup, err := r.setup(l); err == nil && r.scenario == "" {
		first = cmp.Or(r.suite, setup.Scenario.Name)
	}
	description := l.description()
	rest := description.Suite()
	if i := slices.IndexFunc(rest, func(s *scenarios.Scenario) bool { return s.Name == first }); i >= 0 {
		parts = append(parts, []*scenarios.Scenario{rest[i]})
		rest = slices.Delete(rest, i, i+1)
	} else if r.suite != "" {
		t.Fatalf("the lock's suite has no scenario %s", r.suite)
	}
	switch {
	case r.suite != "":
		return parts
	case r.defect == "" && r.warning != "", r.inCode(): // these may end no campaign
		return slices.AppendSeq(parts, slices.Chunk(rest, 1))
	}
	return append(parts, rest)
}

// findIn passes over other defects by accepting them, as a user would.
func (r row) findIn(t *testing.T, l *testedLock, part []*scenarios.Scenario, known []string) (runner.Setup, bool) {
	t.Helper()
	wanted := cmp.Or(r.defect, string(r.warning))
	until, others := runner.Wanted{Property: r.violates}, slices.Clone(known)
	if wanted != "" {
		until = runner.Wanted{} // a campaign that searches for one property names nothing
		others = slices.DeleteFunc(slices.Clone(cause.Names()), func(name string) bool { return name == wanted })
	}
	for {
		rows := l.runSuite(t, part, until, others)
		if caught := campaign.FirstCatch(rows); caught != nil {
			setup := caught.Setup(caught.Catch.Seed)
			setup.Strategy = caught.Catch.Strategy
			if wanted == "" || caught.Defect(wanted).Seeds > 0 && r.defect != "" {
				return setup, true
			}
		}
		accepted := len(others)
		for _, row := range rows {
			if d := row.Defect(wanted); d.Seeds > 0 {
				return row.Setup(d.Seed), true
			}
			for _, d := range row.Defects { // names without a cause are in no list
				if d.Name != wanted && !slices.Contains(others, d.Name) {
					others = append(others, d.Name)
				}
			}
		}
		if len(others) == accepted {
			return runner.Setup{}, false
		}
	}
}

// runSuite runs default seeds up to the first that shows a violation whose defect is not accepted.
func (l *testedLock) runSuite(
	t *testing.T, part []*scenarios.Scenario, until runner.Wanted, accepted []string,
) []*campaign.Row {
	t.Helper()
	entry := l.entry
	entry.Known = nil
	for _, name := range accepted {
		entry.Known = append(entry.Known, impl.KnownDefect{Name: name})
	}
	part = slices.Clone(part)
	for i, s := range part { // in the worker: only the instrumented build shows the lines at which a thread can stall
		part[i] = runner.Enumerate(new(testing.T), runner.Setup{Scenario: s, Implementation: entry.Name, Locks: l.locks})
	}
	c := campaign.Campaign{
		Scenarios: part, Implementations: []string{entry.Name}, Locks: l.locks.With(entry), NameDefects: true,
		Until: []runner.Wanted{until}, Oversleep: true, Brief: true,
	}
	if l.worker != nil {
		c.Workers.Command = workerCommand(l.worker.program, entry.Name)
	}
	rows, err := c.Run(t.Context())
	if err != nil {
		t.Fatal(err)
	}
	for _, row := range rows {
		if row.Failures.Seeds > 0 {
			t.Fatalf("a run of %s could not be finished: %v", row.Scenario.Name, row.Failures.First[0])
		}
	}
	return rows
}

func (r row) checkTwinInSuite(t *testing.T, twin *testedLock) {
	t.Helper()
	row := twin.runSuite(t, r.searchOrder(t, twin)[0], runner.Wanted{}, nil)[0]
	for _, d := range row.Defects {
		// Some designs tell their holder nothing, to test the rules for such locks.
		if d.Property != campaign.Leaks && d.Name != noDeadline || d.Name == r.defect {
			t.Errorf("the twin fails with %s in seed %d of %s", d.Name, d.Seed, r.suite)
		}
	}
	unwanted := []scenarios.Warning{r.warning, scenarios.CancelledRelease, scenarios.ContendedError}
	if r.design.quiet {
		unwanted = append(strictWarnings(), r.warning)
	}
	for _, w := range unwanted {
		if shown := row.Showing(w); w != "" && shown.Seeds > 0 {
			if w == scenarios.UnknownDeadline && row.Scenario.Server == scenarios.ZooKeeperMachine {
				continue // see otherWarnings
			}
			t.Errorf("the twin raises the warning %s in %s: %v", w, r.suite, shown.First[0])
		}
	}
}

// checkProperty expects a violation of the row's property: in the seed that has its defect, or else in another.
func (r row) checkProperty(t *testing.T, l *testedLock, found runner.Setup) {
	t.Helper()
	res, err := play(l, found, sim.HashOnly)
	if err != nil {
		t.Fatal(err)
	}
	if !res.violates(r.violates) {
		r.defect, r.warning = "", ""
		r.find(t, l)
	}
}

// checkConditions expects shrinking to lift the conditions that the bug does not need.
func (r row) checkConditions(t *testing.T, l *testedLock, found runner.Setup) {
	t.Helper()
	res, err := play(l, found, sim.Full)
	if err != nil {
		t.Fatal(err)
	}
	shrunk, err := res.shrink(30, 500_000) // the conditions go first
	if err != nil {
		t.Fatal(err)
	}
	before, after := res.Timeline.Header.Conditions, shrunk.Outcome.Timeline.Header.Conditions
	if !slices.ContainsFunc(after, func(name string) bool { return slices.Contains(r.conditions, name) }) {
		t.Errorf("the shrunk run has the conditions %v, want %s", after, strings.Join(r.conditions, " or "))
	}
	if len(before) > 3 && len(after) == len(before) {
		t.Errorf("shrinking has lifted none of %v", before)
	}
}
