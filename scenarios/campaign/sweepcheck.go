package campaign

import (
	"fmt"
	"slices"
	"strings"

	"github.com/picklock-dev/picklock/checker"
	"github.com/picklock-dev/picklock/checker/measure"
	"github.com/picklock-dev/picklock/checker/mechanism"
	"github.com/picklock-dev/picklock/checker/tally"
	"github.com/picklock-dev/picklock/faults"
	"github.com/picklock-dev/picklock/internal/base/quantity"
	"github.com/picklock-dev/picklock/scenarios"
	"github.com/picklock-dev/picklock/scenarios/runner"
)

// Check refuses a sweep whose question no run can answer: it counts what one of its locks cannot show, or
// varies a fault that always comes too late. The notes name the first value of each fault that the heal cuts short,
// and the similar faults that it does not replace.
//
// The sweep then runs the points that were checked, so check it again after a change to them.
func (s *Sweep) Check() (notes []string, err error) {
	cells, err := s.plan()
	s.checked = cells
	if err != nil || len(cells) == 0 {
		return nil, err
	}
	if err := refuseUnmeasurable(cells, s.Find); err != nil {
		return nil, err
	}
	if s.Mixes() && s.Transport != runner.Wire {
		notes = append(notes, "beside a black box, the built-in locks use the real client library too, as with "+
			"--transport wire; their results can differ from those of a sweep without it")
	}
	for _, values := range s.Variations {
		note, err := checkHeal(cells, values[0].Quantity)
		if err != nil {
			return nil, err
		} else if note != "" {
			notes = append(notes, note)
		}
		notes = append(notes, besideNotes(cells, values[0].Quantity)...)
	}
	return notes, nil
}

// variedFault is a fault of a cell that the sweep varies.
type variedFault struct {
	scenarios.Variation

	template faults.Template
	indices  []int // among the faults of the cell's lock; a group of servers has several
}

// variedFaults finds the varied faults in the scenario that the values have made of the entrant's.
func (e Entrant) variedFaults(varied *scenarios.Scenario, values []scenarios.Variation) (all []variedFault) {
	expectation, _ := varied.Expects(e.Implementation)
	for _, v := range values {
		var fault variedFault
		for _, member := range varied.VariedFaults(v.Quantity) {
			same := func(t faults.Template) bool { return t.String() == member.String() }
			i := slices.IndexFunc(varied.FaultsFor(expectation), same)
			if i >= 0 {
				fault = variedFault{v, member, append(fault.indices, i)}
			}
		}
		if len(fault.indices) > 0 {
			all = append(all, fault)
		}
	}
	return all
}

func besideNotes(cells []sweepCell, q scenarios.Quantity) (notes []string) {
	for _, c := range cells {
		if len(notes) == 0 {
			notes = c.scenario.NotesOnVaried(q, c.lock.Name)
		}
	}
	return notes
}

// checkHeal compares the faults of one varied quantity with the time at which their scenario ends all faults.
func checkHeal(cells []sweepCell, q scenarios.Quantity) (note string, err error) {
	const remedy = `use a scenario file with a later "heal"`
	inTime := false
	for _, c := range cells {
		for _, f := range c.variedFaults {
			if f.Quantity != q {
				continue
			}
			heal := c.scenario.Heal
			ends := fmt.Sprintf("scenario %s ends all faults at %s", c.scenario.Name, quantity.Literal(heal))
			early := func(t faults.Trigger) bool { return t.Moment != faults.AtTime || t.At <= heal }
			if !slices.ContainsFunc(f.template.Low().When, early) {
				err = fmt.Errorf("%s: %s, before this one begins; choose an earlier time, or %s", f.Variation, ends, remedy)
				continue
			}
			inTime = true
			high := f.template.High()
			end := high.For //nolint:forbidigo // it is a planned length, and no run is read
			if len(high.When) == 1 && high.When[0].Moment == faults.AtTime {
				end += high.When[0].At
			}
			if note == "" && end > heal {
				note = fmt.Sprintf("%s: %s, which cuts this one short; %s", f.Variation, ends, remedy)
			}
		}
	}
	if inTime {
		return note, nil
	}
	return "", err
}

// missedFaults lists the faults that a run has planned and not injected. A varied one is measure.VariedFault.
func (c *sweepCell) missedFaults(t *Tally) (missed []string) {
	expectation, _ := c.scenario.Expects(c.lock.Name)
	templates := c.scenario.FaultsFor(expectation)
	if len(t.Faults) != len(templates) {
		return nil
	}
	struck := func(i int) bool { return t.Faults[i].Struck > 0 }
	planned := func(i int) bool { return t.Faults[i].Planned > 0 }
	isMissed := func(f variedFault) bool {
		return slices.ContainsFunc(f.indices, planned) && !slices.ContainsFunc(f.indices, struck)
	}
	if slices.ContainsFunc(c.variedFaults, isMissed) {
		missed = append(missed, measure.VariedFault)
	}
	for i, template := range templates {
		isVaried := slices.ContainsFunc(c.variedFaults, func(f variedFault) bool { return slices.Contains(f.indices, i) })
		if planned(i) && !struck(i) && !isVaried && !slices.Contains(missed, template.String()) {
			missed = append(missed, template.String())
		}
	}
	return missed
}

// unchecked lists what the sweep counts and the run did not look for.
func (c *sweepCell) unchecked(t *Tally) (finds []string) {
	for find := range strings.SplitSeq(c.labels.Find, ",") {
		property := checker.Property(find)
		checked := func(p tally.Property) bool { return checker.Covers(property, p.Property) && p.Skipped == 0 }
		switch {
		case mechanism.Known(find):
			if !recognizesPatterns(c.scenario, c.lock) {
				finds = append(finds, find)
			}
		case measure.IsResult(property) && c.labels.TableResults: // a run that was cut short has only its violations
		case property == "", property == checker.LockCode: // the latter has a verdict only if it is violated
		case !slices.ContainsFunc(t.Properties, checked):
			finds = append(finds, find)
		}
	}
	return finds
}

// withoutVerdict lists what the sweep counts, the run did not show, and the checker did not find absent either: it
// gave up, or had nothing to check. A bug pattern, or any violation, depends on every property.
func withoutVerdict(run *measure.SweepRun, t *Tally) (undecided, unexercised []string) {
	for find := range strings.SplitSeq(run.Find, ",") {
		if run.Shows(find) || slices.Contains(run.Unchecked, find) {
			continue
		}
		gaveUp, exercised := t.Unsupported.Seeds > 0, run.Result != checker.Unknown
		property := checker.Property(find)
		isProperty := checker.IsProperty(property) || measure.IsResult(property)
		if isProperty {
			exercised = property == checker.LockCode
		}
		for _, p := range t.Properties {
			// The table's second verdict is asked only of an overlap, and no bug pattern rests on it.
			mayHide := !isProperty && (p.Property != checker.Linearizability || !run.TableResults)
			gaveUp = gaveUp || p.GaveUp > 0 && (mayHide || checker.Covers(property, p.Property))
			exercised = exercised || p.Holds > 0 && checker.Covers(property, p.Property)
		}
		if gaveUp {
			undecided = append(undecided, find)
		} else if !exercised {
			unexercised = append(unexercised, find)
		}
	}
	return undecided, unexercised
}
