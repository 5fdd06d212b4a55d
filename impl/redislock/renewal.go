package redislock

import (
	"sync"
	"time"

	"github.com/jonboulle/clockwork"
)

// renewal schedules the renewals of one hold: a third of the lease after the last successful request was sent, and then
// every tenth of the lease until one succeeds. It does not wait for an unanswered request, because the client's timeout
// can be longer than the lease. A slow reply still counts.
type renewal struct {
	clock clockwork.Clock
	lease time.Duration
	once  bool // a mutant that does not retry

	mutex   sync.Mutex // never held across a wait
	timer   clockwork.Timer
	renewed time.Time
	stopped bool
}

// start calls renew, which reports its success, for as long as the hold is live.
func (r *renewal) start(granted time.Time, live func() bool, renew func(sent time.Time) bool) {
	r.mutex.Lock()
	defer r.mutex.Unlock()
	r.renewed = granted
	r.timer = r.clock.AfterFunc(r.untilDue(), func() {
		if sent := r.clock.Now(); live() && r.scheduleRetry() && renew(sent) {
			r.succeeded(sent)
		}
	})
}

func (r *renewal) untilDue() time.Duration {
	return max(r.lease/3-r.clock.Since(r.renewed), time.Microsecond)
}

// scheduleRetry reports false after stop.
func (r *renewal) scheduleRetry() bool {
	r.mutex.Lock()
	defer r.mutex.Unlock()
	if !r.stopped && !r.once {
		r.timer.Reset(r.lease / 10)
	}
	return !r.stopped
}

func (r *renewal) succeeded(sent time.Time) {
	r.mutex.Lock()
	defer r.mutex.Unlock()
	if !r.stopped && sent.After(r.renewed) {
		r.renewed = sent
		r.timer.Reset(r.untilDue())
	}
}

func (r *renewal) stop() {
	r.mutex.Lock()
	defer r.mutex.Unlock()
	r.stopped = true
	r.timer.Stop()
}
