package redislock

import (
	"fmt"

	"github.com/picklock-dev/picklock/impl"
	"github.com/picklock-dev/picklock/impl/internal/locker"
)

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
		Ablations: append(locker.Ablations(), lockerAblations()...),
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
	b, err := newQueueBackend(env, c, func(name string) string { return name })
	if err != nil {
		return nil, fmt.Errorf("%s: %w", entry.Name, err)
	}
	mutate(b, settings.Ablations)
	return locker.New("redislock", b.runtime, b).MutantHandle(settings.Name, settings.Ablations), nil
}
