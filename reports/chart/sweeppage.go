package chart

import (
	"bytes"
	_ "embed"
	"encoding/base64"
	"errors"
	"fmt"
	"html/template"
	"io"
)

//go:embed sweeppage.html
var sweepPageSource string

// mostPageRows is how many rows of a table the page shows. Its download has all.
const mostPageRows = 300

type pageTable struct {
	Header  []string
	Rows    [][]string
	Omitted int
	File    string
	CSV     template.URL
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
	page := struct {
		Title, About string
		Summary      pageTable
		Figures      []pageFigure
	}{
		Title: fmt.Sprintf("Sweep of %s over %s", t.cells[0].Scenario, t.quantityLabel(t.cells[0].Quantity)),
		About: t.windowNote() + " " + t.capacityNote() + " " + t.tally().String(),
	}
	var err error
	if page.Summary, err = tableOf("summary", &Figure{rows: t.summary()}); err != nil {
		return err
	}
	for _, f := range figures {
		bare := *f.Figure
		bare.caption = ""
		shown := pageFigure{Name: f.Name, Title: f.title, Caption: f.caption}
		if shown.SVG, err = dataURL("image/svg+xml", bare.WriteSVG); err != nil {
			return err
		}
		if shown.Data, err = tableOf(f.Name, f.Figure); err != nil {
			return err
		}
		page.Figures = append(page.Figures, shown)
	}
	return template.Must(template.New("sweep").Parse(sweepPageSource)).Execute(w, page)
}

func tableOf(name string, f *Figure) (pageTable, error) {
	n := min(len(f.rows), mostPageRows+1)
	csv, err := dataURL("text/csv", f.WriteCSV)
	return pageTable{Header: f.rows[0], Rows: f.rows[1:n], Omitted: len(f.rows) - n, File: name + ".csv", CSV: csv}, err
}

func dataURL(mediaType string, write func(io.Writer) error) (template.URL, error) {
	var content bytes.Buffer
	err := write(&content)
	return template.URL("data:" + mediaType + ";base64," + base64.StdEncoding.EncodeToString(content.Bytes())), err
}
