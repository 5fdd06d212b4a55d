//go:build go1.28

package sim

// Goroutines lists nothing on a Go release whose goroutine profile has not been checked, see goroutines.go. Requests
// that a client library sends from a goroutine of its own then have no source line.
func (p *Process) Goroutines() []Origin { return nil }

func goroutinesOf(func(*Process) bool) map[*Process][]Origin { return nil }
