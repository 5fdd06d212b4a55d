package api_test

import (
	"context"
	"errors"
	"testing"
	"time"

	"github.com/redis/go-redis/v9"

	"github.com/picklock-dev/picklock"
	"github.com/picklock-dev/picklock/checker/findings"
	"github.com/picklock-dev/picklock/internal/dev/long"
	"github.com/picklock-dev/picklock/scenarios/runner"
)

// scripted is a job that may skip. Its scripts take the key k, and follow work that has succeeded or failed.
func scripted(take, succeeded, failed string) picklock.Job {
	job := jobOf(func(ctx context.Context, m *picklock.Machine, db *redis.Client) error {
		eval := func(script string) *redis.Cmd {
			return db.Eval(ctx, "local r, k, me = redis.call, KEYS[1], ARGV[1] "+script+" return 1", []string{"page"}, m.Name())
		}
		if taken, err := eval(take + " r('PEXPIRE', k, 1000)").Bool(); !taken {
			return err
		}
		if err := m.Work(ctx); err != nil {
			return errors.Join(err, eval(failed).Err())
		}
		return eval(succeeded).Err()
	})
	job.Calls = []picklock.Call{{Entry: "render", Inputs: []string{"home"}}}
	return job
}

func TestResultInALockKeyIsNoLeak(t *testing.T) {
	long.ForChange(t)
	const (
		free   = "if r('EXISTS', k) == 1 then return 0 end "
		field  = free + "r('HSET', k, 'by', me)"
		cache  = "r('EXPIRE', k, 60) r('HSET', k, 'body', 'text') r('HDEL', k, 'by')"
		remove = "r('DEL', k)"
		works  = "run 50ms, wait 600ms, run 50ms"
		fails  = "run 50ms and fail, wait 600ms, run 50ms"
	)
	for name, c := range map[string]struct {
		job           picklock.Job
		program       string
		result, leaks bool
	}{
		"a cache entry":          {scripted(field, cache, remove), works, true, false},
		"released after failure": {scripted(field, cache, remove), fails, true, false},
		"kept after failure":     {scripted(field, cache, ""), fails, false, true},
		"an idempotency key":     {scripted(free+"r('SET', k, me)", "r('SETEX', k, 60, 'paid')", remove), works, true, false},
		"a hold count stays":     {scripted(free+"r('HSET', k, me, 2)", "r('HINCRBY', k, me, -1)", ""), works, false, true},
		"a field stays":          {scripted(field+" r('HSET', k, 'mode', 1)", "r('HDEL', k, 'by')", ""), works, false, true},
		"emptied, not deleted":   {scripted(free+"r('SET', k, me)", "r('SETEX', k, 1, '')", ""), works, false, true},
		"taken again and kept": {
			scripted("if (r('GET', k) or 'free') ~= 'free' then return 0 end r('SET', k, me)", "r('SET', k, 'free')", ""),
			"run 50ms, wait 100ms, " + fails, true, true,
		},
	} {
		outcome, err := runner.Finish(t, setupOf(t, c.job, c.program))
		if err != nil {
			t.Fatal(err)
		}
		leaks := false
		for _, v := range outcome.Verdicts {
			leaks = leaks || len(v.Violations) > 0 && v.Violations[0].Kind == findings.KindLeftBehind
		}
		if calls := outcome.Calls; leaks != c.leaks || calls.ResultInLock != c.result || calls.TTL.Sent != time.Second {
			t.Errorf("%s: a leak is %v, with %+v", name, leaks, calls)
		}
	}
}
