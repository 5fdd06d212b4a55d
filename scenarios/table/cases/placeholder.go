package cases

import (
	"regexp"
	"slices"
	"strings"

	"github.com/picklock-dev/picklock/scenarios/table/moment"
)

func hasPlaceholder(fault string) bool {
	return strings.Contains(fault, anyMoment) || strings.Contains(fault, anyRequest)
}

func (f *form) hasMoments() bool { return slices.ContainsFunc(f.faults, hasPlaceholder) }

var (
	onMessage   = regexp.MustCompile(`^(?i:lose|delay) (?i:reply to )?` + anyRequest)
	namesServer = regexp.MustCompile(`(?i)\bserver\b`)
)

// applies reports whether the form has an enumerated case at a moment of a situation.
func (f *form) applies(s *situation, m moment.Moment) bool {
	if !slices.Contains(f.phases, m.Phase) || s.only != nil && !slices.Contains(s.only, m.Phase) {
		return false
	}
	return (m.Phase != moment.Wait || s.waitsAt != "") && f.canHit(m)
}

// canHit reports whether the form's faults can be written for a moment.
func (f *form) canHit(m moment.Moment) bool {
	if m.Everywhere { // only a fault on a message can name its server
		return !slices.ContainsFunc(f.faults, func(fault string) bool { return !onMessage.MatchString(fault) })
	}
	needsRequest := func(fault string) bool { return strings.Contains(fault, anyRequest) }
	return !slices.Contains(moment.Times, m) || !slices.ContainsFunc(f.faults, needsRequest)
}

// at returns the faults of one case, without the stage.
func (f *form) at(s *situation, m moment.Moment) (lines []string) {
	for _, fault := range f.withLength(f.faults) {
		lines = append(lines, s.place(fault, m))
	}
	return onEveryServer(lines)
}

func (f *form) stageFaults() []string { return onEveryServer(f.withLength(f.stage)) }

func (f *form) withLength(faults []string) (lines []string) {
	for _, fault := range faults {
		lines = append(lines, strings.ReplaceAll(fault, anyLength, f.length))
	}
	return lines
}

// onEveryServer has "server" mean all of a lock's servers. A case has too few seeds to draw some of them.
func onEveryServer(faults []string) (lines []string) {
	for _, fault := range faults {
		if namesServer.MatchString(fault) && !strings.HasPrefix(strings.ToLower(fault), "maybe") {
			fault = "maybe 1/1 " + fault
		}
		lines = append(lines, fault)
	}
	return lines
}
