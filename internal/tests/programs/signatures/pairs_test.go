package signatures

import (
	"flag"
	"regexp"
	"slices"
	"strconv"
	"strings"
	"testing"

	"github.com/picklock-dev/picklock"
	"github.com/picklock-dev/picklock/internal/base/chance"
	"github.com/picklock-dev/picklock/internal/dev/long"
	"github.com/picklock-dev/picklock/internal/harness/decide"
	"github.com/picklock-dev/picklock/internal/harness/summary"
	"github.com/picklock-dev/picklock/scenarios/campaign"
	"github.com/picklock-dev/picklock/scenarios/runner"
)

var allPairs = flag.Bool("pairs", false, "run all pairs of TestPairs, and not only the quick ones")

// pairs each have a bug that is accepted, a second one, and a harmless edit.
var pairs = []struct {
	program                 func(changes) picklock.Job
	base                    changes
	first, second, harmless string
	// sameName says that the second bug gets the name of the first.
	sameName, quick bool
}{
	{
		program: shopWith, first: "pay checks before the lock", second: "refund checks before the lock",
		harmless: "another input", sameName: true, quick: true,
	},
	{
		program: shopWith, first: "pay checks before the lock", second: "pay reads the coupon before the lock",
		harmless: "further reads", sameName: true,
	},
	{
		program: shopWith, first: "pay checks before the lock", second: "refund deletes any lock",
		harmless: "concurrent calls",
	},
	{
		program: shopWith, first: "pay records after the lock", second: "refund records after the lock",
		harmless: "a further entry point", sameName: true,
	},
	{
		program: shopWith, first: "pay sets its TTL later", second: "refund sets its TTL later",
		harmless: "moved code", sameName: true,
	},
	{
		program: shopWith, base: changes{"data on Redis"}, first: "pay checks before the lock",
		second: "refund checks before the lock", harmless: "another input", sameName: true,
	},
	{
		program: shopWith, first: "pay checks before the lock if its cache fails", second: "pay checks before the lock",
		harmless: "further reads", sameName: true,
	},
	{
		program: reportWith, base: changes{"a second lock"}, first: "report deletes any lock",
		second: "mail deletes any lock", harmless: "another tenant", sameName: true,
	},
	{
		program: reportWith, first: "report works if SET fails", second: "report works if GET fails",
		harmless: "shorter work", sameName: true,
	},
	{
		program: reportWith, first: "report deletes any lock", second: "report releases when refused",
		harmless: "further reads",
	},
}

// TestPairs accepts a bug of a handler or a job with the entries that its failure prints. The default suite must then
// fail with a second bug, and pass after a harmless edit.
func TestPairs(t *testing.T) {
	chance.Prepare(t)
	all := *allPairs || long.IsRelease()
	for _, pair := range pairs {
		if !pair.quick && !all {
			continue
		}
		t.Run(strings.Join(append(pair.base, pair.first, pair.second), ","), func(t *testing.T) {
			run := func(known []picklock.Defect, more ...string) (decide.Result, campaign.Description) {
				job := pair.program(slices.Concat(pair.base, more))
				job.Known = known
				return gate(t, job)
			}
			if all {
				if correct, _ := run(nil, pair.harmless); correct.Conclusion != campaign.AsExpected {
					t.Errorf("without bugs: %s", describe(correct))
				}
			}
			first, job := run(nil, pair.first)
			known := printedEntries(t, summary.HowToAccept(first.Defects, job))
			if edited, _ := run(known, pair.first, pair.harmless); edited.Conclusion != campaign.AsExpected {
				t.Errorf("after the edit %q: %s", pair.harmless, describe(edited))
			}
			second, _ := run(known, pair.first, pair.second)
			t.Logf("accepted: %+v\nwith the second bug: %s", known, describe(second))
			if second.Conclusion == campaign.AsExpected || !slices.ContainsFunc(second.Defects, func(d decide.Defect) bool {
				return d.Shows() && (d.Status != decide.New) == pair.sameName
			}) {
				t.Error("the second bug is not reported as expected")
			}
		})
	}
}

// gate runs the default suite as picklock.TestJob does, without counterexamples.
func gate(t *testing.T, job picklock.Job) (decide.Result, campaign.Description) {
	t.Helper()
	entry, err := job.Entry("program")
	if err != nil {
		t.Fatal(err)
	}
	described := campaign.DescriptionOf(entry, 1, entry.Lease)
	c := campaign.Campaign{
		Scenarios: described.Suite(), Implementations: []string{entry.Name}, Locks: (*runner.Locks)(nil).With(entry),
		NameDefects: true, Oversleep: true, Brief: true,
	}
	rows, err := c.Run(t.Context())
	if err != nil {
		t.Fatal(err)
	}
	return decide.Rows(rows, decide.Options{Locks: []campaign.Description{described}}), described
}

var printedEntry = regexp.MustCompile(`\{Name: "(.*)", Seeds: (\d+), Signatures: "(.*)", Needs: "(.*)", Reason: ""\}`)

func printedEntries(t *testing.T, failure string) (known []picklock.Defect) {
	t.Helper()
	for _, m := range printedEntry.FindAllStringSubmatch(failure, -1) {
		seeds, _ := strconv.Atoi(m[2])
		known = append(known, picklock.Defect{Name: m[1], Seeds: seeds, Signatures: m[3], Needs: m[4], Reason: "later"})
	}
	if len(known) == 0 || len(known) != strings.Count(failure, "{Name:") {
		t.Fatalf("the first bug prints:\n%s", failure)
	}
	return known
}

func describe(r decide.Result) string {
	lines := []string{r.Conclusion.String()}
	for _, d := range r.Defects {
		lines = append(lines, strings.Join([]string{string(d.Status), summary.DefectLine(d), d.Signatures, d.Needs}, "; "))
	}
	for _, p := range r.Problems {
		if len(p.Defects) == 0 {
			lines = append(lines, p.Row.Scenario.Name+": "+p.Text)
		}
	}
	return strings.Join(lines, "\n")
}
