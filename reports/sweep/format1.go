package sweep

import (
	"fmt"
	"slices"
	"strings"

	"github.com/picklock-dev/picklock/internal/base/quantity"
	"github.com/picklock-dev/picklock/internal/base/textfile"
	"github.com/picklock-dev/picklock/reports/stats"
)

// format1Cell has the keys by which a cell of format 1 says how it was measured. Each is absent if the release that
// saved the cell did not yet measure that way.
type format1Cell struct {
	// SpansWaits says that the spans of whole runs include the waits after the last hold, and that faults are listed.
	SpansWaits bool `json:"spans_waits"`
	// CountsWholeSpan says that requests and notifications were counted in all of the span.
	CountsWholeSpan bool `json:"counts_whole_span"`
	// SplitsUnknown says that Unknown leaves out the runs that did not exercise a property.
	SplitsUnknown bool `json:"splits_unknown"`
	// View is "unexcused" or "gate". Without it the runs had the view of a gate, which the user had not asked for.
	View string `json:"view"`
}

// upgradeFormat1 completes the cells that were decoded from a file of format 1.
func upgradeFormat1(text []byte, cells []*Cell) error {
	var saved struct {
		Cells []format1Cell `json:"cells"`
	}
	err := textfile.DecodeJSON(string(text), &saved)
	if err != nil {
		return err
	}
	unexplained := 0
	for i, old := range saved.Cells {
		if !old.SplitsUnknown {
			unexplained += cells[i].Unknown
		}
	}
	for i, old := range saved.Cells {
		old.upgrade(cells[i], unexplained)
		if groups := cells[i].Mixed; groups != nil {
			old.upgrade(groups.Working, unexplained)
			old.upgrade(groups.Stuck, unexplained)
		}
	}
	return nil
}

// upgrade is given the number of the whole sweep's unknown results that lack a reason.
func (old format1Cell) upgrade(c *Cell, unexplained int) {
	c.GateView, c.EndsAtLastHold = old.View == "gate", !c.Steady && !old.SpansWaits
	if c.Real && c.Measured == 1 && c.Figures != nil && c.Figures[Jain].N == 0 { // some files have only the sum
		c.Figures[Jain] = stats.Spread{}.With(float64(c.Jain) / stats.JainScale)
	}
	if !old.SplitsUnknown && c.Unknown > 0 {
		c.Unexplained = c.Unknown
		c.Caveats = append(c.Caveats, Caveat{Kinds: []string{Violated}, Text: fmt.Sprintf(
			"An earlier release did not save why %s had an unknown result. The shares count such runs, and are too low if "+
				"the checker gave up on any; run the sweep again.", quantity.Plural(unexplained, "run"))})
	}
	if !old.CountsWholeSpan {
		c.Caveats = append(c.Caveats,
			Caveat{Kinds: []string{MeanWait}, Missing: true, Text: "an earlier release saved this sweep without it"})
	}
	if !old.CountsWholeSpan && !c.Steady {
		c.warn("An earlier release counted only from the end of the first hold to the start of the last; run the sweep "+
			"again.", func(k *Metric) bool { return strings.HasSuffix(k.Column, "_per_grant") })
	}
	if old.View == "" && c.Ran() && !c.Real && old.couldLoseALease(c) {
		c.Caveats = append(c.Caveats, Caveat{Text: "An earlier release excused overlaps and stopped holders at their " +
			"lease, so this sweep may lack overlaps and its rates may be too high; run it again."})
	}
	if slices.Contains(c.Flaws(), StuckFlaw) {
		upgradeStuckRuns(c)
	}
}

// upgradeStuckRuns is for a cell with stuck runs. If it lacks their number, that is known only if all were stuck.
func upgradeStuckRuns(c *Cell) {
	if c.EndsAtLastHold {
		c.warn("An earlier release measured these rates only up to the last hold, so those of stuck runs can be too high; "+
			"run the sweep again.", (*Metric).showsRate)
	}
	if c.StuckRuns > 0 {
		return
	}
	all := c.Measured == 1
	for shown, n := range c.Shown { // order-free: any one suffices
		all = all || n == c.Measured && c.flawOf(shown) == StuckFlaw
	}
	if all {
		c.StuckRuns = c.Measured
		return
	}
	c.StuckUncounted = true
	c.warn("An earlier release saved the stuck runs together with any others; run the sweep again to see them apart.",
		func(k *Metric) bool { return !k.ofViolations })
}

// warn adds a caveat about some kinds of figures.
func (c *Cell) warn(text string, isAbout func(*Metric) bool) {
	warning := Caveat{Text: text}
	for i := range metrics {
		if isAbout(&metrics[i]) {
			warning.Kinds = append(warning.Kinds, metrics[i].Name)
		}
	}
	c.Caveats = append(c.Caveats, warning)
}

// couldLoseALease is false if the cell is known to have had no fault, and work of less than half a lease.
func (old format1Cell) couldLoseALease(c *Cell) bool {
	if c.Workload == nil || len(c.faults()) > 0 || !c.Steady && !old.SpansWaits {
		return true
	}
	longest := func(span string) float64 {
		ends := strings.Split(span, "..")
		return NumberOf(ends[len(ends)-1])
	}
	lease, latency := c.timing()
	const messages = 10 // of an acquire and some writes
	hold := float64(messages * longest(latency))
	for _, work := range c.Workload.Work {
		hold += longest(work)
	}
	return 2*hold >= NumberOf(lease)
}
