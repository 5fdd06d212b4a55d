// Package live words and paces what picklock.Test and the command print while a campaign runs. No result depends on it.
package live

import (
	"fmt"
	"time"

	"github.com/picklock-dev/picklock/internal/base/visible"
	"github.com/picklock-dev/picklock/scenarios/campaign"
)

// The gap between two lines of progress in a log grows from FirstGap to longestGap. Some CI services end a job that
// is silent for ten minutes.
const (
	FirstGap   = 10 * time.Second
	longestGap = 5 * time.Minute
)

// Due reports whether a log gets another line of progress, given the time since the start and since the last line.
func Due(elapsed, silent time.Duration) bool {
	return silent >= min(max(elapsed/3, FirstGap), longestGap)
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
