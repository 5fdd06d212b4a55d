package chart

import (
	"fmt"
	"slices"
	"strings"

	"github.com/picklock-dev/picklock/checker"
	"github.com/picklock-dev/picklock/checker/measure"
	"github.com/picklock-dev/picklock/internal/base/quantity"
)

// This file has the warnings of figures whose runs were made with the leniency of a gate.

// GateViewWarning is what a figure says if its runs were checked as a CI check does.
const GateViewWarning = "As a CI check sees it: excused overlaps are not counted, and a holder can be stopped at the " +
	"end of its lease."

// WithWarning returns the figure with a sentence that all its forms show.
func (f *Figure) WithWarning(sentence string) *Figure {
	warned := *f
	warned.warning = sentences(f.warning, sentence)
	return &warned
}

// WithRemark returns the figure with a further sentence in its caption.
func (f *Figure) WithRemark(sentence string) *Figure {
	remarked := *f
	remarked.caption = sentences(f.caption, sentence)
	return &remarked
}

// The values of sweepCell.View. Up to 3066aaff it is empty, and every sweep had the view of a gate.
const (
	unexcusedView = "unexcused"
	gateView      = "gate"
)

func viewOf(r *measure.SweepRun) string {
	if r.GateView {
		return gateView
	}
	return unexcusedView
}

func (t *SweepTotals) leniencyWarning() string {
	switch {
	case t.some(func(c *sweepCell) bool { return c.View == gateView }):
		return GateViewWarning
	case t.some(func(c *sweepCell) bool { return c.View == "" && c.ran() && !c.Real && c.couldLoseALease() }):
		return "An earlier release excused overlaps and stopped holders at their lease, so this sweep may lack overlaps " +
			"and its rates may be too high; run it again."
	}
	return ""
}

// couldLoseALease is false if the cell is known to have had no fault, and work of less than half a lease.
func (c *sweepCell) couldLoseALease() bool {
	recordsFaults := c.SpansWaits
	if c.Workload == nil || len(c.faults()) > 0 || !c.Steady && !recordsFaults {
		return true
	}
	longest := func(span string) float64 {
		ends := strings.Split(span, "..")
		return numberOf(ends[len(ends)-1])
	}
	lease, latency := c.timing()
	const messages = 10 // of an acquire and some writes
	hold := float64(messages * longest(latency))
	for _, work := range c.Workload.Work {
		hold += longest(work)
	}
	return 2*hold >= numberOf(lease)
}

// stoppedHoldersWarning is for runs of a gate, whose holds can be shorter than their work.
func stoppedHoldersWarning(runs ...*checker.Timeline) string {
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
