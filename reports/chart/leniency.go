package chart

import (
	"fmt"
	"slices"

	"github.com/picklock-dev/picklock/checker/timeline"
	"github.com/picklock-dev/picklock/internal/base/quantity"
	"github.com/picklock-dev/picklock/reports/wording"
)

// WithWarning returns the figure with a sentence that all its forms show.
func (f *Figure) WithWarning(sentence string) *Figure {
	warned := *f
	warned.warning = wording.Sentences(f.warning, sentence)
	return &warned
}

// WithRemark returns the figure with a further sentence in its caption.
func (f *Figure) WithRemark(sentence string) *Figure {
	remarked := *f
	remarked.caption = wording.Sentences(f.caption, sentence)
	return &remarked
}

// stoppedHoldersWarning is for runs of a gate, whose holds can be shorter than their work.
func stoppedHoldersWarning(runs ...*timeline.Timeline) string {
	var machines []string
	for _, run := range runs {
		machines = append(machines, run.StoppedHolders()...)
	}
	slices.Sort(machines)
	machines = slices.Compact(machines)
	if len(machines) == 0 {
		return ""
	}
	who := quantity.List(machines)
	if len(machines) > 3 {
		who = quantity.Plural(len(machines), "client")
	}
	return fmt.Sprintf("The test stopped %s at the end of a lease, of which the lock had said nothing. In production "+
		"the work would go on.", who)
}
