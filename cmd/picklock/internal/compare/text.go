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

func (w terminal) writeRow(t *table, i int) {
	r := t.rows[i]
	fmt.Fprintln(w.out)
	if heading := t.heading(i); heading != "" && !t.hasFewLocks() {
		fmt.Fprintf(w.out, "%s\n\n", strings.ToUpper(heading))
	}
	title := r.lock.String()
	if notes := t.notes(r); notes != nil {
		title += ": " + strings.Join(notes, "; ")
	}
	w.paragraph(title, "    ")
	for n, f := range t.ownFlaws(r) {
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
		w.wrap(indent, indent+"  ", slices.Concat([]string{e.worst().name + ";", e.lead()}, withCommas(faults)))
	}
}

// writeServers lists once for each server the flaws that no lock is to blame for.
func (w terminal) writeServers(t *table) {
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

// phrase names a column for people, since "ok with none" would say the opposite of what is meant.
func (c column) phrase() string {
	if c.Word == cases.Prefix+cases.PlainContention {
		return plainContention
	}
	return c.name
}

const plainContention = "plain contention"

func (w terminal) writeSummary(t *table) {
	w.writeServers(t)
	fmt.Fprintln(w.out)
	w.paragraph(strings.Join(t.summary(), " "), "")
	for _, failure := range t.failures() {
		w.paragraph(failure, "  ")
	}
}

// writeCell is the progress of a user's lock, whose row can take minutes.
func writeCell(out io.Writer, t *table, c *cell) {
	results := quantity.List(namesOf(c.results()))
	cli.WriteLine(out, "so far: ", fmt.Sprintf("%s with %s: %s", c.lock, t.phraseOf(c), results))
}

// writeReplay suggests a counterexample. replay gives the command that repeats the run in a directory.
func (w terminal) writeReplay(t *table, folder string, replay func(dir string) string) {
	c, saved := t.featuredCounterexample()
	if c == nil {
		return
	}
	fault := cmp.Or(saved.workload, t.phraseOf(c))
	sentence := fmt.Sprintf("Replay a counterexample, such as that of %s under %s:", c.lock, fault)
	if saved.race != nil {
		sentence = fmt.Sprintf("Replay the GETSET race, which gave %s two holders under %s:", c.lock, fault)
	}
	fmt.Fprintln(w.out)
	w.paragraph(sentence, "")
	fmt.Fprintf(w.out, "  %s\n", replay(filepath.Join(folder, saved.place)))
}

func (t *table) phraseOf(c *cell) string {
	return t.columns[slices.IndexFunc(t.columns, func(col column) bool { return col.name == c.fault })].phrase()
}

// featuredCounterexample is the GETSET race if it was found, best in the column that is made for it. Otherwise it is
// the first counterexample, and the cell is nil if there is none.
func (t *table) featuredCounterexample() (featured *cell, saved counterexample) {
	best := 0
	for _, c := range t.applicable() {
		for _, seen := range c.counterexamples() {
			rank := 1
			if seen.race != nil {
				rank++
				if c.fault == cases.ExpiryRace {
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
