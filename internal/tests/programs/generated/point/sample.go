package point

import (
	"math/rand/v2"
	"slices"
	"strings"
)

// subjects has each subject as often as it is to be tried. Few bugs fit a claim.
var subjects = strings.Fields("job job job handler handler handler handler loop loop periodic periodic " +
	"claim claim claim claim lock lock semaphore")

// Sample draws n broken points with different twins, so that it gives n correct programs too. The bugs take turns in a
// random order. language is "" for Go. A longer sample of a seed begins with the shorter one.
func Sample(seed uint64, n int, language string) (sample []Point) {
	random := rand.New(rand.NewPCG(seed, 0))
	turns := slices.DeleteFunc(slices.Clone(bugs), func(b Bug) bool {
		return language != "" && !slices.Contains(portable, b.Word)
	})
	twins := map[string]bool{}
	for i := range n {
		if i%len(turns) == 0 {
			random.Shuffle(len(turns), func(a, b int) { turns[a], turns[b] = turns[b], turns[a] })
		}
		p := drawBroken(random, turns[i%len(turns)], language)
		// Few words are portable, so a large sample in another language has to repeat twins.
		for tries := 0; twins[p.Twin().String()] && tries < 20; tries++ {
			p = drawBroken(random, turns[i%len(turns)], language)
		}
		twins[p.Twin().String()], sample = true, append(sample, p)
	}
	return sample
}

// drawBroken keeps a subject for many tries, so that those in which the bug needs rare words are drawn too.
func drawBroken(random *rand.Rand, b Bug, language string) Point {
	blank := empty()
	if language != "" {
		blank = blank.with(language)
	}
	for {
		subject := subjects[random.IntN(len(subjects))]
		if language != "" && !slices.Contains(portable, subject) {
			continue
		}
		for range 100 {
			if p := addWords(random, blank.with(subject)); b.realIn(p) {
				return p.with(b.Word)
			}
		}
	}
}

// addWords changes p, which nobody else has yet.
func addWords(random *rand.Rand, p Point) Point {
	inGo := p.Language() == ""
	for _, d := range dimensions[1:] {
		w := d.words[random.IntN(len(d.words))]
		if random.IntN(100) < d.percent && w.fits(p) && (inGo || slices.Contains(portable, w.name)) {
			p.has[w.name] = true
		}
	}
	return p
}
