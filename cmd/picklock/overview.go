package main

import (
	"cmp"
	"fmt"
	"io"
	"slices"
	"strconv"
	"strings"

	"github.com/picklock-dev/picklock/checker"
	"github.com/picklock-dev/picklock/internal/base/table"
	"github.com/picklock-dev/picklock/internal/harness/decide"
	"github.com/picklock-dev/picklock/internal/harness/summary"
	"github.com/picklock-dev/picklock/scenarios/campaign"
)

// namedBreaks is how many of the things that broke a lock fit into its row.
const namedBreaks = 2

// writeOverview has one row for each built-in lock. A scenario passes if it finds the bug that it is written for, so
// the count of passes does not say which locks are safe. Mutants are left out.
func writeOverview(out io.Writer, rows []*campaign.Row) {
	var cells [][]string
	for _, name := range lockNames(rows) {
		if own := decide.Of(rows, name); !strings.Contains(name, "!") {
			histories, result := overviewOf(own)
			cells = append(cells, []string{name, strconv.Itoa(histories), strconv.Itoa(summary.ExcusedOverlaps(own)), result})
		}
	}
	if len(cells) == 0 {
		return
	}
	table.Text(out, []string{"LOCK", "HISTORIES", "EXCUSED", "RESULT"}, cells)
	fmt.Fprint(out, `HISTORIES were checked by Porcupine, and EXCUSED counts overlaps after faults.
Some scenarios break a safe lock on purpose, as by a server that loses its data.

see the GETSET race:    picklock hunt dead-record --impl redis/getset --find R1
draw contention plots:  picklock sweep

`)
}

// overviewOf counts the histories of one lock that Porcupine checked, and says whether the lock held.
func overviewOf(rows []*campaign.Row) (histories int, result string) {
	var patterns, properties []string
	result = "not exercised"
	for _, row := range rows {
		for _, p := range row.Properties {
			if p.Violated > 0 {
				properties = append(properties, string(p.Property))
			}
			if p.Property == checker.MutualExclusion {
				if histories += p.Porcupine; p.Holds > 0 {
					result = "held"
				}
			}
		}
		for _, m := range row.Mechanisms {
			patterns = append(patterns, m.Name+" ("+m.Number+")")
		}
	}
	switch {
	case len(properties) > 0 && len(patterns) > 0:
		result = "broken by " + mostFrequent(patterns)
	case len(properties) > 0:
		result = "violates " + mostFrequent(properties)
	case campaign.Conclude(rows) != campaign.AsExpected:
		result = "see its failed rows"
	}
	return histories, result
}

// mostFrequent lists the most frequent words, and counts the others.
func mostFrequent(words []string) string {
	counts := map[string]int{}
	for _, word := range words {
		counts[word]++
	}
	slices.SortFunc(words, func(a, b string) int { return cmp.Or(counts[b]-counts[a], cmp.Compare(a, b)) })
	if words = slices.Compact(words); len(words) > namedBreaks {
		return fmt.Sprintf("%s and %d more", strings.Join(words[:namedBreaks], ", "), len(words)-namedBreaks)
	}
	return strings.Join(words, ", ")
}
