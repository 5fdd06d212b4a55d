package generated

import (
	"flag"
	"maps"
	"slices"
	"strings"
	"testing"

	"github.com/picklock-dev/picklock/examples/internal/generated/point"
	"github.com/picklock-dev/picklock/internal/harness/decide"
	"github.com/picklock-dev/picklock/internal/harness/summary"
	"github.com/picklock-dev/picklock/scenarios"
	"github.com/picklock-dev/picklock/scenarios/campaign"
)

var bugsFlag = flag.Int("bugs", 2, "TestCountFindings: how many bugs each drawn program has, 1 or 2")

// Every failing seed is run again with evidence, so the findings of a program come from a part of its suite.
const mostCases, writtenSeeds = 150, 1

// costly words multiply the requests of a program.
var costly = strings.Fields("asyncnotes lockdb otherdb inner heartbeat ratelimit metrics status log cache alert info " +
	"twoleases nested servers3 nodedata entries pieces parallel longwork extends watchdog stops poll backoff blpop " +
	"subscribe lease10m trylock threads reentrant")

// lean leaves out the costly words that the bugs do not need.
func lean(p point.Point) point.Point {
	for _, word := range slices.Repeat(costly, 2) { // one word can need another
		if q := p.Without(word); q.Valid() {
			p = q
		}
	}
	return p
}

func (b *bench) defects(t *testing.T, p point.Point) []decide.Defect {
	t.Helper()
	s := b.start(t, p)
	defer s.close()
	c := campaign.Campaign{
		Implementations: []string{s.lock.Name}, Locks: s.locks, Workers: s.workers, Scenarios: s.lock.Suite(),
		NameDefects: true, Oversleep: true, Brief: true,
	}
	for _, scenario := range c.Scenarios {
		if scenario.Seeds = writtenSeeds; scenario.Cases == scenarios.Enumerated {
			scenario.Seeds = mostCases
		}
	}
	rows, err := c.Run(t.Context())
	if err != nil {
		t.Fatal(err)
	}
	all := decide.Rows(rows, decide.Options{Tolerate: []campaign.Kind{campaign.KindLeak}, OwnSeeds: true}).Defects
	for _, d := range all {
		t.Logf("%s in %d seeds (%s), under %q: %s", d.Name, d.Seeds, d.Source, d.Under, summary.Impact(d))
	}
	return all
}

// count is how the findings of a program compare with its bugs.
type count string

const (
	exact    count = "one finding for each bug"
	misnamed count = "as many findings as bugs, but a bug has none that fits it"
	split    count = "more findings than bugs"
	merged   count = "a bug is listed under the other"
	masked   count = "a bug shows only without the other"
	missed   count = "a bug does not show in this part of the suite, even alone"
)

func (b *bench) count(t *testing.T, p point.Point) count {
	t.Helper()
	all, bugs := b.defects(t, p), p.Bugs()
	findings := decide.Showing(all)
	lacking := func(among []decide.Defect) []point.Bug {
		return slices.DeleteFunc(slices.Clone(bugs), func(bug point.Bug) bool {
			return slices.ContainsFunc(among, func(d decide.Defect) bool { return bug.NamedBy(d.Name) })
		})
	}
	switch {
	case len(findings) > len(bugs):
		return split
	case len(findings) == len(bugs) && len(lacking(findings)) == 0:
		return exact
	case len(findings) == len(bugs):
		return misnamed
	case len(bugs) == 1:
		return missed
	}
	result := merged
	for _, bug := range lacking(all) {
		t.Log(bug.Word, "alone:")
		alone := b.defects(t, parse(t, p.Twin().String()+"."+bug.Word))
		if len(alone) == 0 {
			return missed
		} else if !slices.ContainsFunc(all, func(d decide.Defect) bool { return d.Name == alone[0].Name }) {
			result = masked
		}
	}
	return result
}

func TestOneFindingForEachBug(t *testing.T) {
	b := newBench(t)
	for _, text := range []string{
		"job.bug-keeponerror",                 // two names
		"job.bug-setnxexpire.bug-keeponerror", // both cite the acquire
		"job.bug-plaindel.bug-refuseddel",     // both delete another's key
		"handler.bug-getset.bug-readfirst",    // both break the invariant
	} {
		t.Run(text, func(t *testing.T) {
			if got := b.count(t, parse(t, text)); got != exact {
				t.Error(got)
			}
		})
	}
}

// TestCountFindings measures how often the findings of drawn programs are as many as their bugs.
func TestCountFindings(t *testing.T) {
	points := point.Sample(*seedFlag, *drawFlag, "")
	if *bugsFlag == 2 {
		points = point.Pairs(*seedFlag, *drawFlag)
	}
	for _, text := range strings.Fields(strings.ReplaceAll(*pointsFlag, ",", " ")) {
		points = append(points, parse(t, text))
	}
	if len(points) == 0 {
		t.Skip("it needs -draw or -points")
	}
	b, counts := newBench(t), map[count]int{}
	for _, p := range points {
		t.Run(lean(p).String(), func(t *testing.T) {
			result := b.count(t, lean(p))
			counts[result]++
			t.Log("=>", result)
		})
	}
	for _, result := range slices.Sorted(maps.Keys(counts)) {
		t.Logf("%3d  %s", counts[result], result)
	}
}
