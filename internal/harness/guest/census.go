package guest

import "github.com/picklock-dev/picklock/sim"

// background asks the guest what the machine keeps running. It reads no clock, since asking must not change the run.
func (m *machine) background() sim.Background {
	m.guest.mutex.Lock()
	defer m.guest.mutex.Unlock()
	actions, err := m.guest.process.step(m.last, newEvent("census", 0))
	if err != nil {
		m.process.Fail(err)
	}
	counts := map[string]int{}
	for _, a := range actions {
		if a.verb == "alive" {
			counts[a.word] = int(a.id)
		}
	}
	return sim.Background{Threads: counts["threads"], Tasks: counts["tasks"], Timers: counts["timers"]}
}
