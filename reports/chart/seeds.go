package chart

import (
	"fmt"
	"slices"
	"sort"
	"strconv"
	"strings"
)

// seedSet is a set of seeds, as ascending ranges that do not touch.
type seedSet []seedRange

type seedRange struct{ first, last uint64 }

func (s *seedSet) add(first, last uint64) {
	ranges := *s
	from := sort.Search(len(ranges), func(i int) bool { return ranges[i].last >= max(first, 1)-1 })
	to := from
	for ; to < len(ranges) && max(ranges[to].first, 1)-1 <= last; to++ {
		first, last = min(first, ranges[to].first), max(last, ranges[to].last)
	}
	*s = slices.Replace(ranges, from, to, seedRange{first, last})
}

// String lists the first ranges: "1-20, 25".
func (s seedSet) String() string {
	const listed = 8
	var parts []string
	var more uint64
	for i, r := range s {
		switch {
		case i >= listed:
			more += r.last - r.first + 1
		case r.first == r.last:
			parts = append(parts, strconv.FormatUint(r.first, 10))
		default:
			parts = append(parts, fmt.Sprintf("%d-%d", r.first, r.last))
		}
	}
	if more > 0 {
		return fmt.Sprintf("%s and %d more", strings.Join(parts, ", "), more)
	}
	return strings.Join(parts, ", ")
}
