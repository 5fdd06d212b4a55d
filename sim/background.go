package sim

// Background counts what a program keeps running, other than goroutines.
type Background struct{ Threads, Tasks, Timers int }

type backgroundKey struct{}

// SetBackground lets a program that has its own threads and timers answer Process.Background.
func (p Proxy) SetBackground(count func() Background) { p.locals.Store(backgroundKey{}, count) }

// Background must be called on the engine's goroutine. Of Go's timers it counts those of AfterFunc, since the garbage
// collector frees any other for which no goroutine waits.
func (p *Process) Background() (b Background) {
	if count, set := p.locals.Load(backgroundKey{}); set {
		return count.(func() Background)()
	}
	p.node.world.mutex.Lock()
	defer p.node.world.mutex.Unlock()
	for _, t := range p.active {
		if t.function != nil {
			b.Timers++
		}
	}
	return b
}
