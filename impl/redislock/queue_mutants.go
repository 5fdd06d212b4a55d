package redislock

import (
	"context"
	"slices"
	"strings"
	"time"

	"github.com/picklock-dev/picklock/impl"
	"github.com/picklock-dev/picklock/impl/internal/locker"
)

// This file breaks a Locker on purpose, to show that picklock notices. Only the catalogue calls it.

// lockerMutant removes one safeguard from a new backend.
type lockerMutant struct {
	name, about string
	apply       func(b *queueBackend)
}

var lockerMutants = []lockerMutant{
	{
		releaseWithoutCompare, "a release does not check the owner; two holders",
		patch("if not mine then leave(id) end", "if not mine then redis.call('DEL', lock) leave(id) end"),
	},
	{
		"renewal-without-compare", "a renewal does not check the owner, and extends a successor's key",
		patch("redis.call('GET', KEYS[1]) == ARGV[1]", "true"),
	},
	{renewalNotRetried, "one failed renewal loses the hold", func(b *queueBackend) {
		b.renewals.job = locker.NewRenewals(b.runtime, func(holds []*heldKey) time.Duration {
			b.renewals.mutex.Lock()
			holds = slices.DeleteFunc(holds, func(h *heldKey) bool { return h.pending })
			b.renewals.mutex.Unlock()
			return min(b.renewals.round(holds), b.lease/10)
		})
	}},
	{noValidityCheck, "the lease is counted from the reply; two holders", func(b *queueBackend) {
		deadline := b.deadline
		b.deadline = func(_ time.Time, ttl time.Duration) time.Time { return deadline(b.runtime.Clock.Now(), ttl) }
	}},
	{noDriftAllowance, "a holder with a slow clock outlasts its key; two holders", func(b *queueBackend) {
		deadline := b.deadline
		b.deadline = func(sent time.Time, ttl time.Duration) time.Time {
			return deadline(sent, ttl).Add(ttl - validity(ttl))
		}
	}},
	{
		"grant-not-replicated", "with replicas: a grant does not wait for them; two holders after a failover",
		func(b *queueBackend) {
			b.confirm = func(ctx context.Context, c *claim, token int64) error { return c.renewNow(ctx, token, 0) }
		},
	},
	{
		"renewal-not-replicated", "with replicas: a renewal does not wait for them; two holders after a failover",
		func(b *queueBackend) { b.renewals.replicas = 0 },
	},
	{
		"token-without-clock", "tokens are only counted, so they repeat when the counter is lost",
		patch("math.max(last + 1, micros())", "last + 1", "if token > tonumber", "if false and tonumber"),
	},
	{
		"token-without-counter", "tokens are only the server's time, so they fall when its clock steps back",
		patch("math.max(last + 1, micros())", "micros()", "if token > tonumber", "if tonumber"),
	},
	{
		"queue-ignored", "a free lock goes to the first request, which overtakes the waiters",
		patch(" and (not head or head == id)", "", "if expiry and", "if false and"),
	},
	{
		"place-never-expires", "a crashed waiter keeps its place and blocks the queue",
		patch("if ttl > 0", "if true", "if expiry and", "if false and"),
	},
	{
		noFallbackTimer, "a waiter has no timeout, so it sleeps forever after an expiry or a lost message",
		func(b *queueBackend) {
			b.pause = func(at position, stalls int, subscribed bool) time.Duration {
				if subscribed {
					return forEver
				}
				return b.waiterPause(at, stalls, false)
			}
		},
	},
	{
		"own-grant-refused", "an acquire that is resent after a lost reply waits for its own key to expire",
		patch("if mine then\n  redis.call('PEXPIRE'", "if false then\n  redis.call('PEXPIRE'"),
	},
	{noCleanup, "a cancelled acquire leaves its key or its place behind", func(b *queueBackend) {
		b.cleanUp = func(*claim) {}
	}},
	{
		"no-tombstone", "an acquire that arrives after its own cleanup blocks all clients for a lease",
		func(b *queueBackend) {
			patch("redis.call('ZSCORE', ended, id)", "false")(b)
			b.cleanUp = func(c *claim) {
				if !c.ended.Load() { // or the late reply would stand in for the tombstone
					c.withdraw()
				}
			}
		},
	},
	{
		"no-cutoff", "a release hands the lock to a waiter that is about to give up; no grants under overload",
		func(b *queueBackend) { b.cutoff = func(time.Duration) time.Duration { return forEver } },
	},
	{
		"stale-handoff", "a delayed handoff is trusted although the waiter has queued again; two holders",
		func(b *queueBackend) {
			b.usable = func(c *claim, h handoff) bool {
				h.attempt = c.attempts
				return c.canUse(h)
			}
		},
	},
	{
		"handoff-counts-lease", "a waiter relies on a whole lease before it has confirmed a handoff; two holders",
		func(b *queueBackend) {
			deadline := b.deadline
			b.deadline = func(sent time.Time, _ time.Duration) time.Time { return deadline(sent, b.lease) }
		},
	},
	{
		"handoff-lasts-lease", "a handoff to a crashed waiter blocks all clients for a lease",
		func(b *queueBackend) { patch("grant(head, ttl)", "grant(head, '"+millis(b.lease)+"')")(b) },
	},
}

// patch returns a mutation that replaces pieces of the scripts. The arguments are pairs of old and new text.
func patch(pairs ...string) func(*queueBackend) {
	return func(b *queueBackend) {
		for _, s := range []**script{&b.scripts.acquire, &b.scripts.release, &b.scripts.renew} {
			*s = newScript((*s).name, strings.NewReplacer(pairs...).Replace((*s).source))
		}
	}
}

func lockerAblations() (ablations []impl.Ablation) {
	for _, m := range lockerMutants {
		ablations = append(ablations, impl.Ablation{Name: m.name, About: m.about})
	}
	return ablations
}

// mutate applies those of the named mutants that this file has.
func mutate(b *queueBackend, names []string) {
	for _, m := range lockerMutants {
		if slices.Contains(names, m.name) {
			m.apply(b)
		}
	}
}
