package compare

import (
	"fmt"
	"slices"
	"strconv"
	"strings"
	"unicode/utf8"

	texttable "github.com/picklock-dev/picklock/internal/base/table"
	"github.com/picklock-dev/picklock/internal/base/visible"
	"github.com/picklock-dev/picklock/scenarios/table"
)

// This file has the result with which the terminal's output ends.

const (
	ownFlawsLabel = "flaws of its own"
	columnGap     = 2
	// mostNamedFaults is how many bad columns the line of a lock can list.
	mostNamedFaults = 3
)

func (w terminal) writeResult(t *comparison) {
	fmt.Fprintln(w.out)
	if !t.printsCells() {
		texttable.Text(w.out, []string{"", ownFlawsLabel, "bad under"}, t.lockLines())
		return
	}
	w.paragraph("The worst result under each fault. "+noteOn(t.worstResults()), "")
	texttable.Text(w.out, nil, slices.Concat(t.lockNames(), t.faultLines()))
}

// printsCells reports whether the terminal gets a column for each lock. It is known before any cell is.
func (t *comparison) printsCells() bool {
	return t.hasFewLocks() && t.lockWidth() >= len(table.Refused.Name) // which is the longest
}

func (t *comparison) lockWidth() int {
	labels := len(ownFlawsLabel)
	for _, c := range t.Columns {
		labels = max(labels, utf8.RuneCountInString(c.Phrase()))
	}
	return (texttable.Width-labels)/len(t.Rows) - columnGap
}

// lockNames is the header, on as many lines as the longest name needs.
func (t *comparison) lockNames() (lines [][]string) {
	for i, r := range t.Rows {
		for n, part := range breakName(visible.Line(r.Lock.String()), t.lockWidth()) {
			if n == len(lines) {
				lines = append(lines, make([]string, len(t.Rows)+1))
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

func (t *comparison) faultLines() (lines [][]string) {
	for k, c := range t.Columns {
		line := []string{c.Phrase()}
		for _, r := range t.Rows {
			line = append(line, r.Cells[k].ShownResults()[0].Name)
		}
		lines = append(lines, line)
	}
	counts := []string{ownFlawsLabel}
	for _, r := range t.Rows {
		counts = append(counts, strconv.Itoa(len(t.ownFlaws(r))))
	}
	return append(lines, counts)
}

// worstResults are those that faultLines has, in the order of the legend.
func (t *comparison) worstResults() []table.Result {
	used := map[table.Result]bool{}
	for _, r := range t.Rows {
		for _, c := range r.Cells {
			used[c.ShownResults()[0]] = true
		}
	}
	return slices.DeleteFunc(t.legend(), func(r table.Result) bool { return !used[r] })
}

func (t *comparison) lockLines() (lines [][]string) {
	for _, r := range t.Rows {
		lines = append(lines, []string{visible.Line(r.Lock.String()), strconv.Itoa(len(t.ownFlaws(r))), t.badFaults(r)})
	}
	return lines
}

func (t *comparison) badFaults(r table.Row) string {
	var bad []string
	for _, c := range r.Applicable() {
		if c.Bad != nil {
			bad = append(bad, t.phraseOf(c))
		}
	}
	failsPlainly := slices.ContainsFunc(r.Applicable(), func(c *table.Cell) bool { return c.FailsPlainly })
	if failsPlainly && !slices.Contains(bad, table.PlainContention) {
		bad = slices.Insert(bad, 0, table.PlainContention)
	}
	switch {
	case len(bad) > mostNamedFaults:
		return fmt.Sprintf("%s and %d more", bad[0], len(bad)-1)
	case bad != nil:
		return strings.Join(bad, ", ")
	case slices.ContainsFunc(r.Applicable(), (*table.Cell).Survived):
		return "nothing that was tested"
	}
	return table.NotTested.Name
}
