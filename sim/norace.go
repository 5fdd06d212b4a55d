//go:build !race

package sim

// DetectsRaces says that the program has the race detector.
const DetectsRaces = false

// Unordered runs a wait. With the race detector, that does not count as synchronization.
func (Proxy) Unordered(wait func()) { wait() }

func (*World) orderBefore(*Node) {}
