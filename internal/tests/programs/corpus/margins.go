package corpus

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"time"

	"github.com/picklock-dev/picklock"
	"github.com/picklock-dev/picklock/internal/tests/programs/forms"
)

// The designs of this file lie within a factor of two of one of picklock's thresholds.

// Their safeguards.
const (
	fullExtension = "Extend gives a full lease"
	outlastsRival = "a waiter goes on when another hold begins"
)

// delayed sleeps before each acquire.
func delayed(by time.Duration, newMutex maker) maker {
	return func(m *picklock.Machine, lacks forms.Lacks) picklock.Mutex {
		mutex := newMutex(m, lacks)
		mutex.Lock = delay{by, mutex.Lock}.lock
		return mutex
	}
}

// delay is no closure, because a row blames it by name.
type delay struct {
	by   time.Duration
	then func(context.Context) error
}

func (d delay) lock(ctx context.Context) error {
	sleepUnlessDone(ctx, d.by)
	return d.then(ctx)
}

// tuned is bareLock with a change to itself or its Mutex.
func tuned(change func(l *bareLock, m *picklock.Mutex)) maker {
	return func(m *picklock.Machine, lacks forms.Lacks) picklock.Mutex {
		l := newBareLock(m, lacks)
		mutex := l.mutex()
		change(l, &mutex)
		return mutex
	}
}

// afterGrant runs f after each successful acquire.
func afterGrant(m *picklock.Mutex, f func(context.Context)) {
	lock := m.Lock
	m.Lock = func(ctx context.Context) error {
		err := lock(ctx)
		if err == nil {
			f(ctx)
		}
		return err
	}
}

// cachesAnswers keeps the answer of IsLocked for 95 ms.
func cachesAnswers(l *bareLock, m *picklock.Mutex) {
	var asked time.Time
	locked := false
	m.IsLocked = func(ctx context.Context) (bool, error) {
		if time.Since(asked) < 95*time.Millisecond {
			return locked, nil
		}
		asked = time.Now()
		n, err := l.db.Exists(ctx, l.key).Result()
		locked = n > 0
		return locked, err
	}
}

// hasDeadConnections fails three more acquires after an error.
func hasDeadConnections(_ *bareLock, m *picklock.Mutex) {
	lock, dead := m.Lock, 0
	m.Lock = func(ctx context.Context) error {
		if dead > 0 {
			dead--
			return errors.New("the connection is closed")
		}
		err := lock(ctx)
		if err != nil {
			dead = 3
		}
		return err
	}
}

func sleepsNineLeases(l *bareLock, _ *picklock.Mutex) { l.pause = 9 * l.lease }

// extendsBriefly gives a hold only 0.7 leases, unless it has fullExtension.
func extendsBriefly(l *bareLock, m *picklock.Mutex) {
	var until time.Time
	afterGrant(m, func(context.Context) { until = l.deadline(l.sent) })
	m.Until = func() time.Time { return until }
	m.Extend = func(ctx context.Context) error {
		brief, sent := *l, time.Now()
		if l.lacks(fullExtension) {
			brief.lease = l.lease * 7 / 10
		}
		err := brief.prolong(ctx, l.token)
		if err == nil {
			until = brief.deadline(sent)
		}
		return err
	}
}

// newGenerousWatchdog sets a TTL of 1.2 leases.
func newGenerousWatchdog(m *picklock.Machine, lacks forms.Lacks) picklock.Mutex {
	l := &renewedLock{bareLock: newBareLock(m, lacks)}
	l.lease += l.lease / 5
	return l.silent()
}

// keepsStatistics writes twelve keys beside its lock key.
func keepsStatistics(l *bareLock, m *picklock.Mutex) {
	afterGrant(m, func(ctx context.Context) {
		var pairs []any
		for i := range 12 {
			pairs = append(pairs, fmt.Sprint("statistics:", i), 1)
		}
		l.db.MSet(ctx, pairs...)
	})
}

// pollsUnevenly looks again after 150 ms, then after a twelfth of the lease, and from then on after two elevenths.
func pollsUnevenly(l *bareLock, m *picklock.Mutex) {
	m.Lock = func(ctx context.Context) error {
		pauses := []time.Duration{150 * time.Millisecond, l.lease / 12, l.lease * 2 / 11}
		for i := 0; ; i++ {
			if won, err := l.try(ctx); won || err != nil {
				return err
			} else if !sleepUnlessDone(ctx, pauses[min(i, len(pauses)-1)]) {
				return ctx.Err()
			}
		}
	}
}

// failsSlowly takes a sixth of the lease to report that a release has failed.
func failsSlowly(l *bareLock, m *picklock.Mutex) {
	m.Unlock = func(ctx context.Context) error {
		err := l.unlock(ctx)
		if err != nil && !errors.Is(err, errNotHeld) {
			sleepUnlessDone(ctx, l.lease/6)
		}
		return err
	}
}

// refusesSlowly takes an eighth of the lease to refuse a try.
func refusesSlowly(l *bareLock, m *picklock.Mutex) {
	m.TryLock = func(ctx context.Context) (bool, error) {
		won, err := l.try(ctx)
		if !won {
			sleepUnlessDone(ctx, l.lease/8)
		}
		return won, err
	}
}

// givesUpEarly rounds a timeout down by 0.8 %, and reports it with an error of its own.
func givesUpEarly(_ *bareLock, m *picklock.Mutex) {
	lock := m.Lock
	m.Lock = func(ctx context.Context) error {
		deadline, limited := ctx.Deadline()
		if !limited {
			return lock(ctx)
		}
		ctx, cancel := context.WithTimeout(ctx, time.Until(deadline)*992/1000)
		defer cancel()
		if lock(ctx) != nil {
			return errors.New("timed out")
		}
		return nil
	}
}

// signalsEarly closes Lost after 0.6 leases.
func signalsEarly(l *bareLock, m *picklock.Mutex) {
	var lost chan struct{}
	afterGrant(m, func(context.Context) {
		mine := make(chan struct{})
		lost = mine
		time.AfterFunc(l.lease*6/10, func() { close(mine) })
	})
	m.Lost = func() <-chan struct{} { return lost }
}

// looksBetweenAttempts pauses for 240 ms without looking at its context.
func looksBetweenAttempts(l *bareLock, m *picklock.Mutex) {
	m.Lock = func(ctx context.Context) error {
		for ctx.Err() == nil {
			if won, err := l.try(ctx); won || err != nil {
				return err
			}
			sleepUnlessDone(l.running, 240*time.Millisecond)
		}
		return ctx.Err()
	}
}

// tidiesUpLate leaves a goroutine for eight minutes after each acquire.
func tidiesUpLate(l *bareLock, m *picklock.Mutex) {
	afterGrant(m, func(context.Context) { go sleepUnlessDone(l.running, 8*time.Minute) })
}

// fillsPool starts a goroutine in each of its first nine acquires.
func fillsPool(l *bareLock, m *picklock.Mutex) {
	started := 0
	afterGrant(m, func(context.Context) {
		if started++; started <= 9 {
			go func() { <-l.running.Done() }()
		}
	})
}

// abandonsLateWin leaves a key of 1.5 leases when it wins after its timeout.
func abandonsLateWin(l *bareLock, m *picklock.Mutex) {
	l.lease += l.lease / 2
	m.TryLock = l.try
	m.Lock = func(ctx context.Context) error { return cmp.Or(l.polling(l.try)(ctx), ctx.Err()) }
}

// watchesHolder fails when the holder changes, unless it has outlastsRival.
func watchesHolder(l *bareLock, m *picklock.Mutex) {
	m.Lock = func(ctx context.Context) error {
		first := ""
		return l.polling(func(ctx context.Context) (bool, error) {
			won, err := l.try(ctx)
			if won || err != nil || !l.lacks(outlastsRival) {
				return won, err
			}
			holder := l.db.Get(ctx, l.key).Val()
			if first = cmp.Or(first, holder); holder != first {
				return false, errors.New("lost the race")
			}
			return false, nil
		})(ctx)
	}
}
