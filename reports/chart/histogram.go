package chart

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

const roundedNote = " Values are rounded by less than 0.1 %."

// histogram counts the non-negative values of any number of runs.
type histogram struct {
	counts  map[int64]int
	n       int
	exact   bool // never round
	rounded bool
	sorted  []int64 // the keys of counts, or nil
}

func (h *histogram) addAll(d measure.Distribution) {
	for value, times := range d.Counts {
		h.add(value, times)
	}
}

func (h *histogram) merge(other *histogram) {
	if other.rounded {
		h.round()
	}
	for value, times := range other.Counts {
		h.add(value, times)
	}
}

func (h *histogram) add(value int64, times int) {
	if h.counts == nil {
		h.counts = map[int64]int{}
	}
	if drop := bits.Len64(uint64(value)) - significantBits; h.rounded && drop > 0 {
		value = value>>drop<<drop | 1<<(drop-1)
	}
	h.counts[value] += times
	h.n, h.sorted = h.n+times, nil
	if len(h.counts) > exactValues && !h.exact {
		h.round()
	}
}

func (h *histogram) round() {
	if exact := *h; !exact.rounded {
		*h = histogram{rounded: true}
		h.merge(&exact)
	}
}

// Counts yields the distinct values in ascending order, each with its count.
func (h *histogram) Counts(yield func(value int64, times int) bool) {
	if h.sorted == nil {
		h.sorted = slices.Sorted(maps.Keys(h.counts))
	}
	for _, value := range h.sorted {
		if !yield(value, h.counts[value]) {
			return
		}
	}
}

// Quantile is defined as for measure.Distribution.
func (h *histogram) Quantile(thousandths int) int64 {
	rank := (h.n*thousandths + 999) / 1000
	for value, times := range h.Counts {
		if rank -= times; rank <= 0 {
			return value
		}
	}
	return 0
}
