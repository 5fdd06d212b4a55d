// Package heap paces the garbage collector of a worker process.
package heap

import (
	"os"
	"runtime"
	"runtime/debug"
	"runtime/metrics"
	"sync"
)

// Most worlds are small and short, so it is cheapest to let several pass before any garbage is collected. The same
// factor would turn a history of 150 MB into a process of 750 MB, so the garbage is also limited in bytes.
const (
	mostPercent  = 400
	leastPercent = 50
	mostGarbage  = 80 << 20
)

// Pace adjusts GOGC to the live heap after each collection, unless the user has set it.
var Pace = sync.OnceFunc(func() {
	if os.Getenv("GOGC") == "" {
		adjust(0)
	}
})

func adjust(earlier int) {
	live := []metrics.Sample{{Name: "/gc/heap/live:bytes"}}
	metrics.Read(live)
	percent := percentFor(live[0].Value.Uint64())
	if percent != earlier {
		debug.SetGCPercent(percent)
	}
	runtime.AddCleanup(new(*byte), adjust, percent) // the next collection finds it unreachable
}

func percentFor(live uint64) int {
	return int(min(max(100*mostGarbage/max(live, 1), leastPercent), mostPercent))
}
