package signatures

import (
	"slices"
	"testing"

	"github.com/picklock-dev/picklock/checker/explain/cause"
	"github.com/picklock-dev/picklock/internal/base/chance"
	"github.com/picklock-dev/picklock/internal/harness/decide"
	"github.com/picklock-dev/picklock/scenarios"
	"github.com/picklock-dev/picklock/scenarios/campaign"
	"github.com/picklock-dev/picklock/scenarios/runner"
	"github.com/picklock-dev/picklock/sim"
)

// run runs the default seeds of some of the suite's scenarios.
func run(t *testing.T, s Subject, change string, names ...string) []*campaign.Row {
	c := suite(t, s, change)
	c.Scenarios = slices.DeleteFunc(c.Scenarios, func(s *scenarios.Scenario) bool {
		return !slices.Contains(names, s.Name)
	})
	rows, err := c.Run(t.Context())
	if err != nil || len(rows) != len(names) {
		t.Fatalf("%d rows: %v", len(rows), err)
	}
	return rows
}

// TestRetryInterval changes the interval from 10 ms to 50 ms, which hides a rare defect from the default seeds.
func TestRetryInterval(t *testing.T) {
	chance.Prepare(t)
	names := []string{"late-acquire", "heedless", "lost-acquire"}
	entries, hidden := accept(run(t, Subjects[0], "faster", names...)), false
	for _, d := range compare(run(t, Subjects[0], "", names...), entries) {
		if hidden = hidden || d.Seeds == 0 && d.Counted; d.Fails() {
			t.Errorf("%s is %s", d.Name, d.Status)
		}
	}
	if !hidden {
		t.Errorf("the case needs an entry that does not recur:\n%s", entries)
	}
}

// TestBugUnderAcceptedName adds bugs that get the name of an accepted defect.
func TestBugUnderAcceptedName(t *testing.T) {
	chance.Prepare(t)
	for _, test := range []struct {
		subject   Subject
		bug, name string
		scenarios []string
	}{
		{Subjects[0], "try-no-ttl", "stuck/leaked/no-ttl", []string{"try-faults", "lost-acquire"}},
		{Subjects[1], "no-check", "overlap/deleted/release", []string{"late-release", "heedless"}},
	} {
		entries := accept(run(t, test.subject, "", test.scenarios...))
		defects := compare(run(t, test.subject, test.bug, test.scenarios...), entries)
		if len(defects) == 0 || defects[0].Name != test.name || defects[0].Status != decide.Unlisted {
			t.Errorf("%s gives %+v under\n%s", test.bug, defects, entries)
		}
	}
}

// TestTutorialLockHasTwoHolders shows what docs/tutorials/lock.md says of its lock before the second fix: a resent
// PEXPIRE reaches a rival's key.
func TestTutorialLockHasTwoHolders(t *testing.T) {
	chance.Prepare(t)
	resent, err := scenarios.Parse("resent.yaml", []byte(`name: resent
lock: {lease: 1s}
production: true
clients: 2
program:
  c1: [lock, work 200ms, unlock]
  c2: [wait 4700ms, lock, work 800ms, unlock]
faults: |
  lose reply of c1>redis silent on c1 before PEXPIRE
  delay request of c2>redis by 500ms on c2 before PEXPIRE
heal: 7s
until: 10s
`))
	if err != nil {
		t.Fatal(err)
	}
	c := suite(t, Subjects[0], "final")
	c.Scenarios, c.Seeds = []*scenarios.Scenario{resent}, scenarios.SeedsUpTo(3)
	rows, err := c.Run(t.Context())
	if err != nil {
		t.Fatal(err)
	} else if rows[0].Defect("overlap/overwritten/acquire").Seeds == 0 {
		t.Fatalf("got the defects %+v: %v", rows[0].Defects, rows[0].Faults)
	}
	// The rival's own PEXPIRE comes after the resent one, and must not be blamed.
	setup := rows[0].Setup(rows[0].Defect("overlap/overwritten/acquire").Seed)
	setup.Trace = sim.Full
	o, err := runner.Finish(t, setup)
	if err != nil {
		t.Fatal(err)
	}
	choice, _ := o.Defect(nil)
	blamed := cause.Join(o.Timeline, o.Timeline.Header.Lock, o.Evidence).Explain(choice.Violation).Clauses[0]
	if blamed.Fact != cause.Changed || blamed.Request.Client != "c1" || blamed.Other.Client != "c2" {
		t.Errorf("the first clause is %s by %s", blamed.Fact, blamed.Request.Client)
	}
}
