package campaign

import (
	"cmp"
	"fmt"
	"path"
	"path/filepath"
	"slices"
	"strings"

	"github.com/picklock-dev/picklock/checker"
	"github.com/picklock-dev/picklock/checker/mechanism"
	"github.com/picklock-dev/picklock/internal/base/document"
	"github.com/picklock-dev/picklock/scenarios"
	"github.com/picklock-dev/picklock/scenarios/campaign/passing"
	"github.com/picklock-dev/picklock/scenarios/runner"
)

// Baseline lists violations that a team accepts for now, each with a reason. An entry that no longer occurs fails the
// campaign, as does a violation that is not listed.
type Baseline struct {
	Source string // file name
	Known  []KnownViolation
	// Defects are accepted by name, in all scenarios.
	Defects []KnownDefect
	// Passing lists the enumerated cases in which none of them may occur.
	Passing passing.Records
}

// KnownViolation is an entry of a baseline for one row.
type KnownViolation struct {
	Scenario, Implementation string
	What                     string // a property, a bug pattern by name or code, or Leaks
	Reason                   string
	File                     string // limits the entry to the scenario in this file; "" = all with the name
	place                    string // file:line:column
}

// ReadBaselineFor reads a baseline file that names these locks.
func ReadBaselineFor(locks *runner.Locks, name string) (*Baseline, error) {
	source, err := document.Read(name, "baseline")
	if err != nil {
		return nil, err
	}
	return ParseBaseline(locks, name, source)
}

// ParseBaseline parses a baseline that names these locks. An error starts with file, line and column.
func ParseBaseline(locks *runner.Locks, name string, source []byte) (*Baseline, error) {
	var d struct {
		Known   []baselineEntry
		Defects []defectEntry
		Passing passing.Section
	}
	err := document.Decode(source, &d, "a baseline")
	if err != nil && strings.TrimSpace(string(source)) != "" {
		return nil, fmt.Errorf("%s:%w", name, err)
	}
	b := &Baseline{Source: name}
	if b.Passing, err = d.Passing.Records(name); err != nil {
		return nil, fmt.Errorf("%s:%w; restore it from version control, or delete it and use --write-baseline", name, err)
	}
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
	for _, entry := range d.Defects {
		k, err := entry.read(locks, name, b.Defects)
		if err != nil {
			return nil, fmt.Errorf("%s:%w", name, err)
		}
		b.Defects = append(b.Defects, k)
	}
	return b, nil
}

type baselineEntry struct{ Scenario, File, Implementation, Find, Reason document.Text }

// read validates the entry. A missing key is reported at the position of the entry.
func (e *baselineEntry) read(locks *runner.Locks) (KnownViolation, error) {
	k := KnownViolation{
		Scenario: e.Scenario.Value, Implementation: e.Implementation.Value, What: e.Find.Value,
		Reason: strings.Join(strings.Fields(e.Reason.Value), " "), File: e.File.Value,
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
	if !checker.IsProperty(checker.Property(k.What)) && !mechanism.Known(k.What) && k.What != string(Leaks) {
		return wrong(e.Find, "find %q: want a property, a bug pattern or %s", k.What, Leaks)
	}
	if k.Reason == "" {
		return wrong(e.Reason, "reason: say why this violation is accepted")
	}
	return k, nil
}

func (k KnownViolation) same(other KnownViolation) bool {
	return k.Scenario == other.Scenario && k.Implementation == other.Implementation && k.What == other.What &&
		k.File == other.File
}

func (k KnownViolation) isFor(s *scenarios.Scenario, implementation string) bool {
	return k.Scenario == s.Name && k.Implementation == implementation &&
		(k.File == "" || path.Clean(k.File) == fileOf(s))
}

func fileOf(s *scenarios.Scenario) string { return path.Clean(filepath.ToSlash(s.Word())) }

// of returns the entries of a row. A nil baseline has none.
func (b *Baseline) of(s *scenarios.Scenario, implementation string) []KnownViolation {
	if b == nil {
		return nil
	}
	var known []KnownViolation
	for _, k := range b.Known {
		if k.isFor(s, implementation) {
			known = append(known, k)
		}
	}
	return known
}

// Updated returns the baseline under which the rows pass. It adds their unexpected violations with the given reason
// and removes entries that did not occur in a completed row. Entries of other rows are kept. The receiver may be nil.
// Violations that have the name of a defect are left to Defects, which it copies.
func (b *Baseline) Updated(rows []*Row, reason string) *Baseline {
	updated := &Baseline{}
	if b != nil {
		updated.Source, updated.Defects, updated.Passing = b.Source, slices.Clone(b.Defects), b.Passing
		updated.Known = slices.DeleteFunc(slices.Clone(b.Known), func(k KnownViolation) bool {
			return slices.ContainsFunc(rows, func(row *Row) bool {
				return k.isFor(row.Scenario, row.Implementation) && row.complete() && !row.Shows(k.What)
			})
		})
		updated.Known = append(updated.Known, b.narrowed(rows, updated.Known)...)
	}
	for _, row := range rows {
		for _, r := range row.Judgement.Reasons {
			if r.Kind != KindViolated && r.Kind != KindLeak || len(r.Defects) > 0 {
				continue
			}
			k := KnownViolation{
				Scenario: row.Scenario.Name, Implementation: row.Implementation, What: string(r.Property), Reason: reason,
			}
			if slices.ContainsFunc(rows, func(other *Row) bool {
				return other.Scenario.Name == k.Scenario && fileOf(other.Scenario) != fileOf(row.Scenario)
			}) {
				k.File = fileOf(row.Scenario)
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

// narrowed keeps a removed entry for those files of its scenario's name in which it did occur.
func (b *Baseline) narrowed(rows []*Row, kept []KnownViolation) (narrow []KnownViolation) {
	for _, k := range b.Known {
		for _, row := range rows {
			own := k
			own.File = fileOf(row.Scenario)
			if k.isFor(row.Scenario, row.Implementation) && row.Shows(k.What) && !slices.ContainsFunc(kept, k.same) &&
				!slices.ContainsFunc(slices.Concat(kept, narrow), own.same) {
				narrow = append(narrow, own)
			}
		}
	}
	return narrow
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
	if len(b.Defects) > 0 {
		text.WriteString("defects:\n")
	}
	for _, k := range b.Defects {
		k.write(&text)
	}
	if len(b.Known) == 0 {
		text.WriteString("known: []\n")
	} else {
		text.WriteString("known:\n")
	}
	for _, k := range b.Known {
		fmt.Fprintf(&text, "  - scenario: %s\n    implementation: %s\n    find: %s\n    reason: %s\n",
			document.Quote(k.Scenario), document.Quote(k.Implementation), k.What, document.Quote(k.Reason))
		if k.File != "" {
			fmt.Fprintf(&text, "    file: %s\n", document.Quote(k.File))
		}
	}
	return text.String() + b.Passing.String()
}

// Rejudge evaluates the row again under another baseline.
func (row *Row) Rejudge(b *Baseline) {
	row.Known, row.Accepted = b.of(row.Scenario, row.Implementation), b.acceptedFor(row)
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
