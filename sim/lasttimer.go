package sim

import (
	"slices"
	"time"
)

// A routine is what a process does whether or not it is called, such as a heartbeat. Its timers are known by their
// spans: those that were running at the first call of the process. A timer that is started for a call never is one.

type lastTimerKey struct{}

// SetLastTimer lets a program that keeps its own timers answer Process.LastTimer. last returns the span until the last
// of them that is due within a span, or 0.
func (p Proxy) SetLastTimer(last func(within time.Duration, withRoutines bool) time.Duration) {
	p.locals.Store(lastTimerKey{}, last)
}

// NoteCall says that the process is being called. It must be called on the engine's goroutine.
func (p *Process) NoteCall() {
	if p.routines != nil {
		return
	}
	p.node.world.mutex.Lock()
	defer p.node.world.mutex.Unlock()
	p.routines = make([]int64, len(p.active))
	for i, t := range p.active {
		p.routines[i] = t.span
	}
}

// LastTimer is the simulated time of the process's last timer that is due within a span, or the present time if it has
// none. It must be called on the engine's goroutine.
func (p *Process) LastTimer(within time.Duration, withRoutines bool) time.Duration {
	if last, set := p.locals.Load(lastTimerKey{}); set {
		return p.node.TrueTime(last.(func(time.Duration, bool) time.Duration)(within, withRoutines))
	}
	w := p.node.world
	now := w.Now()
	w.mutex.Lock()
	defer w.mutex.Unlock()
	last := now
	for _, t := range p.active {
		isRoutine := t.purpose == nil && slices.Contains(p.routines, t.span)
		if at := time.Duration(t.at); at <= now+within && (withRoutines || !isRoutine) {
			last = max(last, at)
		}
	}
	return last
}

// AwaitsReply reports whether the machine has sent a request whose reply has not arrived.
func (n *Node) AwaitsReply() bool {
	return slices.ContainsFunc(n.ends, func(e *end) bool {
		return !e.gone && (e.conn.unanswered || e.peer.arrival > n.world.now.Load())
	})
}
