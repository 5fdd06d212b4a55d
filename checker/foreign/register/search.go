package register

import (
	"encoding/binary"
	"math"

	"github.com/picklock-dev/picklock/checker"
	"github.com/picklock-dev/picklock/checker/history"
)

// search is Wing and Gong's depth-first search with Lowe's cache. Calls of unknown outcome make that explode, so it
// considers only linearizations with the fewest of them: none leaves the value unchanged, is overwritten blindly or
// comes last, and identical ones take effect in call order.
type search struct {
	known   []call   // in order of their calls
	classes [][]call // identical calls of unknown outcome, in call order
	done    []bool   // of known
	used    []int    // how many of each class are linearized
	first   int      // the first of known that is not done
	steps   int
	limit   int
	failed  map[string]bool // positions known to be dead ends
	scratch []byte
}

// judge searches within a number of steps. Unlike a timeout, that keeps the result deterministic.
func (p *part) judge(limit int) checker.Result {
	s := &search{limit: limit, failed: make(map[string]bool)}
	classes := make(map[[3]string]int)
	for _, c := range p.calls {
		if c.outcome != history.Info {
			s.known = append(s.known, c)
			continue
		}
		class := [3]string{c.f, c.argument, c.other}
		k, there := classes[class]
		if !there {
			k = len(s.classes)
			classes[class] = k
			s.classes = append(s.classes, nil)
		}
		s.classes[k] = append(s.classes[k], c)
	}
	s.done, s.used = make([]bool, len(s.known)), make([]int, len(s.classes))
	switch {
	case s.explain(p.initial, false):
		return checker.Holds
	case s.steps > s.limit:
		return checker.Unknown
	default:
		return checker.Violated
	}
}

// explain linearizes the remaining calls. fresh says that the previous call had an unknown outcome.
func (s *search) explain(value string, fresh bool) bool {
	if s.first == len(s.known) {
		return true
	}
	place := s.place(value, fresh)
	if s.failed[place] {
		return false
	}
	// Long keys cost more, so that the limit also bounds memory.
	if s.steps += 1 + len(place)/64; s.steps > s.limit {
		return false
	}
	if s.next(value, fresh) {
		return true
	}
	if s.steps <= s.limit {
		s.failed[place] = true
	}
	return false
}

func (s *search) next(value string, fresh bool) bool {
	bound := s.bound()
	first := s.first
	for i := first; i < len(s.known) && s.known[i].from < bound; i++ {
		c := &s.known[i]
		if s.done[i] || fresh && c.blind() {
			continue
		}
		after, legal := c.next(value)
		if !legal {
			continue
		}
		s.done[i] = true
		for s.first < len(s.known) && s.done[s.first] {
			s.first++
		}
		if s.explain(after, false) {
			return true
		}
		s.done[i], s.first = false, first
	}
	for k, class := range s.classes {
		if n := s.used[k]; n < len(class) && class[n].from < bound && !(fresh && class[n].blind()) {
			after, _ := class[n].next(value)
			if after == value {
				continue
			}
			s.used[k]++
			if s.explain(after, true) {
				return true
			}
			s.used[k]--
		}
	}
	return false
}

// bound is the earliest remaining return. No call after it can come next.
func (s *search) bound() int {
	bound := math.MaxInt
	for i := s.first; i < len(s.known) && s.known[i].from < bound; i++ {
		if !s.done[i] {
			bound = min(bound, s.known[i].to)
		}
	}
	return bound
}

// place is the cache key of the search's position.
func (s *search) place(value string, fresh bool) string {
	b := binary.AppendUvarint(s.scratch[:0], uint64(s.first))
	// What is done came before the bound, which only rises.
	for i, bound := s.first, s.bound(); i < len(s.known) && s.known[i].from < bound; i++ {
		if s.done[i] {
			b = binary.AppendUvarint(b, uint64(i-s.first))
		}
	}
	b = append(b, 0)
	for _, n := range s.used {
		b = binary.AppendUvarint(b, uint64(n))
	}
	if fresh {
		b = append(b, 1)
	} else {
		b = append(b, 0)
	}
	b = append(b, value...)
	s.scratch = b
	return string(b)
}

// blind reports whether a call overwrites the value without reading it.
func (c *call) blind() bool { return c.f == history.Write || c.f == put }
