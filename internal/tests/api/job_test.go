package api_test

import (
	"context"
	"strings"
	"testing"
	"time"

	"github.com/picklock-dev/picklock"
	"github.com/picklock-dev/picklock/checker"
	"github.com/picklock-dev/picklock/impl"
	"github.com/picklock-dev/picklock/scenarios"
	"github.com/picklock-dev/picklock/scenarios/runner"
)

type declaration interface {
	Entry(name string) (impl.Entry, error)
}

// idle neither locks nor works.
func idle(*picklock.Machine) (func(context.Context) error, error) {
	return func(context.Context) error { return nil }, nil
}

func TestBadJobsAndLeadersAreRefused(t *testing.T) {
	const s = time.Second
	for want, d := range map[string]declaration{
		"the Job has no New":        picklock.Job{Lease: s, Longest: s},
		"the Job has no Lease":      picklock.Job{New: idle, Longest: s},
		"the Job has no Longest":    picklock.Job{New: idle, Lease: s},
		"the Job's Lease is 30ns":   picklock.Job{New: idle, Lease: 30, Longest: s},
		"the Job's Longest is 700h": picklock.Job{New: idle, Lease: s, Longest: 700 * time.Hour},
		"the Job's Every is -1s":    picklock.Job{New: idle, Lease: s, Longest: s, Every: -s},
		"the Job's Recovery is -1s": picklock.Job{New: idle, Lease: s, Longest: s, Recovery: -s},
		"the Job's Strict":          picklock.Job{New: idle, Lease: s, Longest: s, Strict: []string{"none"}},
		"the Job's ServerVersion":   picklock.Job{New: idle, Lease: s, Longest: s, ServerVersion: "7"},
		"the Job has ZooKeeper":     picklock.Job{New: idle, Lease: s, Longest: s, Cluster: true, ZooKeeper: true},

		"the Leader has no Within":      picklock.Leader{New: idle, Lease: s},
		"the Leader has a Within of 1s": picklock.Leader{New: idle, Lease: s, Within: s},
		"the Leader's Restarts is 2ns":  picklock.Leader{New: idle, Lease: s, Within: 3 * s, Restarts: 2},
		"the Leader's Known":            picklock.Leader{New: idle, Lease: s, Within: 3 * s, Known: []picklock.Defect{{}}},
	} {
		_, err := d.Entry("bad")
		if err == nil || !strings.HasPrefix(err.Error(), want) || strings.Contains(err.Error(), "\n") {
			t.Errorf("got %v, want one line that begins with %q", err, want)
		}
	}
}

// TestSuitesFitEveryDeclaration takes the limits of the declarations, where a duration could exceed those of a
// scenario.
func TestSuitesFitEveryDeclaration(t *testing.T) {
	var all []declaration
	for _, zooKeeper := range []bool{false, true} {
		for _, lease := range []time.Duration{100 * time.Millisecond, 7 * 24 * time.Hour} {
			for _, span := range []time.Duration{time.Millisecond, 28 * 24 * time.Hour} {
				all = append(all,
					picklock.Job{
						New: idle, ZooKeeper: zooKeeper, Lease: lease, Longest: span, Every: 13 * span, Recovery: min(span, time.Hour),
					},
					picklock.Leader{New: idle, ZooKeeper: zooKeeper, Lease: lease, Within: max(span, lease+1)})
			}
		}
	}
	for _, d := range all {
		entry, err := d.Entry("idle")
		if err != nil {
			t.Fatal(err)
		}
		suite := scenarios.Suite(entry, 0, entry.Lease)
		if len(suite) < 10 {
			t.Errorf("%+v has %d scenarios", d, len(suite))
		}
		for _, s := range suite {
			setup := runner.Setup{Scenario: s, Implementation: "idle", Locks: (*runner.Locks)(nil).With(entry), Seed: 1}
			if err := runner.Check(setup); err != nil {
				t.Errorf("%+v: %v", d, err)
			}
		}
	}
}

func TestWithoutWorkOrDutyTheResultIsUnknown(t *testing.T) {
	for program, d := range map[string]declaration{
		"run 1 longest, wait 1 lease, repeat": picklock.Job{New: idle, Lease: time.Second, Longest: time.Second},
		"loop":                                picklock.Leader{New: idle, Lease: time.Second, Within: 3 * time.Second},
	} {
		setup := setupOf(t, d, program)
		outcome, err := runner.Finish(t, setup)
		if err != nil {
			t.Fatal(err)
		}
		if result := checker.Overall(outcome.Verdicts); result != checker.Unknown {
			t.Errorf("%s: the result is %s, want unknown: %v", program, result, outcome.Verdicts)
		}
	}
}

func TestStepsOfOtherSubjectsAreRefused(t *testing.T) {
	job := picklock.Job{New: idle, Lease: time.Second, Longest: time.Second}
	leader := picklock.Leader{New: idle, Lease: time.Second, Within: 3 * time.Second}
	lock := picklock.Lock{New: func(*picklock.Machine) (picklock.Mutex, error) { return picklock.Mutex{}, nil }}
	for program, d := range map[string]declaration{
		"lock, unlock": job, "loop": job, "run 1s": leader, "loop, repeat": leader, "run 2s": lock,
	} {
		if runner.Check(setupOf(t, d, program)) == nil {
			t.Errorf("a %T accepts [%s]", d, program)
		}
	}
}

func TestUnitsAreReadHoweverTheyAreTyped(t *testing.T) {
	entry, err := picklock.Job{New: idle, Lease: time.Second, Longest: 4 * time.Second}.Entry("subject")
	if err != nil {
		t.Fatal(err)
	}
	for _, until := range []string{
		"2 longest + 1 lease", `"2 longest + 1 lease"`, "'2 longest + 1 lease'",
		"2 longest+1 lease", "2  longest  +\t1 lease",
	} {
		text := "name: own\nclients: 2\nprogram: {others: [run 1s]}\nheal: 0s\nuntil: " + until
		s, err := scenarios.ParseFor("own.yaml", []byte(text), entry, 0, entry.Lease)
		if err != nil {
			t.Error(err)
		} else if s.Until != 9*time.Second {
			t.Errorf("%s is read as %v", until, s.Until)
		}
	}
}

func setupOf(t *testing.T, d declaration, program string) runner.Setup {
	t.Helper()
	entry, err := d.Entry("subject")
	if err != nil {
		t.Fatal(err)
	}
	text := "name: own\nclients: 2\nprogram: {others: [" + program + "]}\nheal: 0s\nuntil: 10 leases\n"
	s, err := scenarios.ParseFor("own.yaml", []byte(text), entry, 0, entry.Lease)
	if err != nil {
		t.Fatal(err)
	}
	return runner.Setup{Scenario: s, Implementation: "subject", Locks: (*runner.Locks)(nil).With(entry), Seed: 1}
}
