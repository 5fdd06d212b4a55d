package backend

import (
	"context"
	"slices"
	"strings"
	"time"

	"github.com/picklock-dev/picklock/impl"
	"github.com/picklock-dev/picklock/impl/internal/locker"
	"github.com/picklock-dev/picklock/impl/redislock/internal/goredis"
)

// This file breaks a Locker on purpose, to show that picklock notices. Only the catalogue calls it.

// mutant removes one safeguard from a new backend.
type mutant struct {
	name, about string
	apply       func(b *Backend)
}

const forever = 1000 * time.Hour

var mutants = []mutant{
	{
		"release-without-compare", "a release does not check the owner; two holders",
		patch("if not mine then leave(id) end",
			"if not mine then redis.call('DEL', lock) redis.pcall('ZREM', record, lock) leave(id) end"),
	},
	{
		"renewal-without-compare", "a renewal does not check the owner, and extends a successor's key",
		patch("redis.call('GET', KEYS[1]) == ARGV[1]", "true"),
	},
	{"renewal-not-retried", "one failed renewal loses the hold", func(b *Backend) {
		b.renewals.job = locker.NewRenewals(b.runtime, func(holds []*heldKey) time.Duration {
			b.renewals.mutex.Lock()
			holds = slices.DeleteFunc(holds, func(h *heldKey) bool { return h.pending })
			b.renewals.mutex.Unlock()
			return min(b.renewals.round(holds), b.Lease/10)
		})
	}},
	{"no-validity-check", "the lease is counted from the reply; two holders", func(b *Backend) {
		deadline := b.deadline
		b.deadline = func(_ time.Time, ttl time.Duration) time.Time { return deadline(b.runtime.Clock.Now(), ttl) }
	}},
	{"no-drift-allowance", "a holder with a slow clock outlasts its key; two holders", func(b *Backend) {
		deadline := b.deadline
		b.deadline = func(sent time.Time, ttl time.Duration) time.Time {
			return deadline(sent, ttl).Add(ttl - Validity(ttl))
		}
	}},
	{
		"grant-not-replicated", "with replicas: a grant does not wait for them; two holders after a failover",
		func(b *Backend) {
			confirm := b.confirm
			b.confirm = func(c *claim, ctx context.Context, token int64, _ int) error { return confirm(c, ctx, token, 0) }
		},
	},
	{
		"renewal-not-replicated", "with replicas: a renewal does not wait for them; two holders after a failover",
		func(b *Backend) { b.renewals.replicas = 0 },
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
		"no-fallback-timer", "a waiter has no timeout, so it sleeps forever after an expiry or a lost message",
		func(b *Backend) {
			b.pause = func(at position, stalls int, subscribed bool) time.Duration {
				if subscribed {
					return forever
				}
				return b.waiterPause(at, stalls, false)
			}
		},
	},
	{
		"own-grant-refused", "an acquire that is resent after a lost reply waits for its own key to expire",
		patch("if mine then\n  micros()", "if false then\n  micros()"),
	},
	{"no-cleanup", "a cancelled acquire leaves its key or its place behind", func(b *Backend) {
		b.cleanUp = func(*claim) {}
	}},
	{
		"no-tombstone", "an acquire that arrives after its own cleanup blocks all clients for a lease",
		func(b *Backend) {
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
		func(b *Backend) { b.cutoff = func(time.Duration) time.Duration { return forever } },
	},
	{
		"stale-handoff", "a delayed handoff is trusted although the waiter has queued again; two holders",
		func(b *Backend) {
			b.usable = func(c *claim, h handoff) bool {
				h.attempt = c.attempts
				return c.canUse(h)
			}
		},
	},
	{
		"handoff-counts-lease", "a waiter relies on a whole lease before it has confirmed a handoff; two holders",
		func(b *Backend) {
			deadline := b.deadline
			b.deadline = func(sent time.Time, _ time.Duration) time.Time { return deadline(sent, b.Lease) }
		},
	},
	{
		"handoff-lasts-lease", "a handoff to a crashed waiter blocks all clients for a lease",
		func(b *Backend) { patch("grant(head, ttl)", "grant(head, '"+goredis.Millis(b.Lease)+"')")(b) },
	},
	{
		"lost-ledger-trusted", "with grace: a server without a ledger admits a holder at once; two holders after lost data",
		patch("if unreleased or not settled then", "if not known then redis.call('HSET', ledger, 'settled', 0) "+
			"elseif unreleased or not settled then"),
	},
	{
		"foreign-ledger-trusted", "with grace: the ledger of a former primary is trusted; two holders after a failover",
		patch("if known ~= server then", "if not known then"),
	},
	{
		"unreleased-hold-ignored", "with grace: an expired key counts as released; two holders after a step of the clock",
		patch("holder and holder ~= id and", "false and"),
	},
	{"grace-halved", "with grace: the wait is shorter than the lease; two holders", func(b *Backend) { b.Grace /= 2 }},
}

// patch returns a mutation that replaces pieces of the scripts. The arguments are pairs of old and new text.
func patch(pairs ...string) func(*Backend) {
	return func(b *Backend) {
		for _, s := range []**goredis.Script{&b.scripts.acquire, &b.scripts.release, &b.scripts.renew, &b.enter} {
			if *s != nil {
				*s = goredis.NewScript((*s).Name, strings.NewReplacer(pairs...).Replace((*s).Source))
			}
		}
	}
}

// Ablations returns the mutants of this package, for the catalogue.
func Ablations() (ablations []impl.Ablation) {
	for _, m := range mutants {
		ablations = append(ablations, impl.Ablation{Name: m.name, About: m.about})
	}
	return ablations
}

// Mutate applies those of the named mutants that this file has.
func (b *Backend) Mutate(names []string) {
	for _, m := range mutants {
		if slices.Contains(names, m.name) {
			m.apply(b)
		}
	}
}
