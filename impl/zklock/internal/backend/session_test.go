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

// No request is under way during the stall, so only the missing replies to pings show it.
func TestStallBeforeTheCall(t *testing.T) {
	safeguard(t, func(r *rig) error {
		p := r.connect()
		length := r.timeout * 6 / 10
		p.stall(length)
		time.Sleep(length + 2*r.roundTrip)
		return wantWaitForPing(r, p)
	}, func(b *Backend) { b.transport.checkStall = func(time.Time, time.Duration) {} })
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
			clock.asleep.Store(int64(r.timeout * 9 / 10))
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
