package campaign

import (
	"slices"
	"strings"

	"github.com/picklock-dev/picklock/checker"
	"github.com/picklock-dev/picklock/checker/mechanism"
	"github.com/picklock-dev/picklock/checker/tally"
	"github.com/picklock-dev/picklock/scenarios"
)

// freshFactor is how many times its stated number of seeds a known bug may take on other seeds. The stated number was
// chosen for the seeds from 1; elsewhere the wait is geometrically distributed. A bug that occurs once in that number
// on average is missed in 20 times as many seeds with probability e^-20.
const freshFactor = 20

// finds checks that the known bugs were found.
func (j *judging) finds() {
	row := j.row
	for _, find := range row.Expectation.Find {
		first, found := row.firstOf(find.What)
		head := row.Seeds.Part(0, find.Within)
		fresh := len(head) > 0 && (head[0].First != 1 || head[len(head)-1].Last != uint64(head.Len()))
		switch place := row.Seeds.Place(first); {
		case found && (fresh || place <= find.Within):
		case found:
			j.add(Unexpected, KindNotFound, one(first), "%s was expected within %d seeds but first occurred in the %s, "+
				"seed %d", find.What, find.Within, ordinal(place), first)
		case row.Ran < find.Within:
			j.add(Inconclusive, KindUntested, nil, "%s is expected within %d seeds and only %d were run; run at "+
				"least %d", find.What, find.Within, row.Ran, find.Within)
		case fresh && row.Ran/freshFactor < find.Within:
			j.add(AsExpected, KindNotFound, nil, "%s did not occur in these %d seeds, which can be chance: it must occur in "+
				"seeds 1-%d, or in any %d", find.What, row.Ran, find.Within, freshFactor*find.Within)
		default:
			j.add(Unexpected, KindNotFound, row.Seeds, "%s was expected within %d seeds but was not found in %d", find.What,
				find.Within, row.Ran)
		}
	}
}

// firstOf is the first seed that showed a mechanism, by its name or number, or a violation of a property.
func (row *Row) firstOf(what string) (first uint64, found bool) {
	for _, p := range row.Properties {
		if checker.Covers(checker.Property(what), p.Property) && p.Violated > 0 && (!found || p.Seed < first) {
			first, found = p.Seed, true
		}
	}
	if found {
		return first, true
	}
	for _, m := range row.Mechanisms {
		if mechanism.Is(m.Number, what) {
			return m.Seed, true
		}
	}
	return 0, false
}

// accepts reports whether the scenario or the baseline names a property, or a bug pattern that violated it.
func (row *Row) accepts(p checker.Property) bool {
	names := func(what string) bool {
		return checker.Covers(checker.Property(what), p) || slices.ContainsFunc(row.Mechanisms, func(m tally.Mechanism) bool {
			return slices.Contains(m.Properties, p) && mechanism.Is(m.Number, what)
		})
	}
	return slices.ContainsFunc(row.Expectation.Find, func(f scenarios.MustFind) bool { return names(f.What) }) ||
		row.Expectation.Allows(p) ||
		slices.ContainsFunc(row.Known, func(k KnownViolation) bool { return names(k.What) })
}

// tolerates reports whether a violation that nothing accepts is only noted. One bug usually violates several
// properties, so a row with find tolerates the others unless it lists them in allow. A panic is never tolerated.
func (row *Row) tolerates(p checker.Property) bool {
	if p == checker.LockCode {
		return false
	}
	if len(row.Expectation.Find) > 0 && row.Expectation.Allow == nil {
		return true
	}
	// Which properties a bug pattern violates is known only after the merge.
	return !row.Shard.Whole() &&
		(slices.ContainsFunc(row.Expectation.Find, func(f scenarios.MustFind) bool { return mechanism.Known(f.What) }) ||
			slices.ContainsFunc(row.Known, func(k KnownViolation) bool { return mechanism.Known(k.What) }))
}

// failing reports whether a violation so far fails the row.
func (row *Row) failing() bool {
	return slices.ContainsFunc(row.Properties, func(p tally.Property) bool {
		_, excused := row.unaccepted(p.Property)
		return p.Violated > 0 && !row.tolerates(p.Property) && !row.accepts(p.Property) && !excused
	})
}

// violations reports the violations and goroutine leaks that nothing accepts.
func (j *judging) violations() {
	row, conclusion, clause := j.row, Violation, ""
	if row.Stated {
		conclusion, clause = Unexpected, ", which the scenario does not expect"
	} else if len(row.Known) > 0 {
		conclusion, clause = Unexpected, ", which the baseline does not list"
	}
	var tolerated []string
	fails := func(p checker.Property) bool {
		if _, excused := row.unaccepted(p); excused || row.accepts(p) {
			return false
		}
		if row.tolerates(p) {
			tolerated = append(tolerated, string(p))
			return false
		}
		return true
	}
	for _, p := range row.Properties {
		if p.Violated > 0 && fails(p.Property) {
			r := j.add(conclusion, KindViolated, one(p.Seed), "%s is violated in seed %d (%d of %d seeds)%s",
				p.Property, p.Seed, p.Violated, row.Ran, clause)
			r.Property = p.Property
			r.Defects, _ = row.unaccepted(p.Property)
		}
	}
	if n := row.Leaks.Seeds; n > 0 && fails(Leaks) {
		first := row.Leaks.First[0]
		r := j.add(Unexpected, KindLeak, one(first.Seed), "seed %d leaked goroutines%s: %s", first.Seed,
			others(n), first.Text)
		r.Property = Leaks
		r.Defects, _ = row.unaccepted(Leaks)
	}
	if len(tolerated) > 0 {
		j.add(AsExpected, KindAlso, nil, "also violated, which does not fail a known bug: [%s]",
			strings.Join(tolerated, ", "))
	}
}
