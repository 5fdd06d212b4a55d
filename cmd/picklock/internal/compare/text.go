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
	"github.com/picklock-dev/picklock/cmd/picklock/internal/cli"
	"github.com/picklock-dev/picklock/cmd/picklock/internal/compare/cases"
	"github.com/picklock-dev/picklock/internal/base/quantity"
	"github.com/picklock-dev/picklock/internal/base/visible"
)

const defaultWidth = 80

const introduction = "Each lock meets the same faults in a simulation, while its holders write to a data store. " +
	"Porcupine checks every history for mutual exclusion: did two clients hold the lock at once? If so, it also " +
	"checks linearizability: had the first hold expired, so that even a correct lock could do that?"

// terminal lists the flaws of each lock.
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
	own, ofServer := t.flaws(r)
	for n, f := range own {
		w.writeFlaw(fmt.Sprintf("%3d. ", n+1), f)
	}
	if ofServer != nil {
		w.wrap("  ", "     ", strings.Fields(serverLead))
	}
	for _, f := range ofServer {
		w.writeFlaw("   - ", f)
	}
	for _, o := range t.otherResults(r) {
		w.wrap("  ", "     ", slices.Concat(strings.Fields(o.lead+":"), withCommas(o.faults)))
	}
}

func (w terminal) writeFlaw(head string, f *flaw) {
	indent := strings.Repeat(" ", len(head))
	w.wrap(head, indent, strings.Fields(visible.Line(f.sentence())))
	for _, e := range f.effects() {
		var faults []string
		for _, s := range e.sightings {
			faults = append(faults, s.String())
		}
		w.wrap(indent, indent+"  ", slices.Concat(strings.Fields(e.String()+";"), []string{e.lead()}, withCommas(faults)))
	}
}

func withCommas(items []string) (parts []string) {
	for i, item := range items {
		if i < len(items)-1 {
			item += ","
		}
		parts = append(parts, item)
	}
	return parts
}

// phrase names a column for people, since "ok with none" would say the opposite of what is meant.
func (c column) phrase() string {
	if c.Word == cases.Prefix+cases.PlainContention {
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

// writeCell is the progress of a user's lock, whose row can take minutes.
func writeCell(out io.Writer, t *table, r row, c *cell) {
	fault := t.columns[slices.Index(r.cells, c)].phrase()
	cli.WriteLine(out, "so far: ", fmt.Sprintf("%s with %s: %s", c.lock, fault, quantity.List(namesOf(c.results()))))
}

// writeEnd says what to look at next. replay gives the command that repeats the run in a directory.
func (w terminal) writeEnd(t *table, folder string, replay func(dir string) string) {
	if c, saved := t.featuredCounterexample(); c != nil {
		fault := t.columns[slices.IndexFunc(t.columns, func(col column) bool { return col.name == c.fault })].phrase()
		sentence := fmt.Sprintf("Replay a counterexample, such as that of %s under %s:", c.lock, fault)
		if saved.pattern == mechanism.LoserEnters.Ref {
			sentence = fmt.Sprintf("Replay the GETSET race, which gave %s two holders under %s:", c.lock, fault)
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
		for _, r := range badResults {
			rank := 1
			if c.saved[r].pattern == mechanism.LoserEnters.Ref && r == resultOverlap {
				rank++
				if c.fault == cases.ExpiryRace {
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
