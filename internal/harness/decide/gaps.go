package decide

import (
	"cmp"
	"fmt"
	"slices"
	"strings"

	"github.com/picklock-dev/picklock/checker"
	"github.com/picklock-dev/picklock/checker/tally"
	"github.com/picklock-dev/picklock/internal/base/quantity"
	"github.com/picklock-dev/picklock/scenarios/campaign"
	"github.com/picklock-dev/picklock/scenarios/gap"
)

// Gap is something that a campaign was to check and did not. Every output shows these, and infers none of its own.
type Gap struct {
	gap.Gap
	// Lock is empty if the gap concerns the whole campaign.
	Lock string
	Rows []*campaign.Row
	// Blocking says that the result cannot be a pass. Any other gap only narrows what a pass covers.
	Blocking bool
	// Properties are those that no run could have broken, for the kind NotExercised.
	Properties []checker.Property
}

// GapsOf returns those of one lock that a pass has to mention.
func (r *Result) GapsOf(lock string) []Gap {
	return slices.DeleteFunc(slices.Clone(r.Gaps), func(g Gap) bool { return g.Lock != lock || g.Blocking })
}

// gaps lists those of the campaign, and then those of each lock.
func (o Options) gaps(rows []*campaign.Row) []Gap {
	all := slices.Concat(
		cutShort(rows, gap.Interrupted, func(row *campaign.Row) bool { return row.Interrupted }),
		cutShort(rows, gap.Budget, func(row *campaign.Row) bool {
			return row.EndedEarly && !row.Interrupted && row.Ran < row.OwnSeeds().Len()
		}),
	)
	for _, lock := range locksOf(rows) {
		own := Of(rows, lock)
		found := slices.Concat(ofCases(own), withoutFaults(own), missedFaults(own), o.outdatedRecords(own),
			ofApplication(own))
		found = append(ofReasons(own, found), found...)
		if o.supplies(lock) {
			found = append(found, notExercised(own)...)
		}
		for _, g := range found {
			g.Lock = lock
			all = append(all, g)
		}
	}
	return all
}

// cutShort sums up the rows that an interrupt or the budget has ended.
func cutShort(rows []*campaign.Row, kind gap.Kind, ended func(*campaign.Row) bool) []Gap {
	cut := where(rows, ended)
	if len(cut) == 0 {
		return nil
	}
	ran, wanted := 0, 0
	for _, row := range rows {
		ran, wanted = ran+row.Ran, wanted+row.OwnSeeds().Len()
	}
	g := Gap{Gap: gap.Gap{Kind: kind, Text: "interrupted"}, Rows: cut, Blocking: kind == gap.Interrupted}
	if kind == gap.Budget {
		g.Text = "the budget ended"
	}
	g.Text += fmt.Sprintf(" after %d of %s", ran, quantity.Plural(wanted, "seed"))
	if unfinished := where(cut, hasStatus(Unfinished)); len(unfinished) > 0 {
		g.Rows, g.Blocking = unfinished, true
		if g.Text += " and left " + quantity.Plural(len(unfinished), "row") + " unfinished"; kind == gap.Budget {
			g.Text += ": raise it"
		}
	}
	return []Gap{g}
}

// ofReasons has the reasons for which finished rows are unknown, each once, unless a more exact gap is known.
func ofReasons(rows []*campaign.Row, known []Gap) (all []Gap) {
	place := map[string]int{}
	for _, row := range where(rows, hasStatus(Failed)) {
		for _, r := range row.Judgement.Reasons {
			kind, isGap := gapKinds[r.Kind]
			if !isGap || r.Conclusion == campaign.AsExpected || r.Kind == campaign.KindInterrupted && row.Interrupted ||
				slices.ContainsFunc(known, func(g Gap) bool { return g.Text == r.Text }) {
				continue
			}
			i, seen := place[cmp.Or(r.Cause, r.Text)]
			if !seen {
				i, all = len(all), append(all, Gap{Gap: gap.Gap{Kind: kind, Text: r.Text}, Blocking: true})
				place[cmp.Or(r.Cause, r.Text)] = i
			}
			all[i].Rows = append(all[i].Rows, row)
		}
	}
	return all
}

var gapKinds = map[campaign.Kind]gap.Kind{
	campaign.KindUntested: gap.Untested, campaign.KindNothingRan: gap.Untested,
	campaign.KindUnsupported: gap.Unsupported, campaign.KindInterrupted: gap.Interrupted,
}

// mostNamedPlaces is how many places a gap spells out.
const mostNamedPlaces = 3

// ofCases has the enumerated cases that were not planned, not run or not reached.
func ofCases(rows []*campaign.Row) (all []Gap) {
	for _, row := range Joined(rows) {
		first := where(rows, sameScenario(row))[:1]
		for _, g := range row.Gaps() {
			blocking := slices.ContainsFunc(row.Judgement.Reasons, func(r campaign.Reason) bool { return r.Text == g.Text })
			if !blocking {
				g.Text = "left out: " + g.Text
			}
			all = append(all, Gap{Gap: g, Rows: first, Blocking: blocking})
		}
		if text := notReached(row.Cases); text != "" {
			all = append(all, Gap{Gap: gap.Gap{Kind: gap.NotReached, Text: text}, Rows: first})
		}
	}
	return all
}

// notReached counts the cases whose fault or race did not come about, and says where they are.
func notReached(cases []tally.Case) string {
	missed, places := 0, []string{}
	for _, c := range cases {
		if c.Reached > 0 {
			continue
		}
		missed++
		if place := cmp.Or(c.Source, c.Step, c.Name); !slices.Contains(places, place) {
			places = append(places, place)
		}
	}
	if missed == 0 {
		return ""
	}
	if n := len(places); n > mostNamedPlaces {
		places = append(places[:mostNamedPlaces], fmt.Sprintf("%d more", n-mostNamedPlaces))
	}
	return fmt.Sprintf("not tested: %s in which the planned fault or race did not happen, at %s",
		quantity.Plural(missed, "case"), quantity.List(places))
}

// ofApplication has what the test of a job leaves unchecked in all its runs.
func ofApplication(rows []*campaign.Row) (all []Gap) {
	var calls tally.Calls
	rows = where(rows, func(row *campaign.Row) bool { return row.Calls != nil })
	for _, row := range rows {
		calls.Add(row.Calls)
	}
	if why := calls.Invariant.Ignored; why != "" {
		text := "not checked: the invariant, since " + why
		all = append(all, Gap{Gap: gap.Gap{Kind: gap.SkippedInvariant, Text: text}, Rows: rows})
	}
	if calls.LoopTimedOnce {
		text := "the work is in a loop that was timed once, so a missing renewal can go unnoticed: add app.items(3), " +
			"and set longest to the time for one item"
		all = append(all, Gap{Gap: gap.Gap{Kind: gap.LoopTimedOnce, Text: text}, Rows: rows})
	}
	return all
}

// withoutFaults names the scenarios in which no seed injected a fault.
func withoutFaults(rows []*campaign.Row) []Gap {
	var names []string
	idle := where(rows, func(row *campaign.Row) bool {
		return row.Ran > 0 && noneChecked(where(rows, sameScenario(row)))
	})
	for _, row := range idle {
		if !slices.Contains(names, row.Scenario.Name) {
			names = append(names, row.Scenario.Name)
		}
	}
	if len(idle) == 0 {
		return nil
	}
	text := "not checked, since none of their faults was injected: " + strings.Join(names, ", ")
	return []Gap{{Gap: gap.Gap{Kind: gap.NoFault, Text: text}, Rows: idle}}
}

// missedFaults names the faults of a user's file that were never injected, where requireOwnFaults allows that. The
// suite is written for any lock, so it always has some triggers that a given lock never meets.
func missedFaults(rows []*campaign.Row) (all []Gap) {
	for _, row := range rows {
		if row.EndedEarly || row.Judgement.Conclusion != campaign.AsExpected || !isUsersScenario(row) {
			continue
		}
		for _, f := range row.Faults {
			if f.Planned > 0 && f.Struck == 0 {
				text := neverInjected(row, f.Text)
				all = append(all, Gap{Gap: gap.Gap{Kind: gap.MissedFault, Text: text}, Rows: []*campaign.Row{row}})
			}
		}
	}
	return all
}

// Joined has one row for each scenario of a lock: a copy of the first, with the cases of a budget's further seeds.
func Joined(rows []*campaign.Row) (all []*campaign.Row) {
	for _, row := range rows {
		if i := slices.IndexFunc(all, sameScenario(row)); i < 0 {
			all = append(all, new(*row))
		} else {
			all[i].Cases = tally.JoinCases(slices.Clone(all[i].Cases), row.Cases)
		}
	}
	return all
}

func sameScenario(row *campaign.Row) func(*campaign.Row) bool {
	return func(other *campaign.Row) bool {
		return other.Implementation == row.Implementation && other.Scenario.Word() == row.Scenario.Word()
	}
}

func where(rows []*campaign.Row, keep func(*campaign.Row) bool) []*campaign.Row {
	return slices.DeleteFunc(slices.Clone(rows), func(row *campaign.Row) bool { return !keep(row) })
}

func locksOf(rows []*campaign.Row) (locks []string) {
	for _, row := range rows {
		if !slices.Contains(locks, row.Implementation) {
			locks = append(locks, row.Implementation)
		}
	}
	return locks
}

// supplies reports whether a lock is the user's.
func (o Options) supplies(lock string) bool {
	return slices.ContainsFunc(o.Locks, func(d campaign.Description) bool { return d.Name == lock })
}
