package sim

import (
	"slices"
	"time"
)

// Sum returns a hash of the message's content. It is the same for both transports.
func (m *Message) Sum() uint64 { return m.sum() }

// Timers returns when the machine's timers will fire, in ascending order, unless its clock changes.
func (n *Node) Timers() []time.Duration {
	w := n.world
	w.mutex.Lock()
	defer w.mutex.Unlock()
	var times []time.Duration
	for _, t := range n.process.active {
		times = append(times, time.Duration(max(n.clock.fires(t.deadline), w.now.Load())))
	}
	slices.Sort(times)
	return times
}

// Draws returns how many numbers were drawn.
func (s *Stream) Draws() uint64 { return s.draws }
