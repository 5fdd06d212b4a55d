package driver_test

import (
	"context"
	"errors"
	"os"
	"testing"
	"time"

	"github.com/picklock-dev/picklock"
	"github.com/picklock-dev/picklock/internal/dev/long"
)

// TestWorkersCleanUp checks that the processes that run the seeds of a test come to its end, where a test stops the
// servers that it has started for itself.
func TestWorkersCleanUp(t *testing.T) {
	long.ForChange(t)
	const variable = "STARTED"
	folder := os.Getenv(variable)
	if folder == "" {
		folder = t.TempDir()
		t.Setenv(variable, folder)
	}
	server, err := os.CreateTemp(folder, "server")
	if err != nil {
		t.Fatal(err)
	}
	defer os.Remove(server.Name())
	runOneSeed(t)
	picklock.Test(t, soundLock())
	if left, err := os.ReadDir(folder); err != nil || len(left) != 1 {
		t.Errorf("beside the server of this process there are others still: %v, %v", left, err)
	}
}

// TestRefusedLock has a lock with a long lease refuse at once: asked a thousand times a second, it would take most of
// the time of a test.
func TestRefusedLock(t *testing.T) {
	long.ForChange(t)
	runOneSeed(t)
	lock := soundLock()
	lock.Lease = 10 * time.Second
	newMutex := lock.New
	lock.New = func(m *picklock.Machine) (picklock.Mutex, error) {
		mutex, err := newMutex(m)
		try, refused := mutex.Lock, time.Time{}
		mutex.Lock = func(ctx context.Context) error {
			if time.Since(refused) < 10*time.Millisecond {
				panic("asked again too soon")
			}
			err := try(ctx)
			if errors.Is(err, errTaken) {
				refused = time.Now()
			}
			return err
		}
		return mutex, err
	}
	picklock.Test(t, lock)
}
