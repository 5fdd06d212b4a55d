package sim

import (
	"runtime"
	"time"

	"github.com/picklock-dev/picklock/internal/base/lockcode"
)

// Code takes no simulated time, so a loop that polls the clock would never end. It therefore sleeps after each
// pollReadings readings: for a millisecond, or for one part in pollGrowth of its wait so far. A loop that stamps
// 100,000 items then takes 0.1 s, and one that waits for a week needs under 2 million readings. The shims have the
// same rule.
const (
	freeReadings = 10_000 // before the first sleep of a process
	pollReadings = 1000
	pollGrowth   = 100
)

// pollCount counts the readings of a process's clock in one instant; guarded by World.mutex.
type pollCount struct {
	at       int64
	readings int
	waited   time.Duration // by the loop that has woken at that instant
	seen     bool
}

// countReadingLocked reports whether the caller has to sleep before it reads the clock.
func (p *Process) countReadingLocked(now int64) (sleeps bool) {
	s, config := &p.polling, &p.node.world.config
	if !config.Contain || config.LongestPoll == 0 || p.nextTimer != nil { // a Proxy counts by itself
		return false
	}
	if s.at != now {
		*s = pollCount{at: now, seen: s.seen}
	}
	s.readings++
	return s.readings >= freeReadings || s.seen && s.readings >= pollReadings
}

// sleepInPoll lets time pass for a loop that polls the clock, or ends the run if the loop has waited too long.
func (p *Process) sleepInPoll() {
	w := p.node.world
	w.mutex.Lock()
	waited := p.polling.waited
	p.polling = pollCount{seen: true}
	w.mutex.Unlock()
	if onEngine() {
		return
	}
	if waited > w.config.LongestPoll {
		p.abort(lockcode.Spin, "a loop has polled the clock for longer than the lease")
		runtime.Goexit()
	}
	span := max(time.Millisecond, waited/pollGrowth)
	p.library.Sleep(span)
	now := w.sinceStart()
	w.mutex.Lock()
	p.polling = pollCount{at: now, waited: waited + span, seen: true}
	w.mutex.Unlock()
}

// endIfPolling ends a goroutine of a crashed process that polls the runtime's clock, which stands still meanwhile.
func endIfPolling() {
	if p := contained(); p != nil && p.lateReadings.Add(1)%freeReadings == 0 && !onEngine() {
		runtime.Goexit()
	}
}
