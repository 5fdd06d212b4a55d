package api_test

import (
	"context"
	"os"
	"os/exec"
	"strings"
	"testing"
	"time"

	"github.com/picklock-dev/picklock"
	"github.com/picklock-dev/picklock/internal/dev/long"
)

// countingLock protects a read-then-write of a counter, whose TTL it also refreshes. The section lasts for a span, and
// heeds its context or not.
func countingLock(span time.Duration, heeds bool) picklock.Lock {
	return picklock.Lock{Lease: time.Second, New: func(m *picklock.Machine) (picklock.Mutex, error) {
		db := m.Redis()
		mutex := setNX(m, db)
		mutex.Section = func(ctx context.Context) {
			if !heeds {
				ctx = context.WithoutCancel(ctx)
			}
			read, _ := db.Get(ctx, "counter").Int64()
			m.Clock().Sleep(span)
			if written, err := db.Incr(ctx, "counter").Result(); err == nil && written != read+1 {
				m.Failf("lost update: read %d, wrote %d", read, written)
			}
			db.Expire(ctx, "counter", time.Hour)
		}
		return mutex, nil
	}}
}

func TestSection(t *testing.T) {
	long.ForChange(t)
	for _, test := range []struct {
		name, want string
		lock       picklock.Lock
	}{
		{"short", "no guarantee broken", countingLock(100*time.Millisecond, false)},
		{"cancelled", "no guarantee broken", countingLock(1500*time.Millisecond, true)},
		{"overstays", "lost update: read 0, wrote 2", countingLock(1500*time.Millisecond, false)},
	} {
		t.Run(test.name, func(t *testing.T) {
			if os.Getenv("SECTION") != "" {
				picklock.Test(t, test.lock)
				return
			}
			c := exec.CommandContext(t.Context(), os.Args[0], "-test.run=^TestSection$/^"+test.name+"$", "-test.v",
				"-picklock.scenario=contention", "-picklock.seeds=2", "-picklock.shrink=1s", "-picklock.out="+t.TempDir())
			c.Env = append(os.Environ(), "SECTION=1")
			out, _ := c.CombinedOutput()
			if t.Logf("%s", out); !strings.Contains(string(out), test.want) {
				t.Errorf("want %q", test.want)
			}
		})
	}
}
