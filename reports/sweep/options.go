package sweep

import (
	"cmp"
	"fmt"
	"maps"
	"slices"
	"strings"

	"github.com/picklock-dev/picklock/internal/base/quantity"
)

// This file words the locks of a sweep and their options for a caption.

// The options of a polling policy, besides the one that measure.Workload names.
const (
	retryMaxOption = "retry-max"
	jitterOption   = "jitter"
)

func (c *Cell) options() map[string]string {
	if c.Workload == nil {
		return nil
	}
	return c.Workload.Options
}

// optionText is an option with its value, or with its first and last value if it follows another varied quantity.
// It is "" if the lock lacks the option, or the sweep varies the option itself.
func (t *Totals) optionText(name string) string {
	values := t.Distinct(func(c *Cell) string { return c.options()[name] })
	switch {
	case values[0] == "" || t.varies(name):
		return ""
	case len(values) > 1:
		return name + "=" + values[0] + ".." + values[len(values)-1]
	}
	return name + "=" + values[0]
}

// differsIn reports whether the locks have different values of an option, or only some of them have it. It asks
// the whole sweep, since figures of one lock each, such as heat maps, are read side by side.
func (t *Totals) differsIn(name string) bool {
	return cmp.Or(t.whole, t).Only((*Cell).Ran).differBy(func(lock *Totals) string { return lock.optionText(name) })
}

// optionsNote gives some options of each lock, defaults included. It leaves out those in the lock's name, and
// those of pollingNote.
func (t *Totals) optionsNote(heading string, include func(name string) bool) string {
	text := t.byLock(func(lock *Totals) string {
		var options []string
		first := lock.Cells[0]
		for _, name := range slices.Sorted(maps.Keys(first.options())) {
			option := lock.optionText(name)
			saidElsewhere := first.isOfPolling(name) || slices.Contains(lockParts(first.Lock), option)
			if option != "" && include(name) && !saidElsewhere {
				options = append(options, option)
			}
		}
		return strings.Join(options, " ")
	})
	if text == "" {
		return ""
	}
	return heading + ": " + text + "."
}

// isOfPolling reports whether an option belongs to the cell's polling policy.
func (c *Cell) isOfPolling(name string) bool {
	return c.Workload != nil && c.Workload.Pause != "" &&
		(name == c.Workload.Pause || name == retryMaxOption || name == jitterOption)
}

// pollingNote words the policy of each lock that polls. It decides much of the waits, the load and the races, so a
// caption has it even if the locks agree.
func (t *Totals) pollingNote() string {
	text := t.byLock((*Totals).pollingText)
	if text == "" {
		return ""
	}
	return "Between two attempts: " + text + "."
}

// pollingText words the policy of one lock. A varied option stands by its name.
func (t *Totals) pollingText() string {
	w := t.Cells[0].Workload
	if w == nil || w.Pause == "" {
		return ""
	}
	option := func(name string) string { return cmp.Or(t.optionText(name), name) }
	isSet := func(name string) bool { return t.Some(func(c *Cell) bool { return NumberOf(c.options()[name]) != 0 }) }
	if !isSet(w.Pause) {
		return "no pause"
	}
	var changes []string
	if isSet(retryMaxOption) {
		changes = append(changes, "doubles up to "+option(retryMaxOption))
	}
	if isSet(jitterOption) {
		changes = append(changes, "is shortened by a random share of up to "+option(jitterOption))
	}
	if len(changes) == 0 {
		return "a fixed pause of " + option(w.Pause)
	}
	return "a pause of " + option(w.Pause) + " that " + quantity.List(changes)
}

// LabelsNote says which lock or option is behind each of the user's labels.
func (t *Totals) LabelsNote() string {
	var parts []string
	for _, name := range slices.Concat(t.Locks(), slices.Sorted(maps.Keys(t.Cells[0].options()))) {
		if label := t.Label(name, name); label != name {
			parts = append(parts, fmt.Sprintf(`"%s" is %s`, label, name))
		}
	}
	if len(parts) == 0 {
		return ""
	}
	return strings.Join(parts, "; ") + "."
}
