package redislock

import (
	"fmt"

	"github.com/picklock-dev/picklock/impl"
	"github.com/picklock-dev/picklock/impl/internal/locker"
)

// The safeguards that only the Locker has.
const (
	renewalWithoutCompare = "renewal-without-compare"
	renewalNotReplicated  = "renewal-not-replicated"
	grantNotReplicated    = "grant-not-replicated"
	tokenWithoutClock     = "token-without-clock"
	tokenWithoutCounter   = "token-without-counter"
	queueIgnored          = "queue-ignored"
	placeNeverExpires     = "place-never-expires"
	ownGrantRefused       = "own-grant-refused"
	noTombstone           = "no-tombstone"
)

var lockerAblations = []impl.Ablation{
	{Name: releaseWithoutCompare, About: "a release does not check the owner; two holders"},
	{Name: renewalWithoutCompare, About: "a renewal does not check the owner, and extends a successor's key"},
	{Name: renewalNotRetried, About: "one failed renewal loses the hold"},
	{Name: noValidityCheck, About: "the lease is counted from the reply; two holders"},
	{Name: noDriftAllowance, About: "a holder with a slow clock outlasts its key; two holders"},
	{Name: grantNotReplicated, About: "with replicas: a grant does not wait for them; two holders after a failover"},
	{Name: renewalNotReplicated, About: "with replicas: a renewal does not wait for them; two holders after a failover"},
	{Name: tokenWithoutClock, About: "tokens are only counted, so they repeat when the counter is lost"},
	{Name: tokenWithoutCounter, About: "tokens are only the server's time, so they fall when its clock steps back"},
	{Name: queueIgnored, About: "a free lock goes to the first request, which overtakes the waiters"},
	{Name: placeNeverExpires, About: "a crashed waiter keeps its place and blocks the queue"},
	{Name: noFallbackTimer, About: "a waiter has no timeout, so it sleeps forever after an expiry or a lost message"},
	{Name: ownGrantRefused, About: "an acquire that is resent after a lost reply waits for its own key to expire"},
	{Name: noCleanup, About: "a cancelled acquire leaves its key or its place behind"},
	{Name: noTombstone, About: "an acquire that arrives after its own cleanup blocks all clients for a lease"},
}

func lockerEntry() impl.Entry {
	return impl.Entry{
		Name:    "redis/locker",
		Backend: "redis",
		About:   "redislock.Locker, the lock for production: a queue in which a release wakes only the next waiter",
		Guarantees: impl.Guarantees{
			Reentrant: true, Fenced: true, Leased: true, Fair: true, NotifiesLoss: true, Renewed: true, CleansUp: true,
		},
		Knobs: []impl.Knob{
			{Name: "replicas", Default: "0", About: "how many replicas must have each grant; needs the wire transport"},
		},
		Ablations: append(locker.Ablations(), lockerAblations...),
		New:       newLockerHandle,
	}
}

func newLockerHandle(env impl.Environment, settings impl.Settings) (impl.Lock, error) {
	entry := lockerEntry()
	if err := checkSettings(entry, env, settings); err != nil {
		return nil, err
	}
	knobs := entry.ReadKnobs(settings)
	c := config{lease: settings.Lease, prefix: defaultPrefix, replicas: int(knobs.Integer("replicas", 0, 100))}
	if err := knobs.Err(); err != nil {
		return nil, err
	}
	// Scenarios and their faults name the lock key itself.
	core, err := newQueueLocker(env, c, func(name string) string { return name }, settings.Ablations)
	if err != nil {
		return nil, fmt.Errorf("%s: %w", entry.Name, err)
	}
	return core.MutantHandle(settings.Name, settings.Ablations), nil
}
