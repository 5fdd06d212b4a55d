package runner

import (
	"sync/atomic"
	"time"

	"github.com/picklock-dev/picklock/sim"
)

// picklock itself repeats an acquire that was refused or has failed. If the lock returns at once, a fixed pause makes
// the cost of a run grow with the lease. So those pauses grow, as a part of Oversleep.
const (
	// A refusal that takes longer than instantRefusal has had a pause of the lock's own.
	instantRefusal = 50 * time.Millisecond
	// The pauses grow from one part of the lease to another, and stay within a part of the liveness bound.
	shortestPausePart, longestPausePart, pauseGrowth = 128, 8, 6
	// In a sparing run each pause is longer by this part. A waiter is then late by at most that part of its wait.
	sparingGrowthPart = 32
	// punctualFailures is how many acquires fail in a row before their program slows down.
	punctualFailures = 1024
	// punctualConstructions is the same for the constructor of a restarted machine, which costs far more.
	punctualConstructions = 128
)

// pacing is shared between the engine and the clients.
type pacing struct {
	eager  atomic.Bool  // the run is not sparing at present
	latest atomic.Int64 // when the latest longer pause began, plus one; 0 = there was none
}

// mayPace leaves out the table of compare, which reports the waits.
func (c *testCase) mayPace() bool {
	return (c.setup.Oversleep.After > 0 || c.isPreliminary) && c.entry.Library && c.rules.paces
}

// Elapsed implements declared.Pacer.
func (s standIn) Elapsed() time.Duration { return s.run.world.Now() }

// PauseAfterRefusal implements declared.Pacer. A fair lock can take a pause for the end of a wait, and is left alone.
func (s standIn) PauseAfterRefusal(previous, took time.Duration) (pause time.Duration, longer bool) {
	r := s.run
	if !r.mayPace() || r.entry.Lease <= usualLease || r.entry.Guarantees.Fair || took > instantRefusal {
		return 0, false
	}
	now, longest := r.world.Now(), r.longestPacedPause()
	r.noteLongerPause()
	if !r.pacing.eager.Load() {
		return min(previous+previous/sparingGrowthPart, longest), true
	}
	pause = min(max(pauseGrowth*previous, r.scenario.Lease/shortestPausePart), longest)
	// Waiters whose attempts have collided must not stay in step.
	jitter := sim.Mix(r.setup.Seed, uint64(s.number), uint64(now)) % uint64(pause/2)
	return pause - time.Duration(jitter), true
}

func (r *run) noteLongerPause() { r.pacing.latest.Store(int64(r.world.Now()) + 1) }

func (r *run) longestPacedPause() time.Duration {
	span := r.scenario.Lease
	if grace := r.scenario.Grace; grace > 0 {
		span = min(span, grace)
	}
	return max(span/longestPausePart, firstPause)
}

// failures counts the acquires of a client that have ended in an error, in a row.
type failures struct {
	count int
	pause time.Duration // the latest of pauseAfterFailures
}

func (f *failures) note(err error) {
	f.count++
	if err == nil {
		*f = failures{}
	}
}

// pauseAfterFailures follows a round of the program. It keeps a client that only fails from filling the history.
func (c *client) pauseAfterFailures() {
	f, r := &c.failures, c.run
	if f.count < punctualFailures || !r.mayPace() {
		return
	}
	r.noteLongerPause()
	f.pause = min(max(f.pause+f.pause/sparingGrowthPart, time.Millisecond), r.longestPacedPause())
	c.process.Clock().Sleep(f.pause)
}

// pauseAfterConstructor is the time until a constructor that has failed is called again. It delays no recovery.
func (c *client) pauseAfterConstructor() time.Duration {
	r := c.run
	if c.handles < punctualConstructions || !r.mayPace() || r.world.Now()+longestPause > r.scenario.Heal {
		return firstPause
	}
	r.noteLongerPause()
	return longestPause
}
