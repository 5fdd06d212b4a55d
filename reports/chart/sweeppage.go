package chart

import (
	"bytes"
	"cmp"
	_ "embed"
	"encoding/base64"
	"errors"
	"fmt"
	"html/template"
	"io"
	"slices"
	"strings"

	"gonum.org/v1/plot/vg"

	"github.com/picklock-dev/picklock/internal/base/visible"
	"github.com/picklock-dev/picklock/reports/theme"
)

//go:embed sweeppage.html
var sweepPageSource string

const (
	// mostPageRows is how many rows of a table the page shows. Its download has all.
	mostPageRows = 300
	// pageFigureWidth gives type of about the size of the page's own in a column of the page.
	pageFigureWidth = 110 * vg.Millimeter
)

type pageTable struct {
	Header  []string
	Rows    []pageRow
	Omitted int
	File    string
	CSV     template.URL
}

type pageRow struct {
	Cells []string
	First bool // of a group
}

type pageFigure struct {
	Name, Title, Caption string
	SVG                  template.URL
	Data                 pageTable
}

// WritePage writes one HTML file that has the summary, the figures and their data, and loads nothing.
func (t *SweepTotals) WritePage(w io.Writer, figures []NamedFigure) error {
	if len(t.cells) == 0 {
		return errors.New("the sweep has no runs")
	}
	first, printed := t.cells[0], t.printed()
	page := struct {
		Title, About string
		Warning      string
		Theme        template.CSS
		Summary      pageTable
		Key          [][]string
		Figures      []pageFigure
	}{
		Title: fmt.Sprintf("Sweep of %s over %s", first.Scenario, t.quantityLabel(first.Quantity)),
		About: t.conditions() + " " + t.tally().String(), Theme: template.CSS(theme.CSS),
		Key: printed.key(printed.shownColumns()), Warning: t.Incomplete(),
	}
	var err error
	if page.Summary, err = t.comparison(); err != nil {
		return err
	}
	for _, f := range figures {
		shown := pageFigure{Name: f.Name, Title: cmp.Or(f.heading, f.title), Caption: cmp.Or(f.remarks, f.caption)}
		if shown.SVG, err = dataURL("image/svg+xml", f.ForPaper(pageFigureWidth, "").WriteSVG); err != nil {
			return err
		}
		if shown.Data, err = tableOf(f.Name, f.rows, f.WriteCSV); err != nil {
			return err
		}
		page.Figures = append(page.Figures, shown)
	}
	return template.Must(template.New("sweep").Parse(sweepPageSource)).Execute(w, page)
}

// comparison is the printed table, sorted so that the locks at one value stand together.
func (t *SweepTotals) comparison() (pageTable, error) {
	printed := t.printed()
	columns, besides := printed.shownColumns(), t.distinct(func(c *sweepCell) string { return c.Besides })
	cells := slices.SortedStableFunc(slices.Values(printed.cells), func(a, b *sweepCell) int {
		return cmp.Or(slices.Index(besides, a.Besides)-slices.Index(besides, b.Besides), cmp.Compare(a.Number, b.Number))
	})
	rows := [][]string{{"LOCK"}}
	for _, column := range columns {
		rows[0] = append(rows[0], strings.TrimSpace(column.header))
	}
	for _, c := range cells {
		row := []string{visible.Line(t.label(c.Lock, c.Lock)) + strings.TrimPrefix(c.heading(), visible.Line(c.Lock))}
		for _, column := range columns {
			row = append(row, cmp.Or(strings.TrimSpace(column.cell(c)), "-"))
		}
		rows = append(rows, row)
	}
	table, err := tableOf("summary", rows, t.WriteSummary)
	for i := 1; i < len(table.Rows) && !t.oneLock(); i++ {
		table.Rows[i].First = cells[i].varied() != cells[i-1].varied()
	}
	return table, err
}

func tableOf(name string, rows [][]string, writeCSV func(io.Writer) error) (pageTable, error) {
	n := min(len(rows), mostPageRows+1)
	csv, err := dataURL("text/csv", writeCSV)
	table := pageTable{Header: rows[0], Omitted: len(rows) - n, File: name + ".csv", CSV: csv}
	for _, row := range rows[1:n] {
		table.Rows = append(table.Rows, pageRow{Cells: row})
	}
	return table, err
}

func dataURL(mediaType string, write func(io.Writer) error) (template.URL, error) {
	var content bytes.Buffer
	err := write(&content)
	return template.URL("data:" + mediaType + ";base64," + base64.StdEncoding.EncodeToString(content.Bytes())), err
}
