// Package defects reports the defects of a result, for picklock.Test and the command alike.
package defects

import (
	"fmt"
	"slices"
	"strings"
	"text/tabwriter"

	"github.com/picklock-dev/picklock/internal/base/quantity"
	"github.com/picklock-dev/picklock/internal/base/visible"
	"github.com/picklock-dev/picklock/internal/explain/accepted"
	"github.com/picklock-dev/picklock/internal/explain/cause"
	"github.com/picklock-dev/picklock/internal/harness/decide"
	"github.com/picklock-dev/picklock/scenarios/campaign"
)

// Showing returns the defects that fail a lock by occurring, except those that are listed under another. Their order
// is that of List.
func Showing(all []decide.Defect) []decide.Defect {
	return slices.DeleteFunc(slices.Clone(all), func(d decide.Defect) bool { return !d.Shows() || d.Under != "" })
}

// under returns the defects that are listed under one.
func under(all []decide.Defect, d decide.Defect) []decide.Defect {
	return slices.DeleteFunc(slices.Clone(all), func(other decide.Defect) bool {
		return other.Under != d.Name || other.Row.Implementation != d.Row.Implementation
	})
}

// List counts the defects that fail a lock and gives each a line. It is empty if there is none.
func List(all []decide.Defect, rows []*campaign.Row) string {
	showing := Showing(all)
	if len(showing) == 0 {
		return ""
	}
	seeds, several := 0, false
	for _, row := range rows {
		seeds, several = seeds+row.Ran, several || row.Implementation != rows[0].Implementation
	}
	var text strings.Builder
	fmt.Fprintf(&text, "%s in %s", quantity.Plural(len(showing), "defect"), quantity.Plural(seeds, "seed"))
	if n := len(slices.DeleteFunc(slices.Clone(all), func(d decide.Defect) bool { return d.Under == "" })); n > 0 {
		fmt.Fprintf(&text, ", and %d more at the same source line", n)
	}
	if campaign.FirstCatch(rows) != nil {
		text.WriteString("; the run stopped at the first")
	}
	text.WriteString("\n\n")
	table := tabwriter.NewWriter(&text, 0, 0, 2, ' ', 0)
	line := func(label string, d decide.Defect, about string) {
		fmt.Fprintf(table, "%s %s\t", label, d.Name)
		if several {
			fmt.Fprintf(table, "%s\t", visible.Line(d.Row.Implementation))
		}
		fmt.Fprintf(table, "%s\t%s\n", quantity.Plural(d.Seeds, "seed"), visible.Line(about))
	}
	for i, d := range showing {
		line(fmt.Sprintf("%d.", i+1), d, About(d))
		for _, minor := range under(all, d) {
			line("   +", minor, fmt.Sprintf("%s (same line; seed %d of %s)", minor.About, minor.Seed, minor.Row.Scenario.Name))
		}
	}
	_ = table.Flush() // a Builder does not fail
	return strings.TrimSuffix(text.String(), "\n")
}

// About is a defect's cause with its source line.
func About(d decide.Defect) string {
	if d.Source == "" {
		return d.About
	}
	return d.About + " (" + d.Source + ")"
}

// Summary is a defect in one line.
func Summary(d decide.Defect) string {
	return fmt.Sprintf("%s in %s: %s", d.Name, quantity.Plural(d.Seeds, "seed"), About(d))
}

// Objections has a line for each entry that no longer fits its defect.
func Objections(all []decide.Defect) (lines []string) {
	for _, d := range all {
		if text := d.Objection(); text != "" {
			lines = append(lines, visible.Line(text))
		}
	}
	return lines
}

// Accepted has a line for each accepted defect.
func Accepted(all []decide.Defect) (lines []string) {
	for _, d := range all {
		if d.Fails() {
			continue
		}
		checked := fmt.Sprintf("%s; at most %d", d.Count(), accepted.Limit(d.Listed.Seeds))
		if !d.Counted {
			checked = "count not checked: the entry is for other seeds"
		} else if limit := accepted.Limit(d.Listed.Seeds); d.Entry.Seeds > limit {
			checked = fmt.Sprintf("at most %d by the checks of the release that counted them", limit)
		} else if d.Entry.Seeds == d.Seeds {
			checked = fmt.Sprintf("at most %d", accepted.Limit(d.Listed.Seeds))
		}
		lines = append(lines, visible.Line(fmt.Sprintf("accepted for %s: %s in %s (%s): %s", d.Row.Implementation, d.Name,
			quantity.Plural(d.Seeds, "seed"), checked, d.Entry.Reason)))
	}
	return lines
}

// Vague warns of each entry that accepts whatever has no more specific name.
func Vague(all []decide.Defect) (lines []string) {
	for _, d := range all {
		k := d.Listed
		if d.Status != decide.New && (k.Signatures == "" || k.Signatures == cause.Unattributed) && !cause.HasCause(k.Name) {
			lines = append(lines, visible.Line(fmt.Sprintf("warning: %s accepts %s, a general name that may hide other bugs",
				d.Row.Implementation, k.Name)))
		}
	}
	return lines
}
