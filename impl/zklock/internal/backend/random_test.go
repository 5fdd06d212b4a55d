package backend

import (
	"context"
	"flag"
	"fmt"
	"math/rand/v2"
	"sync"
	"testing"
	"time"

	"github.com/picklock-dev/picklock/impl"
	"github.com/picklock-dev/picklock/internal/dev/long"
)

var seeds = flag.Uint64("seeds", 3, "how many seeds TestCrowdUnderFaults runs")

// section checks that each holder finds the previous one gone, and has a higher token.
type section struct {
	mutex  sync.Mutex
	holder impl.Hold
	grants int
	err    error
}

func (s *section) enter(hold impl.Hold) {
	s.mutex.Lock()
	defer s.mutex.Unlock()
	if old := s.holder; old != nil && (old.Context().Err() == nil || old.Token() >= hold.Token()) {
		s.err = fmt.Errorf("the token %d follows %d, whose hold has the cause %v", hold.Token(), old.Token(), lost(old))
	}
	s.holder, s.grants = hold, s.grants+1
}

// TestCrowdUnderFaults has more callers than nodes, which no scenario of the suite has. They try, wait and give up
// while connections fail and sessions expire.
func TestCrowdUnderFaults(t *testing.T) {
	long.ForChange(t)
	for seed := range *seeds {
		if err := run(t, func(r *rig) error { return crowd(r, seed) }, func(*Backend) {}); err != nil {
			t.Errorf("seed %d: %v", seed, err)
		}
	}
}

func crowd(r *rig, seed uint64) error {
	r.timeout, r.roundTrip = 4*time.Second, 20*time.Millisecond
	processes := []process{r.connect(), r.connect()}
	ctx, cancel := context.WithTimeout(r.t.Context(), 8*r.timeout)
	defer cancel()
	var (
		s       section
		all     sync.WaitGroup
		streams uint64
	)
	repeat := func(step func(upTo func(time.Duration) time.Duration)) {
		streams++
		random := rand.New(rand.NewPCG(seed, streams))
		all.Go(func() {
			for ctx.Err() == nil {
				step(func(limit time.Duration) time.Duration { return time.Duration(random.Int64N(int64(limit))) })
			}
		})
	}
	for _, p := range processes {
		repeat(func(upTo func(time.Duration) time.Duration) {
			time.Sleep(upTo(r.timeout))
			p.set([]outage{closed, dropped}[upTo(2)])
			time.Sleep(upTo(2*r.timeout) >> upTo(6))
			p.set(none)
		})
		for i := range 30 {
			acquire := p.Acquire
			if i%10 == 0 {
				acquire = p.TryAcquire
			}
			repeat(func(upTo func(time.Duration) time.Duration) {
				time.Sleep(upTo(r.timeout / 8))
				waiting, cancel := context.WithTimeout(ctx, upTo(2*r.timeout))
				defer cancel()
				if hold, err := acquire(waiting, "job"); err == nil {
					s.enter(hold)
					time.Sleep(upTo(r.timeout/4) >> upTo(8))
					_ = hold.Release(waiting)
				}
			})
		}
	}
	all.Wait()
	time.Sleep(2 * r.timeout)
	names, _, err := r.admin().Children("/job")
	if r.must(err); s.err != nil || s.grants == 0 || len(names) > 0 {
		return fmt.Errorf("%d grants, the nodes %q are left, and the violation is: %v", s.grants, names, s.err)
	}
	for _, p := range processes {
		if err := wantIdle(p.backend); err != nil {
			return err
		}
	}
	return nil
}

func wantIdle(b *Backend) error {
	b.mutex.Lock()
	defer b.mutex.Unlock()
	if len(b.queues) > 0 || b.pathBytes != 0 {
		return fmt.Errorf("%d queues and %d bytes of paths are left", len(b.queues), b.pathBytes)
	}
	return nil
}
