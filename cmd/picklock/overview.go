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

// writeOverview says what was found in each built-in lock. A scenario passes if it finds the bug that it is written
// for, so the count of passes does not say which locks are safe. Mutants are left out.
func writeOverview(out io.Writer, rows []*campaign.Row) {
	var cells [][]string
	histories := 0
	for _, name := range lockNames(rows) {
		if own := decide.Of(rows, name); !strings.Contains(name, "!") {
			checked, found := overviewOf(own)
			histories += checked
			cells = append(cells, []string{name, strconv.Itoa(len(own)), strconv.Itoa(summary.ExcusedOverlaps(own)), found})
		}
	}
	if len(cells) == 0 {
		return
	}
	table.Text(out, []string{"LOCK", "SCENARIOS", "EXCUSED", "FOUND"}, cells)
	fmt.Fprintf(out, `Porcupine checked %d histories, and EXCUSED counts overlaps after faults.
This table does not rank the locks: each has its own scenarios, and some of them
break a safe lock on purpose, as by a server that loses its data.

same faults for every lock:  picklock compare
see the GETSET race:  picklock hunt dead-record --impl redis/getset --find R1

`, histories)
}

// overviewOf counts the histories of one lock that Porcupine checked, and says what they showed.
func overviewOf(rows []*campaign.Row) (histories int, found string) {
	var patterns, properties []string
	found = "not exercised"
	for _, row := range rows {
		for _, p := range row.Properties {
			if p.Violated > 0 {
				properties = append(properties, string(p.Property))
			}
			if p.Property == checker.MutualExclusion {
				if histories += p.Porcupine; p.Holds > 0 {
					found = "nothing in these scenarios"
				}
			}
		}
		for _, m := range row.Mechanisms {
			patterns = append(patterns, m.Name+" ("+m.Number+")")
		}
	}
	switch {
	case len(properties) > 0 && len(patterns) > 0:
		found = mostFrequent(patterns)
	case len(properties) > 0:
		found = "violates " + mostFrequent(properties)
	case campaign.Conclude(rows) != campaign.AsExpected:
		found = "see its failed rows"
	}
	return histories, found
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
