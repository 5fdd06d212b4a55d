package timeline

import (
	"slices"
	"sort"
)

// Succession answers who held a lock in what order.
type Succession struct {
	Claims []Claim
	// different holds, for each claim, the latest earlier one of another client, none if there is none.
	different []int
	// Own lists the claims in order, by client and number of the hold.
	Own map[[2]int][]int
}

// ReliedOn lists the holds of a lock without those that were over before their holders were told of them: these succeed
// nobody.
func (log *Lock) ReliedOn() []Claim {
	return slices.DeleteFunc(slices.Clone(log.Claims), func(c Claim) bool {
		return c.Ending.ByItself() && c.Empty() && !c.Exempted
	})
}

// NewSuccession orders the holders of a lock.
func NewSuccession(log *Lock) Succession {
	claims := log.ReliedOn()
	s := Succession{Claims: claims, different: make([]int, len(claims)), Own: make(map[[2]int][]int)}
	for i := range claims {
		c := claims[i].Client
		of := [2]int{c, claims[i].Number}
		s.Own[of] = append(s.Own[of], i)
		s.different[i] = none
		if i > 0 {
			s.different[i] = i - 1
			if claims[i-1].Client == c {
				s.different[i] = s.different[i-1]
			}
		}
	}
	return s
}

// Latest finds the last claim that started before now, none if there is none.
func (s *Succession) Latest(now Instant) int {
	return sort.Search(len(s.Claims), func(i int) bool { return !s.Claims[i].Start.Before(now) }) - 1
}

// HeldBy finds the hold under which client c acts: the last that started before now, nil if there is none, or if it was
// given up by then.
func (s *Succession) HeldBy(c, number int, now Instant) *Claim {
	own := s.Own[[2]int{c, number}]
	k := sort.Search(len(own), func(i int) bool { return !s.Claims[own[i]].Start.Before(now) })
	if k == 0 {
		return nil
	}
	if held := &s.Claims[own[k-1]]; !held.GivenUp() || !held.End.Before(now) {
		return held
	}
	return nil
}

// LatestOfOthers finds the last claim of anybody but client c that started before now, and was not over by then; nil if
// there is none.
func (s *Succession) LatestOfOthers(c int, now Instant) *Claim {
	i := s.Latest(now)
	for i != none {
		switch x := &s.Claims[i]; {
		case x.Client == c:
			i = s.different[i]
		case x.Ending.ByItself() && x.Empty():
			i--
		default:
			return x
		}
	}
	return nil
}
