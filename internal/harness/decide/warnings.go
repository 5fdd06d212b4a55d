package decide

import (
	"slices"

	"github.com/picklock-dev/picklock/checker"
	"github.com/picklock-dev/picklock/checker/property/exclusion"
	"github.com/picklock-dev/picklock/scenarios"
	"github.com/picklock-dev/picklock/scenarios/campaign"
)

// Warning is one that neither fails its lock nor is accepted.
type Warning struct {
	// Defect describes a seed that shows it: one without a fault, if there is one.
	Defect
	Strength Strength
}

// Strength says how likely a warning is to be a bug.
type Strength int

// The strengths, the strongest first.
const (
	// WithoutFault is a warning with a counterexample that needs no fault.
	WithoutFault Strength = iota
	// Serious is one whose counterexample is always shown.
	Serious
	Ordinary
	// Common is one that many correct locks get.
	Common
)

// IsStrong reports whether a warning is listed with its source line and its fix.
func (w *Warning) IsStrong() bool { return w.Strength <= Serious }

var (
	// These warnings have an incident, and so do those of the checker's limitations.
	alwaysShown = []scenarios.Warning{
		scenarios.InterleavingError, scenarios.ErrorAfterWork, scenarios.StaleSession, scenarios.EndlessRenewal,
		scenarios.ExpiredGrant, scenarios.NeedlessRefusal, scenarios.StoppedWork,
	}
	shownOnRequest = []scenarios.Warning{
		scenarios.Leftover, scenarios.SkippedRelease, scenarios.MissedTimeout, scenarios.SequenceOverflow,
		scenarios.RemovedNode, scenarios.CancelledUnlock, scenarios.UndeclaredError,
	}
)

// HasIncident reports whether a name is that of a warning which a counterexample can show.
func HasIncident(name string) bool {
	return AlwaysShown(name) || slices.Contains(shownOnRequest, scenarios.Warning(name)) ||
		name != "" && slices.ContainsFunc(checker.Limitations(), func(l checker.Limitation) bool {
			return exclusion.WarningOf(l) == name
		})
}

// AlwaysShown reports whether a warning's counterexample is printed even if it fails nothing.
func AlwaysShown(name string) bool { return slices.Contains(alwaysShown, scenarios.Warning(name)) }

// warnings lists those of all locks, the strongest first.
func warnings(rows []*campaign.Row) (all []Warning) {
	for _, w := range campaign.Warnings(rows) {
		if !w.Row.Fails(w.Name) && !w.Row.Accepts(string(w.Name)) {
			own := Of(rows, w.Row.Implementation)
			all = append(all, byError(own, warningOf(own, w.Name))...)
		}
	}
	rankWarnings(all)
	return all
}

// byError divides a warning that is about several errors, since each needs a fix of its own.
func byError(rows []*campaign.Row, whole Warning) (parts []Warning) {
	listed := map[string]bool{}
	for _, row := range rows {
		for _, seen := range row.Warnings {
			for _, e := range seen.Errors {
				if string(seen.Name) == whole.Name && !listed[e.Error] {
					part := whole
					part.Part, part.Row, part.Seed, part.About = len(parts)+1, row, e.Seed, e.Text
					parts, listed[e.Error] = append(parts, part), true
				}
			}
		}
	}
	if len(parts) < 2 {
		return []Warning{whole}
	}
	return parts
}

func rankWarnings(all []Warning) {
	slices.SortStableFunc(all, func(a, b Warning) int { return int(a.Strength - b.Strength) })
}

// warningOf sums a warning over the rows of one lock.
func warningOf(rows []*campaign.Row, name scenarios.Warning) Warning {
	w := Warning{Defect: sample{}.occurrences(rows, string(name)).defect(rows[0], string(name)), Strength: Ordinary}
	if w.Status = Waived; name.IsCommon() {
		w.Strength = Common
		return w
	} else if AlwaysShown(w.Name) {
		w.Strength = Serious
	}
	for _, row := range rows {
		for _, seen := range row.Warnings {
			if first := seen.WithoutFault; seen.Name == name && first.Seed != 0 {
				w.Strength, w.Row, w.Seed, w.About = WithoutFault, row, first.Seed, first.Text
				return w
			}
		}
	}
	return w
}
