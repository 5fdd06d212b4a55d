package runner

import (
	"slices"

	"github.com/picklock-dev/picklock/checker/history"
)

// A holder does not look at its loss signal while it is inside a call, so the recorder does that after each event.

// signal is the Lost channel of a hold.
type signal struct {
	holder *client
	slot   int
	lost   <-chan struct{}
}

// watchSignal leaves out a buffered channel, from which it would take the value that is meant for the holder.
func (r *recorder) watchSignal(c *client, b belief) {
	if b.lost != nil && cap(b.lost) == 0 && !b.isLost {
		r.signals = append(r.signals, signal{c, b.slot, b.lost})
	}
}

func (r *recorder) ignoreSignal(c *client, slot int) {
	r.signals = slices.DeleteFunc(r.signals, func(s signal) bool { return s.holder == c && s.slot == slot })
}

// noticeLosses records the signals that were closed in this instant.
func (r *recorder) noticeLosses() {
	r.signals = slices.DeleteFunc(r.signals, func(s signal) bool {
		if s.holder.calls.Dead || !closed(s.lost) {
			return s.holder.calls.Dead
		}
		r.lose(s.holder, s.slot, "")
		r.held(s.holder, s.slot).isLost = true
		return true
	})
}

// sawLoss records the loss that a holder has seen, unless noticeLosses has.
func (r *recorder) sawLoss(c *client, slot int, e history.Event) {
	if held := r.held(c, slot); held == nil || !held.isLost {
		r.add(e)
	}
	r.letGo(c, slot)
}

// held is the recorder's copy of a hold, or nil.
func (r *recorder) held(c *client, slot int) *belief {
	if i := slices.IndexFunc(r.holds[c], func(b belief) bool { return b.slot == slot }); i >= 0 {
		return &r.holds[c][i]
	}
	return nil
}

// releasedSignal is the Lost channel of a hold, and the position of its successful release.
type releasedSignal struct {
	lost    <-chan struct{}
	release int
}

// watchReleased keeps the signal of a hold whose release has just returned, unless the hold had ended by itself.
func (r *recorder) watchReleased(c *client, slot int) {
	held := r.held(c, slot)
	if held != nil && held.lost != nil && cap(held.lost) == 0 && !held.isLost && !r.closed &&
		(held.deadline.IsZero() || c.process.Clock().Until(held.deadline) > 0) {
		r.released = append(r.released, releasedSignal{held.lost, len(r.history.Events) - 1})
	}
}

// lateSignal is the first of those releases whose signal has come all the same; nil if there is none.
func (r *recorder) lateSignal() *history.Event {
	for _, s := range r.released {
		if closed(s.lost) {
			return new(r.history.Events[s.release])
		}
	}
	return nil
}
