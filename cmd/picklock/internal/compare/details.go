package compare

import (
	"fmt"
	"net/url"
	"path/filepath"
	"slices"
	"strings"

	"github.com/picklock-dev/picklock/cmd/picklock/internal/cli"
	"github.com/picklock-dev/picklock/internal/base/quantity"
	"github.com/picklock-dev/picklock/internal/base/visible"
)

// pageDetails is what the page says of one cell on demand.
type pageDetails struct {
	ID, Lock, Fault, About, Effort, Cost string
	Findings                             []pageFinding
	Groups                               []pageGroup
}

// pageFinding is a bad result. Link leads to its counterexample, once that has been saved. An overlap also has
// Porcupine's Verdicts and Visualization.
type pageFinding struct {
	Label                       pageLabel
	Count, Case, Headline, Link string
	Verdicts                    []string
	Visualization               string
}

type pageGroup struct {
	Name     string
	Outcomes []pageOutcome
}

// pageOutcome lists the moments of a group that had the same results.
type pageOutcome struct {
	Text, Moments string
	Bad           bool
}

func (c *cell) details(id, about string) pageDetails {
	d := pageDetails{ID: id, Lock: visible.Line(c.lock.String()), Fault: c.fault, About: about}
	counted := 0
	for _, tried := range c.cases() {
		name := tried.name
		if !tried.drawn && !tried.isControl {
			counted += min(tried.runs, 1)
			name = c.groups[tried.group].Name
		}
		if len(d.Groups) == 0 || d.Groups[len(d.Groups)-1].Name != name {
			d.Groups = append(d.Groups, pageGroup{Name: name})
		}
		d.Groups[len(d.Groups)-1].add(tried)
	}
	d.Effort = fmt.Sprintf("Tested in %s of %s, and in %s.", quantity.Plural(c.runs-c.drawnRuns(), "run"),
		quantity.Plural(counted, "enumerated case"), quantity.Plural(c.drawnRuns(), "drawn case"))
	if c.survived() {
		d.Cost = fmt.Sprintf("Healthy clients waited for the unused lock for up to %s s. A holder lost its hold in %s, "+
			"and the token check stopped a write in %s.", c.idleSeconds(), quantity.Plural(c.cutShort, "run"),
			quantity.Plural(c.fenced, "run"))
	}
	for _, r := range c.results() {
		if c.bad[r] > 0 {
			d.Findings = append(d.Findings, c.finding(r))
		}
	}
	return d
}

func (c *cell) finding(r result) pageFinding {
	f := pageFinding{Label: c.shown(r).label(""), Count: "in " + quantity.Plural(c.bad[r], "run")}
	if r == resultOverlap {
		f.Count += ", for up to " + quantity.Length(c.longestOverlap) + " with a lease of " + quantity.Length(c.lease)
		if c.notLinearizable > 0 {
			f.Count += "; not linearizable in " + quantity.Plural(c.notLinearizable, "run")
		}
	}
	saved := c.saved[r]
	if saved.place == "" {
		return f
	}
	f.Case, f.Headline, f.Link = saved.name, saved.summary, saved.link(cli.ReportFile)
	if saved.late {
		f.Headline += " " + onlyLate
	}
	if r == resultOverlap {
		f.Verdicts, f.Visualization = saved.verdicts, saved.link(visualizationFile)
	}
	return f
}

func (c counterexample) link(file string) string {
	address := url.URL{Path: filepath.ToSlash(filepath.Join(c.place, file))}
	return address.String()
}

func (g *pageGroup) add(c *triedCase) {
	o := pageOutcome{Text: c.outcome(), Bad: c.bad != nil}
	i := slices.IndexFunc(g.Outcomes, func(other pageOutcome) bool { return other.Text == o.Text })
	if i < 0 {
		i, g.Outcomes = len(g.Outcomes), append(g.Outcomes, o)
	}
	name := c.moment.String()
	if c.drawn {
		name = quantity.Plural(c.runs, "case")
	}
	if c.longestOverlap > 0 {
		name += " (" + quantity.Length(c.longestOverlap) + ")"
	}
	g.Outcomes[i].Moments = strings.TrimLeft(g.Outcomes[i].Moments+", "+name, ", ")
}

func (c *triedCase) outcome() string {
	var parts []string
	if c.runs > 0 || c.bad != nil || c.leftOut == 0 {
		var words []string
		for _, r := range c.results() {
			words = append(words, c.shown(r).name)
		}
		parts = append(parts, quantity.List(words))
	}
	if c.leftOut > 0 {
		parts = append(parts, "left out "+quantity.Plural(c.leftOut, "time")+", since it is bad without the fault too")
	}
	return strings.Join(parts, "; ")
}
