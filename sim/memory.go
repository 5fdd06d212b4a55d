package sim

import "sync"

// memory is what a world hands on to a later one of the process: slices that have grown, with nothing in them. They
// hold no channel, timer or goroutine of a world then.
type memory struct {
	queue  queue
	outbox []item // what goroutines asked for since the last quiescence; guarded by World.mutex
	spare  []item // the next outbox
	free   []*Message
}

var memories sync.Pool

func takeMemory() memory {
	if m, ok := memories.Get().(*memory); ok {
		return *m
	}
	return memory{}
}

// leaveMemory is the last thing that a world does. Goroutines that have leaked may go on asking.
func (w *World) leaveMemory() {
	w.mutex.Lock()
	defer w.mutex.Unlock()
	m := w.memory
	w.memory = memory{}
	m.forgetWorld()
	memories.Put(&m)
}

// forgetWorld also clears the slices beyond their length. A message that was taken from the free list and never came
// back would stay there, and keep its whole world alive.
func (m *memory) forgetWorld() {
	clear(m.queue.heap[:cap(m.queue.heap)])
	clear(m.outbox[:cap(m.outbox)])
	clear(m.spare[:cap(m.spare)])
	clear(m.free[len(m.free):cap(m.free)])
	m.queue.heap, m.outbox = m.queue.heap[:0], m.outbox[:0]
}
