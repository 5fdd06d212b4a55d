package guest

import (
	"strings"
	"time"

	"github.com/picklock-dev/picklock/internal/base/lockcode"
)

func noStall(string, int64) time.Duration { return 0 }

// allowStalls has the machine's preemption points answered during a step. Each costs an exchange with the guest, so
// that asks only once a stall fault is aimed at the machine.
func (m *machine) allowStalls(at stamp) {
	p := m.guest.process
	p.on = m.on // parameters are answered during a step too
	if !m.process.Preemptible() {
		return
	}
	if !m.preemptible {
		m.preemptible = true
		_, _ = p.step(at, newEvent("preempt", 0)) // no thread can run; an error comes again in the next step
	}
	p.stall = m.stall
}

func (m *machine) stall(file string, line int64) time.Duration {
	name := strings.Join(strings.Fields(lockcode.FileName(file)), "_") // a fault's site is one word
	return m.process.Stall(name + ":" + decimal(line))
}
