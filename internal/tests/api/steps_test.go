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
	"github.com/picklock-dev/picklock/checker/tally"
	"github.com/picklock-dev/picklock/internal/dev/long"
	"github.com/picklock-dev/picklock/scenarios"
	"github.com/picklock-dev/picklock/scenarios/campaign"
	"github.com/picklock-dev/picklock/scenarios/runner"
)

// getThenSet has a window of one round trip, unless it is repaired.
func getThenSet(t *testing.T, lease time.Duration, repaired bool) *campaign.Campaign {
	t.Helper()
	job := picklock.Job{Lease: lease, Longest: lease / 10}
	job.New = func(m *picklock.Machine) (func(context.Context) error, error) {
		db, set := m.Redis(), []any{"SET", "k", m.Name(), "PX", lease.Milliseconds()}
		if repaired {
			set = append(set, "NX")
		}
		return func(ctx context.Context) error {
			if db.Exists(ctx, "k").Val() > 0 || db.Do(ctx, set...).Err() != nil {
				return nil
			}
			const release = "return redis.call('GET', KEYS[1]) == ARGV[1] and redis.call('DEL', KEYS[1])"
			defer db.Eval(context.Background(), release, []string{"k"}, m.Name())
			return m.Work(ctx)
		}, nil
	}
	entry, err := job.Entry("job")
	if err != nil {
		t.Fatal(err)
	}
	return &campaign.Campaign{
		Scenarios: scenarios.Suite(entry, 1, lease)[:1], Implementations: []string{"job"},
		Locks: (*runner.Locks)(nil).With(entry),
	}
}

func TestStepsHitTheWindowAtEveryLease(t *testing.T) {
	long.ForChange(t)
	for _, lease := range []time.Duration{100 * time.Millisecond, 10 * time.Minute, 7 * 24 * time.Hour} {
		for _, repaired := range []bool{false, true} {
			job, want := "the broken job", "violated"
			if repaired {
				job, want = "the repaired twin", "passed"
			}
			rows, err := getThenSet(t, lease, repaired).Run(t.Context())
			if err != nil {
				t.Fatalf("%s with a lease of %v: %v", job, lease, err)
			}
			results := map[string]string{}
			for _, c := range rows[0].Cases {
				results[c.Name] = c.Result()
				if repaired && c.Result() != want {
					t.Errorf("%s with a lease of %v: %s is %q, want %q", job, lease, c.Name, c.Result(), want)
				}
			}
			if len(results) != rows[0].Ran {
				t.Errorf("%s with a lease of %v: got %d cases, want one for each of %d seeds: %v",
					job, lease, len(results), rows[0].Ran, results)
			}
			const window = "winner/SET/rival-works"
			if got := results[window]; !repaired && got != want {
				t.Errorf("%s with a lease of %v: %s is %q, want %q", job, lease, window, got, want)
			}
		}
	}
}

func TestShardsOfStepsAddUp(t *testing.T) {
	long.ForChange(t)
	c := getThenSet(t, time.Minute, true)
	whole, err := c.Run(t.Context())
	if err != nil || len(whole[0].Omissions()) > 0 {
		t.Fatal(err, whole[0].Omissions())
	}
	var journals []*campaign.Journal
	for i := range 2 {
		dir := t.TempDir()
		c.Shard = campaign.Shard{Index: i + 1, Count: 2}
		if c.Journal, err = campaign.BeginJournal(dir, c, campaign.Build{}); err != nil {
			t.Fatal(err)
		}
		if rows, err := c.Run(t.Context()); errors.Join(err, c.Journal.Close()) != nil || len(rows[0].Omissions()) != 1 {
			t.Fatalf("a shard must say that it has left cases out: %v", err)
		}
		read, err := campaign.ReadJournal(dir)
		if journals = append(journals, read); err != nil {
			t.Fatal(err)
		}
	}
	if c.Journal, err = campaign.Merge(journals...); err != nil {
		t.Fatal(err)
	}
	entry, _ := c.Locks.Lookup("job")
	c.Shard, c.Locks = campaign.Shard{}, c.Locks.WithRemote(entry, absentProgram{})
	merged, err := c.Judge(false)
	if err != nil || !slices.Equal(merged[0].Cases, whole[0].Cases) || campaign.Conclude(merged) != campaign.AsExpected {
		t.Errorf("merged: %v, %v", merged[0].Judgement, err)
	}
}

// absentProgram fails each operation.
type absentProgram struct{}

var errAbsent = errors.New("a merge must not need the program")

func (absentProgram) Run(runner.Setup) (*runner.Outcome, error) { return nil, errAbsent }

func (absentProgram) Record(runner.Setup) (*runner.Recorded, error) { return nil, errAbsent }

func (absentProgram) Explore(runner.Exploration) (*runner.Explored, error) { return nil, errAbsent }

func (absentProgram) Survey(runner.SurveyRequest) (runner.Surveyed, error) {
	return runner.Surveyed{}, errAbsent
}

// A follower of this loop exits, so only its restart within the declared time gives a leader.
func TestStepsRestartALoopInTime(t *testing.T) {
	long.ForChange(t)
	loop := picklock.Leader{Lease: time.Second, Within: 2 * time.Second, Restarts: 200 * time.Millisecond}
	loop.New = func(m *picklock.Machine) (func(context.Context) error, error) {
		db := m.Redis()
		return func(ctx context.Context) error {
			if won, err := db.SetNX(ctx, "k", m.Name(), time.Second).Result(); !won {
				return err
			}
			const renew = "return redis.call('GET', KEYS[1]) == ARGV[1] and redis.call('PEXPIRE', KEYS[1], 1000)"
			for m.Duty(ctx) == nil && db.Eval(ctx, renew, []string{"k"}, m.Name()).Err() == nil {
				m.Clock().Sleep(300 * time.Millisecond)
			}
			return nil
		}, nil
	}
	entry, err := loop.Entry("loop")
	if err != nil {
		t.Fatal(err)
	}
	c := campaign.Campaign{
		Scenarios: scenarios.Suite(entry, 1, loop.Lease)[:1], Implementations: []string{"loop"},
		Locks: (*runner.Locks)(nil).With(entry),
	}
	rows, err := c.Run(t.Context())
	if err != nil {
		t.Fatal(err)
	}
	at := slices.IndexFunc(rows[0].Properties, func(p tally.Property) bool { return p.Property == checker.Recovery })
	if p := rows[0].Properties[at]; p.Violated > 0 || p.Holds == 0 {
		t.Errorf("recovery holds in %d cases and fails in %d, first in %+v", p.Holds, p.Violated, p.First)
	}
}

func stepsOf(t *testing.T, job picklock.Job) *scenarios.Scenario {
	t.Helper()
	entry, err := job.Entry("job")
	if err != nil {
		t.Fatal(err)
	}
	return runner.Enumerate(t, runner.Setup{
		Scenario: scenarios.Suite(entry, 1, job.Lease)[0], Implementation: "job", Locks: (*runner.Locks)(nil).With(entry),
	})
}

func TestSurveyOfACallThatSpinsEndsEarly(t *testing.T) {
	long.ForChange(t)
	requests := 0
	job := picklock.Job{Lease: time.Second, Longest: time.Second / 10}
	job.New = func(m *picklock.Machine) (func(context.Context) error, error) {
		db := m.Redis()
		return func(ctx context.Context) error {
			for db.Exists(ctx, "k").Err() == nil {
				requests++
			}
			return nil
		}, nil
	}
	steps := stepsOf(t, job)
	if !strings.Contains(steps.Survey, `"spins":true`) || requests > 10_000 {
		t.Errorf("%d requests give the survey %s", requests, steps.Survey)
	}
}

func TestStepsAfterALongBaseRunAreReported(t *testing.T) {
	long.ForChange(t)
	for requests, want := range map[int]bool{10: false, 4000: true} {
		job := picklock.Job{Lease: time.Hour, Longest: time.Minute}
		job.New = func(m *picklock.Machine) (func(context.Context) error, error) {
			db := m.Redis()
			return func(ctx context.Context) error {
				err := m.Work(ctx)
				for i := 0; i < requests && err == nil; i++ {
					err = db.Incr(ctx, "items").Err()
				}
				return err
			}, nil
		}
		steps := stepsOf(t, job)
		if strings.Contains(steps.Survey, `"cut":`) != want || strings.Contains(steps.Survey, `"unfinished":`) != want {
			t.Errorf("%d requests after the work give the survey %s", requests, steps.Survey)
		}
	}
}

func TestSurveyReportsACallThatOutlastsItsBaseRun(t *testing.T) {
	long.ForChange(t)
	for sleep, want := range map[time.Duration]bool{time.Second: false, time.Hour: true} {
		job := picklock.Job{Lease: time.Second, Longest: time.Second / 10}
		job.New = func(m *picklock.Machine) (func(context.Context) error, error) {
			return func(ctx context.Context) error {
				defer m.Clock().Sleep(sleep)
				return m.Work(ctx)
			}, nil
		}
		if survey := stepsOf(t, job).Survey; strings.Contains(survey, `"unfinished":`) != want {
			t.Errorf("a sleep of %v after the work gives the survey %s", sleep, survey)
		}
	}
}

// A job that is kept out only by a mark in the store has no lock key. Beside a lock, a mark and many keys are no
// obstacle.
func TestSurveyReportsALockThatWasNotFound(t *testing.T) {
	long.ForChange(t)
	for _, locks := range []bool{false, true} {
		job := picklock.Job{Lease: time.Second, Longest: time.Second / 10, Calls: make([]picklock.Call, 1)}
		job.New = func(m *picklock.Machine) (func(context.Context) error, error) {
			db := m.Redis()
			return func(ctx context.Context) error {
				if locks && !db.SetNX(ctx, "lock", 1, time.Second).Val() || m.Store().Get(ctx, "begun") != "" {
					return nil
				}
				defer db.Del(ctx, "lock")
				db.Eval(ctx, "for i = 1, 20 do redis.call('SET', 'item:' .. i, 1) end", nil)
				m.Store().Put(ctx, "begun", "yes")
				return m.Work(ctx)
			}, nil
		}
		survey := stepsOf(t, job).Survey
		if strings.Contains(survey, `"no_key":`) == locks || strings.Contains(survey, `"no_leaks":`) == locks {
			t.Errorf("locks=%v gives the survey %s", locks, survey)
		}
	}
}
