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
	"github.com/picklock-dev/picklock/impl"
	"github.com/picklock-dev/picklock/internal/base/quantity"
	"github.com/picklock-dev/picklock/scenarios"
)

// Check refuses a sweep whose question no run can answer: it counts a bug pattern that none of its locks can show, or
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
	for find := range strings.SplitSeq(s.Find, ",") {
		if !slices.ContainsFunc(cells, func(c sweepCell) bool { return c.cannotShow(find) == "" }) {
			return nil, fmt.Errorf("--find %s: %s", find, cells[0].cannotShow(find))
		}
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

// missedFault reports whether a run ended without injecting one of the varied faults.
func (c *sweepCell) missedFault(t *Tally) bool {
	expectation, _ := c.scenario.Expects(c.lock.Name)
	if len(t.Faults) != len(c.scenario.FaultsFor(expectation)) {
		return false
	}
	struck := func(i int) bool { return t.Faults[i].Struck > 0 }
	return slices.ContainsFunc(c.variedFaults, func(f variedFault) bool { return !slices.ContainsFunc(f.indices, struck) })
}

// unchecked lists what the sweep counts and the run did not look for.
func (c *sweepCell) unchecked(t *Tally) (finds []string) {
	for find := range strings.SplitSeq(c.labels.Find, ",") {
		property := checker.Property(find)
		checked := func(p tally.Property) bool { return property.Covers(p.Property) && p.Skipped == 0 }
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
		isProperty := property.Known() || measure.IsResult(property)
		if isProperty {
			exercised = property == checker.LockCode
		}
		for _, p := range t.Properties {
			// The table's second verdict is asked only of an overlap, and no bug pattern rests on it.
			mayHide := !isProperty && (p.Property != checker.Linearizability || !run.TableResults)
			gaveUp = gaveUp || p.GaveUp > 0 && (mayHide || property.Covers(p.Property))
			exercised = exercised || p.Holds > 0 && property.Covers(p.Property)
		}
		if gaveUp {
			undecided = append(undecided, find)
		} else if !exercised {
			unexercised = append(unexercised, find)
		}
	}
	return undecided, unexercised
}

func recognizesPatterns(s *scenarios.Scenario, lock impl.Entry) bool {
	return !s.IsBlackBox(lock) || s.Server == scenarios.RedisMachine && s.Servers <= 1
}

// NoTableResults says why a run lacks the properties of measure.IsResult.
const NoTableResults = "only a lock has this result, and not with --gate-view; use resource, token-order or liveness"

// cannotShow says why no run of the cell can show a bug pattern or a result of the table; "" if one can.
func (c *sweepCell) cannotShow(find string) string {
	if measure.IsResult(checker.Property(find)) && !c.labels.TableResults {
		return NoTableResults
	}
	m, known := mechanism.Named(find)
	if !known {
		return ""
	}
	instead := fmt.Sprintf("count a property such as %s", checker.MutualExclusion)
	expectation, _ := c.scenario.Expects(c.lock.Name)
	isPattern := func(f scenarios.MustFind) bool { return mechanism.Known(f.What) }
	if i := slices.IndexFunc(expectation.Find, isPattern); i >= 0 {
		instead = fmt.Sprintf("did you mean %s, which scenario %s shows?", expectation.Find[i].What, c.scenario.Name)
	}
	onRedis := c.scenario.Server == scenarios.RedisMachine
	switch family := m.Ref[:1]; {
	case onRedis && (family == "Z" || family == "G"):
		return fmt.Sprintf("%s is a bug of locks on ZooKeeper, and %s is on Redis; %s", m.Name, c.lock.Name, instead)
	case !onRedis && (family == "R" || family == "M") && m != mechanism.DeadRecordStays: // a node can stay too
		return fmt.Sprintf("%s is a bug of locks on Redis, and %s is on ZooKeeper; %s", m.Name, c.lock.Name, instead)
	case family == "M" && !c.lock.Servers:
		return fmt.Sprintf("%s is a bug of locks on several servers, and %s uses one; %s", m.Name, c.lock.Name, instead)
	case !recognizesPatterns(c.scenario, c.lock):
		return fmt.Sprintf("%s is checked as a black box, which gives bug patterns only on one Redis server; %s",
			c.lock.Name, instead)
	}
	return ""
}
