package corpus

import (
	"flag"
	"fmt"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"testing"

	"github.com/picklock-dev/picklock/checker"
	"github.com/picklock-dev/picklock/checker/history"
	tier "github.com/picklock-dev/picklock/internal/dev/long"
	"github.com/picklock-dev/picklock/internal/dev/verify"
	"github.com/picklock-dev/picklock/internal/harness/artifact"
	"github.com/picklock-dev/picklock/internal/harness/testbuild"
	"github.com/picklock-dev/picklock/scenarios"
	"github.com/picklock-dev/picklock/scenarios/runner"
	"github.com/picklock-dev/picklock/scenarios/search"
	"github.com/picklock-dev/picklock/sim"
)

var (
	twinsFlag   = flag.Bool("twins", true, "also run each row's repaired twin")
	storiesFlag = flag.String("stories", "", "write each row's counterexample below this directory")
)

// TestRows runs each row's case on its lock and on the twin.
func TestRows(t *testing.T) { testRows(t, func(r row) bool { return !r.slow }) }

func TestRowsThatAreSlow(t *testing.T) {
	tier.ForRelease(t)
	testRows(t, func(r row) bool { return r.slow })
}

func testRows(t *testing.T, chosen func(row) bool) {
	forSomeRows(t, chosen, func(t *testing.T, r row, w *worker) {
		if r.missed != "" && r.scenario == "" && r.step == "" && r.defect == "" && r.warning == "" {
			t.Skip("no case shows it: " + r.missed)
		}
		l := w.lock(t, r, r.bug)
		if *pinFlag && r.step == "" {
			r.pin(t, l, w)
		}
		setup, err := r.setup(l)
		if err != nil {
			t.Fatal(err)
		}
		trace := sim.Full
		if r.race { // as in a gate; a full trace orders more accesses, and so hides some races
			trace = sim.HashOnly
		}
		res, err := play(l, setup, trace)
		if err != nil {
			t.Fatal(err)
		}
		t.Logf("defect: %q, blames: %q", res.defect, res.blames)
		if *storiesFlag != "" {
			writeFile(t, filepath.Join(*storiesFlag, r.fileName()), res.defect+" "+res.blames+"\n\n"+res.story())
		}
		if wrong := r.differences(res); len(wrong) > 0 {
			t.Errorf("%s\n\n%s", strings.Join(wrong, "\n"), res.details())
		}
		r.snapshot(t, l, res)
		checkCause(t, res)
		checkCauseOfRenewals(t, res)
		if err := verify.Overlaps(res.Outcome); err != nil {
			t.Error(err)
		}
		r.checkSubject(t, res)
		r.checkLeaks(t, res)
		checkCallIDs(t, res)
		r.checkWording(t, res)
		checkFixIsExplained(t, res)
		r.record(t, res)
		if r.bug != "" && *twinsFlag {
			if err := r.checkTwin(t, w, setup); err != nil {
				t.Error(err)
			}
		}
	})
}

func (r row) skipIfUnavailable(t *testing.T) {
	if r.race && !slices.Contains(testbuild.VisibleFlags(), "-race") {
		t.Skip("needs -race")
	}
	if r.design.guest != nil {
		r.design.guest.skipIfUnavailable(t)
	}
}

// differences lists the expectations that a result does not meet.
func (r row) differences(res *result) (wrong []string) {
	expect := func(met bool, format string, args ...any) {
		if !met {
			wrong = append(wrong, fmt.Sprintf(format, args...))
		}
	}
	expect(res.defect == r.defect || r.defect == "" && res.passes(), "the defect is %q, want %q", res.defect, r.defect)
	expect(res.blames == r.blames, "it blames %q, want %q", res.blames, r.blames)
	expect(r.says == "" || strings.Contains(res.incidentStory(r.warning), r.says) || res.violated &&
		strings.Contains(res.story()+artifact.Fix(res.Outcome, res.choice, res.defect), r.says), "it does not say %q", r.says)
	expect(r.violates == "" || res.violates(r.violates), "%s is not violated", r.violates)
	expect(r.warning == "" || res.warning(r.warning) != "", "the warning %s is not raised", r.warning)
	expect(r.limitation == "" || res.exemptedBy(r.limitation), "the limitation %s exempts nothing", r.limitation)
	expect(r.limitation != "stale-session" || res.endsLeaseWithLastSession(), "an idle session ends the lease")
	expect(r.excused == slices.ContainsFunc(res.Verdicts, func(v checker.Verdict) bool {
		return v.Property == checker.Invariant && v.Exempted > 0
	}) || !res.passes(), "that the invariant is excused is not %v", r.excused)
	expect(r.allowance == "" || res.needs(r.allowance), "the allowance %s is not needed", r.allowance)
	expect(r.probe == "" || res.failedProbe(r.probe), "the probe %s does not fail", r.probe)
	expect(!r.onlyPorcupine || res.violatesOnlyForPorcupine(), "Porcupine is not alone in noticing it")
	expect(r.pattern == "" || res.showsPattern(r.pattern), "the pattern %s is not recognized", r.pattern)
	expect(r.lockKeys == nil || slices.Equal(res.Timeline.Header.LockKeys, r.lockKeys), "the lock is not %q", r.lockKeys)
	expect(res.decidedByPorcupine(), "Porcupine has not decided")
	if r.defect == "" && res.passes() { // a pass must not come from a case that has drifted
		expect(!slices.Contains(res.Strikes, 0), "not all faults are injected: %v", res.Strikes)
		expect(r.limitation != "" || !res.exemptedBy(""), "a limitation exempts an overlap")
	}
	if r.bug == "" {
		others := r.otherWarnings(res)
		expect(len(others) == 0, "the correct lock raises the warnings %v", others)
	}
	return wrong
}

// incidentStory is the counterexample of a warning; "" if it has none.
func (res *result) incidentStory(name scenarios.Warning) string {
	if !res.passes() {
		return ""
	}
	incident, has := res.Incidents[name]
	if !has {
		return ""
	}
	return artifact.Story(res.Outcome, runner.Choice{Property: checker.Errors, Violation: incident}).String()
}

// endsLeaseWithLastSession reports whether no lease ends early before the last session of its machine has expired.
func (res *result) endsLeaseWithLastSession() bool {
	end, ended := res.event(func(e history.Event) bool { return e.F == history.LeaseClock })
	_, later := res.event(func(e history.Event) bool {
		return e.Command == "expire" && e.Node == end.Node && e.Time > end.Time
	})
	return ended && !later
}

// otherWarnings lists those that a run of the correct lock must not have raised.
func (r row) otherWarnings(res *result) []scenarios.Warning {
	return slices.DeleteFunc(strictWarnings(), func(w scenarios.Warning) bool {
		// The designs on ZooKeeper that tell their holder nothing are meant to.
		isMeant := w == scenarios.UnknownDeadline && strings.Contains(res.warning(w), "session")
		return !r.design.quiet || isMeant || w == r.warning || res.warning(w) == ""
	})
}

// strictWarnings are those of "all" that a quiet design must not raise.
func strictWarnings() []scenarios.Warning {
	tolerated := []scenarios.Warning{
		scenarios.UnknownLockKeys, scenarios.StaleSession, scenarios.UnsignalledLoss, scenarios.Leftover,
		scenarios.SkippedRelease, scenarios.UndeclaredError, scenarios.BlockedEventLoop,
		scenarios.LeakedThreads, scenarios.LeakedTasks, scenarios.LeakedTimers,
	}
	return slices.DeleteFunc(scenarios.Warnings(), func(w scenarios.Warning) bool {
		return w.IsCommon() || slices.Contains(tolerated, w)
	})
}

// passes leaves leaked goroutines to checkLeaks.
func (res *result) passes() bool { return !res.violated && res.crash == nil }

// details is the story, with the events if it has no counterexample.
func (res *result) details() string {
	if res.passes() {
		return search.Events(res.Outcome) + "\n" + res.story()
	}
	return res.story()
}

// checkTwin reports why the repaired lock does not pass the case.
func (r row) checkTwin(t *testing.T, w *worker, setup runner.Setup) error {
	twin := w.lock(t, r, "")
	res, err := play(twin, setup, sim.HashOnly)
	switch {
	case err != nil:
		return fmt.Errorf("the twin: %w", err)
	case r.warning != "" && res.warning(r.warning) != "":
		return fmt.Errorf("the twin raises the warning %s too: %s", r.warning, res.warning(r.warning))
	case r.isAudit() && (res.exemptedBy("") || slices.Contains(res.Strikes, 0)):
		return fmt.Errorf("the twin has an excused overlap, or did not meet all faults: %v", res.Strikes)
	case len(r.otherWarnings(res)) > 0:
		return fmt.Errorf("the twin raises the warnings %v", r.otherWarnings(res))
	case res.passes() && (res.defect == "" || res.defect != r.defect):
		return nil
	}
	if traced, err := play(twin, setup, sim.Full); err == nil {
		res = traced
	}
	return fmt.Errorf("the twin fails with %s:\n\n%s", res.defect, res.story())
}

func writeFile(t *testing.T, name, text string) {
	t.Helper()
	if err := os.MkdirAll(filepath.Dir(name), 0o755); err != nil {
		t.Fatal(err)
	}
	if err := os.WriteFile(name, []byte(text), 0o644); err != nil {
		t.Fatal(err)
	}
}
