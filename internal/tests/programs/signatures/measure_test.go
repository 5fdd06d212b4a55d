package signatures

import (
	"errors"
	"flag"
	"fmt"
	"io/fs"
	"os"
	"os/exec"
	"path/filepath"
	"regexp"
	"slices"
	"strconv"
	"strings"
	"testing"

	"github.com/picklock-dev/picklock/internal/base/chance"
	"github.com/picklock-dev/picklock/internal/dev/threshold"
	"github.com/picklock-dev/picklock/internal/harness/artifact"
	"github.com/picklock-dev/picklock/internal/harness/decide"
	"github.com/picklock-dev/picklock/internal/harness/testbuild"
	"github.com/picklock-dev/picklock/scenarios"
	"github.com/picklock-dev/picklock/scenarios/campaign"
	"github.com/picklock-dev/picklock/scenarios/runner"
	"github.com/picklock-dev/picklock/sim"
)

var (
	measured = flag.String("measure", "", "run TestMeasure on the changes that match, as LOCK/CHANGE; . is all. A score needs a bug and a harmless change")
	part     = flag.Int("part", 1, "run the first 1/N of each scenario's default seeds")
	failing  = flag.String("failing", "", "a directory that remembers the failing seeds, so that only they run next time")
)

// TestMeasure accepts the defects of each lock as a failure prints them, and checks which changes then fail the test.
func TestMeasure(t *testing.T) {
	if *measured == "" {
		t.Skip("it takes minutes; -measure . runs it")
	}
	if !sim.Instrumented() {
		self, err := testbuild.BuildSelf(t.Context(), t.TempDir)
		if err != nil {
			t.Fatal(err)
		}
		child := exec.CommandContext(t.Context(), self.Program, "-test.run=^TestMeasure$", "-measure="+*measured,
			"-part="+strconv.Itoa(*part), "-failing="+*failing)
		child.Env, child.Stdout, child.Stderr = campaign.WorkerEnvironment(), os.Stdout, os.Stderr
		if err := child.Run(); err != nil {
			t.Fatal(err)
		}
		return
	}
	chosen, err := regexp.Compile(*measured)
	if err != nil {
		t.Fatalf("-measure: %v", err)
	}
	chance.Prepare(t)
	var sum score
	for _, s := range Subjects {
		changes := slices.DeleteFunc(slices.Concat(s.Harmless, s.Bugs), func(change string) bool {
			return !chosen.MatchString(s.Name + "/" + change)
		})
		if len(changes) > 0 {
			sum.measure(t, s, changes)
		}
	}
	threshold.AtLeast(t, 80, sum.caught, sum.bugs, "new bugs fail the test")
	threshold.AtLeast(t, 90, sum.harmless-sum.alarms, sum.harmless, "harmless changes pass it")
}

type score struct{ bugs, caught, harmless, alarms int }

func (sum *score) measure(t *testing.T, s Subject, changes []string) {
	signed := accept(runSuite(t, s, ""))
	unsigned := &campaign.Baseline{Defects: slices.Clone(signed.Defects)}
	for i, k := range signed.Defects {
		unsigned.Defects[i].Signatures, unsigned.Defects[i].Needs = "", ""
		fmt.Printf("%s accepts %s in %d seeds of %s: %s\n", s.Name, k.Name, k.Seeds, k.In, k.Signatures)
	}
	for _, change := range changes {
		kind, rows := "harmless", runSuite(t, s, change)
		tried, failed := &sum.harmless, &sum.alarms
		if slices.Contains(s.Bugs, change) {
			kind, tried, failed = "bug", &sum.bugs, &sum.caught
		}
		without, with := compare(rows, unsigned), compare(rows, signed)
		*tried++
		if verdict(with) == "fails" {
			*failed++
		}
		fmt.Printf("%s %s/%s: %s; without signatures it %s\n", kind, s.Name, change, verdict(with), verdict(without))
		for _, d := range with {
			fmt.Printf("    %s %s in %d seeds: %s %q\n", d.Status, d.Name, d.Seeds, d.Signatures, d.Notes())
			if d.Shows() && kind == "harmless" { // the reader must judge whether it is a real defect
				found, err := artifact.ReproduceDefect(d.Row, d.Defect)
				if err != nil {
					t.Fatal(err)
				}
				fmt.Printf("seed %d of %s:\n%s\n", d.Seed, d.Row.Scenario.Name, found.Run().Story)
			}
		}
	}
}

func verdict(defects []decide.Defect) string {
	if len(defects) > 0 && defects[0].Fails() {
		return "fails"
	}
	return "passes"
}

// accept returns the entries that the failure of the rows prints.
func accept(rows []*campaign.Row) *campaign.Baseline {
	return decide.Accepting(nil, rows, decide.Options{Tolerate: []campaign.Kind{campaign.KindLeak}}, "accepted")
}

// compare lists the defects of the rows under some entries, those that fail first.
func compare(rows []*campaign.Row, entries *campaign.Baseline) []decide.Defect {
	for _, row := range rows {
		row.Rejudge(&campaign.Baseline{Defects: entries.Defects})
	}
	return decide.Rows(rows, decide.Options{Tolerate: []campaign.Kind{campaign.KindLeak}}).Defects
}

// suite returns the campaign of a lock with one change.
func suite(t *testing.T, s Subject, change string) campaign.Campaign {
	lock := s.With(change)
	entry, err := lock.Entry(s.Name)
	if err != nil {
		t.Fatal(err)
	}
	return campaign.Campaign{
		Scenarios: scenarios.Suite(entry, lock.Servers, entry.Lease), Implementations: []string{entry.Name},
		Locks: (*runner.Locks)(nil).With(entry), NameDefects: true,
	}
}

// runSuite gives the rows of the suite. Only the failing seeds go through a campaign, which names them.
func runSuite(t *testing.T, s Subject, change string) (rows []*campaign.Row) {
	whole := suite(t, s, change)
	for _, scenario := range whole.Scenarios {
		seeds := scenarios.SeedsUpTo((scenario.Seeds + *part - 1) / *part)
		if change == OtherSeeds {
			seeds = scenarios.Seeds{{First: 100_001, Last: 100_000 + uint64(seeds.Len())}}
		}
		c := whole
		c.Scenarios = []*scenarios.Scenario{scenario}
		row := &campaign.Row{Scenario: scenario, Implementation: s.Name, Locks: c.Locks, Strategy: scenario.Strategy}
		if c.Seeds = failingSeeds(t, row, seeds, change); len(c.Seeds) > 0 {
			own, err := c.Run(t.Context())
			if err != nil || own[0].Failures.Seeds > 0 {
				t.Fatalf("%s/%s in %s: %v %v", s.Name, change, scenario.Name, err, own)
			}
			row = own[0]
		} else if row.Strategy == "" {
			row.Strategy = "uniform"
		}
		row.Seeds, row.Ran = seeds, seeds.Len()
		rows = append(rows, row)
	}
	return rows
}

// failingSeeds finds those of the seeds that violate a property, or reads them from the directory of -failing.
func failingSeeds(t *testing.T, row *campaign.Row, seeds scenarios.Seeds, change string) (found scenarios.Seeds) {
	file := filepath.Join(*failing, strings.Join([]string{
		row.Implementation, change, row.Scenario.Name, seeds.String(),
	}, "_"))
	if text, err := os.ReadFile(file); *failing != "" && !errors.Is(err, fs.ErrNotExist) {
		if err == nil && len(text) > 0 {
			found, err = scenarios.ParseSeeds(string(text))
		}
		if err != nil {
			t.Fatalf("%s: %v", file, err)
		}
		return found
	}
	for seed := range seeds.All() {
		setup := row.Setup(seed)
		setup.Trace = sim.HashOnly
		outcome, err := runner.Finish(t, setup)
		if err != nil {
			t.Fatalf("%s/%s, seed %d of %s: %v", row.Implementation, change, seed, row.Scenario.Name, err)
		}
		if _, fails := outcome.Find(runner.Wanted{}); fails {
			found = append(found, scenarios.Seeds{{First: seed, Last: seed}}...)
		}
	}
	if *failing != "" {
		if err := os.WriteFile(file, []byte(found.String()), 0o666); err != nil {
			t.Fatal(err)
		}
	}
	return found
}
