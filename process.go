package picklock

import (
	"fmt"
)

// Failf fails the run with an assertion of the caller's own. The failure is shrunk and reported like any violation. It
// has no effect once the machine has crashed.
func (m *Machine) Failf(format string, args ...any) {
	if message := fmt.Sprintf(format, args...); !linked().Abort(message) {
		panic(fmt.Sprintf("picklock: Failf was called by a goroutine that did not start on %s: %s", m.Name(), message))
	}
}

// PerProcess returns the value that the machine's process keeps under key; the first call makes it with create. All
// threads of the machine share the value, and a crash discards it. Use it for what a real process has once, such as a
// connection pool or a registry of held locks. The key must be comparable.
func PerProcess[T any](m *Machine, key any, create func() T) T {
	type typed struct{ key any } // one for each T
	value, ok := linked().Local(typed{key}, func() any { return new(create()) })
	if !ok {
		panic("picklock: PerProcess was called by a goroutine that did not start on " + m.Name())
	}
	return *value.(*T)
}
