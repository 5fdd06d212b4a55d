package sim

import "time"

type lastTimerKey struct{}

// SetLastTimer lets a program that keeps its own timers answer Process.LastTimer. last returns the span until the last
// of them that is due within a span, or 0.
func (p Proxy) SetLastTimer(last func(within time.Duration) time.Duration) {
	p.locals.Store(lastTimerKey{}, last)
}

// LastTimer is the simulated time of the process's last timer that is due within a span, or the present time if it has
// none. It must be called on the engine's goroutine.
func (p *Process) LastTimer(within time.Duration) time.Duration {
	if last, set := p.locals.Load(lastTimerKey{}); set {
		return p.node.TrueTime(last.(func(time.Duration) time.Duration)(within))
	}
	w := p.node.world
	now := w.Now()
	w.mutex.Lock()
	defer w.mutex.Unlock()
	last := now
	for _, t := range p.active {
		if at := time.Duration(t.at); at <= now+within {
			last = max(last, at)
		}
	}
	return last
}
