package decide

import (
	"github.com/picklock-dev/picklock/scenarios"
	"github.com/picklock-dev/picklock/scenarios/campaign"
)

// HasIncident reports whether a name is that of a warning about one call, which a counterexample can show.
func HasIncident(name string) bool {
	return name == string(scenarios.InterleavingError) || name == string(scenarios.ErrorAfterWork)
}

// incidents lists the warnings of that kind that neither fail their lock nor are accepted.
func incidents(rows []*campaign.Row) (all []Defect) {
	for _, w := range campaign.Warnings(rows) {
		if name := string(w.Name); HasIncident(name) && !w.Row.Fails(w.Name) && !w.Row.Accepts(name) {
			d := sample{}.occurrences(Of(rows, w.Row.Implementation), name).defect(w.Row, name)
			d.Status = Waived
			all = append(all, d)
		}
	}
	return all
}
