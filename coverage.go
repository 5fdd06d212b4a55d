package picklock

import (
	"fmt"
	"slices"
	"strings"

	"github.com/picklock-dev/picklock/checker"
	"github.com/picklock-dev/picklock/checker/tally"
	"github.com/picklock-dev/picklock/internal/quantity"
	"github.com/picklock-dev/picklock/scenarios/campaign"
)

// declared are the properties that are skipped, and not merely unknown, where the lock lacks what they need.
var declared = []checker.Property{checker.Renewal, checker.Reentrancy, checker.Order, checker.Resource}

// coverage says what Porcupine decided, which properties no seed checked, and how many overlaps were exempted.
func coverage(rows []*campaign.Row) []string {
	sums, exempted := map[checker.Property]tally.Property{}, 0
	for _, row := range rows {
		for _, p := range row.Properties {
			sum := sums[p.Property]
			sum.Holds, sum.Porcupine = sum.Holds+p.Holds, sum.Porcupine+p.Porcupine
			sum.Unknown += p.Unknown
			sums[p.Property], exempted = sum, exempted+p.Exempted
		}
	}
	lines := []string{fmt.Sprintf("Porcupine checked %d of %d histories for mutual exclusion and linearizability",
		min(sums[checker.MutualExclusion].Porcupine, sums[checker.Linearizability].Porcupine), seedsRun(rows))}
	var reasons []string
	unchecked := map[string][]string{}
	for _, p := range checker.Properties() {
		if sums[p].Holds > 0 {
			continue
		}
		why := "not exercised"
		if needs := p.Needs(); needs != "" && (sums[p].Unknown == 0 || !slices.Contains(declared, p)) {
			why = "needs " + needs
		}
		if unchecked[why] = append(unchecked[why], string(p)); !slices.Contains(reasons, why) {
			reasons = append(reasons, why)
		}
	}
	for i, why := range reasons {
		reasons[i] = fmt.Sprintf("%s (%s)", strings.Join(unchecked[why], ", "), why)
	}
	if len(reasons) > 0 {
		lines = append(lines, "not checked: "+strings.Join(reasons, "; "))
	}
	if exempted > 0 {
		lines = append(lines, quantity.Plural(exempted, "overlap")+" exempted by the limitations below")
	}
	return lines
}
