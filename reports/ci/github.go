package ci

import (
	"fmt"
	"io"
	"slices"
	"strings"

	"github.com/picklock-dev/picklock/internal/base/visible"
)

const (
	// mostSummary is how many bytes a step summary has at most. GitHub drops one of more than a megabyte as a whole, and
	// all steps of a job share a page.
	mostSummary = 200 << 10
	// mostDiagram is how many bytes a diagram may have, beyond which it is no help.
	mostDiagram = 40 << 10
	// mostRows is how many rows the table shows, mostProblems how many problems are told below it.
	mostRows     = 200
	mostProblems = 20
)

// WriteSummary writes the page of Markdown for the summary of a step.
func WriteSummary(w io.Writer, c *Campaign) error {
	p := &page{}
	p.add("## picklock: %s\n\n", c.Closing())
	p.add("%d seeds, hash `%s`", c.Seeds, c.Hash)
	if c.Shard != "" {
		p.add(", shard %s", markdown(c.Shard))
	}
	if !c.Complete {
		p.add(", **not finished**")
	}
	p.add("\n\n")
	p.defects(c)
	p.gaps(c)
	p.table(c)
	problems := c.problems()
	told := problems[:min(len(problems), mostProblems)]
	var rows []*Row
	for _, x := range told {
		if !slices.Contains(rows, x.row) {
			rows = append(rows, x.row)
		}
	}
	diagram := true
	for _, row := range rows {
		p.add("\n### %s, %s\n\n", markdown(row.Scenario), markdown(row.Implementation))
		for _, x := range told {
			if x.row == row {
				p.problem(x, &diagram)
			}
		}
	}
	if more := len(problems) - mostProblems; more > 0 {
		p.add("\nand %d more\n", more)
	}
	_, err := io.WriteString(w, p.text.String())
	return err
}

// page is Markdown that stays below mostSummary: what does not fit any more is left out as a whole.
type page struct {
	text strings.Builder
	full bool
}

func (p *page) add(format string, args ...any) {
	const rest = 200 // for the line that says so
	block := fmt.Sprintf(format, args...)
	switch {
	case p.full:
	case p.text.Len()+len(block) > mostSummary-rest:
		p.full = true
		p.text.WriteString("\n\nThe rest is left out here; the other formats have everything.\n")
	default:
		p.text.WriteString(block)
	}
}

// defects lists the defects, those that fail first.
func (p *page) defects(c *Campaign) {
	if len(c.Defects) == 0 {
		return
	}
	p.add("| defect | implementation | status | seeds | cause | source | level |\n")
	p.add("| --- | --- | --- | --- | --- | --- | --- |\n")
	for _, d := range c.Defects {
		p.add("| %s | %s | %s | %d | %s | %s | %s |\n", markdown(d.Name), markdown(d.Implementation), markdown(d.Status),
			d.Seeds, markdown(d.About), markdown(d.Source), markdown(d.rating()))
	}
	p.add("\n")
}

// gaps lists what was not checked.
func (p *page) gaps(c *Campaign) {
	for _, g := range c.Gaps[:min(len(c.Gaps), mostProblems)] {
		p.add("- &#x25B2; %s\n", markdown(g.words()))
	}
	if more := len(c.Gaps) - mostProblems; more > 0 {
		p.add("- and %d more\n", more)
	}
	if len(c.Gaps) > 0 {
		p.add("\n")
	}
}

// table shows the rows that did not pass, then the others as far as there is room.
func (p *page) table(c *Campaign) {
	p.add("| | scenario | implementation | seeds | found | violated |\n| --- | --- | --- | --- | --- | --- |\n")
	shown := 0
	for _, passed := range []bool{false, true} {
		for i := range c.Rows {
			row := &c.Rows[i]
			if row.Passed != passed || row.LeftOut || shown == mostRows {
				continue
			}
			shown++
			p.add("| %s | %s | %s | %d | %s | %s |\n", sign(row)+" "+markdown(row.Result), markdown(row.Scenario),
				markdown(row.Implementation), row.Ran, markdown(strings.Join(row.Found(), " ")),
				markdown(strings.Join(row.Violated(), " ")))
		}
	}
	if rest := len(c.Rows) - c.LeftOut - shown; rest > 0 {
		p.add("\nand %d more rows, which passed or are listed below\n", rest)
	}
	if n := c.LeftOut - c.NotChecked(); n > 0 && !c.Complete || c.OutOfBudget() > 0 {
		p.add("\nNot run to the end: %d.\n", n)
	} else if n > 0 {
		p.add("\nSkipped after the limit of failed rows: %d.\n", n)
	}
}

// sign says with a shape how a row came out; its word stands beside it.
func sign(row *Row) string {
	switch {
	case row.Passed:
		return "&#x2714;"
	case len(row.Problems) > 0 && row.Problems[0].Severity == Warning:
		return "&#x25B2;"
	default:
		return "&#x2718;"
	}
}

// problem tells one problem as an item of a list, the first that has a diagram with it.
func (p *page) problem(x placed, diagram *bool) {
	p.add("- %s\n", markdown(x.problem.words()))
	for _, fault := range x.problem.Plan {
		p.add("  - %s\n", markdown(fault))
	}
	if x.problem.Command != "" {
		p.add("\n%s\n", indented(fenced("sh", visible.Line(x.problem.Command))))
	}
	if *diagram && x.problem.Diagram != "" && len(x.problem.Diagram) <= mostDiagram {
		*diagram = false
		p.add("\n%s\n", indented(fenced("mermaid", visible.Text(x.problem.Diagram))))
	}
}

// indented moves a block to where it belongs to the item of a list before it.
func indented(block string) string { return "  " + strings.ReplaceAll(block, "\n", "\n  ") }

// fenced is a block of code. Its fence is longer than any run of backticks in it.
func fenced(language, code string) string {
	fence := "```"
	for strings.Contains(code, fence) {
		fence += "`"
	}
	return fence + language + "\n" + strings.TrimSuffix(code, "\n") + "\n" + fence
}

// markdown renders a text so that Markdown and HTML show it as it is, in one line.
func markdown(text string) string {
	var b strings.Builder
	for _, r := range visible.Line(text) {
		if strings.ContainsRune("\\`*_[]<>#|&~@:$", r) {
			fmt.Fprintf(&b, "&#%d;", r)
		} else {
			b.WriteRune(r)
		}
	}
	return b.String()
}
