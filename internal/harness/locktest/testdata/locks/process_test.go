package locks

import (
	"context"
	"crypto/rand"
	"fmt"
	"os"
	"runtime"
	"strings"
	"sync/atomic"
	"testing"
	"time"

	"github.com/picklock-dev/picklock"
)

func tokens(t *testing.T, next func(m *picklock.Machine) string) {
	in(t, "heedless")
	test(t, func(m *picklock.Machine, l *Lock, _ *picklock.Mutex) { l.NewToken = func() string { return next(m) } })
}

var (
	tries     atomic.Int64
	processID = rand.Text()
	hostname  string
	Exported  int
)

func init() { hostname, _ = os.Hostname() }

func goroutine() string {
	text := make([]byte, 64)
	return strings.Fields(string(text[:runtime.Stack(text, false)]))[1]
}

// These are broken: every real process counts from the same number.

func TestCounter(t *testing.T) {
	tokens(t, func(*picklock.Machine) string { return fmt.Sprint(tries.Add(1)) })
}

func TestGoroutineID(t *testing.T) { tokens(t, func(*picklock.Machine) string { return goroutine() }) }

func TestPerProcess(t *testing.T) {
	tokens(t, func(m *picklock.Machine) string {
		return fmt.Sprint(picklock.PerProcess(m, "tries", func() *atomic.Int64 { return new(atomic.Int64) }).Add(1))
	})
}

func TestExported(t *testing.T) {
	tokens(t, func(*picklock.Machine) string { Exported++; return fmt.Sprint(Exported) })
}

// These are correct.

func TestProcessID(t *testing.T) {
	tokens(t, func(*picklock.Machine) string { return fmt.Sprintln(processID, goroutine(), tries.Add(1)) })
}

func TestHostname(t *testing.T) {
	tokens(t, func(*picklock.Machine) string { return fmt.Sprintln(hostname, tries.Add(1)) })
}

func TestPID(t *testing.T) {
	tokens(t, func(*picklock.Machine) string { return fmt.Sprintln(os.Getpid(), tries.Add(1)) })
}

// The threads of a process share its value, and its successor after a crash gets another.
func TestPerProcessLifetime(t *testing.T) {
	for _, scenario := range []string{"threads", "crash"} {
		in(t, scenario)
		test(t, func(m *picklock.Machine, _ *Lock, _ *picklock.Mutex) {
			pid := picklock.PerProcess(m, "pid", func() int { tries.Add(1); return os.Getpid() })
			if pid != os.Getpid() || tries.Load() != 1 {
				m.Failf("process %d has the value of %d, made %d times", os.Getpid(), pid, tries.Load())
			}
		})
	}
}

var busy int32

// gated lets one thread of a process in at a time, and asserts that.
func gated(t *testing.T, enter func() bool) {
	in(t, "preempted-threads")
	test(t, func(m *picklock.Machine, l *Lock, mutex *picklock.Mutex) {
		inside := picklock.PerProcess(m, "inside", func() *int { return new(int) })
		mutex.Lock = func(ctx context.Context) error {
			for !enter() {
				time.Sleep(10 * time.Millisecond)
			}
			defer atomic.StoreInt32(&busy, 0)
			if *inside++; *inside > 1 {
				m.Failf("two threads passed the gate")
			}
			defer func() { *inside-- }()
			return l.Lock(ctx)
		}
	})
}

func TestCheckThenAct(t *testing.T) {
	gated(t, func() bool {
		if atomic.LoadInt32(&busy) == 1 {
			return false
		}
		atomic.StoreInt32(&busy, 1)
		return true
	})
}

func TestCompareAndSwap(t *testing.T) {
	gated(t, func() bool { return atomic.CompareAndSwapInt32(&busy, 0, 1) })
}
