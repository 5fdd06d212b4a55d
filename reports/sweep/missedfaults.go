package sweep

import (
	"cmp"
	"fmt"
	"maps"
	"slices"
	"time"

	"github.com/picklock-dev/picklock/checker/measure"
	"github.com/picklock-dev/picklock/internal/base/quantity"
	"github.com/picklock-dev/picklock/internal/base/visible"
	"github.com/picklock-dev/picklock/reports/wording"
)

// mostNamedFaults keeps the text short enough to stand below a figure.
const mostNamedFaults = 3

// missedFaults names the runs that lacked a fault of the caption, and whose values therefore say nothing of it.
func (t *Totals) missedFaults() string {
	t = cmp.Or(t.whole, t)
	var missed, sentences []string
	for _, c := range t.Cells {
		for _, fault := range slices.Sorted(maps.Keys(c.MissedFaults)) {
			if c.MissedFaults[fault] > 0 && !slices.Contains(missed, fault) {
				missed = append(missed, fault)
			}
		}
	}
	for _, fault := range missed[:min(len(missed), mostNamedFaults)] {
		sentences = append(sentences, t.missedFault(fault))
	}
	if rest := len(missed) - len(sentences); rest > 0 {
		sentences = append(sentences, fmt.Sprintf("Runs also lacked %s.", quantity.Plural(rest, "further fault")))
	}
	return visible.Line(wording.Sentences(sentences...))
}

func (t *Totals) missedFault(fault string) string {
	lacking := t.Only(func(c *Cell) bool { return c.MissedFaults[fault] > 0 })
	name := "The varied fault"
	if fault != measure.VariedFault {
		text, _ := lacking.Cells[0].timing()
		lease, _ := time.ParseDuration(text)
		name = `The fault "` + wording.FaultSentence(fault, lease) + `"`
	}
	gaps := t.gaps(shortfall{runs: func(c *Cell) int { return c.MissedFaults[fault] }})
	if lacking.Some(func(c *Cell) bool { return c.MissedFaults[fault] < c.Measured }) {
		return fmt.Sprintf("%s was not injected in some runs: %s.", name, listGaps(gaps, t.gapText))
	}
	return fmt.Sprintf(`%s was never injected: %s. Its trigger must occur before the scenario's "heal".`, name,
		listGaps(gaps, t.placeText))
}
