package compare

import (
	"fmt"
	"slices"
	"strconv"

	"github.com/picklock-dev/picklock/internal/anomaly"
	"github.com/picklock-dev/picklock/internal/base/quantity"
	"github.com/picklock-dev/picklock/scenarios"
	"github.com/picklock-dev/picklock/scenarios/campaign"
)

// table has a row for each lock and a column for each fault.
type table struct {
	columns []column
	rows    []row
	seeds   scenarios.Seeds
	runs    *campaign.Comparison
}

type row struct {
	lock  lock
	cells []*cell // nil where the column is for the other kind of server
}

type cell struct {
	campaign.Observations

	entrant campaign.Entrant
	lock    string
	// saved has the counterexample of each anomaly.
	saved map[anomaly.Kind]counterexample
}

// applicable lists the cells that have runs, row by row.
func (t *table) applicable() (cells []*cell) {
	for _, r := range t.rows {
		cells = append(cells, slices.DeleteFunc(slices.Clone(r.cells), func(c *cell) bool { return c == nil })...)
	}
	return cells
}

// result is one thing that a cell can say.
type result struct {
	word    string
	letter  string // in place of the word where there is little room
	meaning string
	kind    anomaly.Kind // if it is one
}

var (
	resultOK        = result{word: "ok", letter: "ok", meaning: "no run had any of these"}
	resultOverlap   = result{"overlap", "O", "two clients relied on the lock at once", anomaly.Overlap}
	resultStale     = result{"stale", "W", "the resource accepted a stale write", anomaly.StaleWrite}
	resultStuck     = result{"stuck", "S", "a client could not get the free lock after the faults", anomaly.Stuck}
	resultFailed    = result{word: "failed", letter: "F", meaning: "the run did not finish"}
	resultNotTested = result{word: "not tested", letter: "not tested", meaning: "no fault hit a contended lock"}
	resultElsewhere = result{word: "-", letter: "-", meaning: "the fault is for the other kind of server"}

	anomalyResults = []result{resultOverlap, resultStale, resultStuck}
)

// label is a result with its number of runs.
type label struct {
	result

	runs  int
	count string // as it is shown
}

func (l label) String() string {
	if l.count == "" {
		return l.word
	}
	return l.word + " " + l.count
}

// labels is what a cell says. A count names the runs that it is out of, unless those are all seeds.
func (t *table) labels(c *cell) (all []label) {
	if c == nil {
		return []label{{result: resultElsewhere}}
	}
	outOf := ""
	if c.Runs != t.seeds.Len() {
		outOf = "/" + strconv.Itoa(c.Runs)
	}
	for _, r := range anomalyResults {
		if runs := c.Anomalies[r.kind].Runs; runs > 0 {
			all = append(all, label{r, runs, strconv.Itoa(runs) + outOf})
		}
	}
	switch {
	case c.Failed.Runs > 0:
		return append(all, label{resultFailed, c.Failed.Runs, strconv.Itoa(c.Failed.Runs)})
	case all != nil:
		return all
	case c.Runs == 0:
		return []label{{result: resultNotTested}}
	case outOf != "":
		return []label{{resultOK, c.Runs, strconv.Itoa(c.Runs) + outOf}}
	}
	return []label{{result: resultOK}}
}

// legend lists the anomalies, and the other results that the table has.
func (t *table) legend() []result {
	used := map[result]bool{}
	for _, r := range t.rows {
		for _, c := range r.cells {
			for _, l := range t.labels(c) {
				used[l.result] = true
			}
		}
	}
	others := []result{resultOK, resultFailed, resultNotTested, resultElsewhere}
	return append(slices.Clone(anomalyResults), slices.DeleteFunc(others, func(r result) bool { return !used[r] })...)
}

// method says what the numbers count.
func (t *table) method() string {
	text := fmt.Sprintf("Numbers count the runs of %s in each cell.", quantity.Plural(t.seeds.Len(), "seed"))
	if slices.ContainsFunc(t.applicable(), func(c *cell) bool { return c.Runs > 0 && c.Runs < t.seeds.Len() }) {
		text += " A second number counts those in which the fault hit a contended lock."
	}
	return text
}

// failures says why runs did not finish, once for each lock and reason.
func (t *table) failures() (all []string) {
	told := map[[2]string]bool{}
	for _, c := range t.applicable() {
		if reason := [2]string{c.lock, c.Why}; c.Failed.Runs > 0 && !told[reason] {
			told[reason] = true
			all = append(all, fmt.Sprintf("%s failed in seed %d of %s: %s", c.lock, c.Failed.Seed, c.entrant.Scenario.Name,
				firstLine(c.Why)))
		}
	}
	return all
}
