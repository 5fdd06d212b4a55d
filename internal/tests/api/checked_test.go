package api_test

import (
	"context"
	"crypto/rand"
	"slices"
	"testing"
	"time"

	"github.com/picklock-dev/picklock"
	"github.com/picklock-dev/picklock/checker"
	"github.com/picklock-dev/picklock/checker/tally"
	"github.com/picklock-dev/picklock/internal/base/chance"
	"github.com/picklock-dev/picklock/internal/dev/long"
	"github.com/picklock-dev/picklock/internal/harness/decide"
	"github.com/picklock-dev/picklock/scenarios"
	"github.com/picklock-dev/picklock/scenarios/campaign"
	"github.com/picklock-dev/picklock/scenarios/runner"
)

// jobBreaking is a job with the textbook bug for one property, or without a bug.
func jobBreaking(property checker.Property) picklock.Job {
	job := picklock.Job{Lease: time.Second, Longest: time.Second / 10}
	job.New = func(m *picklock.Machine) (func(context.Context) error, error) {
		db, ttl := m.Redis(), job.Lease
		if property == checker.Recovery {
			ttl = 0
		}
		release := "return redis.call('GET', KEYS[1]) == ARGV[1] and redis.call('DEL', KEYS[1])"
		if property == checker.ReleaseByOwner {
			release = "return redis.call('DEL', KEYS[1])"
		}
		return func(ctx context.Context) error {
			token := rand.Text()
			if !db.SetNX(ctx, "k", token, ttl).Val() && property != checker.MutualExclusion {
				return nil
			}
			if property != checker.Orphan {
				defer db.Eval(context.WithoutCancel(ctx), release, []string{"k"}, token)
			}
			return m.Work(ctx)
		}, nil
	}
	return job
}

func runScenario(t *testing.T, job picklock.Job, name string) []*campaign.Row {
	t.Helper()
	entry, err := job.Entry("job")
	if err != nil {
		t.Fatal(err)
	}
	c := campaign.Campaign{Implementations: []string{"job"}, Locks: (*runner.Locks)(nil).With(entry)}
	c.Scenarios = slices.DeleteFunc(scenarios.Suite(entry, 1, job.Lease), func(s *scenarios.Scenario) bool {
		return s.Name != name
	})
	rows, err := c.Run(t.Context())
	if err != nil {
		t.Fatal(err)
	}
	return rows
}

// A correct job has a guarantee listed as checked only in scenarios that find the bug which breaks it.
func TestCheckedMeansThatTheBugWouldBeFound(t *testing.T) {
	long.ForChange(t)
	chance.Prepare(t)
	properties := []checker.Property{checker.MutualExclusion, checker.ReleaseByOwner, checker.Orphan, checker.Recovery}
	listed := map[checker.Property][]bool{}
	for _, name := range []string{"job-returns", "job-longest", "job-overrun", "job-crash"} {
		checked := decide.GuaranteesOf(runScenario(t, jobBreaking(""), name)).Checked
		for _, p := range properties {
			found := slices.ContainsFunc(runScenario(t, jobBreaking(p), name)[0].Properties, func(sum tally.Property) bool {
				return sum.Property == p && sum.Violated > 0
			})
			if listed[p] = append(listed[p], slices.Contains(checked, p)); slices.Contains(checked, p) && !found {
				t.Errorf("%s lists %s as checked, but does not find its bug", name, p)
			}
		}
	}
	for _, p := range properties {
		if !slices.Contains(listed[p], true) || !slices.Contains(listed[p], false) {
			t.Errorf("the scenarios do not tell whether %s is checked: %v", p, listed[p])
		}
	}
}
