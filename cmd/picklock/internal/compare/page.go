package compare

import (
	"bytes"
	"cmp"
	_ "embed"
	"encoding/base64"
	"fmt"
	"html/template"
	"io"
	"strings"

	"gonum.org/v1/plot/vg"

	"github.com/picklock-dev/picklock/cmd/picklock/internal/cli"
	"github.com/picklock-dev/picklock/internal/base/visible"
	"github.com/picklock-dev/picklock/reports/chart"
	"github.com/picklock-dev/picklock/reports/theme"
	"github.com/picklock-dev/picklock/scenarios/table"
)

//go:embed page.html
var pageSource string

//go:embed page.js
var pageScript string

// These widths give the figures type of about the size of the page's own. The race must be legible on a phone too.
const (
	pageFigureWidth = 110 * vg.Millimeter
	pageRaceWidth   = 90 * vg.Millimeter
)

type pageData struct {
	Theme  template.CSS
	Script template.HTML
	// ScriptDigest allows Script in the security policy.
	ScriptDigest string
	Intro        string
	Columns      []pageTerm
	Rows         []pageRow
	// ByFault has the same cells as Rows. It is shown in their place, and is nil unless there are few locks.
	ByFault  []pageFault
	Race     *pageRace
	Servers  []pageServer
	Legend   []pageLabel
	Summary  []string
	Details  []pageDetails
	Failures []string
	Plots    []pagePlot
	Downtime template.URL
}

type pageTerm struct{ Name, Phrase, About string }

type pageRow struct {
	ID, Name, Heading string
	Notes             []string
	Cells             [][]pageLabel
	Flaws             []pageFlaw
	WithoutFlaws      string
}

type pageFault struct {
	pageTerm

	Cells [][]pageLabel
}

type pageRace struct {
	Lock, Fault, Link, Summary string
	SVG                        template.URL
}

type pageServer struct {
	Lead  string
	Flaws []pageFlaw
}

type pageFlaw struct {
	Headline string
	// Lines are those to look at, and Locks those that showed a server's flaw.
	Lines, Locks string
	NeedsNoFault bool
	Effects      []pageEffect
}

// pageEffect links each fault to its counterexample, if that is saved.
type pageEffect struct {
	Text, Class, Lead string
	Faults            []pageLabel
}

// pageLabel shows a result. Link leads to the details of its cell.
type pageLabel struct{ Text, Class, Title, Link string }

func pageLabelOf(r table.Result, link string) pageLabel {
	return pageLabel{Text: r.Name, Class: r.Key, Title: r.Meaning, Link: link}
}

type pagePlot struct {
	Title, Note, Method, Place string
	SVG                        template.URL
}

func (t *comparison) writePage(w io.Writer, plots []plot) (err error) {
	page := pageData{Theme: template.CSS(theme.CSS), Intro: introduction, Summary: t.summary()}
	page.Script, page.ScriptDigest = template.HTML("<script>"+pageScript+"</script>"), theme.Digest(pageScript)
	page.Downtime, err = embeddedSVG(t.downtime().ForPaper(paperWidth))
	if err != nil {
		return err
	}
	for _, failure := range t.failures() {
		page.Failures = append(page.Failures, visible.Line(failure))
	}
	t.addCells(&page)
	for _, s := range t.servers() {
		page.Servers = append(page.Servers, pageServer{s.lead(), pageFlaws(s.flaws)})
	}
	for _, r := range t.legend() {
		page.Legend = append(page.Legend, pageLabelOf(r, ""))
	}
	page.Race, err = t.pageRace()
	if err != nil {
		return err
	}
	for _, p := range plots {
		shown := pagePlot{Title: p.title, Note: p.note, Place: p.place}
		if p.figure != nil {
			shown.Method = p.figure.CaptionWithMethod()
			shown.SVG, err = embeddedSVG(p.figure.ForPaper(pageFigureWidth, ""))
			if err != nil {
				return err
			}
		}
		page.Plots = append(page.Plots, shown)
	}
	return template.Must(template.New("compare").Parse(pageSource)).Execute(w, page)
}

func (t *comparison) addCells(page *pageData) {
	for _, c := range t.Columns {
		page.Columns = append(page.Columns, pageTerm{c.Name, c.Phrase(), visible.Line(c.About)})
	}
	for i, r := range t.Rows {
		shown := pageRow{
			ID: fmt.Sprint("lock:", i+1), Name: visible.Line(r.Lock.String()), Notes: t.notes(r), Heading: t.heading(i),
			Flaws: pageFlaws(t.ownFlaws(r)), WithoutFlaws: withoutFlaws(r),
		}
		for k, c := range r.Cells {
			id := ""
			if c != nil && !c.Interrupted {
				id = fmt.Sprintf("%s-%d", c.Fault, i+1)
				page.Details = append(page.Details, t.details(r, c, id, page.Columns[k].About))
			}
			shown.Cells = append(shown.Cells, pageLabels(c, id))
		}
		page.Rows = append(page.Rows, shown)
	}
	if !t.hasFewLocks() {
		return
	}
	for k, c := range page.Columns {
		fault := pageFault{pageTerm: c}
		for _, r := range page.Rows {
			fault.Cells = append(fault.Cells, r.Cells[k])
		}
		page.ByFault = append(page.ByFault, fault)
	}
}

// pageRace is nil if no lock has the GETSET race.
func (t *comparison) pageRace() (*pageRace, error) {
	c, saved := t.featuredCounterexample()
	if saved.race == nil {
		return nil, nil
	}
	svg, err := embeddedSVG(saved.race.ForPaper(pageRaceWidth, ""))
	return &pageRace{
		Lock: visible.Line(c.Lock.String()), Fault: cmp.Or(saved.workload, t.phraseOf(c)), Link: saved.link(cli.ReportFile),
		Summary: saved.summary, SVG: svg,
	}, err
}

// embeddedSVG puts a figure into the page, since a page that is served may load no file.
func embeddedSVG(f *chart.Figure) (template.URL, error) {
	var svg bytes.Buffer
	err := f.WriteSVG(&svg)
	return template.URL("data:image/svg+xml;base64," + base64.StdEncoding.EncodeToString(svg.Bytes())), err
}

func pageLabels(c *table.Cell, id string) (all []pageLabel) {
	for _, r := range c.ShownResults() {
		all = append(all, pageLabelOf(r, id))
	}
	return all
}

func pageFlaws(flaws []*flaw) (all []pageFlaw) {
	for _, f := range flaws {
		shown := pageFlaw{
			Headline: visible.Line(f.headline()), Lines: visible.Line(strings.Join(f.lines, ", ")),
			NeedsNoFault: f.needsNoFault(),
		}
		if f.ofServer() {
			shown.Locks = visible.Line(strings.Join(f.locks, ", "))
		}
		for _, e := range f.effects() {
			effect := pageEffect{Text: e.String(), Class: e.sightings[0].results[0].Key, Lead: e.lead()}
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
