package timeline

import (
	"cmp"
	"math"
	"slices"
	"sort"
	"time"
)

// None stands for "no such position", "no such call" and any other index that is missing.
const None = -1

const none = None

// Instant is a point of simulated time. Events at the same time are ordered by their position; a deadline comes before
// all events of its time, because whoever reads its clock at that time finds the deadline reached.
type Instant struct {
	Time     time.Duration
	Position int // none for a deadline
}

// Never comes after every other instant.
var Never = Instant{math.MaxInt64, Forever}

// Before reports whether x comes before y.
func (x Instant) Before(y Instant) bool {
	if x.Time != y.Time {
		return x.Time < y.Time
	}
	return x.Position < y.Position
}

// Compare orders two instants as cmp.Compare does.
func (x Instant) Compare(y Instant) int {
	return cmp.Or(cmp.Compare(x.Time, y.Time), cmp.Compare(x.Position, y.Position))
}

// FirstAt is the position of the event at an instant, or of the first that comes after a deadline.
func (tl *Timeline) FirstAt(x Instant) int {
	if x.Position != none {
		return x.Position
	}
	return sort.Search(len(tl.Events), func(i int) bool { return tl.Events[i].Time >= x.Time })
}

// InstantOf is when the event at a position happened.
func (tl *Timeline) InstantOf(position int) Instant {
	return Instant{tl.Events[position].Time, position}
}

// Earlier is the earlier of two instants.
func Earlier(x, y Instant) Instant {
	if y.Before(x) {
		return y
	}
	return x
}

// Later is the later of two instants.
func Later(x, y Instant) Instant {
	if x.Before(y) {
		return y
	}
	return x
}

// After is the instant after all events at a time.
func (tl *Timeline) After(at time.Duration) Instant {
	return Instant{at, tl.FirstAt(Instant{at + 1, none}) - 1}
}

// TimeAt is the time of the event at a position, or of the last one for a position behind it.
func (tl *Timeline) TimeAt(position int) time.Duration {
	return tl.Events[min(position, len(tl.Events)-1)].Time
}

// LatestEnds gives for each of a list the latest end of those up to it.
func LatestEnds[T any](list []T, end func(*T) int) []int {
	ends, latest := make([]int, len(list)), none
	for i := range list {
		latest = max(latest, end(&list[i]))
		ends[i] = latest
	}
	return ends
}

// FirstAfter finds the first of some rising positions that is above x.
func FirstAfter(positions []int, x int) int { return sort.SearchInts(positions, x+1) }

// PositionOf finds the event with an index among those before position limit, none if there is none. Indices mostly
// rise by one, so that it is mostly found at the first look.
func (tl *Timeline) PositionOf(index int64, limit int) int {
	if guess := index - tl.Events[0].Index; guess >= 0 && guess < int64(limit) && tl.Events[guess].Index == index {
		return int(guess)
	}
	k := sort.Search(limit, func(k int) bool { return tl.Events[k].Index >= index })
	if k == limit || tl.Events[k].Index != index {
		return none
	}
	return k
}

// Indices turns positions into indices of events, sorted and each once. None and the end of the history are left out.
func (tl *Timeline) Indices(positions ...int) []int64 {
	indices := make([]int64, 0, len(positions))
	for _, p := range positions {
		if p != none && p < len(tl.Events) {
			indices = append(indices, tl.Events[p].Index)
		}
	}
	slices.Sort(indices)
	return slices.Compact(indices)
}

// Position finds the event with an index.
func (tl *Timeline) Position(index int64) (position int, known bool) {
	if len(tl.Events) == 0 {
		return none, false
	}
	position = tl.PositionOf(index, len(tl.Events))
	return position, position != none
}
