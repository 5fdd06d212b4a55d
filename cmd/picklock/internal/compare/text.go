package compare

import (
	"cmp"
	"fmt"
	"io"
	"path/filepath"
	"slices"
	"strconv"
	"strings"
	"unicode/utf8"

	"github.com/picklock-dev/picklock/checker/mechanism"
	"github.com/picklock-dev/picklock/cmd/picklock/internal/compare/cases"
	"github.com/picklock-dev/picklock/internal/base/visible"
)

const (
	defaultWidth = 80
	// leastListWidth is the room that the faults need beside their result.
	leastListWidth = 24
)

const introduction = "Each lock meets the same faults in a simulation. Porcupine checks every history for mutual " +
	"exclusion: did two clients hold the lock at once? If so, it also checks linearizability: can a correct lock " +
	"whose lease ran out have given these grants?"

// terminal lists what is wrong with each lock, in words.
type terminal struct {
	out   io.Writer
	width int // 0 for the default
}

// wrap joins the parts with spaces, and breaks lines only between them.
func (w terminal) wrap(first, rest string, parts []string) {
	line := first + parts[0]
	for _, part := range parts[1:] {
		if utf8.RuneCountInString(line+" "+part) > cmp.Or(w.width, defaultWidth) {
			fmt.Fprintln(w.out, line)
			line = rest + part
		} else {
			line += " " + part
		}
	}
	fmt.Fprintln(w.out, line)
}

func (w terminal) paragraph(text, indent string) {
	w.wrap("", indent, strings.Fields(visible.Line(text)))
}

func (w terminal) writeRow(t *table, i int) {
	r := t.rows[i]
	fmt.Fprintln(w.out)
	if heading := t.heading(i); heading != "" {
		fmt.Fprintf(w.out, "%s\n\n", strings.ToUpper(heading))
	}
	title := r.lock.String()
	if notes := t.notes(r); notes != nil {
		title += ": " + strings.Join(notes, "; ")
	}
	count := "(" + historyCount(r.applicable()) + ")"
	w.wrap("", "    ", append(strings.Fields(visible.Line(title)), count))
	for _, result := range allResults {
		var faults []string
		for k, c := range r.cells {
			if slices.Contains(c.shownResults(), result) {
				faults = append(faults, t.columns[k].phrase()+",")
			}
		}
		if faults != nil {
			faults[len(faults)-1] = strings.TrimSuffix(faults[len(faults)-1], ",")
			w.writeResult(result, faults)
		}
	}
}

func (w terminal) writeResult(r result, faults []string) {
	head := fmt.Sprintf("  %-*s  ", len(resultNotLinearizable.phrase), r.phrase)
	if cmp.Or(w.width, defaultWidth)-len(head) < leastListWidth {
		fmt.Fprintln(w.out, strings.TrimRight(head, " "))
		head = "    "
	}
	w.wrap(head, strings.Repeat(" ", len(head)), faults)
}

// phrase names a column in a list, where "survives none" would say the opposite of what is meant.
func (c column) phrase() string {
	if c.Word == cases.Prefix+"none" {
		return "plain contention"
	}
	return c.name
}

func (w terminal) writeSummary(t *table) {
	fmt.Fprintln(w.out)
	w.paragraph(strings.Join(t.summary(), " "), "")
	for _, failure := range t.failures() {
		w.paragraph(failure, "  ")
	}
}

// writeEnd says what to look at next. replay gives the command that repeats the run in a directory.
func (w terminal) writeEnd(t *table, folder string, replay func(dir string) string) {
	if c, saved := t.featuredCounterexample(); c != nil {
		sentence := fmt.Sprintf("Replay a counterexample, such as that of %s under %s:", c.lock, c.fault)
		if saved.pattern == mechanism.LoserEnters.Ref {
			sentence = fmt.Sprintf("The GETSET race gave %s two holders under %s: %s. Replay it:", c.lock, c.fault,
				mechanism.LoserEnters.About)
		}
		fmt.Fprintln(w.out)
		w.paragraph(sentence, "")
		fmt.Fprintf(w.out, "  %s\n", replay(filepath.Join(folder, saved.place)))
	}
	fmt.Fprintf(w.out, "\nOpen the page:\n  %s\n", visible.Line(filepath.Join(folder, pageFile)))
}

// featuredCounterexample is the GETSET race if it was found, best in the column that is made for it. Otherwise it is
// the first counterexample, and the cell is nil if there is none.
func (t *table) featuredCounterexample() (featured *cell, saved counterexample) {
	best := 0
	for _, c := range t.applicable() {
		for _, r := range anomalyResults {
			rank := 1
			if c.saved[r].pattern == mechanism.LoserEnters.Ref && r == resultOverlap {
				rank++
				if c.fault == "expiry-race" {
					rank++
				}
			}
			if c.saved[r].place != "" && rank > best {
				best, featured, saved = rank, c, c.saved[r]
			}
		}
	}
	return featured, saved
}

func historyCount(cells []*cell) string {
	if n := histories(cells); n != 1 {
		return strconv.Itoa(n) + " histories"
	}
	return "1 history"
}

func firstLine(text string) string {
	line, _, _ := strings.Cut(strings.TrimSpace(text), "\n")
	return line
}
