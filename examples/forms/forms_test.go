package forms

import (
	"context"
	"flag"
	"os"
	"os/exec"
	"runtime"
	"slices"
	"testing"

	"github.com/picklock-dev/picklock"
	"github.com/picklock-dev/picklock/internal/harness/locktest"
	"github.com/picklock-dev/picklock/scenarios"
	"github.com/picklock-dev/picklock/scenarios/campaign"
	"github.com/picklock-dev/picklock/scenarios/runner"
)

var lease = flag.Duration("lease", 0, "the lease in TestForms (default 10s); shorter is cheaper")

func TestForms(t *testing.T) {
	for _, form := range Forms {
		t.Run(form.Name, func(t *testing.T) {
			lock := form.Without("")
			if lock.Lease == 0 {
				lock.Lease = *lease
			}
			picklock.Test(t, lock)
		})
	}
}

// broken is set in the environment to give the mutants to picklock.Test, which then fails.
const broken = "BROKEN"

// TestSafeguards expects the default suite to show each mutant's symptom, and not just any violation. With -short it
// takes one mutant of ten.
func TestSafeguards(t *testing.T) {
	program := buildForMutants(t)
	number := 0
	for _, form := range Forms {
		for _, safeguard := range form.Safeguards {
			number++
			t.Run(form.Name+"/"+safeguard, func(t *testing.T) {
				switch why := missed[form.Name+safeguard]; {
				case program == "":
					picklock.Test(t, form.Without(safeguard))
				case why != "":
					t.Skip(why)
				case testing.Short() && number%10 != 1:
					t.Skip("-short")
				default:
					expectSymptom(t, program, t.Name(), symptomOf(t, form.Name, safeguard))
				}
			})
		}
	}
}

// buildForMutants returns the instrumented test binary, or "" in that binary, where tests give their locks to Test.
func buildForMutants(t *testing.T) string {
	t.Helper()
	if os.Getenv(broken) != "" {
		return ""
	}
	if os.Getenv(campaign.DescribeVariable) != "" {
		t.Skip("picklock run --in lists only the correct locks")
	}
	self, err := locktest.BuildSelf(t.Context(), t.TempDir)
	if err != nil {
		t.Fatal(err)
	}
	return self.Program
}

// runScenario runs the default seeds of a scenario on the lock of the calling test, up to the first violation. done ends
// the worker that reruns them.
func runScenario(t *testing.T, program, name string) (row *campaign.Row, done func()) {
	t.Helper()
	worker := &campaign.TestBinary{Command: func(ctx context.Context) *exec.Cmd {
		command := locktest.Worker(ctx, program, ".", []string{t.Name()})
		command.Env = append(command.Env, broken+"=1")
		return command
	}}
	lock := describe(t, program, t.Name())
	suite := campaign.Campaign{
		Scenarios:       slices.DeleteFunc(lock.Suite(), func(s *scenarios.Scenario) bool { return s.Name != name }),
		Implementations: []string{lock.Name}, Locks: worker.Add(nil, lock), Until: []runner.Wanted{{}},
		Workers: campaign.Workers{Number: runtime.GOMAXPROCS(0), Command: worker.Command},
	}
	rows, err := suite.Run(t.Context())
	if err != nil || len(rows) != 1 || rows[0].Failures.Seeds > 0 {
		worker.Close()
		t.Fatal(err, rows)
	}
	return rows[0], func() { worker.Close() }
}

// expectSymptom runs the suite on the lock of a test until the symptom shows.
func expectSymptom(t testing.TB, program, test string, want symptom) {
	worker := func(ctx context.Context) *exec.Cmd {
		command := locktest.Worker(ctx, program, ".", []string{test})
		command.Env = append(command.Env, broken+"=1")
		return command
	}
	lock := describe(t, program, test)
	(&campaign.TestBinary{Command: worker}).Register(lock)
	suite := campaign.Campaign{
		Scenarios: lock.Suite(), Implementations: []string{lock.Name}, Until: []runner.Wanted{{Property: want.property}},
		Workers: campaign.Workers{Number: runtime.GOMAXPROCS(0), Command: worker},
	}
	rows, err := suite.Run(t.Context())
	if err != nil {
		t.Fatal(err)
	}
	row := campaign.FirstCatch(rows)
	if row == nil {
		t.Fatalf("no seed shows the symptom: %s (%s)", want.text, want.property)
	}
	t.Logf("%s: seed %d of %s", want.text, row.Catch.Seed, row.Scenario.Name)
}

func describe(t testing.TB, program, test string) campaign.Description {
	file := t.TempDir() + "/lock.json"
	command := exec.CommandContext(t.Context(), program, "-test.run="+campaign.TestPattern(test))
	command.Env = append(os.Environ(), broken+"=1", campaign.DescribeVariable+"="+file)
	if output, err := command.CombinedOutput(); err != nil {
		t.Fatalf("%v\n%s", err, output)
	}
	locks, err := campaign.ReadDescriptions(file)
	if err != nil || len(locks) != 1 {
		t.Fatalf("%d locks described: %v", len(locks), err)
	}
	return locks[0]
}
