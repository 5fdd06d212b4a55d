package campaign

import (
	"slices"
	"strings"

	"github.com/picklock-dev/picklock/checker"
	"github.com/picklock-dev/picklock/checker/explain/accepted"
	"github.com/picklock-dev/picklock/checker/explain/cause"
	"github.com/picklock-dev/picklock/checker/explain/repair"
	"github.com/picklock-dev/picklock/checker/explain/severity"
	"github.com/picklock-dev/picklock/checker/tally"
	"github.com/picklock-dev/picklock/impl"
	"github.com/picklock-dev/picklock/internal/base/lockcode"
	"github.com/picklock-dev/picklock/scenarios"
	"github.com/picklock-dev/picklock/scenarios/runner"
)

// Defect counts the failing seeds that have one name. The fields up to Crash describe the first of them.
type Defect struct {
	Name   string `json:"name"`
	About  string `json:"about"`
	Source string `json:"source,omitempty"` // such as lock.go:34
	// Signature tells apart the bugs that share a name.
	Signature string `json:"signature,omitempty"`
	// Needs classifies the faults that reached the violation, as in [impl.KnownDefect], and Injected all faults of the
	// run.
	Needs    string `json:"needs,omitempty"`
	Injected string `json:"injected,omitempty"`
	// Severity says how bad the run is, and Clues which repair it needs.
	Severity severity.Severity `json:"severity,omitzero"`
	Clues    repair.Clues      `json:"clues,omitzero"`
	// Fix is the advice that fits the facts of the run. It is "" if the run left no evidence.
	Fix string `json:"fix,omitempty"`
	// FixID is the cause.Program.Selector of that advice.
	FixID string `json:"fix_id,omitempty"`
	tally.First
	Hash     uint64           `json:"hash,omitempty"`
	Property checker.Property `json:"property"`        // whose violation gave the name
	Crash    string           `json:"crash,omitempty"` // the report, if the lock cost its worker

	Seeds int `json:"seeds"`
	// Properties are all that these seeds violate against the scenario's expectation.
	Properties []checker.Property `json:"properties"`
	// Variants divides the seeds, in the order of their first ones.
	// A seed that leaks goroutines at several sites counts for the variant of each.
	Variants []Variant `json:"variants,omitempty"`
}

func newDefect(d cause.Defect, seed uint64, p checker.Property) Defect {
	return Defect{
		Name: d.Name, About: d.About, Source: d.Site(), First: tally.First{Seed: seed}, Property: p, Seeds: 1,
		Properties: []checker.Property{p}, Signature: d.Signature, Needs: accepted.NeedsUnknown,
	}.withVariant()
}

func crashDefect(seed uint64, crash *lockcode.Crash) Defect {
	d := newDefect(cause.OfCrash(crash.Kind), seed, checker.LockCode)
	d.Source, d.Crash = crash.Source, crash.Report
	d.Severity.Effect = severity.Crash
	return d.withVariant()
}

// unexpected lists the properties that one seed violates against an expectation. It disregards the baseline, so that a
// stored campaign can be evaluated under another.
func unexpected(one *Tally, e scenarios.Expectation) (violated []checker.Property) {
	alone := &Row{Expectation: e, Tally: *one}
	for _, p := range one.Properties {
		if p.Violated > 0 && !alone.accepts(p.Property) && !alone.tolerates(p.Property) {
			violated = append(violated, p.Property)
		}
	}
	return violated
}

// defectsOf names a failing seed by its fully traced rerun. If that passed, the first run has to do without evidence.
func defectsOf(seed uint64, first, rerun *runner.Outcome, violated []checker.Property) (all []Defect) {
	for _, outcome := range []*runner.Outcome{rerun, first} {
		if outcome.Err != nil || len(all) > 0 {
			continue
		}
		for i, choice := range outcome.Defects(func(p checker.Property) bool { return slices.Contains(violated, p) }) {
			d := newDefect(choice.Defect, seed, choice.Property)
			if d.Hash = first.Hash; i == 0 { // the first stands for all that the seed violates
				d.Properties = violated
			}
			d.assess(outcome, choice.Violation)
			all = append(all, d.withVariant())
		}
	}
	return all
}

// leadingDefect picks a defect of one seed other than a leak: one that does not pass, if there is any.
func (t *Tally) leadingDefect(passes func(Defect) bool) (leading Defect, found bool) {
	for _, d := range t.Defects {
		if d.Property != Leaks && (!found || passes(leading) && !passes(d)) {
			leading, found = d, true
		}
	}
	return leading, found
}

func (t *Tally) findDefect(name string) (int, bool) {
	return slices.BinarySearchFunc(t.Defects, name, func(d Defect, name string) int {
		return strings.Compare(d.Name, name)
	})
}

func (t *Tally) joinDefect(next Defect) {
	i, found := t.findDefect(next.Name)
	if !found {
		next.Properties, next.Variants = slices.Clone(next.Properties), joinVariants(nil, next.Variants)
		t.Defects = slices.Insert(t.Defects, i, next)
		return
	}
	mine := &t.Defects[i]
	mine.Seeds, mine.Properties = mine.Seeds+next.Seeds, union(mine.Properties, next.Properties)
	mine.Variants = joinVariants(mine.Variants, next.Variants)
}

// Defect returns the row's count of a defect or a warning. Its Seeds are zero if there is none.
func (row *Row) Defect(name string) Defect {
	if i, found := row.findDefect(name); found {
		return row.Defects[i]
	}
	if w := row.Showing(scenarios.Warning(name)); accepted.IsWarning(name) && len(w.First) > 0 {
		first := w.First[0]
		return Defect{Name: name, About: first.Text, First: tally.First{Seed: first.Seed}, Seeds: w.Seeds}.withVariant()
	}
	return Defect{Name: name}
}

// Accepts reports whether the lock or the baseline has an entry for a defect or a warning. Counts and
// signatures can be compared only over all rows of the lock.
func (row *Row) Accepts(name string) bool {
	return slices.ContainsFunc(row.Accepted, func(k KnownDefect) bool { return k.Name == name })
}

func (row *Row) entries() (all []impl.KnownDefect) {
	for _, k := range row.Accepted {
		all = append(all, k.KnownDefect)
	}
	return all
}

// variants lists those of all defects.
func (t *Tally) variants() (all []Defect) {
	for _, d := range t.Defects {
		all = append(all, d.Split()...)
	}
	return all
}

// unaccepted names the defects that violate a property and are neither accepted nor waived. excused says that such
// defects explain all its violations; those of a campaign without names are never excused.
func (row *Row) unaccepted(p checker.Property) (names []string, excused bool) {
	for _, d := range row.variants() {
		if d.Crash != "" || !slices.Contains(d.Properties, p) {
			continue
		}
		if excused = true; !row.Accepts(d.Name) && !row.Waives(d) && !slices.Contains(names, d.Name) {
			names = append(names, d.Name)
		}
	}
	return names, excused && len(names) == 0
}

// UnacceptedCrashes are the first seeds in which the lock cost its worker by a defect that is not accepted, each with
// its report.
func (row *Row) UnacceptedCrashes() (crashes []Defect) {
	named := false
	for _, d := range row.Defects {
		if named = named || d.Crash != ""; d.Crash != "" && !row.Accepts(d.Name) {
			crashes = append(crashes, d)
		}
	}
	if !named {
		for _, crash := range row.Crashes.First {
			crashes = append(crashes, Defect{First: tally.First{Seed: crash.Seed}, Crash: crash.Text})
		}
	}
	return crashes
}
