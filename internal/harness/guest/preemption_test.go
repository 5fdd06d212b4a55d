package guest

import (
	"path/filepath"
	"slices"
	"strings"
	"testing"

	"github.com/picklock-dev/picklock/checker/explain/cause"
	"github.com/picklock-dev/picklock/internal/dev/verify"
	"github.com/picklock-dev/picklock/scenarios/runner"
	"github.com/picklock-dev/picklock/sim"
)

// racesOf runs the enumerated cases at the lines of a lock, which are the last ones. For each that fails, it returns
// the case and the first line that its cause says another thread ran.
func racesOf(t *testing.T, lock Lock) (races []string) {
	t.Helper()
	setup := setupOf((*runner.Locks)(nil).With(lock.Entry), lock, lock.scenario("steps"), 1)
	setup.Scenario = runner.Enumerate(t, setup)
	setup.Trace = sim.Full
	for setup.Seed = uint64(setup.Scenario.Seeds); ; setup.Seed-- {
		o, err := runner.Finish(t, setup)
		if err != nil {
			t.Fatal(err)
		}
		if !strings.Contains(o.Case.Step, ":") {
			return races
		}
		if err := verify.Outcome(o); err != nil || o.Case.Reached == 0 {
			t.Errorf("%+v: %v", o.Case, err)
		}
		choice, violated := o.Defect(nil)
		if !violated {
			continue
		}
		c := cause.Join(o.Timeline, o.Timeline.Header.Lock, o.Evidence).Explain(choice.Violation)
		race := cause.ThreadRace(o.Timeline.History, c.Clauses)
		if race == nil || choice.Defect.Site() != o.Case.Source {
			t.Fatalf("%s: %+v is not explained by a race at its line", o.Case.Name, choice.Defect)
		}
		races = append(races, o.Case.Name+" "+race.Stall.Meanwhile[0])
	}
}

func TestEnumeratedCasesFindARaceOfThreads(t *testing.T) {
	needLibraries(t)
	for file, want := range map[string]string{
		"ticket.py":  "winner/ticket.py:25/preempted ticket.py:19",
		"Latch.java": "waiter/Latch.java:63/holder-releases Latch.java:62",
	} {
		t.Run(file, func(t *testing.T) {
			s := start(t, prepare(t, File{Path: filepath.Join("testdata", file)}))
			if got := racesOf(t, s.named("Broken")); !slices.Contains(got, want) {
				t.Errorf("got %q, want %q", got, want)
			}
			if got := racesOf(t, s.named("Lock")); got != nil {
				t.Errorf("the repaired lock has %q", got)
			}
		})
	}
}
