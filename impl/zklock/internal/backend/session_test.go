package backend

import (
	"errors"
	"fmt"
	"sync/atomic"
	"testing"
	"time"
	"unsafe"

	"github.com/go-zookeeper/zk"
	"github.com/jonboulle/clockwork"

	"github.com/picklock-dev/picklock/impl/zklock/internal/recipe"
)

// wantWaitForPing checks that a free lock is not granted before the leader can have heard of the session again.
func wantWaitForPing(r *rig, p process) error {
	began := time.Now()
	hold := r.acquire(p, "job")
	if waited := time.Since(began); waited < r.timeout/5 {
		return fmt.Errorf("the lock was granted after %v", waited)
	}
	time.Sleep(r.timeout)
	return lost(hold)
}

// Whenever a call comes, the write that creates its node proves a deadline. An idle Locker itself writes nothing.
func TestIdleSessionGrantsAtOnce(t *testing.T) {
	safeguard(t, func(r *rig) error {
		r.roundTrip = r.timeout / 100
		p := r.connect()
		r.must(p.Do(r.t.Context(), "job", noWork))
		for idle := time.Duration(0); idle < 2*r.timeout; idle += r.timeout / 23 {
			time.Sleep(idle)
			began := time.Now()
			hold := r.acquire(p, "job")
			if took := time.Since(began); took > 2*r.roundTrip {
				return fmt.Errorf("after %v without a call, an acquire takes %v", idle, took)
			}
			r.must(hold.Release(r.t.Context()))
		}
		before := p.counts.transactions.Load()
		if time.Sleep(r.timeout); p.counts.transactions.Load() > before {
			return errors.New("the idle Locker has written")
		}
		return nil
	}, func(b *Backend) { b.Client = noIdleSyncs{b.Client} })
}

// A follower that is cut off from the leader answers pings, but no sync. Here no delay shows that.
func TestPingsProveNothing(t *testing.T) {
	safeguard(t, func(r *rig) error {
		r.skipsIdleSyncs = true
		p := r.connect()
		time.Sleep(r.timeout * 9 / 10)
		return wantWaitForPing(r, p)
	}, (*Backend).trustOneWrite)
}

// The leader renews a session in the handshake, so a call after a reconnect does not wait for its ping.
func TestHandshakeProvesTheSession(t *testing.T) {
	safeguard(t, func(r *rig) error {
		r.skipsIdleSyncs = true
		p := r.connect()
		time.Sleep(2 * r.timeout)
		p.set(closed)
		p.set(none)
		r.settle()
		began := time.Now()
		r.acquire(p, "job")
		if took := time.Since(began); took > r.timeout/100 {
			return fmt.Errorf("the acquire takes %v", took)
		}
		return nil
	})
}

// After a stall of any length, a hold begins only if its renewals can keep it.
func TestHoldAfterAStallLasts(t *testing.T) {
	safeguard(t, func(r *rig) error {
		for length := r.timeout / 5; length < r.timeout*6/10; length += r.timeout / 20 {
			p := r.connect()
			time.Sleep(r.timeout * 85 / 100)
			p.stall(length)
			time.Sleep(length)
			hold := r.acquire(p, length.String())
			if time.Sleep(r.timeout); lost(hold) != nil {
				return fmt.Errorf("after a stall of %v: %w", length, lost(hold))
			}
			r.must(hold.Release(r.t.Context()))
			r.must(p.Close())
		}
		return nil
	}, func(b *Backend) { b.renewable = func(*recipe.Evidence) bool { return true } })
}

func TestStallBeforeTheCall(t *testing.T) {
	safeguard(t, func(r *rig) error {
		p := r.connect()
		length := r.timeout * 6 / 10
		p.stall(length)
		time.Sleep(length + 2*r.roundTrip)
		return wantWaitForPing(r, p)
	}, (*Backend).trustOneWrite)
}

// laptop is a clock whose monotonic reading stands still while it is suspended.
type laptop struct {
	clockwork.Clock
	base, began time.Time
	asleep      atomic.Int64
	tells       bool
}

func (c *laptop) Suspended() bool { return c.tells && c.asleep.Load() > 0 }

func (c *laptop) Since(t time.Time) time.Duration { return c.Now().Sub(t) }

func (c *laptop) Now() time.Time {
	type layout struct {
		wall      uint64
		monotonic int64
	}
	asleep := c.asleep.Load()
	now := c.base.Add(time.Since(c.began) + time.Duration(asleep))
	(*layout)(unsafe.Pointer(&now)).monotonic -= asleep // package time has no way to make such a value
	return now
}

func TestSuspensionVoidsTheEvidence(t *testing.T) {
	base := time.Now() // a bubble's readings have no monotonic part
	for _, tells := range []bool{true, false} {
		err := run(t, func(r *rig) error {
			clock := &laptop{Clock: clockwork.NewRealClock(), base: base, began: time.Now(), tells: tells}
			r.clock = clock
			p := r.connect()
			hold := r.acquire(p, "before")
			time.Sleep(r.timeout)
			r.must(hold.Release(r.t.Context()))
			clock.asleep.Store(int64(r.timeout * 3 / 10)) // after a longer one, a reconnect would renew the session
			return wantWaitForPing(r, p)
		}, func(*Backend) {})
		if passed := err == nil; passed != tells {
			t.Errorf("the clock reports the suspension: %v, and the result is %v", tells, err)
		}
	}
}

func TestUnreadableNodeCostsOnlyItsOwnHold(t *testing.T) {
	safeguard(t, func(r *rig) error {
		p, admin := r.connect(), r.admin()
		unreadable, other := r.acquire(p, "a"), r.acquire(p, "b")
		names, _, err := admin.Children("/a")
		r.must(err)
		_, err = admin.SetACL("/a/"+names[0], zk.WorldACL(zk.PermAdmin), -1)
		r.must(err)
		if time.Sleep(r.timeout); !errors.Is(lost(unreadable), zk.ErrNoAuth) {
			return fmt.Errorf("the hold has the cause %v", lost(unreadable))
		}
		return lost(other)
	})
}
