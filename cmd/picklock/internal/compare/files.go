package compare

import (
	"fmt"
	"image/color"
	"io"
	"strconv"
	"strings"

	"gonum.org/v1/plot/vg"

	"github.com/picklock-dev/picklock/cmd/picklock/internal/cli"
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
	resultRefused: color.NRGBA{R: 225, G: 175, B: 205, A: 255},
	resultFailed:  color.NRGBA{R: 200, G: 200, B: 200, A: 255},
}

func (t *table) writeFiles(folder string) error {
	if err := chart.WriteFigure(folder, tableName, t.matrix().ForPaper(paperWidth)); err != nil {
		return err
	}
	if err := disk.Replace(folder, disk.File{Name: tableName + ".md", Write: t.writeMarkdown}); err != nil {
		return err
	}
	return t.savePage(folder, nil)
}

func (t *table) savePage(folder string, plots []plot) error {
	page := disk.File{Name: pageFile, Write: func(w io.Writer) error { return t.writePage(w, plots) }}
	if err := disk.Replace(folder, page); err != nil {
		return cli.Internal(err)
	}
	return nil
}

// records are the rows of the CSV file: one for each cell that applies.
func (t *table) records() [][]string {
	rows := [][]string{{
		"lock", "fault", "runs", "overlap", "stale_write", "stuck", "failed", "seeds", "refused", "longest_overlap_seconds",
	}}
	for _, c := range t.applicable() {
		record := []string{c.lock.String(), c.fault}
		for _, n := range []int{
			c.runs, c.bad[resultOverlap], c.bad[resultStale], c.bad[resultStuck], c.bad[resultFailed], t.seeds.Len(),
			c.bad[resultRefused],
		} {
			record = append(record, strconv.Itoa(n))
		}
		rows = append(rows, append(record, quantity.Decimal(c.longestOverlap, 6)))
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

func (t *table) matrix() *chart.Matrix {
	m := &chart.Matrix{Data: t.records(), Note: strings.Join(append([]string{t.note()}, t.summary()...), " ")}
	for _, c := range t.columns {
		m.Columns = append(m.Columns, c.name)
	}
	for i, r := range t.rows {
		if heading := t.heading(i); heading != "" {
			m.Rows = append(m.Rows, chart.MatrixRow{Name: heading})
		}
		drawn := chart.MatrixRow{
			Name: visible.Line(r.lock.String()) + "\n" + r.lock.about, Cells: make([][]chart.MatrixLabel, len(r.cells)),
		}
		for k, c := range r.cells {
			for _, result := range c.results() {
				drawn.Cells[k] = append(drawn.Cells[k], chart.MatrixLabel{Text: result.word, Fill: fills[result]})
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
	for i, r := range t.rows {
		if heading := t.heading(i); heading != "" {
			text.WriteString("| **" + heading + "** |" + strings.Repeat(" |", len(t.columns)) + "\n")
		}
		text.WriteString("| " + markdownText(r.lock.String()) + " (" + r.lock.about + ") |")
		for _, c := range r.cells {
			text.WriteString(" " + strings.Join(wordsOf(c.results()), ", ") + " |")
		}
		text.WriteString("\n")
	}
	text.WriteString("\n" + t.note() + "\n")
	if summary := t.summary(); summary != nil {
		text.WriteString("\n" + markdownText(strings.Join(summary, " ")) + "\n")
	}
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
