package decide

import (
	"slices"

	"github.com/picklock-dev/picklock/checker"
	"github.com/picklock-dev/picklock/scenarios"
	"github.com/picklock-dev/picklock/scenarios/campaign"
)

// The warnings that have an incident, beside those of the checker's limitations. Many locks have those that are shown
// on request, so their counterexamples would bury the result.
var (
	alwaysShown = []scenarios.Warning{
		scenarios.InterleavingError, scenarios.ErrorAfterWork, scenarios.StaleSession, scenarios.EndlessRenewal,
		scenarios.ExpiredGrant, scenarios.NeedlessRefusal,
	}
	shownOnRequest = []scenarios.Warning{
		scenarios.Leftover, scenarios.SkippedRelease, scenarios.MissedTimeout, scenarios.SequenceOverflow,
		scenarios.RemovedNode, scenarios.CancelledUnlock,
	}
)

// HasIncident reports whether a name is that of a warning which a counterexample can show.
func HasIncident(name string) bool {
	return AlwaysShown(name) || slices.Contains(shownOnRequest, scenarios.Warning(name)) ||
		name != "" && slices.ContainsFunc(checker.Limitations(), func(l checker.Limitation) bool {
			return l.Warning() == name
		})
}

// AlwaysShown reports whether a warning gets its counterexample even if it fails nothing.
func AlwaysShown(name string) bool { return slices.Contains(alwaysShown, scenarios.Warning(name)) }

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

// ShownOnRequest lists the other warnings with an incident that neither fail their lock nor are accepted.
func ShownOnRequest(rows []*campaign.Row) []campaign.Warning {
	return slices.DeleteFunc(campaign.Warnings(rows), func(w campaign.Warning) bool {
		name := string(w.Name)
		return !HasIncident(name) || AlwaysShown(name) || w.Row.Fails(w.Name) || w.Row.Accepts(name)
	})
}
