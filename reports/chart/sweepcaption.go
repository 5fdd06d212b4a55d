package chart

import (
	"fmt"
	"maps"
	"slices"
	"strings"
	"time"

	"github.com/picklock-dev/picklock/internal/base/quantity"
)

// conditions says under which assumptions the runs were measured.
func (t *SweepTotals) conditions() string {
	notes := []string{
		t.workloadNote(), t.faultsNote(), t.optionsNote(), t.windowNote(), t.capacityNote(), t.roundTripNote(),
	}
	return strings.Join(slices.DeleteFunc(notes, func(note string) bool { return note == "" }), " ")
}

// settings names what a caption says of a cell's workload, by the quantity that varies it.
var settings = []struct {
	quantity, name string
	of             func(*sweepCell) string
}{
	{"clients", "clients", func(c *sweepCell) string { return fmt.Sprint(c.Clients) }},
	{"work", "work per critical section", func(c *sweepCell) string {
		if c.Workload == nil {
			return ""
		} else if c.Workload.Writes {
			return durations(c.Workload.Work) + " plus writes to the resource"
		}
		return durations(c.Workload.Work)
	}},
	{"think", "think time", func(c *sweepCell) string {
		if c.Workload == nil {
			return ""
		}
		return durations(c.Workload.Think)
	}},
	{"latency", "one-way latency", func(c *sweepCell) string { _, latency := c.timing(); return latency }},
	{"lease", "lease", func(c *sweepCell) string { lease, _ := c.timing(); return lease }},
}

func durations(ranges []string) string {
	if len(ranges) == 0 {
		return "0s"
	}
	return quantity.Choice(ranges)
}

func (c *sweepCell) timing() (lease, latency string) {
	times := strings.Fields(strings.ReplaceAll(c.Timing, "µ", "u"))
	if len(times) != 3 {
		return "", ""
	}
	return times[0], strings.Join(slices.Compact(times[1:]), "..")
}

// varies reports whether the cells have several values of a quantity, which a figure then shows itself.
func (t *SweepTotals) varies(name string) bool {
	return len(t.distinct(func(c *sweepCell) string {
		_, rest, _ := strings.Cut(" "+c.varied(), " "+name+"=")
		value, _, _ := strings.Cut(rest, " ")
		return value
	})) > 1
}

func (t *SweepTotals) workloadNote() string {
	var parts []string
	for _, setting := range settings {
		if t.varies(setting.quantity) {
			continue
		}
		if text := t.settingText(setting.of); text != "" {
			parts = append(parts, setting.name+" "+text)
		}
	}
	if t.some(func(c *sweepCell) bool { return c.Workload == nil }) {
		parts = append(parts, "work and think time were not recorded")
	}
	if len(parts) == 0 {
		return ""
	}
	return "Workload: " + strings.Join(parts, "; ") + "."
}

// settingText gives each lock's value of a setting.
func (t *SweepTotals) settingText(of func(*sweepCell) string) string {
	return t.byLock(func(lock *SweepTotals) string {
		values := lock.distinct(of)
		if len(values) > 1 { // it follows what was varied, as times that are given in leases do
			return "from " + values[0] + " to " + values[len(values)-1]
		}
		return values[0]
	})
}

// faultsNote says nothing of a sweep without faults, since earlier releases saved none.
func (t *SweepTotals) faultsNote() string {
	faulty := func(c *sweepCell) bool { return c.Workload != nil && len(c.Workload.Faults) > 0 }
	if !t.some(faulty) {
		return ""
	}
	return "Faults: " + t.settingText(func(c *sweepCell) string {
		if !faulty(c) {
			return "none"
		}
		return strings.Join(c.Workload.Faults, "; ")
	}) + "."
}

// optionsNote gives the options that decide a lock's timing, such as how often it polls, unless its name has them.
func (t *SweepTotals) optionsNote() string {
	text := t.byLock(func(lock *SweepTotals) string {
		var options []string
		if c := lock.cells[0]; c.Workload != nil {
			named := strings.Fields(t.label(c.Lock, c.Lock))
			for _, name := range slices.Sorted(maps.Keys(c.Workload.Options)) {
				if option := name + "=" + c.Workload.Options[name]; !lock.varies(name) && !slices.Contains(named, option) {
					options = append(options, option)
				}
			}
		}
		return strings.Join(options, " ")
	})
	if text == "" {
		return ""
	}
	return "Options: " + text + "."
}

func (t *SweepTotals) roundTripNote() string {
	text := t.byLock(func(lock *SweepTotals) string {
		if trip := lock.cells[0].RoundTrip; trip > 0 {
			return quantity.Literal(trip.Round(time.Microsecond))
		}
		return ""
	})
	if text == "" {
		return ""
	}
	return "To match the real server, write steps are omitted and the latency follows from its round trip: " + text + "."
}

// byLock joins what is said of each lock, and names the locks unless it is the same for all.
func (t *SweepTotals) byLock(say func(lock *SweepTotals) string) string {
	var texts []string
	locks := map[string][]string{}
	for _, lock := range t.locks() {
		text := say(t.only(func(c *sweepCell) bool { return c.Lock == lock }))
		if locks[text] == nil {
			texts = append(texts, text)
		}
		locks[text] = append(locks[text], t.label(lock, lock))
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

func (t *SweepTotals) windowNote() string {
	simulated := t.only(func(c *sweepCell) bool { return !c.Real && c.Measured > 0 })
	if !simulated.some(func(c *sweepCell) bool { return c.Steady }) {
		return "Whole runs, from the first acquire to the end of the last hold."
	}
	var perClient []float64
	for _, c := range simulated.cells {
		perClient = append(perClient, float64(c.Got)/float64(c.Measured)/float64(max(c.Clients, 1)))
	}
	return fmt.Sprintf("Steady state: after a warm-up, %.2g or more grants per client and run.",
		min(slices.Min(perClient), 99))
}

func (t *SweepTotals) capacityNote() string {
	profiles := t.only(func(c *sweepCell) bool { return !c.Real }).distinct(func(c *sweepCell) string { return c.Profile })
	named := slices.DeleteFunc(slices.Clone(profiles), func(name string) bool { return name == "" })
	if len(named) == 0 {
		return "Requests take no server time."
	}
	note := "Service times: profile " + strings.Join(named, ", ")
	if t.some(func(c *sweepCell) bool { return c.BusyProfile }) {
		note += ", measured on a busy machine and possibly several times too high"
	}
	if len(named) < len(profiles) {
		none := t.only(func(c *sweepCell) bool { return !c.Real && c.Profile == "" })
		note += "; none for " + strings.Join(none.locks(), " and ")
	}
	return note + "."
}

// fullRuns is how many runs a simulated point rests on if it lacks none.
func (t *SweepTotals) fullRuns() (runs int) {
	for _, c := range t.cells {
		if !c.Real {
			runs = max(runs, c.Runs)
		}
	}
	return runs
}

// fewerRuns labels a simulated point that rests on fewer runs than were asked for.
func fewerRuns(runs, full int) string {
	if runs >= full {
		return ""
	}
	return fmt.Sprint("n=", runs)
}

// explainRuns says in the caption how many runs the points rest on. The legend explains the labels too, since a figure
// for print has no caption.
func (f *Figure) explainRuns(place string, full, fewer, missing int) {
	if full == 0 {
		return
	}
	f.caption = strings.TrimSpace(fmt.Sprintf("%s Each %s rests on %s", f.caption, place, quantity.Plural(full, "run")))
	if fewer > 0 {
		f.caption += ", or on n where it says so"
		f.series = append(f.series, series{name: fmt.Sprintf("only n of %d runs have a value", full), key: "n="})
	}
	if missing > 0 {
		f.caption += "; no run has a value for " + quantity.Plural(missing, place)
	}
	f.caption += "."
}
