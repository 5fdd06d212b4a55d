package decide

import (
	"slices"

	"github.com/picklock-dev/picklock/checker"
	"github.com/picklock-dev/picklock/scenarios"
	"github.com/picklock-dev/picklock/scenarios/campaign"
)

// HasIncident reports whether a name is that of a warning which a counterexample can show.
func HasIncident(name string) bool {
	return AlwaysShown(name) || name != "" && slices.ContainsFunc(checker.Limitations(), func(l checker.Limitation) bool {
		return l.Warning() == name
	})
}

// AlwaysShown reports whether a warning gets its counterexample even if it fails nothing. Most locks have the other
// overlaps, so those would bury the result.
func AlwaysShown(name string) bool {
	w := scenarios.Warning(name)
	return w == scenarios.InterleavingError || w == scenarios.ErrorAfterWork || w == scenarios.StaleSession
}

// incidents lists the warnings of that kind that neither fail their lock nor are accepted.
func incidents(rows []*campaign.Row) (all []Defect) {
	for _, w := range campaign.Warnings(rows) {
		if name := string(w.Name); AlwaysShown(name) && !w.Row.Fails(w.Name) && !w.Row.Accepts(name) {
			d := sample{}.occurrences(Of(rows, w.Row.Implementation), name).defect(w.Row, name)
			d.Status = Waived
			all = append(all, d)
		}
	}
	return all
}

// AvoidableOverlaps lists the other warnings about overlaps that neither fail their lock nor are accepted.
func AvoidableOverlaps(rows []*campaign.Row) []campaign.Warning {
	return slices.DeleteFunc(campaign.Warnings(rows), func(w campaign.Warning) bool {
		name := string(w.Name)
		return !HasIncident(name) || AlwaysShown(name) || w.Row.Fails(w.Name) || w.Row.Accepts(name)
	})
}
