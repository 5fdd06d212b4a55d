package compare

import (
	"fmt"
	"slices"
	"strconv"
	"strings"
	"unicode/utf8"

	texttable "github.com/picklock-dev/picklock/internal/base/table"
	"github.com/picklock-dev/picklock/internal/base/visible"
)

// This file has the result with which the terminal's output ends.

const (
	ownFlawsLabel = "flaws of its own"
	columnGap     = 2
	// mostNamedFaults is how many bad columns the line of a lock can list.
	mostNamedFaults = 3
)

func (w terminal) writeResult(t *table) {
	fmt.Fprintln(w.out)
	if !t.printsCells() {
		texttable.Text(w.out, []string{"", ownFlawsLabel, "bad under"}, t.lockLines())
		return
	}
	w.paragraph("The worst result under each fault. "+noteOn(t.worstResults()), "")
	texttable.Text(w.out, nil, slices.Concat(t.lockNames(), t.faultLines()))
}

// printsCells reports whether the terminal gets a column for each lock. It is known before any cell is.
func (t *table) printsCells() bool {
	return t.hasFewLocks() && t.lockWidth() >= len(resultRefused.name) // which is the longest
}

func (t *table) lockWidth() int {
	labels := len(ownFlawsLabel)
	for _, c := range t.columns {
		labels = max(labels, utf8.RuneCountInString(c.phrase()))
	}
	return (texttable.Width-labels)/len(t.rows) - columnGap
}

// lockNames is the header, on as many lines as the longest name needs.
func (t *table) lockNames() (lines [][]string) {
	for i, r := range t.rows {
		for n, part := range breakName(visible.Line(r.lock.String()), t.lockWidth()) {
			if n == len(lines) {
				lines = append(lines, make([]string, len(t.rows)+1))
			}
			lines[n][i+1] = part
		}
	}
	return lines
}

// breakName breaks after punctuation where it can.
func breakName(name string, width int) (parts []string) {
	rest := []rune(name)
	for len(rest) > width {
		end := width
		for i, r := range rest[:width] {
			if strings.ContainsRune("/-:,!", r) {
				end = i + 1
			}
		}
		parts, rest = append(parts, string(rest[:end])), rest[end:]
	}
	return append(parts, string(rest))
}

func (t *table) faultLines() (lines [][]string) {
	for k, c := range t.columns {
		line := []string{c.phrase()}
		for _, r := range t.rows {
			line = append(line, r.cells[k].shownResults()[0].name)
		}
		lines = append(lines, line)
	}
	counts := []string{ownFlawsLabel}
	for _, r := range t.rows {
		counts = append(counts, strconv.Itoa(len(t.ownFlaws(r))))
	}
	return append(lines, counts)
}

// worstResults are those that faultLines has, in the order of the legend.
func (t *table) worstResults() []result {
	used := map[result]bool{}
	for _, r := range t.rows {
		for _, c := range r.cells {
			used[c.shownResults()[0]] = true
		}
	}
	return slices.DeleteFunc(t.legend(), func(r result) bool { return !used[r] })
}

func (t *table) lockLines() (lines [][]string) {
	for _, r := range t.rows {
		lines = append(lines, []string{visible.Line(r.lock.String()), strconv.Itoa(len(t.ownFlaws(r))), t.badFaults(r)})
	}
	return lines
}

func (t *table) badFaults(r row) string {
	var bad []string
	for _, c := range r.applicable() {
		if c.bad != nil {
			bad = append(bad, t.phraseOf(c))
		}
	}
	failsPlainly := slices.ContainsFunc(r.applicable(), func(c *cell) bool { return c.failsPlainly })
	if failsPlainly && !slices.Contains(bad, plainContention) {
		bad = slices.Insert(bad, 0, plainContention)
	}
	switch {
	case len(bad) > mostNamedFaults:
		return fmt.Sprintf("%s and %d more", bad[0], len(bad)-1)
	case bad != nil:
		return strings.Join(bad, ", ")
	case slices.ContainsFunc(r.applicable(), (*cell).survived):
		return "nothing that was tested"
	}
	return resultNotTested.name
}
