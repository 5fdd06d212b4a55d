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
	"net/url"

	"gonum.org/v1/plot/vg"

	"github.com/picklock-dev/picklock/reports/sweep"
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
	Address              string // of its files, without their extension
	SVG                  template.URL
	Data                 pageTable
}

// WritePage writes one HTML file that has the summary, the figures and their data, and loads nothing. It links to the
// files that WriteFigure writes beside it, and to the page at the address listing, unless that is "".
func (s Sweep) WritePage(w io.Writer, figures []NamedFigure, listing string) error {
	t := s.Totals
	if len(t.Cells) == 0 {
		return errors.New("the sweep has no runs")
	}
	first := t.Cells[0]
	compared := t.Comparison()
	page := struct {
		Title, About string
		Warning      string
		Listing      string
		Origin       sweep.Origin
		Theme        template.CSS
		Summary      pageTable
		Key          [][]string
		Figures      []pageFigure
	}{
		Title: fmt.Sprintf("Sweep of %s over %s", first.Scenario, t.QuantityLabel(first.Quantity)),
		About: t.Conditions() + " " + t.Tally().String(), Theme: template.CSS(theme.CSS),
		Key: compared.Key, Warning: t.Incomplete(), Origin: t.Origin, Listing: listing,
	}
	var err error
	if page.Summary, err = summaryTable(compared, t.WriteSummary); err != nil {
		return err
	}
	for _, f := range figures {
		shown := pageFigure{Name: f.Name, Title: cmp.Or(f.heading, f.title), Caption: cmp.Or(f.remarks, f.caption)}
		shown.Address = (&url.URL{Path: f.Name}).String()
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

func summaryTable(compared sweep.Comparison, writeCSV func(io.Writer) error) (pageTable, error) {
	table, err := tableOf("summary", compared.Rows, writeCSV)
	for i := range table.Rows {
		table.Rows[i].First = compared.StartsGroup[i]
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
