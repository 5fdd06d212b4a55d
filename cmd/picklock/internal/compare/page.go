package compare

import (
	"bytes"
	_ "embed"
	"encoding/base64"
	"fmt"
	"html/template"
	"io"
	"strings"

	"gonum.org/v1/plot/vg"

	"github.com/picklock-dev/picklock/cmd/picklock/internal/cli"
	"github.com/picklock-dev/picklock/internal/base/theme"
	"github.com/picklock-dev/picklock/internal/base/visible"
)

//go:embed page.html
var pageSource string

// pageFigureWidth gives the plots type of about the size of the page's own.
const pageFigureWidth = 110 * vg.Millimeter

type pageData struct {
	Theme             template.CSS
	Intro, ServerLead string
	Columns           []pageTerm
	Rows              []pageRow
	Legend            []pageLabel
	Summary           []string
	Details           []pageDetails
	Failures          []string
	Plots             []pagePlot
}

type pageTerm struct{ Name, Phrase, About string }

type pageRow struct {
	Name, Heading   string
	Notes           []string
	Cells           [][]pageLabel
	Flaws, OfServer []pageFlaw
	Others          []string
}

type pageFlaw struct {
	Sentence string
	Effects  []pageEffect
}

// pageEffect links each fault to its counterexample, if that is saved.
type pageEffect struct {
	Text, Class, Lead string
	Faults            []pageLabel
}

// pageLabel shows a result. Link leads to the details of its cell.
type pageLabel struct{ Text, Class, Title, Link string }

func (r result) label(link string) pageLabel {
	return pageLabel{Text: r.name, Class: r.key, Title: r.meaning, Link: link}
}

type pagePlot struct {
	Title, Note, Method, Place string
	SVG                        template.URL
}

func (t *table) writePage(w io.Writer, plots []plot) error {
	page := pageData{Theme: template.CSS(theme.CSS), Intro: introduction, ServerLead: serverLead, Summary: t.summary()}
	for _, failure := range t.failures() {
		page.Failures = append(page.Failures, visible.Line(failure))
	}
	for _, c := range t.columns {
		page.Columns = append(page.Columns, pageTerm{c.name, c.phrase(), visible.Line(c.about)})
	}
	for i, r := range t.rows {
		shown := pageRow{Name: visible.Line(r.lock.String()), Notes: t.notes(r), Heading: t.heading(i)}
		own, ofServer := t.flaws(r)
		shown.Flaws, shown.OfServer = pageFlaws(own), pageFlaws(ofServer)
		for _, o := range t.otherResults(r) {
			shown.Others = append(shown.Others, o.lead+": "+strings.Join(o.faults, ", "))
		}
		for k, c := range r.cells {
			id := ""
			if c != nil && !c.interrupted {
				id = fmt.Sprintf("%s-%d", c.fault, i+1)
				page.Details = append(page.Details, c.details(id, page.Columns[k].About))
			}
			shown.Cells = append(shown.Cells, pageLabels(c, id))
		}
		page.Rows = append(page.Rows, shown)
	}
	for _, r := range t.legend() {
		page.Legend = append(page.Legend, r.label(""))
	}
	for _, p := range plots {
		shown := pagePlot{Title: p.title, Note: p.note, Place: p.place}
		if p.figure != nil {
			shown.Method = p.figure.Caption()
			var svg bytes.Buffer
			if err := p.figure.ForPaper(pageFigureWidth, "").WriteSVG(&svg); err != nil {
				return err
			}
			shown.SVG = template.URL("data:image/svg+xml;base64," + base64.StdEncoding.EncodeToString(svg.Bytes()))
		}
		page.Plots = append(page.Plots, shown)
	}
	return template.Must(template.New("compare").Parse(pageSource)).Execute(w, page)
}

func pageLabels(c *cell, id string) (all []pageLabel) {
	for _, r := range c.shownResults() {
		all = append(all, r.label(id))
	}
	return all
}

func pageFlaws(flaws []*flaw) (all []pageFlaw) {
	for _, f := range flaws {
		shown := pageFlaw{Sentence: visible.Line(f.sentence())}
		for _, e := range f.effects() {
			effect := pageEffect{Text: e.String(), Class: e.sightings[0].results[0].key, Lead: e.lead()}
			for _, s := range e.sightings {
				fault := pageLabel{Text: s.String(), Title: fmt.Sprintf("Seed %d of %s", s.shown.seed, s.shown.name)}
				if s.shown.place != "" {
					fault.Link, fault.Title = s.shown.link(cli.ReportFile), s.shown.summary
				}
				effect.Faults = append(effect.Faults, fault)
			}
			shown.Effects = append(shown.Effects, effect)
		}
		all = append(all, shown)
	}
	return all
}
