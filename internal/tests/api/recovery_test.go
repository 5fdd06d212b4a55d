package api_test

import (
	"context"
	"sync/atomic"
	"testing"

	"github.com/picklock-dev/picklock"
	"github.com/picklock-dev/picklock/checker"
	"github.com/picklock-dev/picklock/scenarios/runner"
)

// A fault that the first run of a seed meets must not be lost because the second does not. Such a lock is not
// deterministic, so it cannot be a row of the corpus.
func TestFailedRecoveryStandsIfItDoesNotRecur(t *testing.T) {
	var failures atomic.Int32
	setup := setupFor(t, picklock.Lock{New: func(m *picklock.Machine) (picklock.Mutex, error) {
		mutex := setNX(m, m.Redis())
		try := mutex.TryLock
		mutex.TryLock = func(ctx context.Context) (bool, error) {
			if failures.Add(-1) >= 0 {
				return false, nil
			}
			return try(ctx)
		}
		return mutex, nil
	}}, "lock, unlock")
	if found, violated := finish(t, setup).Find(runner.Wanted{}); violated {
		t.Fatalf("violated %+v", found)
	}
	failures.Store(7) // enough for all attempts of one probe, but not twice
	for _, v := range finish(t, setup).Verdicts {
		if (v.Result == checker.Violated) != (v.Property == checker.TruthfulRefusal) {
			t.Error(v)
		}
	}
}
