package compare

import (
	"cmp"
	"fmt"
	"io"
	"path/filepath"
	"slices"
	"strconv"
	"strings"

	"github.com/picklock-dev/picklock/cmd/picklock/internal/cli"
	"github.com/picklock-dev/picklock/internal/base/quantity"
	texttable "github.com/picklock-dev/picklock/internal/base/table"
	"github.com/picklock-dev/picklock/internal/base/visible"
	"github.com/picklock-dev/picklock/scenarios/table"
	"github.com/picklock-dev/picklock/scenarios/table/cases"
)

const defaultWidth = 80

const introduction = "Each lock meets the same faults in a simulation. Porcupine checks every history for mutual " +
	"exclusion: did two clients hold the lock at once? A star says that this was not linearizable either, since the " +
	"first hold had not expired."

// terminal lists the flaws of each lock, and ends with the result.
type terminal struct {
	out   io.Writer
	width int // 0 for the default
}

// wrap joins the parts with spaces, and breaks lines only between them.
func (w terminal) wrap(first, rest string, parts []string) {
	for _, line := range texttable.Lines(cmp.Or(w.width, defaultWidth), first, rest, parts) {
		fmt.Fprintln(w.out, line)
	}
}

func (w terminal) paragraph(text, indent string) {
	w.wrap("", indent, strings.Fields(visible.Line(text)))
}

func (w terminal) writeRow(t *comparison, i int) {
	r := t.Rows[i]
	fmt.Fprintln(w.out)
	if heading := t.heading(i); heading != "" && !t.hasFewLocks() {
		fmt.Fprintf(w.out, "%s\n\n", strings.ToUpper(heading))
	}
	title := r.Lock.String()
	if notes := t.notes(r); notes != nil {
		title += ": " + strings.Join(notes, "; ")
	}
	w.paragraph(title, "    ")
	flaws := t.ownFlaws(r)
	if len(flaws) == 0 {
		w.wrap("  ", "  ", strings.Fields(withoutFlaws(r)))
	}
	for n, f := range flaws {
		w.writeFlaw(fmt.Sprintf("%3d. ", n+1), f)
	}
	if t.printsCells() {
		return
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
		w.wrap(indent, indent+"  ", slices.Concat([]string{e.worst().Name + ";", e.lead()}, withCommas(faults)))
	}
}

// writeServers lists once for each server the flaws that no lock is to blame for.
func (w terminal) writeServers(t *comparison) {
	for _, s := range t.servers() {
		fmt.Fprintln(w.out)
		w.paragraph(s.lead()+":", "")
		for _, f := range s.flaws {
			w.wrap("   - ", "     ", strings.Fields(visible.Line(f.sentence()+" ("+s.scopeOf(f)+")")))
		}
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

func (w terminal) writeSummary(t *comparison) {
	w.writeServers(t)
	fmt.Fprintln(w.out)
	w.paragraph(strings.Join(t.summary(), " "), "")
	for _, failure := range t.failures() {
		w.paragraph(failure, "  ")
	}
}

// writeCell is the progress of a user's lock, whose row can take minutes.
func writeCell(out io.Writer, t *comparison, c *table.Cell) {
	results := quantity.List(table.NamesOf(c.Results()))
	cli.WriteLine(out, "so far: ", fmt.Sprintf("%s with %s: %s", c.Lock, t.phraseOf(c), results))
}

// writeReplay suggests a counterexample. replay gives the command that repeats the run in a directory.
func (w terminal) writeReplay(t *comparison, folder string, replay func(dir string) string) {
	c, saved := t.featuredCounterexample()
	if c == nil {
		return
	}
	fault := cmp.Or(saved.workload, t.phraseOf(c))
	sentence := fmt.Sprintf("Replay a counterexample, such as that of %s under %s:", c.Lock, fault)
	if saved.race != nil {
		sentence = fmt.Sprintf("Replay the GETSET race, which gave %s two holders under %s:", c.Lock, fault)
	}
	fmt.Fprintln(w.out)
	w.paragraph(sentence, "")
	fmt.Fprintf(w.out, "  %s\n", replay(filepath.Join(folder, saved.place)))
}

func (t *comparison) phraseOf(c *table.Cell) string {
	return t.Columns[slices.IndexFunc(t.Columns, func(col table.Column) bool { return col.Name == c.Fault })].Phrase()
}

// featuredCounterexample is the GETSET race if it was found, best in the column that is made for it. Otherwise it is
// the first counterexample, and the cell is nil if there is none.
func (t *comparison) featuredCounterexample() (featured *table.Cell, saved counterexample) {
	best := 0
	for _, c := range t.Applicable() {
		for _, seen := range t.counterexamples(c) {
			rank := 1
			if seen.race != nil {
				rank++
				if c.Fault == cases.ExpiryRace {
					rank++
				}
			}
			if seen.place != "" && rank > best {
				best, featured, saved = rank, c, seen
			}
		}
	}
	return featured, saved
}

func historyCount(cells []*table.Cell) string {
	if n := table.Histories(cells); n != 1 {
		return strconv.Itoa(n) + " histories"
	}
	return "1 history"
}

func firstLine(text string) string {
	line, _, _ := strings.Cut(strings.TrimSpace(text), "\n")
	return line
}
