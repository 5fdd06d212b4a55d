// Package live words what picklock.Test and the command print while a campaign runs. No result depends on it.
package live

import (
	"fmt"
	"strings"
	"time"

	"github.com/picklock-dev/picklock/internal/base/quantity"
	"github.com/picklock-dev/picklock/internal/base/visible"
	"github.com/picklock-dev/picklock/scenarios/campaign"
)

// Preparation names the stage of a campaign that has no seed yet, and says how far it has come.
func Preparation(p *campaign.Preparation) (stage, state string) {
	if name := visible.Line(p.Implementation); p.HasKeys {
		stage = "listing the steps of " + name
		return stage, stage + ", " + quantity.Plural(p.Runs, "run") + " so far"
	}
	stage = "finding the lock keys of " + visible.Line(p.Implementation)
	return stage, stage
}

// Sighting is the line for a defect that has just been seen.
func Sighting(s *campaign.Sighting) string {
	about := s.About
	if s.Source != "" {
		about += " (" + s.Source + ")"
	}
	return visible.Line(fmt.Sprintf("%s: found %s in seed %d of %s: %s", s.Row.Implementation, s.Name, s.Seed,
		s.Row.Scenario.Name, about))
}

// Untestable is the line for a lock's first seed without a verdict.
func Untestable(u *campaign.Untestable) string {
	reason, _, _ := strings.Cut(u.Reason, "\n")
	return visible.Line(fmt.Sprintf("%s: no verdict in seed %d of %s: %s", u.Row.Implementation, u.Seed,
		u.Row.Scenario.Name, reason))
}

// Slow is the line for a seed that keeps its worker busy.
func Slow(s *campaign.SlowSeed) string {
	return visible.Line(fmt.Sprintf("%s: seed %d of %s is still running after %v", s.Row.Implementation, s.Seed,
		s.Row.Scenario.Name, s.Elapsed.Round(time.Second)))
}
