package backend

import (
	"context"
	"errors"
	"slices"
	"sync"
	"time"

	"github.com/picklock-dev/picklock/impl"
	"github.com/picklock-dev/picklock/impl/internal/locker"
)

// confirmationDelay is when a key that was handed over gets its whole lease. A shorter hold saves that request.
const confirmationDelay = 10 * time.Millisecond

// renewals renews all holds of a Locker, in one pipeline for those that are due at about the same time.
//
// A hold is due a third of the lease after its last successful renewal was sent. Until one succeeds, it is retried
// after each tenth of the lease, and more often near the deadline. A retry does not wait for an unanswered request,
// because the client's timeout can be longer than the lease; a slow reply still counts. Each retry is also sent over a
// new connection, in case those of the client are all busy or silent.
type renewals struct {
	backend  *Backend
	job      *locker.Renewals[*heldKey]
	sender   sender
	replicas int

	mutex sync.Mutex // never held across a wait
}

// schedule is the state of one hold's renewal. The mutex of renewals guards it.
type schedule struct {
	renewed       time.Time // when the latest successful renewal was sent
	earliest, due time.Time
	pending       bool // a renewal has been sent since
	retried       bool // and another one
	failed        bool // and has had an error
}

// plan lets the renewal come a little early, so that it can join others.
func (s *schedule) plan(from time.Time, pause time.Duration) {
	s.earliest, s.due = from.Add(pause-pause/4), from.Add(pause)
}

func newRenewals(b *Backend) (*renewals, error) {
	r := &renewals{backend: b, sender: singleSender{b.runtime, b.redis}, replicas: b.Replicas}
	if p := newPipelines(b); p != nil && (b.Pool != nil || b.Replicas > 0) {
		r.sender = p
	} else if b.Replicas > 0 {
		return nil, errors.New("waiting for replicas needs a *redis.Client or a *redis.ClusterClient")
	}
	r.job = locker.NewRenewals(b.runtime, r.round)
	return r, nil
}

// add starts to renew a key that got the given TTL after the time since.
func (r *renewals) add(h *heldKey, since time.Time, ttl time.Duration) {
	now := h.runtime.Clock.Now()
	if h.renewed = since; ttl < h.Lease {
		h.plan(now, min(confirmationDelay, h.heartbeat/10))
	} else {
		h.plan(since, h.Lease/3)
	}
	r.job.Add(h.grant, h, h.due.Sub(now))
}

// round sends the renewals that are due, and returns the time until the next are.
func (r *renewals) round(holds []*heldKey) time.Duration {
	b := r.backend
	now, next := b.runtime.Clock.Now(), b.Lease
	var due, overdue []*heldKey
	r.mutex.Lock()
	defer r.mutex.Unlock()
	// All retries go together, because their new connection may take the place of an earlier one.
	retrying := slices.ContainsFunc(holds, func(h *heldKey) bool { return h.pending && !now.Before(h.earliest) })
	for _, h := range holds {
		if !now.Before(h.earliest) || retrying && h.retried {
			due = append(due, h)
			h.retried = h.pending
			if h.retried {
				overdue = append(overdue, h)
			}
			if h.pending && !h.failed {
				h.grant.RenewalFailed(locker.ErrNoReply)
			}
			h.pending = true
			h.plan(now, b.renewalRetryPause(h.grant.Deadline().Sub(now)))
		}
		next = min(next, h.due.Sub(now))
	}
	r.start(r.sender.send, due, now)
	if spare, has := r.sender.(spareSender); has && retrying {
		r.start(spare.sendOnNewConnections, overdue, now)
	}
	return next
}

func (b *Backend) renewalRetryPause(left time.Duration) time.Duration {
	return max(min(b.Lease/10, left/3), b.heartbeat/10)
}

// start sends renewals in the background. Their leases count from the time sent.
func (r *renewals) start(send func(context.Context, []keyCommand, int), holds []*heldKey, sent time.Time) {
	if len(holds) == 0 {
		return
	}
	runtime := r.backend.runtime
	runtime.Go(func() {
		commands := make([]keyCommand, len(holds))
		for i, h := range holds {
			commands[i] = h.renewal(h.scripts.renew, h.token, func(reply any, err error) {
				r.record(h, sent, renewalError(reply, err))
			})
			commands[i].obsolete = func() bool { return r.obsolete(h, sent) }
		}
		wanted := runtime.Context
		if len(holds) == 1 {
			wanted = holds[0].grant.Context() // the client does not resend it after the release
		}
		ctx, cancel := impl.WithTimeout(wanted, runtime.Clock, r.backend.Lease)
		defer cancel()
		if r.backend.contextLimit() > 0 {
			ctx, cancel = r.backend.requestContext(ctx)
			defer cancel()
		}
		send(ctx, commands, r.replicas)
	})
}

// obsolete reports whether a renewal has succeeded since this one was due, or the hold has ended.
func (r *renewals) obsolete(h *heldKey, sent time.Time) bool {
	r.mutex.Lock()
	defer r.mutex.Unlock()
	return !h.pending || !sent.After(h.renewed) || h.grant.Context().Err() != nil
}

// record applies the result of one renewal.
func (r *renewals) record(h *heldKey, sent time.Time, err error) {
	r.mutex.Lock()
	defer r.mutex.Unlock()
	switch {
	case err == errKeyGone:
		h.grant.Lose(err)
	case !sent.After(h.renewed): // another request has succeeded meanwhile
	case err != nil:
		h.failed = true
		h.grant.RenewalFailed(err)
	case h.grant.Extend(h.deadline(sent, h.Lease)):
		h.renewed, h.pending, h.retried, h.failed = sent, false, false, false
		h.plan(sent, h.Lease/3)
	}
}
