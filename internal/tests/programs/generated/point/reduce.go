package point

import "slices"

// Reduce leaves out words for as long as a point stays wrong. No single word can be left out of the result. It keeps
// the subject and the bugs, and asks only about valid points, each at most once.
func Reduce(p Point, wrong func(Point) bool) Point {
	asked := map[string]bool{}
	leaveOut := func(words []string) bool {
		q := p.Without(words...)
		if asked[q.String()] || !q.Valid() {
			return false
		}
		if asked[q.String()] = true; !wrong(q) {
			return false
		}
		p = q
		return true
	}
	optional := func() []string { return p.Twin().List()[1:] }
	// Most words have nothing to do with a wrong result, so large parts go first.
	for size := len(optional()); size > 0; {
		if slices.ContainsFunc(slices.Collect(slices.Chunk(optional(), size)), leaveOut) {
			size = min(size, len(optional()))
		} else {
			size /= 2
		}
	}
	return p
}
