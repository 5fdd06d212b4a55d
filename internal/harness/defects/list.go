// Package defects reports the defects of a result, for picklock.Test and the command alike.
package defects

import (
	"cmp"
	"fmt"
	"slices"
	"strings"
	"text/tabwriter"

	"github.com/picklock-dev/picklock/internal/accepted"
	"github.com/picklock-dev/picklock/internal/cause"
	"github.com/picklock-dev/picklock/internal/harness/decide"
	"github.com/picklock-dev/picklock/internal/quantity"
	"github.com/picklock-dev/picklock/internal/visible"
	"github.com/picklock-dev/picklock/scenarios/campaign"
)

// Showing returns the defects that fail a lock by occurring. Their order is that of List.
func Showing(all []decide.Defect) []decide.Defect {
	return slices.DeleteFunc(slices.Clone(all), func(d decide.Defect) bool { return !d.Shows() })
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
	if campaign.FirstCatch(rows) != nil {
		text.WriteString("; the run stopped at the first")
	}
	text.WriteString("\n\n")
	table := tabwriter.NewWriter(&text, 0, 0, 2, ' ', 0)
	for i, d := range showing {
		fmt.Fprintf(table, "%d. %s\t", i+1, d.Name)
		if several {
			fmt.Fprintf(table, "%s\t", visible.Line(d.Row.Implementation))
		}
		fmt.Fprintf(table, "%s\t%s\n", quantity.Plural(d.Seeds, "seed"), visible.Line(About(d)))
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
		checked := fmt.Sprintf("%d of at most %d", d.Entry.Seeds, accepted.Limit(d.Listed))
		if !d.Counted {
			checked = "count not checked: the entry is for other seeds"
		} else if d.Entry.Seeds == d.Seeds {
			checked = fmt.Sprintf("at most %d", accepted.Limit(d.Listed))
		}
		lines = append(lines, visible.Line(fmt.Sprintf("accepted for %s: %s in %s (%s): %s", d.Row.Implementation, d.Name,
			quantity.Plural(d.Seeds, "seed"), checked, d.Entry.Reason)))
	}
	return lines
}

// Vague warns of each accepted name that has no cause.
func Vague(all []decide.Defect) (lines []string) {
	for _, d := range all {
		if d.Status != decide.New && !accepted.IsWarning(d.Name) && !cause.HasCause(d.Name) {
			lines = append(lines, visible.Line(fmt.Sprintf("warning: %s accepts %s, which names no cause and may hide "+
				"other bugs", d.Row.Implementation, d.Name)))
		}
	}
	return lines
}

// syntax is how a language lists accepted defects.
type syntax struct{ where, entry string }

var (
	goSyntax = syntax{"the Lock's Known: []picklock.Defect{...}", `{Name: %q, Seeds: %d, Reason: ""},`}
	// guestSyntax is keyed by the first part of a lock's name.
	guestSyntax = map[string]syntax{
		"python": {"the class's known = [...]", `{"name": %q, "seeds": %d, "reason": ""},`},
		"node":   {"the option known: [...]", `{ name: '%s', seeds: %d, reason: '' },`},
		"java":   {"@Options(known = {...})", `@picklock.Known(name = %q, seeds = %d, reason = ""),`},
	}
)

// HowToAccept gives the lines to paste into a user-supplied lock's declaration. It is empty if there are none.
func HowToAccept(all []decide.Defect, lock campaign.Description) string {
	s := goSyntax
	if language, _, _ := strings.Cut(lock.Name, "/"); lock.Test == "" {
		s = cmp.Or(guestSyntax[language], s)
	}
	lines, counted := []string{"to accept a defect, give its line a reason and put it into " + s.where}, true
	for _, d := range Showing(all) {
		if d.Row.Implementation != lock.Name || d.Entry.Place != "" {
			continue
		}
		seeds := d.Entry.Seeds
		if !d.Counted || d.Entry.In != "" {
			seeds, counted = 0, false
		}
		lines = append(lines, "    "+fmt.Sprintf(s.entry, d.Name, seeds))
	}
	if len(lines) == 1 {
		return ""
	} else if !counted {
		lines = append(lines, "the count is that of the suite's default seeds; a run of all of them prints it")
	}
	return strings.Join(lines, "\n")
}
