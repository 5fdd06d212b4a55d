package api_test

import (
	"context"
	"crypto/rand"
	"fmt"
	"slices"
	"testing"
	"time"

	"github.com/picklock-dev/picklock"
	"github.com/picklock-dev/picklock/checker"
	"github.com/picklock-dev/picklock/checker/tally"
	"github.com/picklock-dev/picklock/internal/dev/long"
	"github.com/picklock-dev/picklock/scenarios"
	"github.com/picklock-dev/picklock/scenarios/runner"
)

// namedLock is a job that counts its calls, fills a cache, and works under the lock that name gives the n-th call.
func namedLock(name func(m *picklock.Machine, n int64) string, declared ...string) picklock.Job {
	return picklock.Job{
		Lease: time.Second, Longest: time.Second / 10,
		New: func(m *picklock.Machine) (func(context.Context) error, error) {
			m.LockKeys(declared...)
			db := m.Redis()
			return func(ctx context.Context) error {
				n, _ := db.Get(ctx, "done").Int64()
				key := name(m, n)
				db.SetNX(ctx, "job:cache", 1, time.Second)
				if ok, err := db.SetNX(ctx, key, rand.Text(), time.Second).Result(); !ok {
					return err
				}
				defer db.Del(ctx, key)
				defer db.Incr(ctx, "done")
				return m.Work(ctx)
			}, nil
		},
	}
}

func TestLockKeysAreDeclaredOrProved(t *testing.T) {
	long.ForChange(t)
	fixed := func(*picklock.Machine, int64) string { return "job:lock" }
	numbered := func(_ *picklock.Machine, n int64) string { return fmt.Sprint("job:", n) }
	ofHost := func(m *picklock.Machine, _ int64) string { return "job:" + m.Name() }
	renamed := func(_ *picklock.Machine, n int64) string { return []string{"job:lock", "other"}[min(n/3, 1)] }
	for name, test := range map[string]struct {
		job            picklock.Job
		pattern, basis string // "" = no key is known
		result         checker.Result
	}{
		"fixed":                 {namedLock(fixed), "job:lock", "proved", checker.Holds},
		"numbered":              {namedLock(numbered), "job:*", "proved", checker.Holds},
		"of the host":           {namedLock(ofHost), "job:*", "proved", checker.Violated},
		"declared":              {namedLock(fixed, "*:lo?k"), "*:lo?k", "declared", checker.Holds},
		"renamed after a while": {namedLock(renamed), "", "", checker.Holds},
	} {
		o, err := runner.Finish(t, setupOf(t, test.job, "run 100ms, wait 700ms, repeat 6"))
		if err != nil {
			t.Fatal(err)
		}
		want := []tally.LockKey{{Pattern: test.pattern, Basis: test.basis, Lease: time.Second}}
		if test.pattern == "" {
			want = nil
		}
		if !slices.Equal(o.Calls.LockKeys, want) || slices.Contains(o.Timeline.Header.LockKeys, "job:cache") {
			t.Errorf("%s: got the keys %v and %q, want %v", name, o.Calls.LockKeys, o.Timeline.Header.LockKeys, want)
		}
		if _, warned := o.Warnings[scenarios.UnknownLockKeys]; warned != (want == nil) {
			t.Errorf("%s: got the warnings %v", name, o.Warnings)
		}
		if violated := checker.Overall(o.Verdicts) == checker.Violated; violated != (test.result == checker.Violated) {
			t.Errorf("%s: got %v, want %s", name, o.Verdicts, test.result)
		}
	}
}

func TestMistypedLockKeyGivesNoVerdict(t *testing.T) {
	job := namedLock(func(*picklock.Machine, int64) string { return "job:lock" }, "jobs:lock")
	o, err := runner.Finish(t, setupOf(t, job, "run 100ms"))
	if err != nil || o.Timeline.Unsupported() == "" || checker.Overall(o.Verdicts) != checker.Unknown {
		t.Errorf("got %v and %v, want a refusal", o.Verdicts, err)
	}
}
