package campaign

import (
	"fmt"
	"slices"
	"strings"

	"github.com/picklock-dev/picklock/checker"
	"github.com/picklock-dev/picklock/checker/facts/subject"
	"github.com/picklock-dev/picklock/checker/tally"
	"github.com/picklock-dev/picklock/internal/base/lockcode"
	"github.com/picklock-dev/picklock/scenarios"
	"github.com/picklock-dev/picklock/scenarios/internal/plan"
)

// Conclusion is what is to be said of a row, or of a whole campaign. The constants come in rising order of weight.
type Conclusion int

// The conclusions.
const (
	AsExpected       Conclusion = iota
	NothingRan                  // not one seed was run
	Inconclusive                // something was not put to the test, or not often enough
	Violation                   // a property is violated by a lock of which nothing is expected
	Unexpected                  // something differs from what the scenario expects
	NotDeterministic            // a seed ran differently the second time
	Broken                      // a run could not be finished
)

var conclusionNames = [...]string{
	"as expected", "nothing ran", "unknown", "violation", "differs", "not deterministic", "failed",
}

func (c Conclusion) String() string { return conclusionNames[c] }

// Leaks stands in reasons for goroutines that are left behind. It is no property of the lock's
// answers, so no verdict has its name.
const Leaks checker.Property = "leaks"

// Judgement is a conclusion and its reasons.
type Judgement struct {
	Conclusion Conclusion
	Reasons    []Reason // the weightiest first
}

// Reason is one reason for a judgement.
type Reason struct {
	Conclusion Conclusion
	Text       string
	// Seeds are the ones to run to see it; empty = no particular ones.
	Seeds scenarios.Seeds
	// Property is the one that is violated there, or Leaks; "" = it is about something else.
	Property checker.Property
	// Mechanism is the number of the bug pattern that it is about, if any.
	Mechanism string `json:"-"`
	// Kind names what is the matter in one word that stays the same whatever the seeds are.
	Kind Kind
	// Defects names the unaccepted defects, or the warning, that the reason comes from.
	Defects []string
	// Cause is equal in the reasons of several rows that need to be shown only once; "" = it is this row's own.
	Cause string
	// File and Line locate it in the code under test, if that is known without a counterexample.
	File string
	Line int
}

// Kind is a kind of reason.
type Kind string

// The kinds of reasons.
const (
	KindViolated    Kind = "violated"          // a property is violated that nobody expects to be
	KindLeak        Kind = "leak"              // goroutines are left behind
	KindNotFound    Kind = "not-found"         // what the scenario says must be found is not
	KindPass        Kind = "unexpected-pass"   // an entry of the baseline did not occur
	KindFrequent    Kind = "more-frequent"     // far more seeds show a defect than were accepted
	KindSignature   Kind = "new-signature"     // an accepted defect has a signature that its entry does not list
	KindRegression  Kind = "regression"        // an enumerated case fails that is recorded as passing
	KindAlso        Kind = "also-violated"     // further violations of a lock that is expected to fail
	KindFailed      Kind = "failed"            // a run could not be finished
	KindCrashed     Kind = "crashed"           // the lock crashed or hung its process
	KindUnstable    Kind = "not-deterministic" // a seed ran differently when it was run again
	KindUntested    Kind = "untested"          // something was not put to the test, or not often enough
	KindUnsupported Kind = "unsupported"       // the lock uses a feature that the simulated server lacks
	KindInterrupted Kind = "interrupted"       // the campaign was broken off
	KindEndedEarly  Kind = "ended-early"       // the campaign had run long enough
	KindNothingRan  Kind = "nothing-ran"       // not one seed was run
)

// Conclude joins the judgements of rows: the weightiest counts. That nothing ran counts if it is true of all rows; of
// some rows it means that the campaign is inconclusive.
func Conclude(rows []*Row) Conclusion {
	if len(rows) == 0 {
		return NothingRan
	}
	heaviest, ran := AsExpected, false
	for _, row := range rows {
		heaviest = max(heaviest, row.Judgement.Conclusion)
		ran = ran || row.Judgement.Conclusion != NothingRan
	}
	if heaviest == NothingRan && ran {
		return Inconclusive
	}
	return heaviest
}

// judge holds a row against its expectation.
func judge(row *Row) Judgement {
	j := &judging{row: row}
	if row.LeftOut {
		j.add(NothingRan, KindNothingRan, nil, "skipped: the limit of failed rows was reached")
		return j.judgement()
	}
	if row.Ran == 0 && row.Failures.Seeds == 0 && (row.Shard.Whole() || len(row.OwnSeeds()) > 0) {
		j.add(NothingRan, KindNothingRan, nil, "no seed was run")
		if row.EndedEarly {
			j.ended()
		}
		return j.judgement()
	}
	j.failures()
	if row.Unsupported.Seeds > 0 {
		first := row.Unsupported.First[0]
		j.locate(j.add(Inconclusive, KindUnsupported, one(first.Seed), "the result is unknown: %s", first.Text), first)
	} else if row.Shard.Whole() { // these need all seeds, so a shard leaves them to the merge
		j.finds()
		j.staleEntries()
		j.tests()
		j.surveyed()
	}
	j.violations()
	j.warning()
	j.ended()
	return j.judgement()
}

// judging gathers reasons.
type judging struct {
	row     *Row
	reasons []Reason
}

func (j *judging) add(c Conclusion, kind Kind, seeds scenarios.Seeds, format string, args ...any) *Reason {
	j.reasons = append(j.reasons, Reason{Conclusion: c, Kind: kind, Text: fmt.Sprintf(format, args...), Seeds: seeds})
	return &j.reasons[len(j.reasons)-1]
}

func (j *judging) judgement() Judgement {
	slices.SortStableFunc(j.reasons, func(a, b Reason) int { return int(b.Conclusion - a.Conclusion) })
	judgement := Judgement{Reasons: j.reasons}
	if len(j.reasons) > 0 {
		judgement.Conclusion = j.reasons[0].Conclusion
	}
	return judgement
}

func one(seed uint64) scenarios.Seeds { return scenarios.Seeds{{First: seed, Last: seed}} }

// failures judges the runs that did not end and those that ended in two ways.
func (j *judging) failures() {
	for _, crash := range j.row.UnacceptedCrashes() {
		headline, _, _ := strings.Cut(crash.Crash, "\n")
		r := j.add(Violation, KindCrashed, one(crash.Seed), "seed %d: %s", crash.Seed, headline)
		at := lockcode.Blame(lockcode.Parse(crash.Crash))
		r.File, r.Line = at.File, at.Line
		if r.Property = checker.LockCode; crash.Name != "" {
			r.Defects = []string{crash.Name}
		}
	}
	if n := j.row.Failures.Seeds; n > 0 {
		first := j.row.Failures.First[0]
		if n == j.row.Starved {
			j.add(Inconclusive, KindInterrupted, one(first.Seed), "the result of seed %d is unknown: %s", first.Seed, first.Text)
		} else {
			j.locate(j.add(Broken, KindFailed, one(first.Seed), "seed %d could not be finished%s: %s", first.Seed, others(n),
				first.Text), first)
		}
	}
	if j.row.CutShort.Seeds > 0 {
		first := j.row.CutShort.First[0]
		j.add(Inconclusive, KindUntested, one(first.Seed), "seed %d %s", first.Seed, first.Text)
	}
	if n := j.row.Unstable.Seeds; n > 0 {
		first := j.row.Unstable.First[0].Seed
		j.add(NotDeterministic, KindUnstable, one(first), "seed %d ran differently when it was run again%s; to show that "+
			"again, it may need several tries, or the seeds before it in one worker%s", first, others(n), j.knownInstability())
	}
}

// knownInstability names the one source of nondeterminism that is left in a built-in lock, if the row can have it.
func (j *judging) knownInstability() string {
	s := j.row.Scenario
	hasThreads := slices.ContainsFunc(scenarios.ProgramNames(s.Programs), func(name string) bool {
		return strings.Contains(name, "/")
	})
	if j.row.Implementation != "zk/go-zookeeper" || !hasThreads {
		return ""
	}
	return "; a known cause is that go-zookeeper wakes the threads of a machine in random order when their connection " +
		"breaks during a create"
}

// others says how many more seeds there are of a kind.
func others(n int) string {
	if n == 1 {
		return ""
	}
	return fmt.Sprintf(" (and %d more)", n-1)
}

// tests judges whether the row put to the test what it claims.
func (j *judging) tests() {
	for _, p := range j.row.Properties {
		if p.GaveUp > 0 {
			j.add(Inconclusive, KindUntested, nil, "the checker gave up on %s in %d of %d seeds", p.Property,
				p.GaveUp, j.row.Ran)
		} else if p.Property == checker.MutualExclusion && p.Untested() && !j.row.expectsFailure() &&
			!plan.OnlyWarns(j.row.Scenario) {
			// Where something else must be found, such as a queue that does not move, there may be no second holder.
			j.addObstacles(j.add(Inconclusive, KindUntested, nil, "%s", unexercised(j.row)))
		}
	}
	for _, f := range j.row.Faults {
		if f.Planned > 0 && f.Struck == 0 && !f.Optional && (f.Planned >= enoughToStrike || !isBlackBox(j.row)) {
			j.add(Inconclusive, KindUntested, nil, "a fault was never injected (%d seeds planned it): %s", f.Planned, f.Text)
		}
	}
}

// unexercised says that no seed of a row put mutual exclusion to the test.
func unexercised(row *Row) string {
	entry, _ := row.Locks.Lookup(row.Implementation)
	words := subject.Declared(entry.Guarantees).Words
	violated := slices.ContainsFunc(row.Properties, func(p tally.Property) bool { return p.Violated > 0 })
	if c := row.Calls; words.StandIn == "" || violated || c != nil && c.Worked+c.RaisedAfterWork+c.Duties > 0 {
		return words.Unexercised
	}
	return words.Unexercised + ": " + words.StandIn
}

// expectsFailure reports whether the row has a known bug, or shows an accepted or waived defect other than a leak.
func (row *Row) expectsFailure() bool {
	return len(row.Expectation.Find)+len(row.Known) > 0 ||
		slices.ContainsFunc(row.variants(), func(d Defect) bool {
			return d.Property != Leaks && (row.Accepts(d.Name) || row.Waives(d))
		})
}

// enoughToStrike is how many seeds have to plan a fault before it says something that it never struck a lock from
// elsewhere. The scenarios of this module are made for their locks; those of the suite are for any.
const enoughToStrike = 20

func isBlackBox(row *Row) bool {
	entry, err := row.Locks.Lookup(row.Implementation)
	return err == nil && row.Scenario.IsBlackBox(entry)
}

// ended judges a row that was not run to its end.
func (j *judging) ended() {
	if j.row.Interrupted {
		j.add(Inconclusive, KindInterrupted, nil, "interrupted after %d of %d seeds", j.row.Ran, j.row.OwnSeeds().Len())
	} else if j.row.EndedEarly {
		j.add(AsExpected, KindEndedEarly, nil, "the budget ended after %d of %d seeds", j.row.Ran, j.row.OwnSeeds().Len())
	}
}

// ordinal renders a place: 1st, 2nd, 3rd, 4th, 11th.
func ordinal(n int) string {
	suffix := "th"
	if tens := n / 10 % 10; tens != 1 {
		switch n % 10 {
		case 1:
			suffix = "st"
		case 2:
			suffix = "nd"
		case 3:
			suffix = "rd"
		}
	}
	return fmt.Sprintf("%d%s", n, suffix)
}
