package sweep

import (
	"cmp"
	"fmt"
	"slices"
	"strings"

	"github.com/picklock-dev/picklock/internal/base/near"
	"github.com/picklock-dev/picklock/internal/base/quantity"
)

// Select returns the totals of some locks, in the order in which they are named. A name is written as for --impl:
// "zk/polling" selects that lock with whatever options, and "zk/polling:interval=5ms" only with that one.
func (t *Totals) Select(names []string) (*Totals, error) {
	selected := t.Only(func(*Cell) bool { return false })
	selected.whole = nil // its figures say nothing of the other locks
	locks := t.Locks()
	for _, name := range names {
		name = strings.TrimSpace(name)
		matching := slices.DeleteFunc(slices.Clone(locks), func(lock string) bool { return !namesLock(name, lock) })
		if len(matching) == 0 {
			var known []string
			for _, lock := range locks {
				known = append(known, strings.Join(lockParts(lock), ":"))
			}
			return nil, fmt.Errorf("%q is not in the sweep; %s", name,
				cmp.Or(near.Meant(name, known), "it has "+quantity.List(known)))
		}
		for _, lock := range matching {
			if !slices.Contains(selected.Locks(), lock) {
				selected.Cells = append(selected.Cells, t.Only(func(c *Cell) bool { return c.Lock == lock }).Cells...)
			}
		}
	}
	return selected, nil
}

// lockParts splits "zk/polling, interval=5ms" into the implementation and each option.
func lockParts(lock string) []string {
	implementation, options, _ := strings.Cut(lock, ", ")
	return append([]string{implementation}, strings.Fields(options)...)
}

func namesLock(name, lock string) bool {
	parts := lockParts(lock)
	rest, found := strings.CutPrefix(name+":", parts[0]+":")
	for _, option := range parts[1:] {
		rest = strings.TrimPrefix(strings.Replace(":"+rest, ":"+option+":", ":", 1), ":")
	}
	return found && rest == ""
}
