package application

import (
	"context"
	"errors"
	"os"
	"testing"

	"github.com/picklock-dev/picklock"
)

var errOwn = errors.New("my words")

func init() {
	if os.Getenv("FAIL_TO_LOAD") != "" {
		panic(errOwn)
	}
}

// failing wraps a call, so that it fails in one stage.
func failing(stage string, fail func() error, f call) (call, error) {
	switch stage {
	case "construct":
		return nil, fail()
	case "call":
		return func(context.Context) error { return fail() }, nil
	case "background":
		return func(ctx context.Context) error { go fail(); return f(ctx) }, nil
	}
	return func(ctx context.Context) error {
		if err := f(ctx); ctx.Err() == nil {
			return err
		}
		return fail()
	}, nil
}

func TestStages(t *testing.T) {
	for how, fail := range map[string]func() error{
		"panic": func() error { panic(errOwn) }, "error": func() error { return errOwn },
	} {
		for _, stage := range []string{"construct", "call", "background", "stop"} {
			t.Run("job-"+stage+"-"+how, func(t *testing.T) {
				in(t, "job-cancelled")
				picklock.TestJob(t, picklock.Job{Lease: 60e9, Longest: 20e9, New: func(m *picklock.Machine) (call, error) {
					return failing(stage, fail, guarded(m, 1, m.Redis()))
				}})
			})
			t.Run("loop-"+stage+"-"+how, func(t *testing.T) {
				in(t, "loop-stop")
				picklock.TestLeader(t, picklock.Leader{Lease: 60e9, Within: 180e9, New: func(m *picklock.Machine) (call, error) {
					return failing(stage, fail, elect(m, m.Redis()))
				}})
			})
			t.Run("lock-"+stage+"-"+how, func(t *testing.T) {
				in(t, "contention")
				picklock.Test(t, picklock.Lock{Lease: 1e9, Renews: true, New: func(m *picklock.Machine) (_ picklock.Mutex, err error) {
					mutex := renewing(m, false)
					if unlock := mutex.Unlock; stage == "stop" {
						mutex.Unlock = func(ctx context.Context) error { unlock(ctx); return fail() }
					} else {
						mutex.Lock, err = failing(stage, fail, mutex.Lock)
					}
					return mutex, err
				}})
			})
		}
	}
}
