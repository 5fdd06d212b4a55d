package locks

import (
	"container/ring"
	"context"
	"fmt"
	"regexp"
	"runtime"
	"testing"
	"time"

	"github.com/picklock-dev/picklock"
	"github.com/redis/go-redis/v9"
)

// These locks are correct, and do what a simulation could get wrong.

func TestStackHeader(t *testing.T) {
	in(t, "contention")
	header := regexp.MustCompile(`^goroutine 1 \[running\]:\nlocks.TestSt`)
	test(t, func(m *picklock.Machine, _ *Lock, _ *picklock.Mutex) {
		for _, size := range []int{40, 4096} { // a lock of another name is made later, by another goroutine
			text := make([]byte, size)
			if text = text[:runtime.Stack(text, size > 40)]; m.Key() == "job" && !header.Match(text) {
				m.Failf("the stack is %q", text)
			}
		}
	})
}

var owner string

// A crashed process cannot fail a run, so these tell the next one.
var ownersAtTheEnd = make(map[string]string) //picklock:shared

func TestCleanupVariables(t *testing.T) {
	in(t, "crash")
	test(t, func(m *picklock.Machine, _ *Lock, _ *picklock.Mutex) {
		for want, got := range ownersAtTheEnd {
			if got != want {
				m.Failf("the cleanup of %s saw %q", want, got)
			}
		}
		owner = m.Name()
		m.Cleanup(func() { ownersAtTheEnd[m.Name()] = owner })
	})
}

func TestAfterFuncVariables(t *testing.T) {
	in(t, "acquire-faults")
	test(t, func(m *picklock.Machine, l *Lock, mutex *picklock.Mutex) {
		owner = m.Name()
		mutex.Lock = func(ctx context.Context) error {
			context.AfterFunc(ctx, func() {
				if owner != m.Name() {
					panic(fmt.Sprintf("%s sees %q", m.Name(), owner))
				}
			})
			return l.Lock(ctx)
		}
	})
}

// A ring stands for a registry that another package constructs.
var (
	clients     = ring.New(1)
	ownClients  = ring.New(1) //picklock:per-process
	lastChannel = ring.New(1)
)

func cached[T any](registry *ring.Ring, create func() T) T {
	if registry.Value == nil {
		registry.Value = create()
	}
	return registry.Value.(T)
}

func cachesClient(t *testing.T, registry func() *ring.Ring) {
	in(t, "contention")
	test(t, func(m *picklock.Machine, l *Lock, _ *picklock.Mutex) {
		l.Client = cached(registry(), func() *redis.Client {
			return redis.NewClient(&redis.Options{Addr: m.Servers()[0]})
		})
	})
}

func TestCachedClient(t *testing.T)     { cachesClient(t, func() *ring.Ring { return clients }) }
func TestCachedPerProcess(t *testing.T) { cachesClient(t, func() *ring.Ring { return ownClients }) }

func TestCachedChannel(t *testing.T) {
	in(t, "contention")
	test(t, func(*picklock.Machine, *Lock, *picklock.Mutex) {
		select {
		case <-cached(lastChannel, func() chan int { return make(chan int) }):
		case <-time.After(time.Millisecond):
		}
	})
}

// The function that a copy of this variable holds still refers to the original's registry.
var commentedClients func() *ring.Ring //picklock:per-process

func TestCachedDespiteComment(t *testing.T) {
	registry := ring.New(1)
	commentedClients = func() *ring.Ring { return registry }
	cachesClient(t, func() *ring.Ring { return commentedClients() })
}

var (
	owners = make(chan string, 4)
	events = make(chan string, 1000)
)

func init() {
	go func() {
		for n := 0; ; n++ {
			owners <- fmt.Sprint("owner-", n)
		}
	}()
	go func() {
		for range events {
		}
	}()
}

func TestFedChannel(t *testing.T) {
	in(t, "contention")
	test(t, func(*picklock.Machine, *Lock, *picklock.Mutex) { _ = (<-owners)[:len("owner")] })
}

// The buffer never fills up, so the goroutine is not needed.
func TestDrainedChannel(t *testing.T) {
	in(t, "contention")
	test(t, func(m *picklock.Machine, _ *Lock, _ *picklock.Mutex) { events <- m.Name() })
}
