package zklock

import (
	"time"

	"github.com/picklock-dev/picklock/impl"
	"github.com/picklock-dev/picklock/internal/base/zkreplies"
)

// A hold's first deadline assumes that the client's pings have been arriving. After a pause of the process or a stall
// of the network, a write can commit just before the session expires, and before the follower has reported it. So an
// attempt that was held up waits for one ping of the leader, and then confirms its node again.

// progress records that the attempt is running, and whether it took much longer than expected to get here.
func (a *attempt) progress(expected time.Duration) {
	now := a.clock.Now()
	if !a.running.IsZero() && now.Sub(a.running) > expected+a.timing.Tolerance() {
		a.stalled = true
	}
	a.running = now
}

// outlastStall waits until the leader must have heard of the latest reply, if there was a stall before it. Without a
// new stall, a later write then proves that the session has survived.
func (a *attempt) outlastStall() (waited bool, err error) {
	if a.progress(0); !a.stalled || a.off(stallIgnored) || a.off(readProof) || a.off(deadlineFromAnswer) {
		return false, nil
	}
	err = impl.Sleep(a.ctx, a.clock, a.timing.PingInterval())
	a.stalled = false
	a.progress(a.timing.PingInterval())
	return true, err
}

// enableReplyTimeout covers a stall between two attempts in a simulation. In production, WatchTimeout does that.
func (t *site) enableReplyTimeout() {
	if client, isSimulated := t.zookeeper.(zkreplies.Enabler); isSimulated && !t.off(stallIgnored) {
		client.EnableReplyTimeout()
	}
}
