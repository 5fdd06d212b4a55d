//go:build !go1.28

package sim

import (
	"runtime"
	"unsafe"
)

// stackRecord mirrors internal/profilerecord.StackRecord.
type stackRecord struct{ stack []uintptr }

// Package pprof prints a goroutine's labels but does not give their address, which identifies the task.
//
//go:linkname goroutineProfile runtime.pprof_goroutineProfileWithLabels
func goroutineProfile(records []stackRecord, labels []unsafe.Pointer) (n int, ok bool)

// Goroutines lists the goroutines of this incarnation, in no fixed order. Call it on the engine's goroutine, where they
// are all blocked. It is slow.
func (p *Process) Goroutines() []Origin {
	return goroutinesOf(func(q *Process) bool { return q == p })[p]
}

func goroutinesOf(wanted func(*Process) bool) map[*Process][]Origin {
	all := map[*Process][]Origin{}
	for {
		room := runtime.NumGoroutine() + 16
		records, sets := make([]stackRecord, room), make([]unsafe.Pointer, room)
		n, ok := goroutineProfile(records, sets)
		if !ok {
			continue
		}
		for i := range n {
			if t := taskOf((*labels)(sets[i])); t != nil && wanted(t.process) {
				all[t.process] = append(all[t.process], Origin{Stack: framesAt(records[i].stack), Purpose: t.purpose})
			}
		}
		return all
	}
}
