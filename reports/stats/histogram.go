package stats

import (
	"maps"
	"math/bits"
	"slices"

	"github.com/picklock-dev/picklock/checker/measure"
)

// A histogram is exact up to exactValues distinct values. Beyond that it rounds them to significantBits, which bounds
// its size and is off by less than 0.1 %.
const (
	exactValues     = 1 << 16
	significantBits = 10
)

// Histogram counts the non-negative values of any number of runs.
type Histogram struct {
	counts  map[int64]int
	N       int
	Exact   bool // never round
	Rounded bool
	sorted  []int64 // the keys of counts, or nil
}

// AddAll counts the values of a run.
func (h *Histogram) AddAll(d measure.Distribution) {
	for value, times := range d.Counts {
		h.Add(value, times)
	}
}

func (h *Histogram) merge(other *Histogram) {
	if other.Rounded {
		h.round()
	}
	for value, times := range other.Counts {
		h.Add(value, times)
	}
}

// Add counts a value a number of times.
func (h *Histogram) Add(value int64, times int) {
	if h.counts == nil {
		h.counts = map[int64]int{}
	}
	if drop := bits.Len64(uint64(value)) - significantBits; h.Rounded && drop > 0 {
		value = value>>drop<<drop | 1<<(drop-1)
	}
	h.counts[value] += times
	h.N, h.sorted = h.N+times, nil
	if len(h.counts) > exactValues && !h.Exact {
		h.round()
	}
}

func (h *Histogram) round() {
	if exact := *h; !exact.Rounded {
		*h = Histogram{Rounded: true}
		h.merge(&exact)
	}
}

// Counts yields the distinct values in ascending order, each with its count.
func (h *Histogram) Counts(yield func(value int64, times int) bool) {
	if h.sorted == nil {
		h.sorted = slices.Sorted(maps.Keys(h.counts))
	}
	for _, value := range h.sorted {
		if !yield(value, h.counts[value]) {
			return
		}
	}
}

// Occurrences says how often a value occurs.
func (h *Histogram) Occurrences(value int64) int { return h.counts[value] }

// Quantile is defined as for measure.Distribution.
func (h *Histogram) Quantile(thousandths int) int64 {
	rank := (h.N*thousandths + 999) / 1000
	for value, times := range h.Counts {
		if rank -= times; rank <= 0 {
			return value
		}
	}
	return 0
}
