package trial

import (
	"context"
	"time"
)

func sleep(ctx context.Context, d time.Duration) bool {
	t := time.NewTimer(d)
	defer t.Stop()
	select {
	case <-ctx.Done():
		return false
	case <-t.C:
		return true
	}
}

// hold is the local side of a renewed hold. Its context ends at the deadline, at a loss and at the release.
type hold struct {
	ctx      context.Context
	end      context.CancelFunc
	deadline *time.Timer
}

func newHold(until time.Time) *hold {
	h := &hold{}
	h.ctx, h.end = context.WithCancel(context.Background())
	h.deadline = time.AfterFunc(time.Until(until), h.end)
	return h
}

// keep calls prolong until the hold ends, and moves the deadline after each success.
func (h *hold) keep(lease time.Duration, deadline func(time.Time) time.Time, prolong func() (bool, error)) {
	defer h.deadline.Stop()
	for wait := lease / 4; sleep(h.ctx, wait); {
		start := time.Now()
		switch ok, err := prolong(); {
		case err != nil:
			wait = lease / 20
		case !ok:
			h.end()
		default:
			h.deadline.Reset(time.Until(deadline(start)))
			wait = lease/4 - time.Since(start)
		}
	}
}
