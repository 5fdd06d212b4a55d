package compare

import (
	"cmp"
	"slices"
	"strings"
	"unicode"
	"unicode/utf8"

	"github.com/picklock-dev/picklock/checker"
	"github.com/picklock-dev/picklock/checker/explain/cause"
	"github.com/picklock-dev/picklock/internal/base/quantity"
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
	results []result
	// shown is the counterexample that stands for it.
	shown counterexample
}

// These stand in for a flaw that is not known.
var (
	unnamedCause     = &cause.Flaw{Headline: "the cause has no name; the counterexample has the facts"}
	noCounterexample = &cause.Flaw{Headline: "the cause is unknown, since the run was not repeated"}
)

// ownFlaws are those that the lock of a row is to blame for.
func (t *table) ownFlaws(r row) []*flaw {
	return slices.DeleteFunc(t.flaws(r), (*flaw).ofServer)
}

// flaws groups the counterexamples of some rows. The flaws that need no fault come first, then the worst, and then
// those that most faults showed.
func (t *table) flaws(rows ...row) (all []*flaw) {
	for k, col := range t.columns {
		for _, r := range rows {
			for _, seen := range r.cells[k].flawedRuns() {
				i := slices.IndexFunc(all, func(f *flaw) bool { return f.flawKey == seen.flaw })
				if i < 0 {
					i, all = len(all), append(all, &flaw{flawKey: seen.flaw})
				}
				all[i].add(r.lock, cmp.Or(seen.workload, col.phrase()), seen)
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
func (c *cell) flawedRuns() (all []counterexample) {
	if c == nil {
		return nil
	}
	for _, seen := range c.counterexamples() {
		if seen.result != resultFailed || seen.flaw.Flaw != nil { // a command that is not simulated is no flaw
			seen.flaw.Flaw = cmp.Or(seen.flaw.Flaw, unnamedCause)
			all = append(all, seen)
		}
	}
	for _, r := range anomalyResults {
		if c.bad[r] > 0 && !slices.ContainsFunc(all, func(seen counterexample) bool { return seen.result == r }) {
			w := c.witnesses[r][0]
			unknown := flawKey{Flaw: noCounterexample}
			all = append(all, counterexample{result: r, flaw: unknown, name: w.fullName(), seed: w.seed})
		}
	}
	return all
}

func (f *flaw) add(l lock, fault string, seen counterexample) {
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
	s.results = slices.DeleteFunc(slices.Clone(badResults), func(r result) bool {
		return !seen.has(r) && !slices.Contains(s.results, r)
	})
}

func (c counterexample) has(r result) bool {
	return r == c.result || r == resultOverlap && c.overlap != "" || r == resultStale && c.withStaleWrite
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
		rank := slices.Index(badResults, s.results[0])*len(secondVerdicts) + slices.Index(secondVerdicts, s.shown.overlap)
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
		return "needs no fault, seen with"
	}
	return "seen with"
}

// worst is the result as a cell shows it.
func (e effect) worst() result {
	first := e.sightings[0]
	if first.results[0] == resultOverlap && first.shown.overlap == checker.Violated {
		return resultNotLinearizable
	}
	return first.results[0]
}

// verdictPhrases follow the name of an overlap.
var verdictPhrases = map[checker.Result]string{
	checker.Violated: ", not linearizable", checker.Holds: ", but linearizable",
}

// String is, for example, "two holders, not linearizable (also stale write)".
func (e effect) String() string {
	first := e.sightings[0]
	text := first.results[0].name + verdictPhrases[first.shown.overlap]
	further := slices.DeleteFunc(slices.Clone(anomalyResults), func(r result) bool {
		return !slices.ContainsFunc(e.sightings, func(s sighting) bool { return slices.Contains(s.results[1:], r) })
	})
	if len(further) > 0 {
		text += " (also " + quantity.List(namesOf(further)) + ")"
	}
	return text
}

// otherResult lists the faults of a row that have one result without a flaw.
type otherResult struct {
	lead   string
	faults []string
}

// leads have the name of their result, and need no legend.
var leads = map[result]string{
	resultFailed:      "A run failed with",
	resultNoWorse:     "Fails in plain contention, and is no worse with",
	resultNotTested:   "Not tested with",
	resultFenced:      "Needs tokens, which the data store must check, with",
	resultGivesUp:     "A holder gives up its work with",
	resultInterrupted: "Interrupted before",
	resultOK:          "Ok, as far as tested, with",
}

func (t *table) otherResults(r row) (all []otherResult) {
	for _, result := range resultsWithoutFlaw {
		o := otherResult{lead: leads[result]}
		for k, c := range r.cells {
			if slices.Contains(c.results(), result) {
				o.faults = append(o.faults, t.columns[k].phrase())
			}
		}
		if o.faults != nil {
			all = append(all, o)
		}
	}
	return all
}
