package chart

import (
	"cmp"
	"fmt"
	"slices"
	"strings"
	"time"

	"github.com/picklock-dev/picklock/checker/measure"
	"github.com/picklock-dev/picklock/internal/base/quantity"
	"github.com/picklock-dev/picklock/internal/base/textfile"
	"github.com/picklock-dev/picklock/internal/base/visible"
)

// fewestRounds lets each client of a FIFO lock both begin and end a wait within the window.
const fewestRounds = 2

// windowCheck is what a group of measures needs of the window of a steady state.
type windowCheck struct {
	name string // in the CSV
	// consequence begins the sentence that names the points which fail.
	consequence string
	fails       func(*sweepCell) bool
}

var (
	// Rates are means over grants, whoever gets them. A short window may still be in a transient, so they are marked.
	rateCheck = &windowCheck{
		"rates", fmt.Sprintf("Values marked %s rest on under %d grants per client", shortMark, fewestRounds),
		func(c *sweepCell) bool { return c.hasFewerRounds(fewestRounds) },
	}
	waitCheck = &windowCheck{
		"waits", "Waits are left out where the run was too short to measure them",
		func(c *sweepCell) bool {
			return c.hasFewerRounds(fewestRounds) || c.Window != nil && !c.Window.ObeysLittlesLaw()
		},
	}
	// Jain's index and the most overtakes both grow with the window.
	fairnessCheck = &windowCheck{
		"fairness", fmt.Sprintf("Fairness is left out where a run had under %d grants per client", measure.FairnessGrants),
		func(c *sweepCell) bool { return c.hasFewerRounds(measure.FairnessGrants) },
	}
	windowChecks = []*windowCheck{rateCheck, waitCheck, fairnessCheck}
)

const shortMark = "*"

// addWindow adds that of the cell's latest run.
func (c *sweepCell) addWindow(run *measure.Window) {
	if run == nil {
		return
	}
	w, runs := cmp.Or(c.Window, run), time.Duration(c.Measured)
	c.Window = &measure.Window{
		Rounds: min(w.Rounds, run.Rounds), Cut: cmp.Or(w.Cut, run.Cut),
		Queued: w.Queued + (run.Queued-w.Queued)/runs, Waited: w.Waited + (run.Waited-w.Waited)/runs,
	}
}

// hasFewerRounds goes by the mean over runs if the sweep was saved without its windows.
func (c *sweepCell) hasFewerRounds(rounds int) bool {
	if c.Window != nil {
		return c.Window.Rounds < rounds
	}
	return c.Steady && c.Got < rounds*c.Measured*c.Clients
}

// mark follows a rate from a short window.
func (c *sweepCell) mark() string {
	if rateCheck.fails(c) {
		return shortMark
	}
	return ""
}

// hasWaits reports whether the point's waits may be shown.
func (c *sweepCell) hasWaits() bool { return c.Waits.n+c.Unfinished.n > 0 && !waitCheck.fails(c) }

// figure is the point of a kind of plot. It has no runs if it is left out.
func (c *sweepCell) figure(kind string) spread {
	if check := checkOf(kind); check != rateCheck && check.fails(c) {
		return spread{}
	}
	return c.Figures[kind]
}

func checkOf(kind string) *windowCheck {
	switch {
	case kind == jainKind || kind == overtakesKind:
		return fairnessCheck
	case strings.HasPrefix(kind, "wait"):
		return waitCheck
	}
	return rateCheck
}

// failedChecks names the groups of measures for which the point's window is too short.
func (c *sweepCell) failedChecks() string {
	var names []string
	for _, check := range windowChecks {
		if check.fails(c) {
			names = append(names, check.name)
		}
	}
	return strings.Join(names, " ")
}

// remedy says how a point gets a longer window.
func (c *sweepCell) remedy() string {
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
func (c *sweepCell) lacksWaitsByStarvation(check *windowCheck) bool {
	return check == waitCheck && check.fails(c) && c.starves()
}

// starves is false for a short window, which a client of a fair lock can spend in the queue.
func (c *sweepCell) starves() bool { return c.Starved > 0 && !c.hasFewerRounds(fewestRounds) }

// starvedWords does not blame the lock for a whole run, which may end while a fair queue is still being served.
func (c *sweepCell) starvedWords() string {
	if c.Steady {
		return "starved"
	}
	return "waited in vain"
}

// starvation names the points at which a client starved, for figures of waits and fairness; "" if there are none.
func (t *SweepTotals) starvation(check *windowCheck) string {
	starving := t.only((*sweepCell).starves)
	gaps := starving.gaps(shortfall{runs: func(c *sweepCell) int { return c.Measured }})
	if check == rateCheck || len(gaps) == 0 {
		return ""
	}
	text := "A client " + starving.cells[0].starvedWords() + " for a whole run: " + listGaps(gaps, t.placeText) + "."
	if starving.some(func(c *sweepCell) bool { return c.lacksWaitsByStarvation(check) }) {
		text += " Waits are left out where that makes them too long to measure."
	}
	return visible.Line(text)
}

// whyLeftOut says why no point passes a check.
func (s *sweep) whyLeftOut(check *windowCheck) string {
	for _, c := range s.cells {
		if !c.lacksWaitsByStarvation(check) {
			return "every run is too short for it; " + c.remedy()
		}
	}
	return "a client starved for a whole run, so its wait is too long to measure"
}

// shortWindows names the points that fail the checks, and the limits to raise; "" if there are none.
func (t *SweepTotals) shortWindows(checks ...*windowCheck) string {
	var sentences, remedies []string
	for _, check := range checks {
		failing := t.only(func(c *sweepCell) bool { return check.fails(c) && !c.lacksWaitsByStarvation(check) })
		gaps := failing.gaps(shortfall{runs: func(c *sweepCell) int { return c.Measured }})
		if len(gaps) > 0 {
			sentences = append(sentences, check.consequence+": "+listGaps(gaps, t.placeText)+".")
			remedies = append(remedies, failing.distinct((*sweepCell).remedy)...)
		}
	}
	if len(sentences) == 0 {
		return ""
	}
	slices.Sort(remedies)
	sentences = append(sentences, "For longer runs, "+quantity.List(slices.Compact(remedies))+".")
	return visible.Line(strings.Join(sentences, " "))
}
