package campaign

import (
	"cmp"
	"fmt"
	"slices"
	"strings"

	"github.com/picklock-dev/picklock/checker"
	"github.com/picklock-dev/picklock/checker/mechanism"
	"github.com/picklock-dev/picklock/internal/document"
	"github.com/picklock-dev/picklock/scenarios"
	"github.com/picklock-dev/picklock/scenarios/runner"
)

// Baseline lists violations that a team accepts for now, each with a reason. An entry that no longer occurs fails the
// campaign, as does a violation that is not listed.
type Baseline struct {
	Source string // file name
	Known  []KnownViolation
}

// KnownViolation is one entry of a baseline.
type KnownViolation struct {
	Scenario, Implementation string
	What                     string // a property, a bug pattern by name or code, or Leaks
	Reason                   string
	place                    string // file:line:column
}

// ReadBaseline reads a baseline file.
func ReadBaseline(name string) (*Baseline, error) { return ReadBaselineFor(nil, name) }

// ReadBaselineFor reads a baseline file that names these locks.
func ReadBaselineFor(locks *runner.Locks, name string) (*Baseline, error) {
	source, err := document.Read(name, "baseline")
	if err != nil {
		return nil, err
	}
	return parseBaseline(locks, name, source)
}

// ParseBaseline parses a baseline. An error starts with file, line and column.
func ParseBaseline(name string, source []byte) (*Baseline, error) {
	return parseBaseline(nil, name, source)
}

func parseBaseline(locks *runner.Locks, name string, source []byte) (*Baseline, error) {
	var d struct{ Known []baselineEntry }
	err := document.Decode(source, &d, "a baseline")
	if err != nil && strings.TrimSpace(string(source)) != "" {
		return nil, fmt.Errorf("%s:%w", name, err)
	}
	b := &Baseline{Source: name}
	for _, entry := range d.Known {
		k, err := entry.read(locks)
		if i := slices.IndexFunc(b.Known, k.same); err == nil && i >= 0 {
			err = document.At(entry.Scenario, fmt.Errorf("%s, %s, %s is listed twice; the other is at %s", k.Scenario,
				k.Implementation, k.What, b.Known[i].place))
		}
		if err != nil {
			return nil, fmt.Errorf("%s:%w", name, err)
		}
		k.place = fmt.Sprintf("%s:%d:%d", name, entry.Scenario.Line, entry.Scenario.Column)
		b.Known = append(b.Known, k)
	}
	return b, nil
}

type baselineEntry struct{ Scenario, Implementation, Find, Reason document.Text }

// read validates the entry. A missing key is reported at the position of the entry.
func (e *baselineEntry) read(locks *runner.Locks) (KnownViolation, error) {
	k := KnownViolation{
		Scenario: e.Scenario.Value, Implementation: e.Implementation.Value, What: e.Find.Value,
		Reason: strings.Join(strings.Fields(e.Reason.Value), " "),
	}
	wrong := func(what document.Text, format string, args ...any) (KnownViolation, error) {
		place := cmp.Or(what, e.Scenario, e.Implementation, e.Find, e.Reason, document.Text{Line: 1, Column: 1})
		return k, document.At(place, fmt.Errorf(format, args...))
	}
	if !scenarios.IsName(k.Scenario) {
		return wrong(e.Scenario, "scenario %q: want the name of a scenario", k.Scenario)
	}
	lock, err := locks.Catalogue().Lookup(k.Implementation)
	if err != nil {
		return wrong(e.Implementation, "implementation: %w", err)
	}
	k.Implementation = lock.Name
	if !checker.Property(k.What).Known() && !mechanism.Known(k.What) && k.What != string(Leaks) {
		return wrong(e.Find, "find %q: want a property, a bug pattern or %s", k.What, Leaks)
	}
	if k.Reason == "" {
		return wrong(e.Reason, "reason: say why this violation is accepted")
	}
	return k, nil
}

func (k KnownViolation) same(other KnownViolation) bool {
	return k.Scenario == other.Scenario && k.Implementation == other.Implementation && k.What == other.What
}

// of returns the entries of a row. A nil baseline has none.
func (b *Baseline) of(scenario, implementation string) []KnownViolation {
	if b == nil {
		return nil
	}
	var known []KnownViolation
	for _, k := range b.Known {
		if k.Scenario == scenario && k.Implementation == implementation {
			known = append(known, k)
		}
	}
	return known
}

// Updated returns the baseline under which the rows pass. It adds their unexpected violations with the given reason
// and removes entries that did not occur in a completed row. Entries of other rows are kept. The receiver may be nil.
func (b *Baseline) Updated(rows []*Row, reason string) *Baseline {
	updated := &Baseline{}
	if b != nil {
		updated.Source = b.Source
		updated.Known = slices.DeleteFunc(slices.Clone(b.Known), func(k KnownViolation) bool {
			return slices.ContainsFunc(rows, func(row *Row) bool {
				return row.Scenario.Name == k.Scenario && row.Implementation == k.Implementation && row.complete() &&
					!row.Shows(k.What)
			})
		})
	}
	for _, row := range rows {
		for _, r := range row.Judgement.Reasons {
			if r.Kind != KindViolated && r.Kind != KindLeak {
				continue
			}
			k := KnownViolation{
				Scenario: row.Scenario.Name, Implementation: row.Implementation, What: string(r.Property), Reason: reason,
			}
			if !slices.ContainsFunc(updated.Known, k.same) {
				updated.Known = append(updated.Known, k)
			}
		}
	}
	slices.SortStableFunc(updated.Known, func(x, y KnownViolation) int {
		return slices.Compare([]string{x.Scenario, x.Implementation, x.What}, []string{y.Scenario, y.Implementation, y.What})
	})
	return updated
}

func (row *Row) complete() bool { return row.Ran > 0 && row.Ran == row.Seeds.Len() }

// Shows reports whether any seed of the row had a bug pattern, a violation of a property, or Leaks.
func (row *Row) Shows(what string) bool {
	if what == string(Leaks) {
		return row.Leaks.Seeds > 0
	}
	_, found := row.firstOf(what)
	return found
}

// String formats the baseline as ParseBaseline reads it.
func (b *Baseline) String() string {
	var text strings.Builder
	text.WriteString("# Known and accepted violations. picklock run --baseline fails if one of them no longer\n" +
		"# occurs, or if there is a violation that is not listed.\n")
	if len(b.Known) == 0 {
		text.WriteString("known: []\n")
		return text.String()
	}
	text.WriteString("known:\n")
	for _, k := range b.Known {
		fmt.Fprintf(&text, "  - scenario: %s\n    implementation: %s\n    find: %s\n    reason: %s\n",
			document.Quote(k.Scenario), document.Quote(k.Implementation), k.What, document.Quote(k.Reason))
	}
	return text.String()
}

// Rejudge evaluates the row again under another baseline.
func (row *Row) Rejudge(b *Baseline) {
	row.Known = b.of(row.Scenario.Name, row.Implementation)
	row.Judgement = judge(row)
}

// staleEntries reports baseline entries that did not occur.
func (j *judging) staleEntries() {
	for _, k := range j.row.Known {
		switch {
		case j.row.Shows(k.What):
		case j.row.complete():
			j.add(Unexpected, KindPass, j.row.Seeds, "%s is listed in the baseline (%s) but did not occur in %d seeds: "+
				"remove the entry if it is fixed", k.What, k.place, j.row.Ran)
		default:
			j.add(Inconclusive, KindUntested, nil, "%s is listed in the baseline (%s) but did not occur in %d of %d seeds",
				k.What, k.place, j.row.Ran, j.row.Seeds.Len())
		}
	}
}
