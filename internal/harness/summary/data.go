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
	switch invariant := calls.Invariant; {
	case invariant.Ignored != "":
		all = append(all, ci.Doubt{Kind: ci.InvariantIgnored, Text: "no invariant was checked: the member of that name " +
			"is taken as a helper, since " + invariant.Ignored + "; rename it if it is one, and correct it if not"})
	case invariant.Evaluations > 0 && invariant.Reading == 0:
		all = append(all, ci.Doubt{Kind: ci.InvariantReadsNothing, Text: "the invariant read neither m.store nor the " +
			"server; each machine has its own memory, so keep the data that it checks in m.store"})
	}
	return all
}
