//go:build race

package sim

import (
	"runtime"
	"unsafe"
)

// DetectsRaces says that the program has the race detector.
const DetectsRaces = true

// Unordered runs a wait that the race detector does not take for synchronization. Otherwise each wait would order all
// that its goroutine has done before all later events, through the engine.
//
// That holds only among the goroutines of this machine. Machines share no memory in production, so a test's variable
// that two of them use must not count as a race.
func (p Proxy) Unordered(wait func()) {
	runtime.RaceReleaseMerge(unsafe.Pointer(p.node))
	runtime.RaceDisable()
	defer runtime.RaceEnable()
	wait()
}

// orderBefore orders the Unordered waits of all other machines before what a client machine does next.
func (w *World) orderBefore(next *Node) {
	for _, n := range w.nodes {
		if n != next && next.service == nil {
			runtime.RaceAcquire(unsafe.Pointer(n))
		}
	}
}
