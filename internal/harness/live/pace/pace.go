// Package pace decides when a line of progress is printed. No result depends on it.
package pace

import "time"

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
