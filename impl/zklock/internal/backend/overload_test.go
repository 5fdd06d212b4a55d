package backend

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"math"
	"math/rand/v2"
	"slices"
	"sync"
	"sync/atomic"
	"testing"
	"time"

	"github.com/picklock-dev/picklock/internal/dev/long"
)

func neverSheds(b *Backend) { b.limits.longQueue = math.MaxInt }

// alwaysSheds starts with an overload that does not lapse.
func alwaysSheds(b *Backend) {
	b.mutex.Lock()
	defer b.mutex.Unlock()
	b.overloads["/job"] = &overload{missed: new(call), until: time.Now().Add(time.Hour), places: b.limits.nodesPerName}
}

// crowdLoad is an overload from many processes, in multiples of the lock's capacity.
type crowdLoad struct {
	processes, factor int
	work, timeout     time.Duration
}

// rate returns the grants as a part of the capacity.
func (l crowdLoad) rate(r *rig) float64 {
	r.roundTrip = 4 * time.Millisecond
	var processes []process
	for range l.processes {
		processes = append(processes, r.connect())
	}
	var grants atomic.Int64
	var callers sync.WaitGroup
	defer callers.Wait()
	turn, warmUp, span := l.work+2*r.roundTrip, 2*l.timeout, 4*l.timeout
	random := rand.New(rand.NewPCG(1, 1))
	for began := time.Now(); time.Since(began) < warmUp+span; {
		if time.Since(began) < warmUp {
			grants.Store(0)
		}
		p := processes[random.IntN(len(processes))]
		callers.Go(func() {
			ctx, cancel := context.WithTimeout(r.t.Context(), l.timeout)
			defer cancel()
			err := p.Do(ctx, "job", func(context.Context, int64) error {
				grants.Add(1)
				time.Sleep(l.work)
				return nil
			})
			if err != nil && !errors.Is(err, context.DeadlineExceeded) {
				r.t.Errorf("a call has ended before its context: %v", err)
			}
		})
		time.Sleep(time.Duration(random.ExpFloat64() * float64(turn) / float64(l.factor)))
	}
	return float64(grants.Load()) / float64(span/turn)
}

func TestOverloadFromManyProcesses(t *testing.T) {
	long.ForChange(t)
	safeguard(t, func(r *rig) error {
		if rate := (crowdLoad{20, 6, 5 * time.Millisecond, 400 * time.Millisecond}).rate(r); rate < 0.8 {
			return fmt.Errorf("%.2f of the capacity is left", rate)
		}
		return nil
	}, neverSheds)
}

// A long wait alone is no overload.
func TestWaitersOutlastALongHold(t *testing.T) {
	safeguard(t, func(r *rig) error {
		const waiters, timeout = 12, 5 * time.Second
		p := r.connect()
		hold, results := r.acquire(p, "job"), make(chan error, waiters)
		ctx, cancel := context.WithTimeout(r.t.Context(), timeout)
		defer cancel()
		for range waiters {
			go func() { results <- p.Do(ctx, "job", noWork) }()
		}
		time.Sleep(timeout * 99 / 100)
		err := hold.Release(ctx)
		for range waiters {
			err = cmp.Or(err, <-results)
		}
		return err
	}, alwaysSheds)
}

func TestImpatientCallerCostsNobodyTheirPlace(t *testing.T) {
	safeguard(t, func(r *rig) error {
		a, b := r.connect(), r.connect()
		hold, stays := r.acquire(b, "job"), func(int) bool { return false }
		enqueue(r, slices.Repeat([]process{a, b}, 5), stays)
		for range 5 {
			ctx, cancel := context.WithTimeout(r.t.Context(), time.Second)
			_ = a.Do(ctx, "job", noWork)
			cancel()
		}
		order := enqueue(r, []process{a, a, a, b, b, b}, stays)
		r.must(hold.Release(r.t.Context()))
		if got := received(order); len(got) != 6 || !slices.IsSorted(got) {
			return fmt.Errorf("the order is %v", got)
		}
		return nil
	}, alwaysSheds)
}
