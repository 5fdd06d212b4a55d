package compare

import (
	"cmp"
	"slices"
	"strings"
	"unicode"
	"unicode/utf8"

	"github.com/picklock-dev/picklock/checker"
	"github.com/picklock-dev/picklock/internal/base/quantity"
)

// diagnosis is why one run went wrong.
type diagnosis struct {
	// headline is the same for all runs with that cause. It is "" if the facts of the run give it no name.
	headline string
	line     string // of the lock, as "lock.go:45"; "" if none is to blame
	// overlap is the second verdict on the overlap that it led to; "" if it led to none.
	overlap checker.Result
}

// flaw is a cause that a lock's counterexamples share. A lock can have more flaws than its counterexamples show.
type flaw struct {
	headline  string
	lines     []string
	sightings []sighting
}

// sighting is a flaw under one fault.
type sighting struct {
	column column
	// results are what it led to, the worst first.
	results []result
	// overlap is as in diagnosis, and saved is the counterexample of the worst result.
	overlap checker.Result
	saved   counterexample
}

const (
	unnamedCause     = "the cause has no name; the counterexample has the facts"
	noCounterexample = "the cause is unknown, since the run did not repeat"
)

// flaws groups the bad results of a row by their causes. The worst come first, and then those that most faults showed.
func (t *table) flaws(r row) (all []*flaw) {
	for k, c := range r.cells {
		for _, bad := range anomalyResults {
			if c == nil || c.bad[bad] == 0 {
				continue
			}
			saved := c.saved[bad]
			headline := cmp.Or(saved.headline, unnamedCause)
			if saved.place == "" {
				headline = noCounterexample
			}
			i := slices.IndexFunc(all, func(f *flaw) bool { return f.headline == headline })
			if i < 0 {
				i, all = len(all), append(all, &flaw{headline: headline})
			}
			all[i].add(t.columns[k], bad, saved)
		}
	}
	slices.SortStableFunc(all, func(a, b *flaw) int {
		return cmp.Or(a.effects()[0].rank-b.effects()[0].rank, len(b.sightings)-len(a.sightings))
	})
	return all
}

// add needs the results of a column one after the other, the worst first.
func (f *flaw) add(in column, r result, saved counterexample) {
	if line := saved.line; line != "" && !slices.Contains(f.lines, line) {
		f.lines = append(f.lines, line)
		slices.SortFunc(f.lines, func(a, b string) int { return cmp.Or(len(a)-len(b), cmp.Compare(a, b)) })
	}
	if last := len(f.sightings) - 1; last >= 0 && f.sightings[last].column.name == in.name {
		f.sightings[last].results = append(f.sightings[last].results, r)
		return
	}
	s := sighting{column: in, results: []result{r}, overlap: saved.overlap, saved: saved}
	if r != resultOverlap && s.overlap != "" { // a stale write that follows from an overlap
		s.results = []result{resultOverlap, r}
	}
	f.sightings = append(f.sightings, s)
}

// sentence is the headline with the lines to look at.
func (f *flaw) sentence() string {
	first, size := utf8.DecodeRuneInString(f.headline)
	text := string(unicode.ToUpper(first)) + f.headline[size:]
	if f.lines != nil {
		text += " (" + strings.Join(f.lines, ", ") + ")"
	}
	return text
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
		rank := slices.Index(anomalyResults, s.results[0])*len(secondVerdicts) + slices.Index(secondVerdicts, s.overlap)
		i := slices.IndexFunc(all, func(e effect) bool { return e.rank == rank })
		if i < 0 {
			i, all = len(all), append(all, effect{rank: rank})
		}
		all[i].sightings = append(all[i].sightings, s)
	}
	slices.SortFunc(all, func(a, b effect) int { return a.rank - b.rank })
	return all
}

// verdictPhrases follow the name of an overlap.
var verdictPhrases = map[checker.Result]string{
	checker.Violated: ", not linearizable", checker.Holds: ", but linearizable",
}

// String is, for example, "two holders, not linearizable (also stale write)".
func (e effect) String() string {
	first := e.sightings[0]
	text := first.results[0].name + verdictPhrases[first.overlap]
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
	resultFailed:    "A run failed with",
	resultNoWorse:   "Fails in plain contention, and is no worse with",
	resultNotTested: "Not tested with",
	resultFenced:    "Needs tokens, which the data store must check, with",
	resultGivesUp:   "A holder gives up its work with",
	resultOK:        "Ok, as far as tested, with",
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
