package picklock_test

import (
	"context"
	"errors"
	"strings"
	"testing"
	"time"

	"github.com/picklock-dev/picklock"
	"github.com/picklock-dev/picklock/checker"
	"github.com/picklock-dev/picklock/scenarios/runner"
)

func TestBadHandlersAreRefused(t *testing.T) {
	for want, job := range map[string]picklock.Job{
		"has no invariant": {Fenced: true},
		"declares 9 calls": {Calls: make([]picklock.Call, 9)},
		`"run" twice`:      {Calls: make([]picklock.Call, 2)},
		`has "order 1"`:    {Calls: []picklock.Call{{Inputs: []string{"order 1"}}}},
		"has 5 inputs":     {Calls: []picklock.Call{{Inputs: strings.Fields("a b c d e")}}},
	} {
		job.New, job.Lease, job.Longest = idle, time.Second, time.Second
		if _, err := job.Entry("bad"); err == nil || !strings.Contains(err.Error(), want) {
			t.Errorf("got %v, want %q", err, want)
		}
	}
}

// counting is a job without a lock that counts its calls in the store.
func counting(most int) picklock.Job {
	return picklock.Job{
		Lease: time.Second, Longest: time.Second / 10,
		New: func(m *picklock.Machine) (func(context.Context) error, error) {
			return func(ctx context.Context) error {
				m.Store().Update(ctx, "calls", func(old string) string { return old + "|" })
				return nil
			}, nil
		},
		Invariant: func(ctx context.Context, m *picklock.Machine) error {
			if calls := m.Store().Get(ctx, "calls"); len(calls) > most {
				return errors.New(calls)
			}
			return nil
		},
	}
}

func TestInvariantThatFailsInSequenceIsUnknown(t *testing.T) {
	outcome, err := runner.Finish(t, setupOf(t, counting(1), "run 1ms"))
	if err != nil || outcome.Timeline.Unsupported() == "" || checker.Overall(outcome.Verdicts) != checker.Unknown {
		t.Errorf("got %v and %v, want a refusal", outcome.Verdicts, err)
	}
}

func TestConcurrentUpdatesAreNotLost(t *testing.T) {
	setup := setupOf(t, counting(2), "run 1ms, repeat 5")
	outcome, err := runner.Finish(t, setup)
	if err != nil {
		t.Fatal(err)
	}
	found, _ := outcome.Find(runner.Wanted{Property: checker.Invariant})
	if want := strings.Repeat("|", 5*setup.Scenario.Clients); found.Violation.Text != want {
		t.Errorf("the store has %q, want %q", found.Violation.Text, want)
	}
}
