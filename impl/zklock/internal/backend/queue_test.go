package backend

import (
	"context"
	"errors"
	"fmt"
	"slices"
	"strings"
	"sync"
	"sync/atomic"
	"testing"
	"time"

	"github.com/go-zookeeper/zk"

	"github.com/picklock-dev/picklock/impl"
	"github.com/picklock-dev/picklock/impl/internal/locker"
	"github.com/picklock-dev/picklock/internal/dev/long"
)

func unboundedNodes(b *Backend) { b.limits.nodesPerName = 1 << 20 }

// noDeadline hides from the Locker how long its caller waits.
type noDeadline struct{ context.Context }

func (noDeadline) Deadline() (time.Time, bool) { return time.Time{}, false }

// overloadTwice has each process ask twice as often as the lock can change hands. It counts the work that finishes.
func overloadTwice(r *rig, wrap func(context.Context) context.Context) error {
	const work, patience, span = 10 * time.Millisecond, time.Second, 4 * time.Second
	r.roundTrip = 4 * time.Millisecond
	turn := work + 2*r.roundTrip
	processes := []process{r.connect(), r.connect()}
	var (
		finished [2]atomic.Int64
		callers  sync.WaitGroup
	)
	defer callers.Wait()
	for elapsed := time.Duration(0); elapsed < 2*patience+span; elapsed += turn / 2 {
		for i, p := range processes {
			if elapsed < 2*patience {
				finished[i].Store(0)
			}
			callers.Go(func() {
				ctx, cancel := context.WithTimeout(r.t.Context(), patience)
				defer cancel()
				if p.Do(wrap(ctx), "job", func(ctx context.Context, _ int64) error {
					return impl.Sleep(ctx, p.backend.runtime.Clock, work)
				}) == nil {
					finished[i].Add(1)
				}
			})
		}
		time.Sleep(turn / 2)
	}
	first, second, capacity := finished[0].Load(), finished[1].Load(), int64(span/turn)
	if r.t.Logf("%d and %d of %d", first, second, capacity); min(first, second) < capacity*45/100 {
		return fmt.Errorf("the processes have finished %d and %d calls, of %d that were possible", first, second, capacity)
	}
	return nil
}

func TestOverload(t *testing.T) {
	long.ForChange(t)
	safeguard(t, func(r *rig) error {
		return overloadTwice(r, func(ctx context.Context) context.Context { return ctx })
	}, func(b *Backend) { unboundedNodes(b); neverSheds(b) })
	if run(t, func(r *rig) error {
		return overloadTwice(r, func(ctx context.Context) context.Context { return noDeadline{ctx} })
	}, func(*Backend) {}) == nil {
		t.Error("the test passes without skipping the waiters that have no time left")
	}
}

// enqueue starts one call on each process in turn. Each sends its index when it holds the lock.
func enqueue(r *rig, processes []process, leaves func(int) bool) (order <-chan int) {
	granted := make(chan int, len(processes))
	impatient, leave := context.WithCancel(r.t.Context())
	for i, p := range processes {
		ctx := r.t.Context()
		if leaves(i) {
			ctx = impatient
		}
		go p.Do(ctx, "job", func(context.Context, int64) error { granted <- i; return nil })
		r.settle()
	}
	leave()
	r.settle()
	return granted
}

func received(order <-chan int) (got []int) {
	for time.Sleep(time.Second); len(order) > 0; {
		got = append(got, <-order)
	}
	return got
}

func TestShortQueuesAreServedInOrder(t *testing.T) {
	safeguard(t, func(r *rig) error {
		a, b := r.connect(), r.connect()
		hold := r.acquire(a, "job")
		leaves := func(i int) bool { return i%5 == 0 }
		order := enqueue(r, slices.Repeat([]process{a, a, b, a, b, b, b, a}, 4), leaves)
		r.must(hold.Release(r.t.Context()))
		if got := received(order); len(got) != 25 || !slices.IsSorted(got) {
			return fmt.Errorf("the order is %v", got)
		}
		return nil
	}, func(b *Backend) { b.limits.nodesPerName = 15 })
}

func TestLongQueueKeepsItsOwnOrder(t *testing.T) {
	safeguard(t, func(r *rig) error {
		p, admin := r.connect(), r.admin()
		hold := r.acquire(p, "job")
		order := enqueue(r, slices.Repeat([]process{p}, 50), func(i int) bool { return i%5 == 0 })
		if _, err := p.TryAcquire(r.t.Context(), "job"); !errors.Is(err, locker.ErrTaken) {
			return fmt.Errorf("a try got %v", err)
		}
		names, _, err := admin.Children("/job")
		r.must(err)
		r.must(hold.Release(r.t.Context()))
		if got := received(order); len(got) != 40 || !slices.IsSorted(got) || len(names) != 17 {
			return fmt.Errorf("%d nodes, and the order %v", len(names), got)
		}
		return wantIdle(p.backend)
	}, unboundedNodes)
}

func TestHandoffTakesOneRoundTrip(t *testing.T) {
	safeguard(t, func(r *rig) error {
		p := r.connect()
		hold := r.acquire(p, "job")
		order := enqueue(r, []process{p}, func(int) bool { return false })
		began := time.Now()
		go hold.Release(r.t.Context())
		if <-order; time.Since(began) > r.roundTrip*3/2 {
			return fmt.Errorf("it took %v", time.Since(began))
		}
		return nil
	})
}

// uncheckedHandoff sends only the delete of a handoff.
type uncheckedHandoff struct{ Client }

func (c uncheckedHandoff) Multi(ops ...any) ([]zk.MultiResponse, error) {
	return c.Client.Multi(ops[len(ops)-1])
}

// wantSingleHolder releases a hold, behind which a Locker's own waiter must not be next.
func wantSingleHolder(r *rig, hold impl.Hold, order <-chan int) error {
	r.must(hold.Release(r.t.Context()))
	if r.settle(); len(order) > 0 {
		return errors.New("the waiter holds the lock beside another contender")
	}
	return nil
}

func TestNoHandoffToADeletedNode(t *testing.T) {
	safeguard(t, func(r *rig) error {
		p, admin := r.connect(), r.admin()
		hold := r.acquire(p, "job")
		order := enqueue(r, []process{p}, func(int) bool { return false })
		names, _, err := admin.Children("/job")
		r.must(err)
		waiter := slices.IndexFunc(names, func(name string) bool { return strings.HasSuffix(name, "1") })
		r.must(admin.Delete("/job/"+names[waiter], -1))
		_, err = admin.Create("/job/lock-", nil, zk.FlagEphemeralSequential, zk.WorldACL(zk.PermAll))
		r.must(err)
		return wantSingleHolder(r, hold, order)
	}, func(b *Backend) { b.Client = uncheckedHandoff{b.Client} })
}

func TestNoHandoffPastAForeignNode(t *testing.T) {
	safeguard(t, func(r *rig) error {
		p := r.connect()
		hold := r.acquire(p, "job")
		_, err := r.admin().Create("/job/other-", nil, zk.FlagEphemeralSequential, zk.WorldACL(zk.PermAll))
		r.must(err)
		return wantSingleHolder(r, hold, enqueue(r, []process{p}, func(int) bool { return false }))
	}, func(b *Backend) {
		b.ahead = func(c *contender, names []string) (predecessor, error) {
			ahead, err := c.findPredecessor(names)
			return predecessor{name: ahead.name, adjacent: true}, err
		}
	})
}

func TestTimedOutWaitsShareAWatch(t *testing.T) {
	safeguard(t, func(r *rig) error {
		r.acquire(r.connect(), "job")
		standby := r.connect()
		for range 20 {
			ctx, cancel := context.WithTimeout(r.t.Context(), 20*r.roundTrip)
			err := standby.Do(ctx, "job", noWork)
			if cancel(); !errors.Is(err, locker.ErrTaken) {
				return err
			}
			r.settle()
		}
		if n := standby.counts.watches.Load(); n != 1 {
			return fmt.Errorf("the client library keeps %d watches", n)
		}
		return nil
	}, func(b *Backend) { b.Client = forgetfulWatcher{b.Client, b} })
}

// forgetfulWatcher empties the Backend's watches at each listing.
type forgetfulWatcher struct {
	Client
	backend *Backend
}

func (c forgetfulWatcher) Children(path string) ([]string, *zk.Stat, error) {
	clear(c.backend.watches.byPath)
	return c.Client.Children(path)
}
