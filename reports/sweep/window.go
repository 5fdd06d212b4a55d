package sweep

import (
	"fmt"
	"slices"
	"strings"

	"github.com/picklock-dev/picklock/checker/measure"
	"github.com/picklock-dev/picklock/internal/base/quantity"
	"github.com/picklock-dev/picklock/internal/base/textfile"
	"github.com/picklock-dev/picklock/internal/base/visible"
	"github.com/picklock-dev/picklock/reports/stats"
)

// fewestRounds lets each client of a FIFO lock both begin and end a wait within the window.
const fewestRounds = 2

// windowCheck is what a group of measures needs of the window of a steady state.
type windowCheck struct {
	name string // in the CSV
	// consequence begins the sentence that names the points which fail.
	consequence string
	fails       func(*Cell) bool
}

var (
	// Rates are means over grants, whoever gets them. A short window may still be in a transient, so they are marked.
	rateCheck = &windowCheck{
		"rates", fmt.Sprintf("Values marked %s rest on under %d grants per client", shortMark, fewestRounds),
		func(c *Cell) bool { return c.hasFewerRounds(fewestRounds) },
	}
	waitCheck = &windowCheck{
		"waits", "Waits are left out where the run was too short to measure them",
		func(c *Cell) bool {
			return c.hasFewerRounds(fewestRounds) || c.Window != nil && !c.Window.ObeysLittlesLaw()
		},
	}
	// Jain's index and the most overtakes both grow with the window.
	fairnessCheck = &windowCheck{
		"fairness", fmt.Sprintf("Fairness is left out where a run had under %d grants per client", measure.FairnessGrants),
		func(c *Cell) bool { return c.hasFewerRounds(measure.FairnessGrants) },
	}
	windowChecks = []*windowCheck{rateCheck, waitCheck, fairnessCheck}
)

const shortMark = "*"

// hasFewerRounds goes by the mean over runs if the sweep was saved without its windows.
func (c *Cell) hasFewerRounds(rounds int) bool {
	if c.Window != nil {
		return c.Window.Rounds < rounds
	}
	return c.Steady && c.Got < rounds*c.Measured*c.Clients
}

// ShortRunMark follows a rate from a short window.
func (c *Cell) ShortRunMark() string {
	if rateCheck.fails(c) {
		return shortMark
	}
	return ""
}

// TooShortForWaits reports whether the runs were too short to measure waits.
func (c *Cell) TooShortForWaits() bool { return waitCheck.fails(c) }

// HasWaits reports whether the point's waits may be shown.
func (c *Cell) HasWaits() bool { return c.Waits.N+c.Unfinished.N > 0 && !waitCheck.fails(c) }

// figure is the point of a kind of plot. It has no runs if it is left out.
func (c *Cell) figure(kind string) stats.Spread {
	if check := checkOf(kind); check != rateCheck && check.fails(c) {
		return stats.Spread{}
	}
	return c.Figures[kind]
}

func checkOf(kind string) *windowCheck {
	switch {
	case kind == Jain || kind == Overtakes:
		return fairnessCheck
	case strings.HasPrefix(kind, "wait"):
		return waitCheck
	}
	return rateCheck
}

// failedChecks names the groups of measures for which the point's window is too short.
func (c *Cell) failedChecks() string {
	var names []string
	for _, check := range windowChecks {
		if check.fails(c) {
			names = append(names, check.name)
		}
	}
	return strings.Join(names, " ")
}

// remedy says how a point gets a longer window.
func (c *Cell) remedy() string {
	switch {
	case c.Real:
		return "raise --real-time or --grants"
	case c.Window == nil:
		return "raise --grants or " + textfile.EventLimitVariable
	case c.Window.Cut == measure.CutByEventLimit:
		return "raise " + textfile.EventLimitVariable
	case c.Window.Cut == measure.CutByStall:
		return "fix the lock, which stopped granting"
	}
	return "raise --grants"
}

// lacksWaitsByStarvation reports whether the point's waits are left out, and no longer run would measure them.
func (c *Cell) lacksWaitsByStarvation(check *windowCheck) bool {
	return check == waitCheck && check.fails(c) && c.starves()
}

// starves is false for a short window, which a client of a fair lock can spend in the queue.
func (c *Cell) starves() bool { return c.Starved > 0 && !c.hasFewerRounds(fewestRounds) }

// Starvation says for a figure of waits that a client of the cell starved; "" if none did, or for another metric.
func (k *Metric) Starvation(c *Cell) string {
	if c.starves() && checkOf(k.Name) == waitCheck {
		return c.starvedWords()
	}
	return ""
}

// starvedWords does not blame the lock for a whole run, which may end while a fair queue is still being served.
func (c *Cell) starvedWords() string {
	if c.Steady {
		return "starved"
	}
	return "waited in vain"
}

// starvation names the points at which a client starved, for figures of waits and fairness; "" if there are none.
func (t *Totals) starvation(check *windowCheck) string {
	starving := t.Only((*Cell).starves)
	gaps := starving.gaps(shortfall{runs: func(c *Cell) int { return c.Measured }})
	if check == rateCheck || len(gaps) == 0 {
		return ""
	}
	text := "A client " + starving.Cells[0].starvedWords() + " for a whole run: " + listGaps(gaps, t.placeText) + "."
	if starving.Some(func(c *Cell) bool { return c.lacksWaitsByStarvation(check) }) {
		text += " Waits are left out where that makes them too long to measure."
	}
	return visible.Line(text)
}

// WhyLeftOut says why the runs of every cell are too short for a metric; "" if those of some cell are not.
func (t *Totals) WhyLeftOut(k *Metric) string {
	check := checkOf(k.Name)
	if check == rateCheck || len(t.Only(check.fails).Cells) < len(t.Cells) {
		return ""
	}
	for _, c := range t.Cells {
		if !c.lacksWaitsByStarvation(check) {
			return "every run is too short for it; " + c.remedy()
		}
	}
	return "a client starved for a whole run, so its wait is too long to measure"
}

// shortWindows names the points that fail the checks, and the limits to raise; "" if there are none.
func (t *Totals) shortWindows(checks ...*windowCheck) string {
	var sentences, remedies []string
	for _, check := range checks {
		failing := t.Only(func(c *Cell) bool { return check.fails(c) && !c.lacksWaitsByStarvation(check) })
		gaps := failing.gaps(shortfall{runs: func(c *Cell) int { return c.Measured }})
		if len(gaps) > 0 {
			sentences = append(sentences, check.consequence+": "+listGaps(gaps, t.placeText)+".")
			remedies = append(remedies, failing.Distinct((*Cell).remedy)...)
		}
	}
	if len(sentences) == 0 {
		return ""
	}
	slices.Sort(remedies)
	sentences = append(sentences, "For longer runs, "+quantity.List(slices.Compact(remedies))+".")
	return visible.Line(strings.Join(sentences, " "))
}
