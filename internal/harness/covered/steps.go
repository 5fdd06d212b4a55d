package covered

import (
	"fmt"
	"slices"
	"strings"

	"github.com/picklock-dev/picklock/checker/tally"
	"github.com/picklock-dev/picklock/internal/base/quantity"
	"github.com/picklock-dev/picklock/internal/base/visible"
	"github.com/picklock-dev/picklock/scenarios/campaign"
)

// mostNamed is how many cases or scenarios a line of the account names.
const mostNamed = 3

// Account says in a few lines which steps met which disturbances, and what was not reached.
func Account(rows []*campaign.Row) (lines []string) {
	for _, row := range joined(rows) {
		if len(row.Cases) > 0 {
			lines = append(lines, ofCases(row.Cases)...)
		}
		for _, omitted := range row.Omissions() {
			lines = append(lines, "left out: "+visible.Line(omitted))
		}
	}
	if idle := Scenarios(joined(rows), injectedNothing); len(idle) > 0 {
		lines = append(lines, "not checked, since none of their faults was injected: "+strings.Join(idle, ", "))
	}
	return lines
}

// joined adds the cases of a budget's further seeds to the row of the default seeds.
func joined(rows []*campaign.Row) (all []*campaign.Row) {
	for _, row := range rows {
		i := slices.IndexFunc(all, func(first *campaign.Row) bool {
			return first.Implementation == row.Implementation && first.Scenario.Word() == row.Scenario.Word()
		})
		if i < 0 {
			all = append(all, new(*row))
		} else {
			all[i].Cases = tally.JoinCases(slices.Clone(all[i].Cases), row.Cases)
			all[i].Drawn = slices.Concat(all[i].Drawn, row.Drawn)
		}
	}
	return all
}

func injectedNothing(row *campaign.Row) bool {
	return len(row.Drawn) > 0 && !slices.ContainsFunc(row.Drawn, func(d tally.Drawn) bool { return d.Injected > 0 })
}

func ofCases(cases []tally.Case) (lines []string) {
	var reached []tally.Case
	var missed []string
	sources := map[string]bool{}
	for _, c := range cases {
		if c.Reached == 0 {
			missed = append(missed, c.Name)
		} else if reached = append(reached, c); c.Source != "" {
			sources[c.Source] = true
		}
	}
	disturbances, steps := tally.StepTable(reached)
	lines = append(lines, fmt.Sprintf("%s at %s met %s in %s", quantity.Plural(len(steps), "step"),
		quantity.Plural(len(sources), "source line"), quantity.Plural(len(disturbances), "disturbance"),
		quantity.Plural(len(reached), "case")))
	if n := len(missed); n > mostNamed {
		missed = append(missed[:mostNamed], fmt.Sprintf("%d more", n-mostNamed))
	}
	if len(missed) > 0 {
		lines = append(lines, "not reached: "+visible.Line(quantity.List(missed)))
	}
	return lines
}

var marks = map[string]string{"passed": "+", "violated": "x", "not reached": "?", "": "."}

// Table draws the steps against the disturbances. Its lines must not be wrapped.
func Table(rows []*campaign.Row) (lines []string) {
	for _, row := range joined(rows) {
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
