package locks

import (
	"context"
	"crypto/rand"
	"flag"
	"fmt"
	"log"
	"log/slog"
	"os"
	"sync"
	"testing"
	"time"

	"github.com/picklock-dev/picklock"
)

type call = func(context.Context) error

// in limits a test to one scenario.
func in(t *testing.T, scenario string) {
	flag.Set("picklock.scenario", scenario)
	t.Cleanup(func() { flag.Set("picklock.scenario", "") })
}

func test(t *testing.T, change func(m *picklock.Machine, l *Lock, mutex *picklock.Mutex)) {
	picklock.Test(t, picklock.Lock{Lease: time.Second, New: func(m *picklock.Machine) (picklock.Mutex, error) {
		l := &Lock{Client: m.Redis(), Key: m.Key(), Lease: m.Lease(), NewToken: rand.Text}
		mutex := picklock.Mutex{Lock: l.Lock, Unlock: l.Unlock}
		change(m, l, &mutex)
		return mutex, nil
	}})
}

// unlocking calls f with the result of each Unlock.
func unlocking(t *testing.T, scenario string, f func(err error)) {
	in(t, scenario)
	test(t, func(_ *picklock.Machine, l *Lock, mutex *picklock.Mutex) {
		mutex.Unlock = func(ctx context.Context) error {
			err := l.Unlock(ctx)
			f(err)
			return err
		}
	})
}

// onError calls f only after a fault.
func onError(t *testing.T, f func()) {
	unlocking(t, "lost-release", func(err error) {
		if err != nil {
			f()
		}
	})
}

func TestCorrect(t *testing.T)    { unlocking(t, "contention", func(error) { fmt.Println("released") }) }
func TestWholeSuite(t *testing.T) { test(t, func(*picklock.Machine, *Lock, *picklock.Mutex) {}) }
func TestPanic(t *testing.T)      { onError(t, func() { panic("my words") }) }
func TestGoPanic(t *testing.T)    { onError(t, func() { go func() { panic("my words") }() }) }
func TestExit(t *testing.T)       { onError(t, func() { os.Exit(0) }) }
func TestLogFatal(t *testing.T)   { onError(t, func() { log.Fatal("my words") }) }
func TestFatal(t *testing.T)      { onError(t, func() { t.Fatal("my words") }) }
func TestErrorf(t *testing.T)     { onError(t, func() { slog.Info("my log"); t.Errorf("my words") }) }
func TestFatalError(t *testing.T) { onError(t, func() { new(sync.Mutex).Unlock() }) }

func TestSpin(t *testing.T) {
	onError(t, func() {
		for {
		}
	})
}

func TestRace(t *testing.T) {
	onError(t, func() {
		failures := 0
		go func() { failures++ }()
		failures++
	})
}

// A real process does nothing after its crash, so what a simulated one does while it unwinds must not count.
func TestAfterCrash(t *testing.T) {
	in(t, "crash")
	test(t, func(m *picklock.Machine, _ *Lock, _ *picklock.Mutex) {
		ended := make(chan struct{})
		m.Cleanup(func() { close(ended) })
		for _, f := range []func(){t.Fail, t.FailNow, func() { panic("late") }, func() { log.Fatal("late") }} {
			go func() { <-ended; f() }()
		}
	})
}

func TestDeadlock(t *testing.T) {
	in(t, "lost-release")
	test(t, func(_ *picklock.Machine, l *Lock, mutex *picklock.Mutex) {
		mu := new(sync.Mutex)
		mutex.Lock = guard(mu, l.Lock)
		mutex.Unlock = func(ctx context.Context) error {
			mu.Lock()
			if err := l.Unlock(ctx); err != nil {
				return err // the bug: mu stays locked
			}
			mu.Unlock()
			return nil
		}
	})
}

func guard(mu sync.Locker, f call) call {
	return func(ctx context.Context) error {
		mu.Lock()
		defer mu.Unlock()
		return f(ctx)
	}
}

var global sync.Mutex

// Threads wait for a mutex whose holder waits for the network.
func TestGlobalMutex(t *testing.T) {
	in(t, "threads")
	test(t, func(_ *picklock.Machine, l *Lock, mutex *picklock.Mutex) { mutex.Lock = guard(&global, l.Lock) })
}

// Only the second lock is broken.
func TestTwoLocks(t *testing.T) {
	in(t, "contention")
	test(t, func(*picklock.Machine, *Lock, *picklock.Mutex) {})
	test(t, func(m *picklock.Machine, l *Lock, _ *picklock.Mutex) { l.Key += m.Name() })
}

func TestSaved(t *testing.T) {
	test(t, func(_ *picklock.Machine, l *Lock, mutex *picklock.Mutex) {
		if os.Getenv("FIXED") == "" {
			mutex.Unlock = func(ctx context.Context) error { return l.Client.Del(ctx, l.Key).Err() }
		}
	})
}

func TestTimerSpin(t *testing.T) {
	onError(t, func() {
		for {
			<-time.After(0)
		}
	})
}
