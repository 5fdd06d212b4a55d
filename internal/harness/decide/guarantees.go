package decide

import (
	"slices"
	"strings"

	"github.com/picklock-dev/picklock/checker"
	"github.com/picklock-dev/picklock/checker/facts/subject"
	"github.com/picklock-dev/picklock/checker/history"
	"github.com/picklock-dev/picklock/checker/tally"
	"github.com/picklock-dev/picklock/scenarios/campaign"
	"github.com/picklock-dev/picklock/scenarios/gap"
)

// Guarantees sorts the properties of one lock by what its rows have shown of them.
type Guarantees struct {
	// Checked could have been broken in some run.
	Checked []checker.Property
	// NotExercised apply to the lock, but no run could have broken them.
	NotExercised []checker.Property

	terms terms
}

// terms is how the properties of one subject are listed.
type terms struct {
	applies   func(tally.Property) bool
	name      func(checker.Property) string
	separator string
}

// declared are the properties that are skipped, and not merely unknown, where a lock lacks what they need.
var declared = []checker.Property{checker.Renewal, checker.Reentrancy, checker.Order, checker.Resource}

var termsOf = subject.Table[terms]{
	Lock: terms{
		applies: func(p tally.Property) bool {
			return checker.Needs(p.Property) == "" || p.Unknown > 0 && slices.Contains(declared, p.Property)
		},
		name: func(p checker.Property) string { return string(p) }, separator: ", ",
	},
	Job:  applicationTerms(&history.Header{Job: &history.Job{}}),
	Loop: applicationTerms(&history.Header{Loop: &history.Loop{}}),
}

func applicationTerms(h *history.Header) terms {
	return terms{
		applies: func(p tally.Property) bool { return p.Holds+p.Unknown > 0 },
		name:    func(p checker.Property) string { return checker.AboutFor(p, h) }, separator: "; ",
	}
}

// SubjectOf is what the rows of one lock test.
func SubjectOf(rows []*campaign.Row) *subject.Subject {
	if len(rows) == 0 {
		return subject.Lock
	}
	entry, _ := rows[0].Locks.Lookup(rows[0].Implementation)
	return subject.Declared(entry.Guarantees)
}

// GuaranteesOf sums the rows of one lock.
func GuaranteesOf(rows []*campaign.Row) Guarantees {
	var sums []tally.Property
	for _, row := range rows {
		for _, p := range row.Properties {
			i := slices.IndexFunc(sums, func(sum tally.Property) bool { return sum.Property == p.Property })
			if i < 0 {
				i, sums = len(sums), append(sums, tally.Property{Property: p.Property})
			}
			sum := &sums[i]
			sum.Holds, sum.Unchallenged = sum.Holds+p.Holds, sum.Unchallenged+p.Unchallenged
			sum.Violated, sum.Unknown = sum.Violated+p.Violated, sum.Unknown+p.Unknown
		}
	}
	g := Guarantees{terms: termsOf.For(SubjectOf(rows))}
	for _, sum := range sums {
		if sum.Property == checker.Invariant && ReadsNoData(rows) {
			sum.Unchallenged = sum.Holds
		}
		switch {
		case g.terms.name(sum.Property) == "" || sum.Property == checker.LockCode:
		case sum.Holds > sum.Unchallenged || sum.Violated > 0:
			g.Checked = append(g.Checked, sum.Property)
		case g.terms.applies(sum):
			g.NotExercised = append(g.NotExercised, sum.Property)
		}
	}
	return g
}

// ReadsNoData reports whether an invariant was watched, and never looked at what the calls of other machines change.
func ReadsNoData(rows []*campaign.Row) bool {
	var all tally.Calls
	for _, row := range rows {
		if row.Calls != nil {
			all.Add(row.Calls)
		}
	}
	return all.Invariant.Evaluations > 0 && all.Invariant.Reading == 0
}

// List words some of the properties.
func (g Guarantees) List(properties []checker.Property) string {
	var names []string
	for _, p := range properties {
		names = append(names, g.terms.name(p))
	}
	return strings.Join(names, g.terms.separator)
}

func notExercised(rows []*campaign.Row) []Gap {
	g := GuaranteesOf(rows)
	if len(g.NotExercised) == 0 {
		return nil
	}
	text := "not tested, since no run could have broken them: " + g.List(g.NotExercised)
	return []Gap{{Gap: gap.Gap{Kind: gap.NotExercised, Text: text}, Rows: rows[:1], Properties: g.NotExercised}}
}
