package guest

import (
	"fmt"
	"os"
	"time"

	"github.com/picklock-dev/picklock/internal/base/lockcode"
	"github.com/picklock-dev/picklock/internal/base/textfile"
	"github.com/picklock-dev/picklock/scenarios/runner"
)

// mostStepBytes bounds the actions of one step, which are kept until it ends.
const mostStepBytes = 64 << 20

// A step costs as much as dozens of the simulator's own events. So a run ends once a machine has woken up many times in
// a row, less than busyPeriod apart, without doing anything that a verdict could depend on. wakeUpPart divides the
// limit on a history's events into that number.
const (
	busyPeriod = 5 * time.Millisecond
	wakeUpPart = 32
)

// idling counts such wake-ups.
type idling struct {
	wakeUps int
	last    time.Duration
	located bool // the guest has been asked for the line
}

// watchIdling is told the actions of each tick.
func (m *machine) watchIdling(actions []action) {
	s, now := &m.idling, m.process.Elapsed()
	if s.located {
		err := fmt.Errorf("%w: %s woke up %d times in a row without a request%s; end that loop, sleep longer, or raise %s",
			runner.ErrTooLong, m.on.Name(), s.wakeUps, stackEnds(m.dialer.detail), textfile.EventLimitVariable)
		m.process.Fail(&lockcode.Exception{Err: err, Text: err.Error(), At: lockcode.Blame(lockcode.Parse(m.dialer.detail))})
		return
	}
	if s.wakeUps++; now-s.last >= busyPeriod {
		s.wakeUps = 0
	}
	for _, a := range actions {
		if a.verb != "idle" && a.verb != "log" && a.verb != "broken" {
			s.wakeUps = 0
		}
	}
	if s.last = now; s.wakeUps > 0 && s.wakeUps >= textfile.MaxEvents()/wakeUpPart {
		s.located = true
		m.stepLocked(newEvent("locate", 0))
	}
}

// resident is the memory of a process in bytes; 0 where the system has no /proc.
func resident(pid int) uint64 {
	var size, pages uint64
	text, _ := os.ReadFile(fmt.Sprintf("/proc/%d/statm", pid))
	_, _ = fmt.Sscan(string(text), &size, &pages)
	return pages * uint64(os.Getpagesize())
}

// exceed ends a guest that has exceeded a limit within one step. It writes its stack as it exits.
func (p *process) exceed(why string) {
	if p.exceeded.CompareAndSwap(nil, &why) {
		_ = p.lifeline.Close()
	}
}
