package summary

import (
	"fmt"
	"slices"
	"strings"

	"github.com/picklock-dev/picklock/checker/tally"
	"github.com/picklock-dev/picklock/internal/base/quantity"
	"github.com/picklock-dev/picklock/internal/base/visible"
	"github.com/picklock-dev/picklock/internal/harness/decide"
	"github.com/picklock-dev/picklock/scenarios/campaign"
)

// Steps says in a few lines which steps met which disturbances, and what the gaps of a pass are.
func Steps(rows []*campaign.Row, gaps []decide.Gap) (lines []string) {
	for _, row := range decide.Joined(rows) {
		if len(row.Cases) > 0 {
			lines = append(lines, countCases(row.Cases))
		}
	}
	for _, g := range gaps {
		lines = append(lines, visible.Line(g.Text))
	}
	return lines
}

func countCases(cases []tally.Case) string {
	reached := slices.DeleteFunc(slices.Clone(cases), func(c tally.Case) bool { return c.Reached == 0 })
	sources := map[string]bool{}
	for _, c := range reached {
		if c.Source != "" {
			sources[c.Source] = true
		}
	}
	disturbances, steps := tally.StepTable(reached)
	return fmt.Sprintf("%s at %s met %s in %s", quantity.Plural(len(steps), "step"),
		quantity.Plural(len(sources), "source line"), quantity.Plural(len(disturbances), "disturbance"),
		quantity.Plural(len(reached), "case"))
}

var marks = map[string]string{"passed": "+", "violated": "x", "not reached": "?", "": "."}

// StepTable draws the steps against the disturbances. Its lines must not be wrapped.
func StepTable(rows []*campaign.Row) (lines []string) {
	for _, row := range decide.Joined(rows) {
		disturbances, steps := tally.StepTable(row.Cases)
		for i, name := range disturbances {
			lines = append(lines, strings.Repeat("| ", i)+name)
		}
		for _, step := range steps {
			var line strings.Builder
			for _, c := range step.Cases {
				line.WriteString(marks[c.Result()] + " ")
			}
			name := step.Role + "/" + step.Step
			if step.Source != "" && !strings.HasPrefix(step.Step, step.Source) {
				name += " at " + step.Source
			}
			lines = append(lines, line.String()+" "+visible.Line(name))
		}
	}
	if len(lines) > 0 {
		lines = append(lines, "+ passed, x violated, ? not reached, . no case")
	}
	return lines
}
