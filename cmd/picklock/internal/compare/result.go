package compare

import (
	"slices"

	"github.com/picklock-dev/picklock/checker/anomaly"
)

// result is one thing that a cell can say.
type result struct {
	// name is for people, in every output. key names its directory, its entry in cases.json and its style on the page.
	name, key string
	meaning   string
	kind      anomaly.Kind // if it is one
}

var (
	resultOverlap = result{
		"two holders", "overlap", "two clients relied on the lock at once, which violates mutual exclusion",
		anomaly.Overlap,
	}
	// resultNotLinearizable is shown in place of resultOverlap.
	resultNotLinearizable = result{
		"two holders*", "overlap not-linearizable",
		"not linearizable, since the first hold had not expired", anomaly.Overlap,
	}
	resultStale = result{
		"stale write", "stale", "a former holder overwrote a later holder's data", anomaly.StaleWrite,
	}
	resultStuck = result{
		"stuck", "stuck", "after the faults, a client waited in vain for the free lock, by default for 12 leases",
		anomaly.Stuck,
	}
	resultRefused = result{
		"token refused", "refused", "the data store rejected the holder's fencing token", anomaly.Refused,
	}
	resultFailed = result{"failed", "failed", "a run did not finish", ""}

	resultOK     = result{"ok", "ok", "nothing was found in the cases that were tried", ""}
	resultFenced = result{
		"needs tokens", "fenced", "ok, if the data store checks the lock's fencing tokens", "",
	}
	resultGivesUp = result{
		"gives up", "gives-up", "ok, but a holder must give up its work without any fault", "",
	}

	resultNoWorse   = result{"no worse", "no-worse", "the lock fails in plain contention, and the fault added nothing", ""}
	resultNotTested = result{"not tested", "not-tested", "no fault hit a contended lock that works without it", ""}
	resultElsewhere = result{
		"-", "elsewhere", "the column is for the other kind of server, or for a use that the lock does not declare", "",
	}
	resultInterrupted = result{"not run", "not-run", "the command was interrupted before it had finished the cell", ""}

	goodResults    = []result{resultOK, resultFenced, resultGivesUp}
	anomalyResults = []result{resultOverlap, resultStale, resultStuck, resultRefused}
	badResults     = append(slices.Clip(anomalyResults), resultFailed)
	// resultsWithoutFlaw are those that a row lists by their columns, the worst first.
	resultsWithoutFlaw = []result{
		resultFailed, resultNoWorse, resultNotTested, resultFenced, resultGivesUp, resultOK, resultInterrupted,
	}
)

func namesOf(results []result) (names []string) {
	for _, r := range results {
		names = append(names, r.name)
	}
	return names
}

// shown is a result as people see it.
func (t *tally) shown(r result) result {
	if r == resultOverlap && t.notLinearizable > 0 {
		return resultNotLinearizable
	}
	return r
}

// shownResults takes a nil cell too.
func (c *cell) shownResults() []result {
	all := c.results()
	for i, r := range all {
		if c != nil {
			all[i] = c.shown(r)
		}
	}
	return all
}

// fullLegend has an overlap before its refinement, and "ok" after the results that it rules out.
var fullLegend = []result{
	resultOverlap, resultNotLinearizable, resultStale, resultStuck, resultRefused, resultOK, resultFenced, resultGivesUp,
	resultNoWorse, resultFailed, resultNotTested, resultInterrupted, resultElsewhere,
}

// legend lists the results that the table has.
func (t *table) legend() []result {
	used := map[result]bool{}
	for _, r := range t.rows {
		for _, c := range r.cells {
			for _, result := range slices.Concat(c.results(), c.shownResults()) {
				used[result] = true
			}
		}
	}
	return slices.DeleteFunc(slices.Clone(fullLegend), func(r result) bool { return !used[r] })
}
