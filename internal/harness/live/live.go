// Package live words and paces what picklock.Test and the command print while a campaign runs. No result depends on it.
package live

import (
	"fmt"
	"strings"
	"time"

	"github.com/picklock-dev/picklock/internal/base/quantity"
	"github.com/picklock-dev/picklock/internal/base/visible"
	"github.com/picklock-dev/picklock/scenarios/campaign"
)

// The gap between two lines of progress in a log grows from firstGap to longestGap. Some CI services end a job that
// is silent for ten minutes.
const (
	firstGap   = 10 * time.Second
	longestGap = 5 * time.Minute
	// stageGap is the gap before the first line about a stage of the user's code.
	stageGap = time.Second
)

// Log decides when a log gets a line of progress.
type Log struct {
	Began, Printed time.Time

	stage string // of the last line
}

// NewLog starts one.
func NewLog(now time.Time) Log { return Log{Began: now, Printed: now} }

// Due reports whether a line is printed now. The first line of a stage with a name comes sooner.
func (l *Log) Due(now time.Time, stage string) bool {
	gap := min(max(now.Sub(l.Began)/3, firstGap), longestGap)
	if stage != l.stage {
		gap = stageGap
	}
	if now.Sub(l.Printed) < gap {
		return false
	}
	l.Printed, l.stage = now, stage
	return true
}

// While calls tick every so often from another goroutine, until work returns.
func While(work, tick func()) {
	ticker, done := time.NewTicker(stageGap/5), make(chan struct{})
	defer ticker.Stop()
	go func() {
		for {
			// ranked: a tick only prints
			select {
			case <-ticker.C:
				tick()
			case <-done:
				return
			}
		}
	}()
	defer func() { done <- struct{}{} }()
	work()
}

// Building is the stage in which Go code is compiled.
const Building = "building the test"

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
