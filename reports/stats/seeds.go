package stats

import (
	"fmt"
	"slices"
	"sort"
	"strconv"
	"strings"
)

// SeedSet is a set of seeds, as ascending ranges that do not touch.
type SeedSet []SeedRange

// SeedRange includes both of its ends.
type SeedRange struct{ First, Last uint64 }

// Add adds the seeds from first to last.
func (s *SeedSet) Add(first, last uint64) {
	ranges := *s
	from := sort.Search(len(ranges), func(i int) bool { return ranges[i].Last >= max(first, 1)-1 })
	to := from
	for ; to < len(ranges) && max(ranges[to].First, 1)-1 <= last; to++ {
		first, last = min(first, ranges[to].First), max(last, ranges[to].Last)
	}
	*s = slices.Replace(ranges, from, to, SeedRange{first, last})
}

// String lists the first ranges: "1-20, 25".
func (s SeedSet) String() string {
	const listed = 8
	var parts []string
	var more uint64
	for i, r := range s {
		switch {
		case i >= listed:
			more += r.Last - r.First + 1
		case r.First == r.Last:
			parts = append(parts, strconv.FormatUint(r.First, 10))
		default:
			parts = append(parts, fmt.Sprintf("%d-%d", r.First, r.Last))
		}
	}
	if more > 0 {
		return fmt.Sprintf("%s and %d more", strings.Join(parts, ", "), more)
	}
	return strings.Join(parts, ", ")
}
