package summary

import (
	"strings"

	"github.com/picklock-dev/picklock/checker/tally"
	"github.com/picklock-dev/picklock/reports/ci"
)

// dataDoubts are signs that the application's data was not checked as its author may expect.
func dataDoubts(calls *tally.Calls) (all []ci.Doubt) {
	if len(calls.PrivateDatabases) > 0 {
		all = append(all, ci.Doubt{Kind: ci.PrivateDatabase, Text: "several machines changed their private copies of " +
			strings.Join(calls.PrivateDatabases, ", ") + ", and none saw the changes of another; if they share that data " +
			"in production, keep it in m.store"})
	}
	if why := calls.Invariant.Ignored; why != "" {
		all = append(all, ci.Doubt{Kind: ci.InvariantIgnored, Text: "no invariant was checked: the member of that name " +
			"is taken as a helper, since " + why + "; rename it if it is one, and correct it if not"})
	}
	return all
}
