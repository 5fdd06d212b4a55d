package sweep

import (
	"cmp"
	"fmt"
	"slices"
	"strings"
	"time"

	"github.com/picklock-dev/picklock/checker/measure"
	"github.com/picklock-dev/picklock/internal/base/quantity"
	"github.com/picklock-dev/picklock/reports/wording"
)

// Conditions says under which assumptions the runs were measured.
func (t *Totals) Conditions() string {
	return wording.Sentences(t.Load(), t.Method())
}

// Load is the part of Conditions that a reader of a figure needs: the workload, the faults, the polling, each
// setting in which the locks differ, and any doubt.
func (t *Totals) Load() string {
	t = t.Only((*Cell).Ran)
	differing, _ := t.serverNotes()
	return wording.Sentences(t.workloadNote(), t.faultsNote(), t.pollingNote(), t.optionsNote("Options", t.differsIn),
		differing, t.resendNote(), t.busyProfileNote())
}

// Method is the rest of Conditions.
func (t *Totals) Method() string {
	t = t.Only((*Cell).Ran)
	_, shared := t.serverNotes()
	heading := "Options of all locks"
	if cmp.Or(t.whole, t).OneLock() {
		heading = "Options"
	}
	return wording.Sentences(t.optionsNote(heading, func(name string) bool { return !t.differsIn(name) }),
		t.windowNote(), shared)
}

// serverNotes describes the servers and the network, and sets apart the sentences that differ between the locks.
func (t *Totals) serverNotes() (differing, shared string) {
	for _, note := range []func(*Totals) string{(*Totals).tickNote, (*Totals).capacityNote, (*Totals).roundTripNote} {
		if t.differBy(note) {
			differing = wording.Sentences(differing, note(t))
		} else {
			shared = wording.Sentences(shared, note(t))
		}
	}
	return differing, shared
}

// differBy reports whether something else is said of one lock than of another.
func (t *Totals) differBy(say func(lock *Totals) string) bool {
	var texts []string
	for _, lock := range t.Locks() {
		texts = append(texts, say(t.Only(func(c *Cell) bool { return c.Lock == lock })))
	}
	return len(slices.Compact(texts)) > 1
}

// Conditions words the workload, the faults and the settings of some runs as the caption of a sweep does. The runs
// need no results.
func Conditions(points []measure.SweepRun) string {
	var all Accumulator
	for i := range points {
		all.count(&points[i])
	}
	t := all.Totals()
	return wording.Sentences(t.workloadNote(), t.faultsNote(), t.pollingNote(),
		t.optionsNote("Options", func(string) bool { return true }), t.tickNote())
}

// tickNote names a tick that is not ZooKeeper's default, since a session expires up to one tick late.
func (t *Totals) tickNote() string {
	tickOf := func(c *Cell) time.Duration { return cmp.Or(c.Workload, &measure.Workload{}).Tick }
	text := t.Only(func(c *Cell) bool { return !c.Real }).byLock(func(lock *Totals) string {
		if !lock.Some(func(c *Cell) bool { return tickOf(c) > 0 }) {
			return ""
		}
		return lock.settingText(func(c *Cell) string { return wording.Duration(cmp.Or(tickOf(c), usualTick).Seconds()) })
	})
	if text == "" {
		return ""
	}
	return "ZooKeeper's tick, by default " + wording.Duration(usualTick.Seconds()) + ": " + text + "."
}

const usualTick = 2 * time.Second

// settings names what a caption says of a cell's workload, by the quantity that varies it.
var settings = []struct {
	quantity, name string
	of             func(*Cell) string
}{
	{"clients", "", func(c *Cell) string { return quantity.Plural(c.Clients, "client") }},
	{"work", "work per critical section", func(c *Cell) string {
		if c.Workload == nil || c.Workload.Loop {
			return ""
		} else if c.Workload.Writes {
			return durations(c.Workload.Work) + " plus writes to the resource"
		}
		return durations(c.Workload.Work)
	}},
	{"think", startDelay, func(c *Cell) string {
		if c.Workload == nil || len(c.Workload.Delay) == 0 {
			return ""
		}
		return durations(c.Workload.Delay)
	}},
	{"think", "think time", func(c *Cell) string {
		if c.Workload == nil || c.Workload.Loop || c.onlyDelays() {
			return ""
		}
		return durations(c.Workload.Think)
	}},
	{"think", "delay before a loop starts", func(c *Cell) string {
		if c.Workload == nil || !c.Workload.Loop {
			return ""
		}
		return durations(c.Workload.Think)
	}},
	{"", "callers give up after", func(c *Cell) string {
		if c.Workload == nil || len(c.Workload.Timeouts) == 0 {
			return ""
		}
		return durations(c.Workload.Timeouts)
	}},
	{"latency", "one-way latency", func(c *Cell) string { _, latency := c.timing(); return wording.Value(latency) }},
	{"lease", "lease", func(c *Cell) string { lease, _ := c.timing(); return wording.Value(lease) }},
}

const startDelay = "start delay"

// onlyDelays reports whether the clients wait before their first acquire, and never between two.
func (c *Cell) onlyDelays() bool {
	return c.Workload != nil && len(c.Workload.Delay) > 0 && len(c.Workload.Think) == 0
}

func durations(ranges []string) string {
	if len(ranges) == 0 {
		return "0 s"
	}
	var words []string
	for _, text := range ranges {
		words = append(words, wording.Value(text))
	}
	return quantity.Choice(words)
}

func (c *Cell) timing() (lease, latency string) {
	times := strings.Fields(strings.ReplaceAll(c.Timing, "µ", "u"))
	if len(times) != 3 {
		return "", ""
	}
	return times[0], strings.Join(slices.Compact(times[1:]), "..")
}

// varies reports whether the cells have several values of a quantity, which a figure then shows itself.
func (t *Totals) varies(name string) bool {
	return len(t.Distinct(func(c *Cell) string {
		_, rest, _ := strings.Cut(" "+c.varied(), " "+name+"=")
		value, _, _ := strings.Cut(rest, " ")
		return value
	})) > 1
}

func (t *Totals) workloadNote() string {
	var parts []string
	for _, setting := range settings {
		if setting.quantity != "" && t.varies(setting.quantity) {
			continue
		}
		if text := t.settingText(setting.of); text != "" {
			parts = append(parts, strings.TrimSpace(setting.name+" "+text))
		}
	}
	if t.Some(func(c *Cell) bool { return c.Workload == nil }) {
		parts = append(parts, "work and think time were not recorded")
	}
	if len(parts) == 0 {
		return ""
	}
	return "Workload: " + strings.Join(parts, "; ") + "."
}

// settingText gives each lock's value of a setting.
func (t *Totals) settingText(of func(*Cell) string) string {
	return t.byLock(func(lock *Totals) string {
		values := lock.Distinct(of)
		if len(values) > 1 { // it follows what was varied, as times that are given in leases do
			return "from " + enclosed(values[0]) + " to " + enclosed(values[len(values)-1])
		}
		return values[0]
	})
}

// enclosed puts a range in parentheses, for use as the end of another one.
func enclosed(text string) string {
	if strings.Contains(text, " to ") {
		return "(" + text + ")"
	}
	return text
}

// faultsNote says nothing of a sweep without faults, since a stored one may have left them out.
func (t *Totals) faultsNote() string {
	if !t.Some(func(c *Cell) bool { return len(c.faults()) > 0 }) {
		return ""
	}
	return "Faults: " + t.byLock((*Totals).faultsText) + "."
}

func (t *Totals) resendNote() string {
	if t.Some(func(c *Cell) bool { return c.Workload != nil && c.Workload.NoResend }) {
		return NoResendNote
	}
	return ""
}

// NoResendNote names the difference by which a measurement with faults can disagree with the table of compare.
const NoResendNote = "The Redis client resends no command."

func (c *Cell) faults() []string {
	if c.Workload == nil {
		return nil
	}
	return c.Workload.Faults
}

// faultsText words the faults that all cells have, and then the others of the first and the last cell.
func (t *Totals) faultsText() string {
	varied := func(fault string) bool {
		return t.Some(func(c *Cell) bool { return !slices.Contains(c.faults(), fault) })
	}
	words := func(c *Cell, wantVaried bool) string {
		text, _ := c.timing()
		lease, _ := time.ParseDuration(text)
		var sentences []string
		for _, fault := range c.faults() {
			if varied(fault) == wantVaried {
				sentences = append(sentences, wording.FaultSentence(fault, lease))
			}
		}
		return strings.Join(sentences, "; ")
	}
	common := words(t.Cells[0], false)
	first, last := words(t.Cells[0], true), words(t.Cells[len(t.Cells)-1], true)
	if first == last {
		return cmp.Or(strings.Trim(common+"; "+first, "; "), "none")
	}
	quoted := func(text string) string { return cmp.Or(strings.TrimSuffix(`"`+text+`"`, `""`), "none") }
	return strings.TrimPrefix(common+"; varied from "+quoted(first)+" to "+quoted(last), "; ")
}

func (t *Totals) roundTripNote() string {
	text := t.byLock(func(lock *Totals) string {
		if trip := lock.Cells[0].RoundTrip; trip > 0 {
			return wording.Duration(trip.Round(time.Microsecond).Seconds())
		}
		return ""
	})
	if text == "" {
		return ""
	}
	return "To match the real server, write steps are omitted and the latency follows from its round trip: " + text + "."
}

// byLock joins what is said of each lock, and names the locks unless it is the same for all.
func (t *Totals) byLock(say func(lock *Totals) string) string {
	var texts []string
	locks := map[string][]string{}
	for _, lock := range t.Locks() {
		text := say(t.Only(func(c *Cell) bool { return c.Lock == lock }))
		if locks[text] == nil {
			texts = append(texts, text)
		}
		locks[text] = append(locks[text], t.Label(lock, lock))
	}
	if len(texts) == 1 {
		return texts[0]
	}
	texts = slices.DeleteFunc(texts, func(text string) bool { return text == "" })
	for i, text := range texts {
		texts[i] += " (" + quantity.List(locks[text]) + ")"
	}
	return strings.Join(texts, ", ")
}

func (t *Totals) windowNote() string {
	simulated := t.Only(func(c *Cell) bool { return !c.Real && c.Measured > 0 })
	if !simulated.Some(func(c *Cell) bool { return c.Steady }) {
		if simulated.Some(func(c *Cell) bool { return c.Loop }) {
			return "Whole runs, from the start of the first loop."
		}
		if simulated.Some(func(c *Cell) bool { return c.EndsAtLastHold }) {
			return "Whole runs, from the first acquire to the end of the last hold."
		}
		return "Whole runs, from the first acquire to the end of the last wait or hold."
	}
	var perClient []float64
	for _, c := range simulated.Cells {
		perClient = append(perClient, float64(c.Got)/float64(c.Measured)/float64(max(c.Clients, 1)))
	}
	return fmt.Sprintf("Steady state: after a warm-up, %.2g or more grants per client and run.",
		min(slices.Min(perClient), 99))
}

func (t *Totals) busyProfileNote() string {
	if t.Some(func(c *Cell) bool { return c.BusyProfile }) {
		return "The service times were measured on a busy machine, and may be several times too high."
	}
	return ""
}

func (t *Totals) capacityNote() string {
	profiles := t.Only(func(c *Cell) bool { return !c.Real }).Distinct(func(c *Cell) string { return c.Profile })
	named := slices.DeleteFunc(slices.Clone(profiles), func(name string) bool { return name == "" })
	if len(named) == 0 {
		return "Requests take no server time."
	}
	note := "Service times: profile " + strings.Join(named, ", ")
	if len(named) < len(profiles) {
		none := t.Only(func(c *Cell) bool { return !c.Real && c.Profile == "" })
		note += "; none for " + strings.Join(none.Locks(), " and ")
	}
	return note + "."
}

// This file has the warnings of figures whose runs were made with the leniency of a gate.

// GateViewWarning is what a figure says if its runs were checked as a CI check does.
const GateViewWarning = "As a CI check sees it: excused overlaps are not counted, and a holder can be stopped at the " +
	"end of its lease."

func (t *Totals) leniencyWarning() string {
	if t.Some(func(c *Cell) bool { return c.GateView }) {
		return GateViewWarning
	}
	return ""
}
