package compare

import (
	"slices"

	"github.com/picklock-dev/picklock/internal/anomaly"
)

// result is one thing that a cell can say.
type result struct {
	// word stands in a cell, and phrase in the terminal, which has no legend.
	word, phrase string
	// meaning is the legend of all outputs.
	meaning string
	kind    anomaly.Kind // if it is one
}

var (
	resultOverlap = result{
		"overlap", "two holders", "two clients relied on the lock at once, which violates mutual exclusion",
		anomaly.Overlap,
	}
	// resultNotLinearizable is shown in place of resultOverlap.
	resultNotLinearizable = result{
		"overlap*", "two holders, not linearizable",
		"an overlap that is not linearizable either: the second grant came within the first holder's lease",
		anomaly.Overlap,
	}
	resultStale = result{
		"stale", "stale write", "the resource accepted a write of a former holder", anomaly.StaleWrite,
	}
	resultStuck = result{
		"stuck", "stuck although free",
		"after the faults, a client waited in vain for the free lock, by default for 12 leases", anomaly.Stuck,
	}
	resultRefused = result{
		"refused", "holder's token refused", "the resource rejected the token of the rightful holder", anomaly.Refused,
	}
	resultFailed = result{"failed", "run did not finish", "a run did not finish", ""}

	resultOK     = result{"ok", "survives", "none of these happened in any case that was tried", ""}
	resultFenced = result{
		"fenced", "safe only with tokens", "ok, but only the resource's token check stopped a late write", "",
	}
	resultGivesUp = result{
		"gives up", "gives up its work", "ok, but without any fault the holder had to give up its work", "",
	}

	resultNotTested = result{"not tested", "not tested", "no fault hit a contended lock that works without it", ""}
	resultElsewhere = result{"-", "", "the fault is for the other kind of server", ""}

	goodResults    = []result{resultOK, resultFenced, resultGivesUp}
	anomalyResults = []result{resultOverlap, resultStale, resultStuck, resultRefused}
	// allResults has the worst first.
	allResults = []result{
		resultNotLinearizable, resultOverlap, resultStale, resultStuck, resultRefused, resultFailed, resultNotTested,
		resultFenced, resultGivesUp, resultOK,
	}
)

func wordsOf(results []result) (words []string) {
	for _, r := range results {
		words = append(words, r.word)
	}
	return words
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
	resultFailed, resultNotTested, resultElsewhere,
}

// legend lists the anomalies, and the other results that the table has.
func (t *table) legend() []result {
	used := map[result]bool{}
	for _, r := range t.rows {
		for _, c := range r.cells {
			for _, result := range c.results() {
				used[result] = true
			}
		}
	}
	return slices.DeleteFunc(slices.Clone(fullLegend), func(r result) bool { return r.kind == "" && !used[r] })
}
