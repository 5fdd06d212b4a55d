package cause_test

import (
	"cmp"
	"fmt"
	"os"
	"path/filepath"
	"regexp"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/picklock-dev/picklock"
	"github.com/picklock-dev/picklock/checker"
	"github.com/picklock-dev/picklock/internal/cause"
	"github.com/picklock-dev/picklock/internal/harness/kept"
	"github.com/picklock-dev/picklock/internal/lockcode"
	"github.com/picklock-dev/picklock/internal/sample"
	"github.com/picklock-dev/picklock/scenarios"
	"github.com/picklock-dev/picklock/scenarios/runner"
	"github.com/picklock-dev/picklock/scenarios/search"
	"github.com/picklock-dev/picklock/sim"
)

// clients gives each program a client.
func clients(programs ...string) string {
	text := fmt.Sprintf("clients: %d\nprogram:\n", len(programs))
	for i, program := range programs {
		text += fmt.Sprintf("  c%d: [%s]\n", i+1, program)
	}
	return text
}

// holds is a program that starts at a time and holds the lock for a while.
func holds(from, length string) string { return "wait " + from + ", lock, work " + length + ", unlock" }

func faults(lines ...string) string { return "faults: |\n  " + strings.Join(lines, "\n  ") + "\n" }

var (
	renews, onZooKeeper = picklock.Lock{Renews: true}, picklock.Lock{ZooKeeper: true}

	longHold     = clients(holds("0s", "1900ms"), holds("20ms", "50ms"))
	twoLongHolds = clients(holds("0s", "1900ms"), holds("20ms", "1500ms"))
	shortHold    = clients(holds("0s", "100ms"), holds("500ms", "50ms"))
	reentry      = clients("lock, lock, work 5ms, unlock, unlock")
	lateRelease  = clients(holds("0s", "5ms"), holds("20ms", "900ms"), holds("1500ms", "5ms")) +
		faults("cut holder-redis for 1400ms silent at 8ms")
	impatient = clients(holds("0s", "900ms"), "wait 100ms, lock for 200ms, work 5ms, unlock", holds("200ms", "5ms"))
)

var cases = []struct {
	bug            string
	lock           picklock.Lock
	scenario, name string
	patterns       string // that the history alone shows
}{
	{"no-owner-check", picklock.Lock{}, lateRelease, "overlap/deleted/release", "L1"},
	{"same-token", picklock.Lock{}, lateRelease, "overlap/identity/shared", "L1"},
	{
		"reused-token",
		picklock.Lock{},
		clients(holds("0s", "5ms")+", "+holds("0s", "900ms"), holds("1800ms", "5ms")) +
			faults("delay request of c1>redis by 1700ms on c1 before EVAL"),
		"overlap/identity/reused", "L1",
	},
	{
		"clean-up", picklock.Lock{}, clients(holds("0s", "900ms"), holds("100ms", "5ms"), holds("300ms", "5ms")) +
			faults("lose request of c2>redis on c2 before SET"), "overlap/deleted/clean-up", "L2",
	},
	{
		"getset", picklock.Lock{}, clients(holds("0s", "900ms"), holds("1200ms", "500ms"), holds("1200ms", "500ms")) +
			faults("crash c1 at 100ms"), "overlap/overwritten/getset", "R1 L6",
	},
	{
		"late-start", picklock.Lock{}, clients(holds("0s", "900ms"), holds("20ms", "50ms")) +
			faults("delay reply of c1>redis by 500ms on c1 before SET"), "overlap/expired/late-start", "L5",
	},
	{
		"no-refresh",
		picklock.Lock{Reentrant: true},
		clients("lock, work 600ms, lock, work 800ms, unlock, unlock", holds("20ms", "50ms")),
		"overlap/expired/not-refreshed", "L5",
	},
	{
		"clock",
		picklock.Lock{},
		clients(holds("10ms", "900ms"), holds("20ms", "5ms")) + faults("clock c1 offset -500ms"),
		"overlap/expired/clock", "",
	},
	{"never-renews", renews, longHold, "overlap/unrenewed/never-started", "L5"},
	{"renews-once", renews, longHold, "overlap/unrenewed/stopped", "L5"},
	{"renews-in-vain", renews, longHold, "overlap/unrenewed/no-effect", "L5"},
	{"no-reentry", picklock.Lock{Reentrant: true}, reentry, "errors/needless/acquire", ""},
	{"reentry-fails", picklock.Lock{Reentrant: true}, reentry, "errors/needless/acquire", ""},
	{"renews-late", renews, longHold, "overlap/unrenewed/too-late", "L5"},
	{
		"renews-until-error", renews, longHold + faults("lose request of c1>redis on c1 before EVAL"),
		"overlap/unrenewed/gave-up", "L5",
	},
	{
		"renews-and-waits", renews, longHold + faults("lose request of c1>redis silent on c1 before EVAL"),
		"overlap/unrenewed/unanswered", "L5",
	},
	{
		"renews-unheard", renews, twoLongHolds + faults("remove job on redis at 100ms"), "overlap/unrenewed/refused", "",
	},
	{
		"renews-blindly", renews, twoLongHolds + faults("remove job on redis at 100ms"), "overlap/overwritten/renewal", "L3",
	},
	{"renews-for-ever", renews, shortHold + faults("lose release of c1"), "stuck/leaked/renewed", "L7"},
	{"no-ttl", picklock.Lock{}, shortHold + faults("crash c1 at 50ms"), "stuck/leaked/no-ttl", "L7"},
	{"long-ttl", picklock.Lock{}, shortHold + faults("crash c1 at 50ms"), "stuck/leaked/long-ttl", "L7"},
	{"livelock", picklock.Lock{}, shortHold, "stuck/retrying/livelock", ""},
	{
		"permit", picklock.Lock{Permits: 2}, clients(holds("0s", "100ms"), holds("0s", "100ms"), holds("500ms", "5ms")) +
			faults("lose release of c1", "lose release of c2"), "stuck/leaked/permit", "",
	},
	{
		"permit-by-clock",
		picklock.Lock{Permits: 2},
		clients(holds("0s", "900ms"), holds("0s", "900ms"), holds("600ms", "5ms")) + faults("clock c3 offset +500ms"),
		"overlap/expired/clock", "",
	},
	{
		"local-mutex",
		picklock.Lock{},
		clients(holds("0s", "5ms")+", "+holds("0s", "5ms")) + faults("lose release of c1"),
		"stuck/asleep/no-request", "L8",
	},
	{"poisoned", picklock.Lock{}, shortHold + faults("lose release of c1"), "errors/handle/failed-release", ""},
	{
		"fence-apart", picklock.Lock{}, clients(holds("0s", "5ms"), holds("100ms", "5ms")) +
			faults("delay request of c1>redis by 300ms on c1 before SET"), "token/counted/separately", "",
	},
	{"fence-local", picklock.Lock{}, shortHold, "token/counted/on-client", ""},
	{"panics", picklock.Lock{}, shortHold, "code/panic/acquire", ""},
	{"zk-no-recheck", onZooKeeper, impatient, "overlap/unchecked/wake-up", ""},
	{"zk-abandons", onZooKeeper, impatient, "stuck/leaked/abandoned", ""},
	{"zk-unlock", onZooKeeper, shortHold + faults("lose release of c1"), "stuck/leaked/failed-release", ""},
	{
		"zk-create", onZooKeeper, shortHold + faults("lose reply of c1>zookeeper on c1 before CREATE #2"),
		"stuck/leaked/lost-reply", "",
	},
	{
		"zk-absent", onZooKeeper, clients(holds("0s", "200ms"), holds("100ms", "5ms")) +
			faults("delay request of c2>zookeeper by 300ms on c2 before EXISTS"), "stuck/asleep/missed-release", "",
	},
}

func setUp(t *testing.T, bug string, lock picklock.Lock, text string) runner.Setup {
	t.Helper()
	head := "name: example\nlock: {lease: 1s}\nnetwork: 1ms\nheal: 2s\nuntil: 3s\n"
	if lock.Lease = time.Second; lock.ZooKeeper {
		head, lock.Lease = strings.Replace(head, "1s", "4s", 1)+"server: zookeeper\n", 4*time.Second
	}
	entry, err := newBroken(bug, lock).Entry(bug)
	if err != nil {
		t.Fatal(err)
	}
	runner.Register(entry)
	s, err := scenarios.Parse("example.yaml", []byte(head+text))
	if err != nil {
		t.Fatal(err)
	}
	return runner.Setup{Scenario: s, Implementation: bug, Seed: 1, Trace: sim.Full}
}

func defectOf(t *testing.T, setup runner.Setup) (*runner.Outcome, runner.Choice) {
	t.Helper()
	outcome, err := runner.Finish(t, setup)
	if err != nil {
		t.Fatal(err)
	}
	choice, fails := outcome.Defect(nil)
	if !fails {
		t.Fatalf("nothing is violated: %v", outcome.Verdicts[0])
	}
	return outcome, choice
}

func TestEachBugHasItsNameAndLine(t *testing.T) {
	source, err := os.ReadFile("locks_test.go")
	if err != nil {
		t.Fatal(err)
	}
	for _, test := range cases {
		t.Run(test.bug, func(t *testing.T) {
			outcome, choice := defectOf(t, setUp(t, test.bug, test.lock, test.scenario))
			defect, story := choice.Defect, kept.Story(outcome, choice)
			if defect.Name != test.name || !cause.Known(defect.Name) {
				t.Fatalf("got %s, want %s:\n%s", defect.Name, test.name, story)
			}
			line, mark := strings.Split(string(source), "\n")[max(defect.Source.Line-1, 0)], test.bug
			if strings.HasPrefix(mark, "renews") {
				mark = "renews"
			}
			if !slices.Contains(strings.Fields(line), mark) {
				t.Errorf("%s is blamed: %s", defect.Site(), line)
			}
			var patterns []string
			for _, f := range outcome.Mechanisms {
				patterns = append(patterns, f.Mechanism.Ref)
			}
			if got := strings.Join(patterns, " "); got != test.patterns {
				t.Errorf("the patterns are %q, want %q", got, test.patterns)
			}
			if again, found := outcome.Find(choice.Wanted()); !found || again.Defect != defect {
				t.Errorf("it is not found again by its name: %+v", again)
			}
			sample.Golden(t, filepath.Join("sentences", test.bug+".txt"), []byte(cmp.Or(story.Conclusion, "-")+"\n"))
		})
	}
}

// TestErrorsShrinkToTheFailedCall starts from a handle that fails hundreds of times.
func TestErrorsShrinkToTheFailedCall(t *testing.T) {
	const loop = "wait 10ms, lock, work 5ms, unlock, repeat"
	setup := setUp(t, "poisoned-in-a-loop", picklock.Lock{}, clients(loop, loop)+faults("lose release #3 of c1"))
	outcome, choice := defectOf(t, setup)
	setup.Plan, setup.FixedPlan = outcome.Plan, true
	shrunk, err := (&search.Shrink{Setup: setup, Wanted: choice.Wanted()}).Run(t)
	if err != nil {
		t.Fatal(err)
	}
	if shrunk.Before.Operations < 300 || shrunk.After.Operations > 4 ||
		shrunk.Choice.Defect.Name != "errors/handle/failed-release" {
		t.Errorf("%v became %v, named %s", shrunk.Before, shrunk.After, shrunk.Choice.Defect.Name)
	}
}

func TestRunWithoutEvidenceHasNoCause(t *testing.T) {
	setup := setUp(t, "no-bug", picklock.Lock{}, shortHold)
	setup.Trace = sim.HashOnly
	outcome, err := runner.Finish(t, setup)
	if _, fails := outcome.Defect(nil); err != nil || fails {
		t.Fatalf("a lock without a bug has a defect (%v)", err)
	}
	setup = setUp(t, "never-renews", renews, longHold)
	setup.Trace = sim.HashOnly
	outcome, choice := defectOf(t, setup)
	if name := choice.Defect.Name; name != "overlap/unknown/overlap" || cause.HasCause(name) || !cause.Known(name) {
		t.Errorf("got %s", name)
	}
	if _, fails := outcome.Defect(func(p checker.Property) bool { return p == checker.TokenOrder }); fails {
		t.Error("a property that does not count names the run")
	}
}

func TestNames(t *testing.T) {
	names := cause.Names()
	for i, name := range names {
		if !regexp.MustCompile(`^[a-z]+/[a-z-]+/[a-z-]+$`).MatchString(name) || slices.Contains(names[:i], name) ||
			!slices.Contains(cause.Classes(), strings.Split(name, "/")[0]) || !cause.HasCause(name) {
			t.Errorf("%s is malformed or there twice", name)
		}
	}
	for _, name := range []string{"", "overlap", "overlap/deleted/releas", "stuck/unknown/", "typo/unknown/stuck"} {
		if cause.Known(name) {
			t.Errorf("%q is known", name)
		}
	}
	for kind, want := range map[string]string{
		lockcode.Spin: "code/spin-loop/no-wait", cause.Leak: "code/leaked/goroutines", "": "code/failed/process",
	} {
		if got := cause.OfCrash(kind).Name; got != want {
			t.Errorf("a crash of the kind %q is %s, want %s", kind, got, want)
		}
	}
}

// TestManualListsTheNames keeps docs/causes.md equal to the table.
func TestManualListsTheNames(t *testing.T) {
	const path = "../../docs/causes.md"
	page, err := os.ReadFile(path)
	if err != nil {
		t.Fatal(err)
	}
	table := "\n| Name | Defect |\n| --- | --- |\n"
	for _, k := range cause.Table() {
		also := ""
		if k.Also != "" {
			also = " (also `" + k.Also + "/`)"
		}
		table += fmt.Sprintf("| `%s`%s | %s |\n", k.Name, also, k.About)
	}
	want := regexp.MustCompile(`(?s)(-rewrite -->\n).*(<!-- end)`).ReplaceAll(page, []byte("${1}"+table+"\n$2"))
	if sample.Rewrite() {
		err = os.WriteFile(path, want, 0o644)
	} else if string(want) != string(page) || !strings.Contains(string(page), table) {
		t.Errorf("%s is outdated: run this test with -rewrite", path)
	}
	if err != nil {
		t.Fatal(err)
	}
}
