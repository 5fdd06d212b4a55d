package point

import (
	"math/rand/v2"
	"slices"
	"strings"
)

// requestWords are the surroundings that only add requests to a program.
var requestWords = strings.Fields("metrics cache status info ratelimit heartbeat log alert lastrun inner peek")

// Edit is a program with one bug, and two later versions of it.
type Edit struct {
	Original Point
	// Harmless has more or fewer requests, and Worse has a second bug.
	Harmless, Worse Point
}

// Edits draws n programs. Every other harmless edit removes requests, if the program has any to spare.
func Edits(seed uint64, n int) (edits []Edit) {
	random := rand.New(rand.NewPCG(seed, 2))
	for i, worse := range Pairs(seed, n) {
		p := worse.Without(worse.Bugs()[random.IntN(mostBugs)].Word)
		var fewer, more []Point
		for _, w := range requestWords {
			if p.Has(w) {
				fewer = append(fewer, p.Without(w))
			} else {
				more = append(more, p.with(w))
			}
		}
		invalid := func(q Point) bool { return !q.Valid() }
		choices := slices.DeleteFunc(more, invalid)
		if fewer = slices.DeleteFunc(fewer, invalid); len(fewer) > 0 && (i%2 == 1 || len(choices) == 0) {
			choices = fewer
		}
		edits = append(edits, Edit{p, choices[random.IntN(len(choices))], worse})
	}
	return edits
}
