package anomaly

import (
	"cmp"
	"slices"
	"time"
)

// Span is a time in which a machine did something.
type Span struct {
	Node     string
	From, To time.Duration
}

// LongestIdle is the longest time in which nobody used the lock although a client waited for it. The waits of the
// impaired machines do not count, and a machine does not use its hold during a pause.
//
// Say c1 holds from 1 s, is paused from 2 s to 16 s, and c2 waits from 3 s to 11 s. The lock was idle for 8 s.
func (r *Report) LongestIdle(impaired []string, pauses []Span) (longest time.Duration) {
	var uses []Span
	for _, h := range r.calls.holds {
		use := Span{h.grant.Node, h.grant.Time, h.end.time}
		for _, pause := range pauses {
			if pause.Node == use.Node && pause.From < use.To && pause.To > use.From {
				uses = append(uses, Span{use.Node, use.From, pause.From})
				use.From = pause.To
			}
		}
		uses = append(uses, use)
	}
	uses = slices.DeleteFunc(uses, func(use Span) bool { return use.To < use.From })
	slices.SortFunc(uses, func(a, b Span) int { return cmp.Compare(a.From, b.From) })
	for _, wait := range r.calls.waits {
		if !slices.Contains(impaired, wait.Node) {
			longest = max(longest, longestGap(wait, uses))
		}
	}
	return longest
}

func longestGap(wait Span, uses []Span) (longest time.Duration) {
	free := wait.From
	for _, use := range uses {
		longest = max(longest, min(use.From, wait.To)-free)
		free = max(free, use.To)
	}
	return max(longest, wait.To-free)
}
