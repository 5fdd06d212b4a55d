package index

import (
	_ "embed"
	"fmt"
	"html/template"
	"io"
	"net/url"
	"path/filepath"
	"slices"
	"strings"

	"github.com/picklock-dev/picklock/internal/base/visible"
	"github.com/picklock-dev/picklock/reports/ci"
	"github.com/picklock-dev/picklock/reports/theme"
)

var style = theme.CSS

//go:embed assets/index.js
var script string

//go:embed assets/index.html
var markup string

// Policy is the content security policy of the page. It allows the page's own style and script, local plots and, where
// it is served, polling for changes.
var Policy = fmt.Sprintf("default-src 'none'; style-src %s; script-src %s; connect-src 'self'; base-uri 'none'; "+
	"img-src 'self' file:; form-action 'none'", theme.Digest(style), theme.Digest(script))

var page = template.Must(template.New("index").Funcs(template.FuncMap{
	"steps":     stepsOf,
	"caseClass": caseClass,
	"visible":   visible.Line,
	"href":      href,
	"short":     func(file string) string { return strings.TrimSuffix(file, filepath.Ext(file)) },
	"style":     func() template.HTML { return template.HTML("<style>" + style + "</style>") },
	"script":    func() template.HTML { return template.HTML("<script>" + script + "</script>") },
	"policy":    func() template.HTMLAttr { return template.HTMLAttr(`content="` + Policy + `"`) },
	"campaigns": func(x *Index) []*Campaign {
		if x.Campaign != nil {
			return []*Campaign{x.Campaign}
		}
		return x.Shards
	},
	"bugs":    bugsOf,
	"place":   placeOf,
	"sign":    sign,
	"class":   class,
	"overall": overall,
	"leftOut": func(c *ci.Campaign) int { return c.LeftOut - c.NotChecked() },
	"sorted":  worstFirst,
	"more":    func(all []string) int { return len(all) - 1 },
	"time":    func(r Run) string { return r.Written.Format("2006-01-02 15:04:05") },
}).Parse(markup))

// href is the reference to a file of a folder. Each part is escaped by itself, and none can be taken for a scheme.
func href(folder, file string) template.URL {
	parts := strings.Split(folder+"/"+file, "/")
	for i, part := range parts {
		parts[i] = url.PathEscape(part)
	}
	return template.URL("./" + strings.Join(parts, "/"))
}

// sign is the shape of a verdict: whoever cannot tell the colours apart can tell these.
func sign(v Verdict) string {
	switch v {
	case Violated:
		return "✖"
	case Unknown:
		return "▲"
	case Excused:
		return "◐"
	case Holds:
		return "●"
	default:
		return "?"
	}
}

// overall sorts a finished campaign into the verdicts.
func overall(c *ci.Campaign) Verdict {
	switch {
	case c.Unknown():
		return Unknown
	case c.Failed > 0:
		return Violated
	}
	return Holds
}

// class sorts a row of a campaign into the verdicts.
func class(row ci.Row) Verdict {
	switch {
	case row.Passed:
		return Holds
	case row.LeftOut || len(row.Problems) > 0 && row.Problems[0].Severity != ci.Error:
		return Unknown
	default:
		return Violated
	}
}

// worstFirst sorts the rows of a campaign as runs are sorted.
func worstFirst(rows []ci.Row) []ci.Row {
	return slices.SortedStableFunc(slices.Values(rows), func(a, b ci.Row) int {
		return slices.Index((*Index)(nil).Verdicts(), class(a)) - slices.Index((*Index)(nil).Verdicts(), class(b))
	})
}

// bug is one that a campaign expected and found.
type bug struct {
	ci.Bug

	Row *ci.Row
	// Seeds counts those of the row that showed it.
	Seeds int
	// Run is its counterexample, or nil if that was not saved.
	Run *Run
}

func bugsOf(x *Index, c *ci.Campaign) (all []bug) {
	for i := range c.Rows {
		row := &c.Rows[i]
		for _, found := range row.Expected {
			b := bug{Bug: found, Row: row, Seeds: seedsShowing(row, found.Name)}
			for k, r := range x.Runs {
				shows := slices.Contains(r.Shows, found.Name)
				isBest := b.Run == nil || r.Seed == fmt.Sprint(found.Seed) // other seeds were saved for other bugs
				if shows && isBest && r.Scenario == row.Scenario && r.Implementation == row.Implementation {
					b.Run = &x.Runs[k]
				}
			}
			all = append(all, b)
		}
	}
	return all
}

func seedsShowing(row *ci.Row, bug string) int {
	for _, m := range row.Mechanisms {
		if bug == patternName(m.Name, m.Number) {
			return m.Seeds
		}
	}
	for _, p := range row.Properties {
		if bug == string(p.Property) {
			return p.Violated
		}
	}
	return 0
}

func patternName(name, number string) string { return fmt.Sprintf("%s (%s)", name, number) }

// placeOf is what a run's directory says beyond its scenario, lock and seed; "" if the run is at its usual place.
func placeOf(r Run) string {
	parts := strings.Split(r.Folder, "/")
	n := len(parts) - 3
	if n >= 0 && parts[n] == r.Scenario && parts[n+2] == "seed-"+r.Seed {
		return strings.Join(parts[:n], "/")
	}
	return strings.TrimPrefix(r.Folder, ".")
}

// Count counts the runs with a verdict.
func (x *Index) Count(v Verdict) int {
	n := 0
	for _, r := range x.Runs {
		if r.Verdict == v {
			n++
		}
	}
	return n
}

// Verdicts lists all verdicts, the worst first.
func (x *Index) Verdicts() []Verdict { return []Verdict{Violated, Unknown, Unreadable, Excused, Holds} }

// WriteHTML writes the page. Equal indexes give equal bytes.
func (x *Index) WriteHTML(w io.Writer) error { return page.Execute(w, x) }
