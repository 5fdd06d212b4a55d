package generated

import (
	"flag"
	"maps"
	"slices"
	"strings"
	"testing"

	"github.com/picklock-dev/picklock/checker/explain/cause"
	"github.com/picklock-dev/picklock/internal/dev/threshold"
	"github.com/picklock-dev/picklock/internal/harness/decide"
	"github.com/picklock-dev/picklock/internal/harness/summary"
	"github.com/picklock-dev/picklock/internal/tests/programs/generated/point"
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

func (b *bench) defects(t *testing.T, p point.Point, whole bool) []decide.Defect {
	t.Helper()
	s := b.start(t, p)
	defer s.close()
	c := campaign.Campaign{
		Implementations: []string{s.lock.Name}, Locks: s.locks, Workers: s.workers, Scenarios: s.lock.Suite(),
		NameDefects: true, Oversleep: true, Brief: true,
	}
	for _, scenario := range c.Scenarios {
		if whole {
			break
		}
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
		t.Logf("%s in %d seeds (%s; %s), under %q: %s", d.Name, d.Seeds, d.Source, d.Signatures, d.Under,
			summary.Impact(d))
	}
	return all
}

// count is how the findings of a program compare with its bugs.
type count string

const (
	exact    count = "one finding for each bug"
	split    count = "a finding for each bug, and further ones"
	misnamed count = "at least as many findings as bugs, but a bug has none that fits it"
	merged   count = "a bug is listed under the other"
	masked   count = "a bug shows only without the other"
	missed   count = "a bug does not show, even alone"
)

// fixedBugs has the bugs that the fix for a mistake removes, among those with a fitting name.
var fixedBugs = map[cause.Mistake]string{
	cause.AfterRelease:  "dutyafterstop dutyafterrelease",
	cause.SharedToken:   "sharedtoken",
	cause.NotHeld:       "erroracquire renewforeign neverstepdown leadsonerror",
	cause.StillRenewed:  "renewforever keeponerror",
	cause.WrongToken:    "encodedtoken",
	cause.FailedRelease: "firstserver deleteonce encodedtoken",
	cause.NoRelease:     "keeponerror cancelrelease",
	cause.FailedRenewal: "dropsonerror",
	cause.EarlyRelease:  "earlyrelease",
	cause.NoRequest:     "threadblind",
	cause.IgnoredReply:  "erroracquire",
}

func fits(bug point.Bug, d decide.Defect) bool {
	_, mistake := cause.CutMistake(d.Signature)
	return bug.NamedBy(d.Name) && summary.Fix(d) != "" &&
		(mistake == "" || slices.Contains(strings.Fields(fixedBugs[mistake]), strings.TrimPrefix(bug.Word, "bug-")))
}

// eachFits reports whether every bug has a fitting finding of its own.
func eachFits(bugs []point.Bug, findings []decide.Defect) bool {
	if len(bugs) == 0 {
		return true
	}
	for i, d := range findings {
		if fits(bugs[0], d) && eachFits(bugs[1:], slices.Concat(findings[:i], findings[i+1:])) {
			return true
		}
	}
	return false
}

// count runs a part of the suite, and the whole of it if that part is too small for one of the bugs.
func (b *bench) count(t *testing.T, p point.Point) count {
	t.Helper()
	if result := b.countIn(t, p, false); result != missed {
		return result
	}
	t.Log("the whole suite:")
	return b.countIn(t, p, true)
}

func (b *bench) countIn(t *testing.T, p point.Point, whole bool) count {
	t.Helper()
	all, bugs := b.defects(t, p, whole), p.Bugs()
	switch findings := decide.Showing(all); {
	case eachFits(bugs, findings) && len(findings) == len(bugs):
		return exact
	case eachFits(bugs, findings):
		return split
	case len(findings) >= len(bugs):
		return misnamed
	case len(bugs) == 1:
		return missed
	}
	result := merged
	for _, bug := range bugs {
		if eachFits([]point.Bug{bug}, all) {
			continue
		}
		t.Log(bug.Word, "alone:")
		alone := b.defects(t, parse(t, p.Twin().String()+"."+bug.Word), whole)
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

		"loop.bug-neverstepdown.bug-dutyafterrelease",  // one name
		"loop.bug-sharedtoken",                         // one bug in the renewal and the release
		"job.bug-refusedexpire.bug-encodedtoken",       // both keep the key
		"job.zkqueue.bug-midnightkey.bug-nameorder",    // both overlook an older node
		"job.token.asyncrelease.declared.bug-plaindel", // a late release deletes its own thread's next key
		"job.servers3.halfwork.bug-firstserver",        // each path releases, but only in part
		"loop.bug-sharedtoken.bug-neverstepdown",       // one name and one line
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
	b, counts, ran := newBench(t), map[count]int{}, 0
	for _, p := range points {
		t.Run(lean(p).String(), func(t *testing.T) {
			result := b.count(t, lean(p))
			counts[result]++
			ran++
			t.Log("=>", result)
		})
	}
	for _, result := range slices.Sorted(maps.Keys(counts)) {
		t.Logf("%3d  %s", counts[result], result)
	}
	percent := 85
	if *bugsFlag == 2 { // one bug often masks the other
		percent = 50
	}
	threshold.AtLeast(t, percent, counts[exact], ran, "programs have "+string(exact))
}
