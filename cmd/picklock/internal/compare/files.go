package compare

import (
	"encoding/json"
	"fmt"
	"image/color"
	"io"
	"strconv"
	"strings"
	"time"

	"gonum.org/v1/plot/vg"

	"github.com/picklock-dev/picklock/internal/base/disk"
	"github.com/picklock-dev/picklock/internal/base/quantity"
	"github.com/picklock-dev/picklock/internal/base/visible"
	"github.com/picklock-dev/picklock/reports/chart"
)

const (
	tableName     = "compare"
	witnessesFile = "cases.json"
	pageFile      = "index.html"
	// visualizationFile is Porcupine's page in the directory of a run.
	visualizationFile = "linearizability.html"
	// paperWidth is that of a figure across two columns of a journal.
	paperWidth = 180 * vg.Millimeter
)

// fills are tints of the colours of Okabe and Ito. Each label also has its word, so print in grey loses nothing.
var fills = map[result]color.Color{
	resultOK:      color.NRGBA{R: 226, G: 242, B: 237, A: 255},
	resultFenced:  color.NRGBA{R: 238, G: 242, B: 205, A: 255},
	resultGivesUp: color.NRGBA{R: 238, G: 242, B: 205, A: 255},
	resultOverlap: color.NRGBA{R: 246, G: 190, B: 155, A: 255},
	resultStale:   color.NRGBA{R: 247, G: 214, B: 120, A: 255},
	resultStuck:   color.NRGBA{R: 150, G: 205, B: 240, A: 255},
	resultRefused: color.NRGBA{R: 225, G: 175, B: 205, A: 255},
	resultNoWorse: color.NRGBA{R: 232, G: 232, B: 232, A: 255},
	resultFailed:  color.NRGBA{R: 200, G: 200, B: 200, A: 255},

	resultNotLinearizable: color.NRGBA{R: 232, G: 122, B: 72, A: 255},
}

func (t *table) writeFiles(draft string, plots []plot) error {
	if err := chart.WriteFigure(draft, tableName, t.matrix().ForPaper(paperWidth)); err != nil {
		return err
	}
	if err := chart.WriteFigure(draft, downtimeName, t.downtime().ForPaper(paperWidth)); err != nil {
		return err
	}
	return disk.WriteFiles(draft, disk.File{Name: witnessesFile, Write: t.writeWitnesses},
		disk.File{Name: tableName + ".md", Write: t.writeMarkdown},
		disk.File{Name: pageFile, Write: func(w io.Writer) error { return t.writePage(w, plots) }})
}

// records are the rows of the CSV file: one for each cell that applies.
func (t *table) records() [][]string {
	rows := [][]string{{
		"lock", "fault", "runs", "overlap", "stale_write", "stuck", "failed", "seeds", "refused", "longest_overlap_seconds",
		"fenced", "cut_short", "left_out", "longest_idle_seconds", "lease_seconds", "drawn", "gave_up",
		"not_linearizable", "fails_without_fault",
	}}
	for _, c := range t.applicable() {
		record := []string{c.lock.String(), c.fault}
		for _, n := range []int{
			c.runs, c.bad[resultOverlap], c.bad[resultStale], c.bad[resultStuck], c.bad[resultFailed], t.seeds.Len(),
			c.bad[resultRefused],
		} {
			record = append(record, strconv.Itoa(n))
		}
		rows = append(rows, append(record, seconds(c.longestOverlap), strconv.Itoa(c.fenced), strconv.Itoa(c.cutShort),
			strconv.Itoa(c.leftOut), seconds(c.longestIdle), seconds(c.lease), strconv.Itoa(c.drawnRuns()),
			strconv.Itoa(c.gaveUp), strconv.Itoa(c.notLinearizable), strconv.FormatBool(c.failsPlainly)))
	}
	return rows
}

func seconds(d time.Duration) string { return quantity.Decimal(d, 6) }

// writeWitnesses names the run behind the counterexample of each bad result of each cell.
func (t *table) writeWitnesses(w io.Writer) error {
	type entry struct {
		Lock   string `json:"lock"`
		Fault  string `json:"fault"`
		Result string `json:"result"`
		Case   string `json:"case"`
		Seed   uint64 `json:"seed"`
	}
	all := []entry{}
	for _, c := range t.applicable() {
		for _, r := range c.results() {
			if c.bad[r] > 0 {
				simplest := c.witnesses[r][0]
				all = append(all, entry{c.lock.String(), c.fault, r.key, simplest.fullName(), simplest.seed})
			}
		}
	}
	encoder := json.NewEncoder(w)
	encoder.SetIndent("", "  ")
	return encoder.Encode(all)
}

func (t *table) note() string { return noteOn(t.legend()) }

// noteOn explains some results, but for those whose names say it all.
func noteOn(results []result) string {
	var parts []string
	for _, r := range results {
		switch r {
		case resultOverlap, resultStale, resultStuck, resultOK, resultElsewhere:
		case resultNotLinearizable:
			parts = append(parts, "* "+r.meaning+".")
		default:
			parts = append(parts, fmt.Sprintf("\"%s\": %s.", r.name, r.meaning))
		}
	}
	return strings.Join(parts, " ")
}

func (t *table) matrix() *chart.Matrix {
	m := t.matrixOf((*cell).labels)
	m.Data, m.Note = t.records(), strings.TrimSpace(t.note()+" "+t.leaseSentence())
	return m
}

func (c *cell) labels() (all []chart.MatrixLabel) {
	for _, r := range c.shownResults() {
		all = append(all, chart.MatrixLabel{Text: r.name, Fill: fills[r]})
	}
	return all
}

func (t *table) matrixOf(labels func(*cell) []chart.MatrixLabel) *chart.Matrix {
	m := &chart.Matrix{}
	for _, c := range t.columns {
		m.Columns = append(m.Columns, c.phrase())
	}
	for i, r := range t.rows {
		if heading := t.heading(i); heading != "" {
			m.Rows = append(m.Rows, chart.MatrixRow{Name: heading})
		}
		drawn := chart.MatrixRow{Name: visible.Line(r.lock.String()) + "\n" + strings.Join(t.notes(r), "\n")}
		for _, c := range r.cells {
			drawn.Cells = append(drawn.Cells, labels(c))
		}
		m.Rows = append(m.Rows, drawn)
	}
	return m
}

func (t *table) writeMarkdown(w io.Writer) error {
	var text strings.Builder
	text.WriteString("| lock |")
	for _, c := range t.columns {
		text.WriteString(" " + c.name + " |")
	}
	text.WriteString("\n|" + strings.Repeat(" --- |", len(t.columns)+1) + "\n")
	for i, r := range t.rows {
		if heading := t.heading(i); heading != "" {
			text.WriteString("| **" + heading + "** |" + strings.Repeat(" |", len(t.columns)) + "\n")
		}
		text.WriteString("| " + markdownText(r.lock.String()) + " (" + strings.Join(t.notes(r), "; ") + ") |")
		for _, c := range r.cells {
			text.WriteString(" " + markdownText(strings.Join(namesOf(c.shownResults()), ", ")) + " |")
		}
		text.WriteString("\n")
	}
	text.WriteString("\n" + markdownText(t.note()) + "\n\n" + markdownText(strings.Join(t.summary(), " ")) + "\n")
	_, err := io.WriteString(w, text.String())
	return err
}

// markdownText keeps a user's name from being read as markup.
func markdownText(name string) string {
	var text strings.Builder
	for _, r := range visible.Line(name) {
		if strings.ContainsRune("\\`*_[]<>|&~$@#", r) {
			text.WriteByte('\\')
		}
		text.WriteRune(r)
	}
	return text.String()
}
