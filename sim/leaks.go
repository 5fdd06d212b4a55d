package sim

import (
	"cmp"
	"slices"

	"github.com/picklock-dev/picklock/internal/base/lockcode"
)

// strays lists the goroutines that have outlived the world, other than those of Process.Go, and the first of their
// lines in the code under test. A crash would have ended those of its process, so they are no leak.
func (w *World) strays() (names []string, source string) {
	all := goroutinesOf(func(p *Process) bool { return p.node.world == w })
	if len(all) == 0 {
		return []string{"a library's goroutine"}, ""
	}
	for p, goroutines := range all { // order-free: the names are sorted, and the least source is kept
		if p != p.node.process || p.node.crashed {
			continue
		}
		for _, g := range goroutines {
			name := "a library's goroutine"
			if i := slices.IndexFunc(g.Stack, lockcode.Owns); i >= 0 {
				name = lockcode.Site(g.Stack[i])
				source = min(cmp.Or(source, name), name)
			}
			names = append(names, p.node.name+"/"+name)
		}
	}
	slices.Sort(names)
	return slices.Compact(names), source
}
