package api_test

import (
	"context"
	"errors"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/picklock-dev/picklock"
	"github.com/picklock-dev/picklock/checker"
	"github.com/picklock-dev/picklock/faults"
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

// An invariant that takes what it reads would hold when it is evaluated again.
func TestInvariantCannotRepairItsFailure(t *testing.T) {
	inStore, onServer := counting(2), counting(2)
	inStore.Invariant = func(ctx context.Context, m *picklock.Machine) error {
		defer m.Store().Put(ctx, "calls", "")
		return counting(2).Invariant(ctx, m)
	}
	onServer.New = func(m *picklock.Machine) (func(context.Context) error, error) {
		db := m.Redis()
		return func(ctx context.Context) error { return db.Append(ctx, "calls", "|").Err() }, nil
	}
	onServer.Invariant = func(ctx context.Context, m *picklock.Machine) error {
		if calls := m.Redis().GetDel(ctx, "calls").Val(); len(calls) > 2 {
			return errors.New(calls)
		}
		return nil
	}
	cutOff := func(machine string) faults.Plan {
		cut, err := faults.Parse("cut " + machine + ">redis for 1ms silent at 500ms")
		if err != nil {
			t.Fatal(err)
		}
		return faults.Plan{cut}
	}
	for place, job := range map[string]picklock.Job{"store": inStore, "server": onServer} {
		for _, c := range []struct {
			program string
			plan    faults.Plan
			want    checker.Result
		}{
			{"run 1ms, repeat 1", nil, checker.Holds},
			{"run 1ms, repeat 5", nil, checker.Violated},
			{"run 1ms, repeat 5", cutOff("c2"), checker.Unknown}, // the last machine evaluates first
			{"run 1ms, repeat 5", cutOff("c1"), checker.Violated},
		} {
			setup := setupOf(t, job, c.program)
			setup.Plan, setup.Scenario.Heal = c.plan, time.Second
			outcome, err := runner.Finish(t, setup)
			if err != nil {
				t.Fatal(err)
			}
			at := slices.IndexFunc(outcome.Verdicts, func(v checker.Verdict) bool { return v.Property == checker.Invariant })
			if got := outcome.Verdicts[at]; got.Result != c.want {
				t.Errorf("%s, %v: %v", place, c, got)
			}
		}
	}
}
