package laws

import (
	"cmp"
	"html"
	"os"
	"path/filepath"
	"regexp"
	"slices"
	"strings"
	"testing"

	"github.com/picklock-dev/picklock/checker"
	"github.com/picklock-dev/picklock/checker/explain/cause"
	"github.com/picklock-dev/picklock/checker/findings"
	"github.com/picklock-dev/picklock/faults"
	"github.com/picklock-dev/picklock/internal/base/quantity"
	"github.com/picklock-dev/picklock/internal/harness/artifact"
	"github.com/picklock-dev/picklock/reports"
	"github.com/picklock-dev/picklock/reports/index"
	"github.com/picklock-dev/picklock/scenarios/runner"
	"github.com/picklock-dev/picklock/scenarios/search"
	"github.com/picklock-dev/picklock/sim"
)

// A run often has several violations. Whichever is chosen, its text, its pages, its row in the index and its replay are
// about that one.
func TestViewsOfACounterexampleAgree(t *testing.T) {
	all, later, pages := 0, 0, 0
	forEachSeed(t, func(g *generator) {
		g.drawWorkload("redis/getset", "redis/getset-classic", "redis/setnx-px", "zk/fair", "zk/go-zookeeper", noLock)
		s := g.scenario(g.drawFaults(faults.Kinds())...)
		if g.seed%3 == 0 {
			s.Unexcused = true
			s.AsFile()
		}
		setup := g.setup(s)
		setup.Trace = sim.Full
		outcome := g.finish(setup)
		for _, v := range outcome.Verdicts {
			if len(v.Violations) == 0 || v.Skipped {
				continue
			}
			run := artifact.Of(setup, outcome, outcome.Choose(v.Property, v.Violations[len(v.Violations)-1]))
			dir := g.TempDir()
			err := reports.WriteFolder(dir, run)
			if err != nil {
				g.Fatal(err)
			}
			g.compareWithIndexAndReplay(setup, run, dir)
			all, later = all+1, later+min(len(v.Violations)-1, 1)
			if g.compareWithPorcupine(setup, run, v.Property, dir) {
				pages++
			}
		}
	})
	t.Logf("%d counterexamples, %d of a later violation, %d with Porcupine's page", all, later, pages)
	if later == 0 || pages == 0 {
		t.Error("the law was not exercised")
	}
}

func (g *generator) compareWithIndexAndReplay(setup runner.Setup, run reports.Run, dir string) {
	g.Helper()
	s, headline := setup.Scenario, run.Story.Headline
	if !cause.Known(run.Defect) || cause.RepairOf(run.Defect) == nil {
		g.violation(s, "%q has the defect %q, which cannot be explained", headline, run.Defect)
	}
	listing, err := index.Scan(os.DirFS(dir))
	if err != nil {
		g.Fatal(err)
	}
	if row := listing.Runs[0]; row.Why != headline || row.Defect != run.Defect {
		g.violation(s, "the index has %s: %q, want %s: %q", row.Defect, row.Why, run.Defect, headline)
	}
	file, again, err := search.Files{Locks: locks}.ReadReplay(dir)
	if err != nil {
		g.Fatal(err)
	}
	again.Trace = sim.Full
	played, err := file.Play(g.T, again)
	if err != nil || !played.Shows {
		g.violation(s, "the replay of %q shows nothing: %v", headline, err)
		return
	}
	got, want := artifact.Text(artifact.Of(again, played.Outcome, played.Choice), 0), artifact.Text(run, 0)
	if got != want {
		g.violation(s, "the replay prints\n%s\nwant\n%s", got, want)
	}
}

var (
	caption       = regexp.MustCompile(`<h1>(.*?)</h1><p>(.*?)</p>`)
	overlapOnPage = regexp.MustCompile(`Mutual exclusion is violated: (.*?) held the lock from ([\d.]+ s)`)
)

// compareWithPorcupine reports whether there is such a page.
func (g *generator) compareWithPorcupine(setup runner.Setup, run reports.Run, p checker.Property, dir string) bool {
	g.Helper()
	page, _ := os.ReadFile(filepath.Join(dir, "linearizability.html")) // most violations have none
	s, v, parts := setup.Scenario, run.Story.Violation, caption.FindStringSubmatch(string(page))
	if parts == nil {
		if v.Kind == findings.KindOverlap {
			g.violation(s, "%q has no page of Porcupine", v.Text)
		}
		return false
	}
	text := html.UnescapeString(parts[1] + " " + parts[2])
	if strings.Contains(text, v.Text) { // it is the violation, or says that it is behind it
		return true
	}
	var want []string
	for _, process := range v.Processes {
		want = append(want, run.Timeline.Name(process))
	}
	overlap := overlapOnPage.FindStringSubmatch(text)
	if overlap == nil {
		g.violation(s, "%s: %q has the page %q", p, v.Text, text)
		return true
	}
	got := slices.SortedFunc(strings.SplitSeq(strings.ReplaceAll(overlap[1], " and ", ", "), ", "), cmp.Compare)
	slices.Sort(want)
	if !slices.Equal(got, want) || overlap[2] != quantity.Seconds(v.From) {
		g.violation(s, "%s: %q has the page %q", p, v.Text, text)
	}
	return true
}
