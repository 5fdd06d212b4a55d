package compare

import (
	"fmt"
	"image/color"
	"io"
	"strconv"
	"strings"

	"gonum.org/v1/plot/vg"

	"github.com/picklock-dev/picklock/internal/base/disk"
	"github.com/picklock-dev/picklock/internal/base/quantity"
	"github.com/picklock-dev/picklock/internal/base/visible"
	"github.com/picklock-dev/picklock/reports/chart"
)

const (
	tableName = "compare"
	pageFile  = "index.html"
	// paperWidth is that of a figure across two columns of a journal.
	paperWidth = 180 * vg.Millimeter
)

// fills are tints of the colours of Okabe and Ito. Each label also has its word, so print in grey loses nothing.
var fills = map[result]color.Color{
	resultOK:      color.NRGBA{R: 226, G: 242, B: 237, A: 255},
	resultOverlap: color.NRGBA{R: 238, G: 156, B: 110, A: 255},
	resultStale:   color.NRGBA{R: 247, G: 214, B: 120, A: 255},
	resultStuck:   color.NRGBA{R: 150, G: 205, B: 240, A: 255},
	resultFailed:  color.NRGBA{R: 225, G: 175, B: 205, A: 255},
}

func (t *table) writeFiles(folder string, plots []plot) error {
	if err := chart.WriteFigure(folder, tableName, t.matrix().ForPaper(paperWidth)); err != nil {
		return err
	}
	return disk.Replace(folder, disk.File{Name: tableName + ".md", Write: t.writeMarkdown},
		disk.File{Name: pageFile, Write: func(w io.Writer) error { return t.writePage(w, plots) }})
}

// records are the rows of the CSV file: one for each cell that applies.
func (t *table) records() [][]string {
	rows := [][]string{{"lock", "fault", "runs", "overlap", "stale_write", "stuck", "failed", "seeds"}}
	for _, c := range t.applicable() {
		record := []string{c.lock, c.entrant.Scenario.Name, strconv.Itoa(c.Runs)}
		for _, r := range anomalyResults {
			record = append(record, strconv.Itoa(c.Anomalies[r.kind].Runs))
		}
		rows = append(rows, append(record, strconv.Itoa(c.Failed.Runs), strconv.Itoa(t.seeds.Len())))
	}
	return rows
}

// note is the legend as a paragraph.
func (t *table) note() string {
	var parts []string
	for _, r := range t.legend() {
		parts = append(parts, fmt.Sprintf("\"%s\": %s.", r.word, r.meaning))
	}
	return strings.Join(parts, " ")
}

// matrix is the figure. It has fewer numbers than the other forms, so that the built-in table fits the paper.
func (t *table) matrix() *chart.Matrix {
	m := &chart.Matrix{Data: t.records(), Note: fmt.Sprintf(
		"%s Each cell had %s. A result without a number is that of every run in which the fault hit a contended lock.",
		t.note(), quantity.Plural(t.seeds.Len(), "seed"))}
	for _, c := range t.columns {
		m.Columns = append(m.Columns, c.name)
	}
	for _, r := range t.rows {
		drawn := chart.MatrixRow{Name: r.lock.String(), Cells: make([][]chart.MatrixLabel, len(r.cells))}
		for i, c := range r.cells {
			for _, l := range t.labels(c) {
				if l.count = ""; l.result == resultFailed || l.runs > 0 && l.runs < c.Runs {
					l.count = strconv.Itoa(l.runs)
				}
				drawn.Cells[i] = append(drawn.Cells[i], chart.MatrixLabel{Text: l.String(), Fill: fills[l.result]})
			}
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
	for _, r := range t.rows {
		text.WriteString("| " + markdownText(r.lock.String()) + " |")
		for _, c := range r.cells {
			var labels []string
			for _, l := range t.labels(c) {
				labels = append(labels, l.String())
			}
			text.WriteString(" " + strings.Join(labels, ", ") + " |")
		}
		text.WriteString("\n")
	}
	_, err := io.WriteString(w, text.String()+"\n"+t.note()+" "+t.method()+"\n")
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
