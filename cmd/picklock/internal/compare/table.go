package compare

import (
	"fmt"
	"slices"

	"github.com/picklock-dev/picklock/cmd/picklock/internal/compare/cases"
	"github.com/picklock-dev/picklock/internal/anomaly"
	"github.com/picklock-dev/picklock/internal/base/quantity"
	"github.com/picklock-dev/picklock/scenarios"
	"github.com/picklock-dev/picklock/scenarios/campaign"
)

// table has a row for each lock and a column for each fault.
type table struct {
	columns []column
	rows    []row // those of one family stand together
	seeds   scenarios.Seeds
	runs    *campaign.Comparison

	drawsPerSeed int
}

type column struct {
	*cases.Column

	name, about string
}

type row struct {
	lock  lock
	cells []*cell // nil where the column is for the other kind of server
}

func (r row) applicable() []*cell {
	return slices.DeleteFunc(slices.Clone(r.cells), func(c *cell) bool { return c == nil })
}

// withinLeaseNote is said of a row whose lock cannot be held for longer.
const withinLeaseNote = "only work within a lease"

func (r row) withinLease() bool {
	return slices.ContainsFunc(r.applicable(), func(c *cell) bool { return c.withinLease })
}

// notes say what the lock of a row is, and what its cells are about.
func (t *table) notes(r row) (notes []string) {
	if r.lock.about != "" {
		notes = append(notes, r.lock.about)
	}
	if leases := leasesOf(r.applicable()); leases != nil && (notes == nil || t.leaseSentence() == "") {
		notes = append(notes, "a lease of "+quantity.Choice(leases))
	}
	if r.withinLease() {
		notes = append(notes, withinLeaseNote)
	}
	return notes
}

// applicable lists the cells that have runs, row by row.
func (t *table) applicable() (cells []*cell) {
	for _, r := range t.rows {
		cells = append(cells, r.applicable()...)
	}
	return cells
}

// heading is that of the family which begins with a row; "" if none does.
func (t *table) heading(i int) string {
	if i > 0 && t.rows[i-1].lock.family == t.rows[i].lock.family {
		return ""
	}
	return familyHeadings[t.rows[i].lock.family]
}

// result is one thing that a cell can say.
type result struct {
	word    string
	letter  string // in place of the word where there is little room
	meaning string
	kind    anomaly.Kind // if it is one
}

var (
	resultOK      = result{word: "ok", letter: "ok", meaning: "none of these happened in any case that was tried"}
	resultOverlap = result{"overlap", "O", "two clients relied on the lock at once", anomaly.Overlap}
	resultStale   = result{"stale", "W", "the resource accepted a write of a former holder", anomaly.StaleWrite}
	resultStuck   = result{"stuck", "S", "a client could not get the free lock after the faults", anomaly.Stuck}
	resultRefused = result{"refused", "R", "the resource rejected the token of the rightful holder", anomaly.Refused}
	resultFailed  = result{word: "failed", letter: "F", meaning: "a run did not finish"}

	resultFenced  = result{"fenced", "fe", "ok, but only the resource's token check stopped a late write", ""}
	resultGivesUp = result{"gives up", "gu", "ok, but without any fault the holder had to give up its work", ""}

	resultNotTested = result{"not tested", "?", "no fault hit a contended lock that works without it", ""}
	resultElsewhere = result{word: "-", letter: "-", meaning: "the fault is for the other kind of server"}

	goodResults    = []result{resultOK, resultFenced, resultGivesUp}
	anomalyResults = []result{resultOverlap, resultStale, resultStuck, resultRefused}
)

func wordsOf(results []result) (words []string) {
	for _, r := range results {
		words = append(words, r.word)
	}
	return words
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
	others := append(slices.Clone(goodResults), resultFailed, resultNotTested, resultElsewhere)
	return append(slices.Clone(anomalyResults), slices.DeleteFunc(others, func(r result) bool { return !used[r] })...)
}

// failures says why runs did not finish, once for each lock and reason.
func (t *table) failures() (all []string) {
	told := map[[2]string]bool{}
	for _, c := range t.applicable() {
		if c.bad[resultFailed] == 0 {
			continue
		}
		w := c.witnesses[resultFailed][0]
		if reason := [2]string{c.lock.String(), firstLine(w.Failure)}; !told[reason] {
			told[reason] = true
			all = append(all, fmt.Sprintf("%s failed in seed %d of %s/%s: %s", c.lock, w.seed, c.fault, w.Name, reason[1]))
		}
	}
	return all
}
