package compare

import (
	"cmp"
	"fmt"
	"net/url"
	"path/filepath"
	"slices"
	"strings"

	"github.com/picklock-dev/picklock/cmd/picklock/internal/cli"
	"github.com/picklock-dev/picklock/internal/base/quantity"
	"github.com/picklock-dev/picklock/internal/base/visible"
	"github.com/picklock-dev/picklock/scenarios/table"
)

// pageDetails is what the page says of one cell on demand.
type pageDetails struct {
	ID, Lock, Fault, About, Effort, Cost string
	Findings                             []pageFinding
	Groups                               []pageGroup
	// Further links to the cell's other counterexamples.
	Further []pageLabel
	// Plain links to the failure in plain contention, for a cell that is no worse than that.
	Plain *pageLabel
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

func (t *comparison) details(row table.Row, c *table.Cell, id, about string) pageDetails {
	d := pageDetails{ID: id, Lock: visible.Line(c.Lock.String()), Fault: c.Fault, About: about}
	counted, isNoWorse := 0, c.Results()[0] == table.NoWorse
	for _, tried := range c.Cases() {
		name := tried.Name
		if !tried.Drawn && !tried.IsControl {
			counted += min(tried.Runs, 1)
			name = c.Groups[tried.Group].Name
		}
		if len(d.Groups) == 0 || d.Groups[len(d.Groups)-1].Name != name {
			d.Groups = append(d.Groups, pageGroup{Name: name})
		}
		d.Groups[len(d.Groups)-1].add(tried, isNoWorse)
	}
	if isNoWorse {
		d.Plain = t.plainFailure(row)
	}
	d.Effort = fmt.Sprintf("Tested in %s of %s, and in %s.", quantity.Plural(c.Runs-c.DrawnRuns(), "run"),
		quantity.Plural(counted, "enumerated case"), quantity.Plural(c.DrawnRuns(), "drawn case"))
	if c.Survived() {
		d.Cost = fmt.Sprintf("Healthy clients waited for the unused lock for up to %s s. A holder lost its hold in %s, "+
			"and the token check stopped a write in %s.", idleSeconds(c), quantity.Plural(c.CutShort, "run"),
			quantity.Plural(c.Fenced, "run"))
	}
	for _, r := range c.Results() {
		if c.Bad[r] > 0 {
			d.Findings = append(d.Findings, t.finding(c, r))
		}
	}
	for _, other := range t.findingsOf(c).further {
		if other.place != "" {
			d.Further = append(d.Further, pageLabel{Text: other.name, Title: other.summary, Link: other.link(cli.ReportFile)})
		}
	}
	return d
}

// plainFailure links to a row's first counterexample of plain contention. It has no link if none was saved.
func (t *comparison) plainFailure(row table.Row) *pageLabel {
	for _, c := range row.Applicable() {
		for _, x := range t.counterexamples(c) {
			if x.place != "" && cmp.Or(x.workload, t.phraseOf(c)) == table.PlainContention {
				return &pageLabel{Text: x.name, Title: x.summary, Link: x.link(cli.ReportFile)}
			}
		}
	}
	return &pageLabel{}
}

func (t *comparison) finding(c *table.Cell, r table.Result) pageFinding {
	f := pageFinding{Label: pageLabelOf(c.Shown(r), ""), Count: "in " + quantity.Plural(c.Bad[r], "run")}
	if r == table.Overlap {
		f.Count += ", for up to " + quantity.Length(c.LongestOverlap) + " with a lease of " + quantity.Length(c.Lease)
		if c.NotLinearizable > 0 {
			f.Count += "; not linearizable in " + quantity.Plural(c.NotLinearizable, "run")
		}
	}
	saved := t.findingsOf(c).saved[r]
	if saved.place == "" {
		return f
	}
	f.Case, f.Headline, f.Link = saved.name, saved.summary, saved.link(cli.ReportFile)
	if saved.late {
		f.Headline += " " + onlyLate
	}
	if r == table.Overlap {
		f.Verdicts, f.Visualization = saved.verdicts, saved.link(visualizationFile)
	}
	return f
}

func (c counterexample) link(file string) string {
	address := url.URL{Path: filepath.ToSlash(filepath.Join(c.place, file))}
	return address.String()
}

func (g *pageGroup) add(c *table.TriedCase, isNoWorse bool) {
	o := pageOutcome{Text: outcomeOf(c, isNoWorse), Bad: c.Bad != nil}
	i := slices.IndexFunc(g.Outcomes, func(other pageOutcome) bool { return other.Text == o.Text })
	if i < 0 {
		i, g.Outcomes = len(g.Outcomes), append(g.Outcomes, o)
	}
	name := c.Moment.String()
	if c.Drawn {
		name = quantity.Plural(c.Runs, "case")
	}
	if c.LongestOverlap > 0 {
		name += " (" + quantity.Length(c.LongestOverlap) + ")"
	}
	g.Outcomes[i].Moments = strings.TrimLeft(g.Outcomes[i].Moments+", "+name, ", ")
}

// outcomeOf calls no case of a lock ok that fails in plain contention.
func outcomeOf(c *table.TriedCase, isNoWorse bool) string {
	var parts []string
	if c.Runs > 0 || c.Bad != nil || c.LeftOut == 0 {
		var words []string
		for _, r := range c.Results() {
			if isNoWorse && slices.Contains(table.GoodResults, r) {
				r = table.NoWorse
			}
			words = append(words, c.Shown(r).Name)
		}
		parts = append(parts, quantity.List(words))
	}
	if c.LeftOut > 0 {
		parts = append(parts, "left out "+quantity.Plural(c.LeftOut, "time")+", since it is bad without the fault too")
	}
	return strings.Join(parts, "; ")
}
