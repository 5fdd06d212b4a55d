package locktest_test

import (
	"regexp"
	"slices"
	"strings"
	"testing"

	"github.com/picklock-dev/picklock/internal/dev/long"
)

const application = "./application"

func TestApplications(t *testing.T) {
	newModule(t).expect(map[string]string{
		"ExportedClient":     passes,
		"Localhost":          `declared: lease 1m, longest 20s\s+calls: \d+ worked.*` + passes,
		"OtherHost":          `call the stand-in[^\n]*dialed cache:6379.*--- FAIL`,
		"SharedGenerator":    passes,
		"Housekeeping":       passes,
		"HousekeepingBroken": `overlap/.*reduced to [^\n]*\b[2-4] operations` + replays,
	}, application)
}

func TestDeployments(t *testing.T) {
	long.ForRelease(t)
	newModule(t).expect(map[string]string{
		"Cluster":       passes,
		"ClusterBroken": `overlap/` + replays,
		"Majority":      passes,
		"Minority":      `overlap/` + replays,
		"ClusterLoop":   passes,
		"MajorityLoop":  passes,
	}, application, "-picklock.shrink=0s")
}

func TestErrorsOfEachStageAreShown(t *testing.T) {
	m := newModule(t)
	run := []string{"go", "test", application, "-v", "-run=TestStages", "-picklock.seeds=2", "-picklock.shrink=0s"}
	out := m.run(run...)
	cases := strings.Split(out, "=== RUN   TestStages/")[1:]
	if len(cases) != 3*4*2 || strings.Contains(out, "the harness") {
		t.Fatal(out)
	}
	for _, own := range cases {
		switch name, _, _ := strings.Cut(own, "\n"); {
		case strings.HasSuffix(name, "-panic"):
			m.match(own, `my words.*stages_test.go:\d+.*"error: my words"`)
		case !strings.Contains(name, "background"): // a go statement discards the result
			m.match(own, `my words`)
		}
	}
	m.env = []string{"FAIL_TO_LOAD=1"}
	m.match(m.run(run...), `my words.*stages_test.go:\d+`)
}

func TestRunawayCodeIsStopped(t *testing.T) {
	m := newModule(t)
	const piled = `one acquire on c\d has started \d+ goroutines that keep running at runaway_test.go:\d+` + replays
	m.env = []string{"PICKLOCK_MAX_EVENTS=20000", "PICKLOCK_MAX_GROWTH=32"}
	m.expect(map[string]string{
		"RenewerPerHold": passes,
		"RenewersGrow":   piled,
		"RenewersStay":   piled,
		"EndlessSleeps":  `400000 messages and timers, and the code is at runaway_test.go:\d+` + replays,
		"EndlessGrowth":  `over 32 MiB of memory.*runaway_test.go:\d+` + replays,
	}, application, "-picklock.seed=1")
}

// Without frame pointers, each preemption point walks the stack.
func TestCachedStallSitesKeepTheHashes(t *testing.T) {
	m := newModule(t)
	hashes := func() []string {
		return regexp.MustCompile(`hash \w+`).FindAllString(m.run("go", "test", "-v", "-count=1", "-short",
			"-run=^Test(WatchdogWaits|CompareAndSwap)$"), -1)
	}
	cached := hashes()
	m.env = []string{"GODEBUG=tracefpunwindoff=1"}
	if walked := hashes(); len(cached) != 2 || !slices.Equal(cached, walked) {
		t.Errorf("got %q with the cache, and %q without", cached, walked)
	}
}
