package campaign

import (
	"fmt"
	"slices"

	"github.com/picklock-dev/picklock/impl"
	"github.com/picklock-dev/picklock/internal/explain/accepted"
	"github.com/picklock-dev/picklock/scenarios/runner"
)

// runSparingOnce is run, without the costly rerun for a seed that fails just as a lower seed of its row did in both
// runs. A waiter that polls each millisecond makes that rerun a hundred times as long as the seed.
//
// The gate fails by the lower seed anyway. One that accepts or waives defects depends on each seed, so it gets all
// reruns. So does each seed that a row names as its first.
func (p performer) runSparingOnce(setup runner.Setup, t task) (*runner.Outcome, Tally) {
	if !t.Named || t.Until != nil || t.Measured || t.FailOn != "" || slices.ContainsFunc(t.Entries, isViolation) {
		return p.run(setup, t)
	}
	cheap := setup
	cheap.Rerun = runner.RerunIfCheap
	outcome, one := p.run(cheap, t)
	if !outcome.Unconfirmed {
		return outcome, one
	}
	if !slices.ContainsFunc(one.Defects, func(d Defect) bool { return d.Property != Leaks }) {
		return p.run(setup, t)
	}
	key := shown{setup.Scenario, setup.Implementation, findingsOf(&one)}
	if first, known := p.confirmed[key]; known && first < setup.Seed {
		return outcome, one
	}
	rerun, confirmed := p.run(setup, t)
	if findingsOf(&confirmed) != key.what {
		return rerun, confirmed
	}
	p.confirmed[key] = setup.Seed
	// The first run is counted, as in a worker that has seen a lower seed. A counterexample repeats the second.
	for i, d := range confirmed.Defects {
		if d.Property != Leaks {
			d.Severity = one.Defects[i].Severity
			one.Defects[i] = d.withVariant()
		}
	}
	return rerun, one
}

func isViolation(entry impl.KnownDefect) bool { return !accepted.IsWarning(entry.Name) }

// findingsOf spells out all that a row reports of a failing seed, apart from counts and lengths.
func findingsOf(one *Tally) string {
	text := fmt.Appendln(nil, one.Warned.Seeds, one.Unstable.Seeds)
	for _, d := range one.variants() {
		level := d.Severity.Level()
		d.Severity.Delay, d.Severity.Length = 0, 0
		text = fmt.Appendln(text, d.Name, d.Signature, d.Source, d.Needs, d.Injected, level, d.Severity, d.Clues,
			d.Properties)
	}
	for _, w := range one.Warnings {
		text = fmt.Appendln(text, w.Name)
	}
	for _, m := range one.Mechanisms {
		text = fmt.Appendln(text, m.Number)
	}
	return string(text)
}
