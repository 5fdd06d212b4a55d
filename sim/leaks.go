package sim

import (
	"cmp"
	"runtime"
	"slices"
	"strings"

	"github.com/picklock-dev/picklock/internal/base/lockcode"
)

const libraryGoroutine = "a library's goroutine"

// Stray is a goroutine that has outlived its world.
type Stray struct {
	Origin
	Process *Process
}

// Managed reports whether Process.Go started the goroutine, which obliges it to end with its machine.
func (s Stray) Managed() bool {
	return slices.ContainsFunc(s.Stack, func(f runtime.Frame) bool {
		return strings.HasSuffix(f.Function, "/sim.(*goroutine).run")
	})
}

// Crashed reports whether the goroutine's process had crashed before the end of the world.
func (s Stray) Crashed() bool { return s.Process != s.Process.node.process || s.Process.node.crashed }

// Source is where the goroutine waits in the code under test, as "lock.go:45"; "" = it runs none of that code.
func (s Stray) Source() string {
	if i := slices.IndexFunc(s.Stack, lockcode.Owns); i >= 0 {
		return lockcode.Site(s.Stack[i])
	}
	return ""
}

// NameStrays returns the values of Result.Leaks and Result.LeakSource for some goroutines.
func NameStrays(strays []Stray) (names []string, source string) {
	for _, s := range strays {
		own := s.Source()
		if own != "" {
			source = min(cmp.Or(source, own), own)
		}
		names = append(names, s.Process.node.name+"/"+cmp.Or(own, libraryGoroutine))
	}
	slices.Sort(names)
	return slices.Compact(names), source
}

// addStrays lists the goroutines that have outlived the world. A crash would have ended those of its process, so they
// count only if they are managed.
func (r *Result) addStrays(w *World) {
	all := goroutinesOf(func(p *Process) bool { return p.node.world == w })
	for p, goroutines := range all { // order-free: Strays promises no order
		for _, g := range goroutines {
			if s := (Stray{g, p}); s.Managed() || !s.Crashed() {
				r.Strays = append(r.Strays, s)
			}
		}
	}
	switch {
	case len(r.Leaks) > 0: // managed goroutines are named by their labels
	case len(all) == 0:
		r.Leaks = []string{libraryGoroutine}
	default:
		r.Leaks, r.LeakSource = NameStrays(r.Strays)
	}
}
