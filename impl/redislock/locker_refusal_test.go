package redislock

import (
	"errors"
	"fmt"
	"os"
	"regexp"
	"strings"
	"sync"
	"testing"
	"time"

	"github.com/redis/go-redis/v9"

	"github.com/picklock-dev/picklock/internal/dev/long"
	"github.com/picklock-dev/picklock/internal/dev/realserver"
)

// wantTimeLeft requires a refusal that no job takes for a rival, and that says when to repeat the call.
func wantTimeLeft(t *testing.T, err error, left time.Duration) {
	t.Helper()
	advice := fmt.Sprint("repeat the call when that wait ends, within ", left)
	if !errors.Is(err, ErrGracePeriod) || errors.Is(err, ErrTaken) || !strings.Contains(err.Error(), advice) {
		t.Errorf("got %v, want ErrGracePeriod alone, with %v left", err, left)
	}
}

// wantInspectedWait also requires that Inspect changes nothing.
func (l *link) wantInspectedWait(locks *Locker, want time.Duration) {
	l.t.Helper()
	before := l.Dump()
	status, err := locks.Inspect(l.t.Context(), "job")
	if err != nil || status.Wait != want {
		l.t.Errorf("Inspect gives %+v and %v, want a wait of %v", status, err, want)
	}
	if after := l.Dump(); after != before {
		l.t.Errorf("Inspect has changed\n%s\nto\n%s", before, after)
	}
}

func TestRefusalAndInspectGiveTheTimeLeft(t *testing.T) {
	onEachEvent(t, func(t *testing.T, e *eventfulLink, event func()) {
		monitor, _ := e.process()
		e.wantInspectedWait(monitor, 0)
		event()
		for left := defaultLease; left > 0; left -= defaultLease / 4 {
			e.wantInspectedWait(monitor, left)
			wantTimeLeft(t, e.tryOnce("job"), left)
			time.Sleep(defaultLease / 4)
		}
		e.wantInspectedWait(monitor, 0)
		succeed(t, e.tryOnce("job"))
	})
}

func TestInspectShowsAGracePeriod(t *testing.T) {
	withGraceLink(t, func(t *testing.T, g *graceLink) {
		locks, _ := g.process()
		g.wantInspectedWait(locks, testGrace)
		g.cutOffHolder("job")
		g.wantInspectedWait(locks, 0)
		g.Del(jobKey)
		g.wantInspectedWait(locks, testGrace)
		wantWait(t, locks, "job", testGrace)
		g.wantInspectedWait(locks, 0)
		g.replicationID.Add(1)
		g.wantInspectedWait(locks, testGrace)
	})
}

func TestCallBehindAWaiterLearnsOfTheRecoveryWait(t *testing.T) {
	withEventfulLink(t, func(t *testing.T, e *eventfulLink) {
		e.flush()
		locks, _ := e.process()
		var first sync.WaitGroup
		first.Go(func() { wantWait(t, locks, "job", defaultLease) })
		time.Sleep(time.Second / 2)
		err := locks.Do(within(t, time.Second/10), "job", noWork)
		if !errors.Is(err, ErrGracePeriod) || errors.Is(err, ErrTaken) {
			t.Errorf("the second waiter gets %v", err)
		}
		first.Wait()
	})
}

func TestRefusalByADeadHoldersKeyStartsTheWait(t *testing.T) {
	onEachEvent(t, func(t *testing.T, e *eventfulLink, event func()) {
		e.cutOffHolder()
		event()
		if err := e.tryOnce("job"); !errors.Is(err, ErrTaken) {
			t.Errorf("a try beside the key: %v", err)
		}
		time.Sleep(defaultLease)
		e.FastForward(defaultLease)
		succeed(t, e.tryOnce("job"))
	})
}

func TestHeldLockIsRefusedByAServerThatTakesNoWrites(t *testing.T) {
	long.ForRelease(t)
	t.Parallel()
	server := realserver.NewNetwork(t).Redis()
	hold := mustAcquire(t, newLocker(t, server.Admin, patientLease), "held")
	defer func() { succeed(t, hold.Release(t.Context())) }()
	for setting, value := range map[string]string{"maxmemory": "1", "min-replicas-to-write": "1"} {
		server.Do("CONFIG", "SET", setting, value)
		_, err := newLocker(t, server.Admin, WithLease(time.Second), withRecoveryWait).TryAcquire(t.Context(), "held")
		if !errors.Is(err, ErrTaken) {
			t.Errorf("with %s: got %v, want ErrTaken", setting, err)
		}
		server.Do("CONFIG", "SET", setting, "0")
	}
}

func TestHandleCountsAWaitAsARefusal(t *testing.T) {
	withEventfulLink(t, func(t *testing.T, e *eventfulLink) {
		e.flush()
		locks, _ := e.process()
		for _, wait := range []time.Duration{0, time.Second} {
			won, err := locks.core.Handle("job").TryLockFor(t.Context(), wait)
			if won || err != nil {
				t.Errorf("a try of %v: %v, %v", wait, won, err)
			}
		}
	})
}

// The commands are those of the reference.
func TestRecoveryWaitEndsByHand(t *testing.T) {
	page, err := os.ReadFile("../../docs/reference/lockers.md")
	succeed(t, err)
	run := func(t *testing.T, client *redis.Client, name string) {
		line := regexp.MustCompile(`(?m)^    redis-cli (` + name + ` .*)$`).FindSubmatch(page)
		if line == nil {
			t.Fatalf("the reference has no %s", name)
		}
		var command []any
		for _, word := range regexp.MustCompile(`"[^"]*"|\S+`).FindAllString(string(line[1]), -1) {
			command = append(command, strings.Trim(word, `"`))
		}
		succeed(t, client.Do(t.Context(), command...).Err())
	}
	withEventfulLink(t, func(t *testing.T, e *eventfulLink) {
		e.cutOffHolder()
		e.Del(jobKey)
		monitor, _ := e.process()
		e.wantInspectedWait(monitor, defaultLease)
		run(t, e.client(0), "ZREM")
		succeed(t, e.tryOnce("job"))

		e.flush()
		wantTimeLeft(t, e.tryOnce("job"), defaultLease)
		run(t, e.client(0), "EVAL")
		succeed(t, e.tryOnce("job"))
	})
}
