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
	"github.com/picklock-dev/picklock/scenarios/table"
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
var fills = map[table.Result]color.Color{
	table.OK:      color.NRGBA{R: 226, G: 242, B: 237, A: 255},
	table.Fenced:  color.NRGBA{R: 238, G: 242, B: 205, A: 255},
	table.GivesUp: color.NRGBA{R: 238, G: 242, B: 205, A: 255},
	table.Overlap: color.NRGBA{R: 246, G: 190, B: 155, A: 255},
	table.Stale:   color.NRGBA{R: 247, G: 214, B: 120, A: 255},
	table.Stuck:   color.NRGBA{R: 150, G: 205, B: 240, A: 255},
	table.Refused: color.NRGBA{R: 225, G: 175, B: 205, A: 255},
	table.NoWorse: color.NRGBA{R: 232, G: 232, B: 232, A: 255},
	table.Failed:  color.NRGBA{R: 200, G: 200, B: 200, A: 255},

	table.NotLinearizable: color.NRGBA{R: 232, G: 122, B: 72, A: 255},
}

func (t *comparison) writeFiles(draft string, plots []plot) error {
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
func (t *comparison) records() [][]string {
	rows := [][]string{{
		"lock", "fault", "runs", "overlap", "stale_write", "stuck", "failed", "seeds", "refused", "longest_overlap_seconds",
		"fenced", "cut_short", "left_out", "longest_idle_seconds", "lease_seconds", "drawn", "gave_up",
		"not_linearizable", "fails_without_fault",
	}}
	for _, c := range t.Applicable() {
		record := []string{c.Lock.String(), c.Fault}
		for _, n := range []int{
			c.Runs, c.Bad[table.Overlap], c.Bad[table.Stale], c.Bad[table.Stuck], c.Bad[table.Failed], t.Seeds.Len(),
			c.Bad[table.Refused],
		} {
			record = append(record, strconv.Itoa(n))
		}
		rows = append(rows, append(record, seconds(c.LongestOverlap), strconv.Itoa(c.Fenced), strconv.Itoa(c.CutShort),
			strconv.Itoa(c.LeftOut), seconds(c.LongestIdle), seconds(c.Lease), strconv.Itoa(c.DrawnRuns()),
			strconv.Itoa(c.GaveUp), strconv.Itoa(c.NotLinearizable), strconv.FormatBool(c.FailsPlainly)))
	}
	return rows
}

func seconds(d time.Duration) string { return quantity.Decimal(d, 6) }

// writeWitnesses names the run behind the counterexample of each bad result of each cell.
func (t *comparison) writeWitnesses(w io.Writer) error {
	type entry struct {
		Lock   string `json:"lock"`
		Fault  string `json:"fault"`
		Result string `json:"result"`
		Case   string `json:"case"`
		Seed   uint64 `json:"seed"`
	}
	all := []entry{}
	for _, c := range t.Applicable() {
		for _, r := range c.Results() {
			if c.Bad[r] > 0 {
				simplest := c.Witnesses[r][0]
				all = append(all, entry{c.Lock.String(), c.Fault, r.Key, simplest.FullName(), simplest.Seed})
			}
		}
	}
	encoder := json.NewEncoder(w)
	encoder.SetIndent("", "  ")
	return encoder.Encode(all)
}

func (t *comparison) note() string { return noteOn(t.legend()) }

// noteOn explains some results, but for those whose names say it all.
func noteOn(results []table.Result) string {
	var parts []string
	for _, r := range results {
		switch r {
		case table.Overlap, table.Stale, table.Stuck, table.OK, table.Elsewhere:
		case table.NotLinearizable:
			parts = append(parts, "* "+r.Meaning+".")
		default:
			parts = append(parts, fmt.Sprintf("\"%s\": %s.", r.Name, r.Meaning))
		}
	}
	return strings.Join(parts, " ")
}

func (t *comparison) matrix() *chart.Matrix {
	m := t.matrixOf(resultLabels)
	m.Data, m.Note = t.records(), strings.TrimSpace(t.note()+" "+t.leaseSentence())
	return m
}

func resultLabels(c *table.Cell) (all []chart.MatrixLabel) {
	for _, r := range c.ShownResults() {
		all = append(all, chart.MatrixLabel{Text: r.Name, Fill: fills[r]})
	}
	return all
}

func (t *comparison) matrixOf(labels func(*table.Cell) []chart.MatrixLabel) *chart.Matrix {
	m := &chart.Matrix{}
	for _, c := range t.Columns {
		m.Columns = append(m.Columns, c.Phrase())
	}
	for i, r := range t.Rows {
		if heading := t.heading(i); heading != "" {
			m.Rows = append(m.Rows, chart.MatrixRow{Name: heading})
		}
		drawn := chart.MatrixRow{Name: visible.Line(r.Lock.String()) + "\n" + strings.Join(t.notes(r), "\n")}
		for _, c := range r.Cells {
			drawn.Cells = append(drawn.Cells, labels(c))
		}
		m.Rows = append(m.Rows, drawn)
	}
	return m
}

func (t *comparison) writeMarkdown(w io.Writer) error {
	var text strings.Builder
	text.WriteString("| lock |")
	for _, c := range t.Columns {
		text.WriteString(" " + c.Name + " |")
	}
	text.WriteString("\n|" + strings.Repeat(" --- |", len(t.Columns)+1) + "\n")
	for i, r := range t.Rows {
		if heading := t.heading(i); heading != "" {
			text.WriteString("| **" + heading + "** |" + strings.Repeat(" |", len(t.Columns)) + "\n")
		}
		text.WriteString("| " + markdownText(r.Lock.String()) + " (" + strings.Join(t.notes(r), "; ") + ") |")
		for _, c := range r.Cells {
			text.WriteString(" " + markdownText(strings.Join(table.NamesOf(c.ShownResults()), ", ")) + " |")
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
