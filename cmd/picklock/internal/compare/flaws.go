package compare

import (
	"cmp"
	"slices"
	"strings"
	"unicode"
	"unicode/utf8"

	"github.com/picklock-dev/picklock/checker"
	"github.com/picklock-dev/picklock/checker/anomaly/verdict"
	"github.com/picklock-dev/picklock/checker/explain/cause"
	"github.com/picklock-dev/picklock/internal/base/quantity"
	"github.com/picklock-dev/picklock/scenarios/table"
)

// flaw is a bug that some of a lock's counterexamples share. A lock can have more flaws than they show.
type flaw struct {
	flawKey

	lines     []string
	sightings []sighting
	// locks are those that showed it. Only a server's flaw has several.
	locks []string
}

// flawKey is equal for the counterexamples that one repair removes.
type flawKey struct {
	*cause.Flaw

	// function is where the lock's code failed, since two failures in different functions need two repairs.
	function string
}

func (f *flaw) ofServer() bool { return f.Culprit == cause.Server }

// sighting is a flaw under one fault.
type sighting struct {
	fault string
	// results are what it led to, the worst first.
	results []table.Result
	// shown is the counterexample that stands for it.
	shown counterexample
}

// These stand in for a flaw that is not known.
var (
	unnamedCause     = &cause.Flaw{Headline: "the cause has no name; the counterexample has the facts"}
	noCounterexample = &cause.Flaw{Headline: "the cause is unknown, since the run was not repeated"}
)

// ownFlaws are those that the lock of a row is to blame for.
func (t *comparison) ownFlaws(r table.Row) []*flaw {
	return slices.DeleteFunc(t.flaws(r), (*flaw).ofServer)
}

// withoutFlaws is said of a row that has no flaws of its own.
func withoutFlaws(r table.Row) string {
	if slices.ContainsFunc(r.Applicable(), func(c *table.Cell) bool { return c.Survived() || c.Broken() }) {
		return "No flaw of its own was found."
	}
	return "It was not tested, so its flaws are unknown."
}

// flaws groups the counterexamples of some rows. The flaws that need no fault come first, then the worst, and then
// those that most faults showed.
func (t *comparison) flaws(rows ...table.Row) (all []*flaw) {
	for k, col := range t.Columns {
		for _, r := range rows {
			for _, seen := range t.flawedRuns(r.Cells[k]) {
				i := slices.IndexFunc(all, func(f *flaw) bool { return f.flawKey == seen.flaw })
				if i < 0 {
					i, all = len(all), append(all, &flaw{flawKey: seen.flaw})
				}
				all[i].add(r.Lock, cmp.Or(seen.workload, col.Phrase()), seen)
			}
		}
	}
	slices.SortStableFunc(all, func(a, b *flaw) int {
		if a.needsNoFault() != b.needsNoFault() {
			return ahead(a.needsNoFault())
		}
		return cmp.Or(a.effects()[0].rank-b.effects()[0].rank, len(b.sightings)-len(a.sightings))
	})
	return all
}

// flawedRuns has a flaw for each counterexample, and a stand-in for each result without one. It takes a nil cell.
func (t *comparison) flawedRuns(c *table.Cell) (all []counterexample) {
	if c == nil {
		return nil
	}
	for _, seen := range t.counterexamples(c) {
		if seen.result != table.Failed || seen.flaw.Flaw != nil { // a command that is not simulated is no flaw
			seen.flaw.Flaw = cmp.Or(seen.flaw.Flaw, unnamedCause)
			all = append(all, seen)
		}
	}
	for _, r := range table.AnomalyResults {
		if c.Bad[r] > 0 && !slices.ContainsFunc(all, func(seen counterexample) bool { return seen.result == r }) {
			w := c.Witnesses[r][0]
			unknown := flawKey{Flaw: noCounterexample}
			all = append(all, counterexample{result: r, flaw: unknown, name: w.FullName(), seed: w.Seed})
		}
	}
	return all
}

func (f *flaw) add(l table.Lock, fault string, seen counterexample) {
	if !slices.Contains(f.locks, l.String()) {
		f.locks = append(f.locks, l.String())
	}
	if seen.line != "" && !slices.Contains(f.lines, seen.line) {
		f.lines = append(f.lines, seen.line)
		slices.SortFunc(f.lines, func(a, b string) int { return cmp.Or(len(a)-len(b), cmp.Compare(a, b)) })
	}
	i := slices.IndexFunc(f.sightings, func(s sighting) bool { return s.fault == fault })
	if i < 0 {
		i, f.sightings = len(f.sightings), append(f.sightings, sighting{fault: fault, shown: seen})
	}
	s := &f.sightings[i]
	if seen.isClearerThan(s.shown) {
		s.shown = seen
	}
	s.results = slices.DeleteFunc(slices.Clone(table.BadResults), func(r table.Result) bool {
		return !seen.has(r) && !slices.Contains(s.results, r)
	})
}

func (c counterexample) has(r table.Result) bool {
	return r == c.result || r == table.Overlap && c.overlap != "" || r == table.Stale && c.withStaleWrite
}

// needsNoFault is said only of a run that is saved and has punctual waiters, since a late one is as good as paused.
func (c counterexample) needsNoFault() bool { return c.faultless && !c.late && c.place != "" }

func (f *flaw) needsNoFault() bool { return f.effects()[0].needsNoFault() }

func (c counterexample) isClearerThan(other counterexample) bool {
	switch {
	case c.needsNoFault() != other.needsNoFault():
		return c.needsNoFault()
	case (c.place == "") != (other.place == ""):
		return c.place != ""
	case c.resent != other.resent:
		return other.resent
	}
	return slices.Index(secondVerdicts, c.overlap) < slices.Index(secondVerdicts, other.overlap)
}

func (s sighting) String() string {
	if s.shown.resent {
		return s.fault + " (resent command)"
	}
	return s.fault
}

func (f *flaw) headline() string {
	first, size := utf8.DecodeRuneInString(f.Headline)
	text := string(unicode.ToUpper(first)) + f.Headline[size:]
	if f.function != "" {
		text += " in " + f.function
	}
	return text
}

// sentence is the headline with the lines to look at.
func (f *flaw) sentence() string {
	if f.lines == nil {
		return f.headline()
	}
	return f.headline() + " (" + strings.Join(f.lines, ", ") + ")"
}

// effect has the sightings of a flaw that have the same worst result and verdict.
type effect struct {
	rank      int
	sightings []sighting
}

// secondVerdicts has the worst first.
var secondVerdicts = []checker.Result{checker.Violated, checker.Holds, checker.Unknown, ""}

func (f *flaw) effects() (all []effect) {
	for _, s := range f.sightings {
		worst := slices.Index(table.BadResults, s.results[0])
		rank := worst*len(secondVerdicts) + slices.Index(secondVerdicts, s.shown.overlap)
		i := slices.IndexFunc(all, func(e effect) bool { return e.rank == rank })
		if i < 0 {
			i, all = len(all), append(all, effect{rank: rank})
		}
		all[i].sightings = append(all[i].sightings, s)
	}
	slices.SortFunc(all, func(a, b effect) int {
		if a.needsNoFault() != b.needsNoFault() {
			return ahead(a.needsNoFault())
		}
		return a.rank - b.rank
	})
	return all
}

func (e effect) needsNoFault() bool {
	return slices.ContainsFunc(e.sightings, func(s sighting) bool { return s.shown.needsNoFault() })
}

// lead comes before the names of the columns.
func (e effect) lead() string {
	if e.needsNoFault() {
		return "seen without any fault; found with"
	}
	return "seen with"
}

// worst is the result as a cell shows it.
func (e effect) worst() table.Result {
	first := e.sightings[0]
	if first.results[0] == table.Overlap && first.shown.overlap == checker.Violated {
		return table.NotLinearizable
	}
	return first.results[0]
}

// String is, for example, "two holders, not linearizable (also stale write)".
func (e effect) String() string {
	first := e.sightings[0]
	text := first.results[0].Name + verdict.Qualifier(first.shown.overlap)
	further := slices.DeleteFunc(slices.Clone(table.AnomalyResults), func(r table.Result) bool {
		return !slices.ContainsFunc(e.sightings, func(s sighting) bool { return slices.Contains(s.results[1:], r) })
	})
	if len(further) > 0 {
		text += " (also " + quantity.List(table.NamesOf(further)) + ")"
	}
	return text
}

// otherResult lists the faults of a row that have one result without a flaw.
type otherResult struct {
	lead   string
	faults []string
}

// resultsWithoutFlaw are those that a row lists by their columns, the worst first.
var resultsWithoutFlaw = []table.Result{
	table.Failed, table.NoWorse, table.NotTested, table.Fenced, table.GivesUp, table.OK, table.Interrupted,
}

// leads have the name of their result, and need no legend.
var leads = map[table.Result]string{
	table.Failed:      "A run failed with",
	table.NoWorse:     "Fails in plain contention, and is no worse with",
	table.NotTested:   "Not tested with",
	table.Fenced:      "Needs tokens, which the data store must check, with",
	table.GivesUp:     "A holder gives up its work with",
	table.Interrupted: "Interrupted before",
	table.OK:          "Ok, as far as tested, with",
}

func (t *comparison) otherResults(r table.Row) (all []otherResult) {
	for _, result := range resultsWithoutFlaw {
		o := otherResult{lead: leads[result]}
		for k, c := range r.Cells {
			if slices.Contains(c.Results(), result) {
				o.faults = append(o.faults, t.Columns[k].Phrase())
			}
		}
		if o.faults != nil {
			all = append(all, o)
		}
	}
	return all
}

// ahead is the result of a comparison whose first or second item comes first.
func ahead(first bool) int {
	if first {
		return -1
	}
	return 1
}
