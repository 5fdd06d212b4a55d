package model

import (
	"cmp"
	"slices"
	"strings"
	"time"

	"github.com/picklock-dev/picklock/checker/linearizability"
)

// A call of unknown outcome stays pending for ever, and can double the number of configurations. This file has the
// rules that keep that number small.

// helpsIn tells for which steps it can make another one legal to take them before they are forced.
func (s *search) helpsIn(c configuration) func(slot int) bool {
	m := s.Model
	if m.Leased {
		return func(slot int) bool { return s.helpsWithLease(c, slot) }
	}
	var refuses bool
	var releasing []int32
	// Anonymous steps of one kind do the same, so only the one that must return first is tried.
	var urgent [2 * (Renew + 1)]*linearizability.Step
	kindOf := func(x *linearizability.Step) linearizability.Action {
		if x.Lenient {
			return 2*x.Action + 1
		}
		return 2 * x.Action
	}
	for slot, x := range s.pending {
		if c.done[slot] == '1' {
			continue
		}
		refuses = refuses || x.Action == linearizability.Refuse
		if x.Action == linearizability.Release {
			releasing = append(releasing, x.Client)
		}
		first := urgent[kindOf(x)]
		if first == nil ||
			x.Return != linearizability.None && (first.Return == linearizability.None || x.Return < first.Return) {
			urgent[kindOf(x)] = x
		}
	}
	return func(slot int) bool {
		x := s.pending[slot]
		if m.Anonymous && urgent[kindOf(x)] != x {
			return false
		}
		return x.Action != linearizability.Acquire || m.Takeover || refuses || m.Anonymous && len(releasing) > 0 ||
			slices.Contains(releasing, x.Client)
	}
}

func (s *search) helpsWithLease(c configuration, slot int) bool {
	x, twin := s.pending[slot], s.twins[slot]
	switch {
	case x.Return != linearizability.None:
		return true
	case x.Action != linearizability.Acquire && x.Client != c.state.Owner:
		return false
	case twin < 0 || c.done[twin] == '1':
		return true
	}
	other := s.pending[twin].Client
	return other != x.Client && (c.state.Owner == other || c.state.Owner == x.Client)
}

// findTwins gives each pending call of unknown outcome the slot of the previous one that has the same effect, or -1.
// Clients that have no other step left are interchangeable, unless one of them holds the lock.
func (s *search) findTwins() {
	type effect struct {
		action linearizability.Action
		client int32
		lease  time.Duration
	}
	previous := map[effect]int{}
	s.twins = s.twins[:0]
	for slot, x := range s.pending {
		s.twins = append(s.twins, -1)
		if x.Return != linearizability.None {
			continue
		}
		e := effect{x.Action, x.Client, s.Detail(x).Lease}
		if s.stepsLeft[x.Client] == 1 {
			e.client = linearizability.Nobody
		}
		if twin, known := previous[e]; known {
			s.twins[slot] = twin
		}
		previous[e] = slot
	}
}

// prune drops each configuration that another one covers, and those beyond the width of the search. It prefers those
// that have taken the fewest steps early, and in a narrow search those with different outlines.
func (s *search) prune() {
	const outlines = 8 // for which a narrow search has room, at least
	slices.SortStableFunc(s.current, func(a, b configuration) int {
		return cmp.Or(strings.Count(a.done, "1")-strings.Count(b.done, "1"), cmp.Compare(a.state.now, b.state.now))
	})
	kept, alike := s.current[:0], map[configuration][]configuration{}
	for _, c := range s.current {
		switch key := s.outline(c); {
		case s.anyCovers(alike[key], c):
		case len(kept) == s.width, s.width < maxConfigurations && len(alike[key]) == s.width/outlines:
			s.incomplete = true
		default:
			kept, alike[key] = append(kept, c), append(alike[key], c)
		}
	}
	s.current = kept
}

// outline is a configuration without its timing and its calls of unknown outcome.
func (s *search) outline(c configuration) configuration {
	var done []byte
	for slot, x := range s.pending {
		if x.Return != linearizability.None {
			done = append(done, c.done[slot])
		}
	}
	c.state.timing, c.done = timing{}, string(done)
	return c
}

// anyCovers reports whether one of some configurations with the outline of c allows every continuation of c. A call of
// unknown outcome need never take effect, so it is better left pending.
func (s *search) anyCovers(alike []configuration, c configuration) bool {
	const maxComparisons = 64
	s.budget -= 1 + len(s.pending)/slotsPerUnit
	return slices.ContainsFunc(alike[:min(len(alike), maxComparisons)], func(other configuration) bool {
		if !other.state.allows(c.state.timing) {
			return false
		}
		for slot := len(c.done) - 1; slot >= 0; slot-- {
			if other.done[slot] > c.done[slot] {
				return false
			}
		}
		return true
	})
}
