package api_test

import (
	"context"
	"errors"
	"os"
	"strings"
	"testing"

	"github.com/picklock-dev/picklock"
	"github.com/picklock-dev/picklock/checker/history"
	"github.com/picklock-dev/picklock/internal/harness/artifact"
	"github.com/picklock-dev/picklock/scenarios/runner"
)

type offline struct{}

//go:noinline
func (*offline) lock(context.Context) error { return errors.New("offline") }

func offlineLock() picklock.Lock {
	return picklock.Lock{New: func(*picklock.Machine) (picklock.Mutex, error) {
		return picklock.Mutex{
			Lock:    new(offline).lock,
			TryLock: func(context.Context) (bool, error) { return true, errors.New("offline") },
			Unlock:  func(context.Context) error { return nil },
		}, nil
	}}
}

func TestCallWithoutRequestHasSource(t *testing.T) {
	source, err := os.ReadFile("calls_test.go")
	if err != nil {
		t.Fatal(err)
	}
	for program, want := range map[string]string{"lock, unlock": "func (*offline) lock", "try, unlock": "TryLock: func"} {
		outcome := finish(t, setupFor(t, offlineLock(), program))
		choice, _ := outcome.Find(runner.Wanted{})
		s := artifact.Story(outcome, choice)
		if s.Source.Line == 0 || !strings.Contains(strings.Split(string(source), "\n")[s.Source.Line-1], want) {
			t.Errorf("want the line of %q:\n%s", want, s)
		}
	}
}

func TestTryLockWithErrorHasNotAcquired(t *testing.T) {
	for _, e := range finish(t, setupFor(t, offlineLock(), "try, unlock")).Timeline.Events {
		if e.F == history.Release {
			t.Fatalf("the workload released a lock that it did not have: %+v", e)
		}
	}
}

func idleWatchdog(machine context.Context) { <-machine.Done() }

func TestOverlapShowsTheWatchdog(t *testing.T) {
	lock := picklock.Lock{Renews: true, New: func(m *picklock.Machine) (picklock.Mutex, error) {
		go idleWatchdog(m.Environment().Context)
		return setNX(m, m.Redis()), nil
	}}
	outcome := finish(t, setupFor(t, lock, "lock, work 3s, unlock"))
	choice, _ := outcome.Find(runner.Wanted{})
	if s := artifact.Story(outcome, choice).String(); !strings.Contains(s, "c1  idleWatchdog calls_test.go:") {
		t.Error(s)
	}
}
