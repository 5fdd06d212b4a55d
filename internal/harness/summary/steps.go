package summary

import (
	"fmt"
	"slices"

	"github.com/picklock-dev/picklock/checker/tally"
	"github.com/picklock-dev/picklock/internal/base/quantity"
	"github.com/picklock-dev/picklock/internal/base/visible"
	"github.com/picklock-dev/picklock/internal/harness/decide"
	"github.com/picklock-dev/picklock/scenarios/campaign"
)

// Steps says in a few lines what the enumerated cases have tried, and what the gaps of a pass are.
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
	return fmt.Sprintf("tried %s of fault or race at %s on %s of your code, in %s",
		quantity.Plural(len(disturbances), "kind"), quantity.Plural(len(steps), "point"),
		quantity.Plural(len(sources), "line"), quantity.Plural(len(reached), "case"))
}
