// Package upgrade holds what several readers need to know about earlier releases. Readers pass names through it and
// then deal with current names only. Stored files are never altered. See docs/reference/limits.md.
package upgrade

import (
	"strings"
	"time"
)

// Format returns the current name of a file format, such as "lockstep replay 2" or "lockstep-history/1". The project
// was first released as lockstep, and the rename changed no format version.
func Format(name string) string {
	if rest, old := strings.CutPrefix(name, "lockstep"); old {
		return "picklock" + rest
	}
	return name
}

// Oversleep removes two suffixes from a saved run's value, such as "after-2-anywhere-paced". They switched on what
// every run that oversleeps now does.
func Oversleep(value string) string {
	return strings.NewReplacer("-anywhere", "", "-paced", "").Replace(value)
}

// RetiredProperty reports whether name was a property of lockstep that no scenario could violate. Scenarios and replay
// files may still name it.
func RetiredProperty(name string) bool {
	switch name {
	case "deadlock", "fairness", "hand-over", "herd":
		return true
	}
	return false
}

// Failover reads what earlier releases recorded only in the text of a fault: whether it is a failover, whether that
// lost nothing, and for how long the old primary kept serving.
func Failover(text string) (is, kept bool, goesOn time.Duration) {
	_, after, _ := strings.Cut(text, " goes on for ")
	word, _, _ := strings.Cut(after, " ")
	goesOn, _ = time.ParseDuration(word) // zero if the text has none
	return strings.HasPrefix(text, "fail over "), strings.Contains(text, " losing nothing"), goesOn
}
