package backend

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"sync"
	"testing"
	"time"

	"github.com/picklock-dev/picklock/impl"
	"github.com/picklock-dev/picklock/internal/dev/long"
)

func TestOneWriteRenewsAllHolds(t *testing.T) {
	long.ForChange(t)
	safeguard(t, func(r *rig) error {
		p, admin := r.connect(), r.admin()
		holds := make([]impl.Hold, 200) // their paths fill seven renewals
		name := func(i int) string { return fmt.Sprintf("%01000d", i) }
		for i := range holds {
			holds[i] = r.acquire(p, name(i))
		}
		last := len(holds) - 1
		names, _, err := admin.Children("/" + name(last))
		r.must(err)
		r.must(admin.Delete("/"+name(last)+"/"+names[0], -1))
		before := p.counts.transactions.Load()
		time.Sleep(r.timeout)
		if writes := p.counts.transactions.Load() - before; writes > 11 {
			return fmt.Errorf("%d writes in one session timeout", writes)
		}
		if !errors.Is(lost(holds[last]), errNodeDeleted) {
			return fmt.Errorf("the hold without a node has the cause %v", lost(holds[last]))
		}
		for _, hold := range holds[:last] {
			err = errors.Join(err, lost(hold))
		}
		return err
	}, func(b *Backend) { b.limits.renewalBytes = 1 << 30 })
}

// The server needs a third of the session timeout to answer one request of each call.
func TestRenewalOvertakesABurstOfCalls(t *testing.T) {
	long.ForChange(t)
	safeguard(t, func(r *rig) error {
		const calls = 600
		r.service = r.timeout / 3 / calls
		p := r.connect()
		hold := r.acquire(p, "job")
		var all sync.WaitGroup
		errs := make([]error, calls)
		ctx, cancel := context.WithTimeout(r.t.Context(), 5*r.timeout)
		defer cancel()
		for i := range calls {
			all.Go(func() { errs[i] = p.Do(ctx, fmt.Sprint(i), noWork) })
		}
		all.Wait()
		return cmp.Or(lost(hold), cmp.Or(errs...))
	}, func(b *Backend) { b.client.slots = make(chan struct{}, 1<<20) })
}

func TestPathsFitIntoOneTransaction(t *testing.T) {
	long.ForChange(t)
	safeguard(t, func(r *rig) error {
		const nameBytes, serverLimit = 4000, 1<<20 - 1
		p := r.connect()
		first := r.acquire(p, fmt.Sprintf("%0*d", nameBytes, 0))
		for i := 1; i*(nameBytes+53) <= serverLimit; i++ {
			name := fmt.Sprintf("%0*d", nameBytes, i)
			if _, err := p.Acquire(r.t.Context(), name); err != nil {
				r.must(first.Release(r.t.Context()))
				return p.Do(r.t.Context(), name, noWork)
			}
		}
		return errors.New("the session has more paths than the server can read back")
	}, func(b *Backend) { b.limits.sessionBytes = 1 << 30 })
}

func TestUsedNamesLeaveFewDirectories(t *testing.T) {
	const limit = 10
	safeguard(t, func(r *rig) error {
		p, admin := r.connect(), r.admin()
		p.backend.limits.directories = p.backend.limits.directories * limit / defaultLimits.directories
		hold := r.acquire(p, "orders/held/lock")
		for i := range 5 * limit {
			r.must(p.Do(r.t.Context(), fmt.Sprintf("orders/%d/lock", i), noWork))
		}
		r.settle()
		names, _, err := admin.Children("/orders")
		if r.must(err); len(names) > limit/2+1 {
			return fmt.Errorf("%d directories are left", len(names))
		}
		return hold.Release(r.t.Context())
	}, func(b *Backend) { b.limits.directories *= 100 })
}

func TestCloseKeepsRenewingARunningDo(t *testing.T) {
	safeguard(t, func(r *rig) error {
		p, rival := r.connect(), r.connect()
		finished := make(chan error, 1)
		go p.Do(r.t.Context(), "job", func(ctx context.Context, _ int64) error {
			<-ctx.Done()
			time.Sleep(3 * r.timeout)
			close(finished)
			return nil
		})
		r.settle()
		r.must(p.Close())
		return rival.Do(r.t.Context(), "job", func(context.Context, int64) error {
			select {
			case <-finished:
				return nil
			default:
				return errors.New("the rival has entered while the work was running")
			}
		})
	})
}
