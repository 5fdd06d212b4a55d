package redislock

import (
	"fmt"

	"github.com/picklock-dev/picklock/impl"
	"github.com/picklock-dev/picklock/impl/internal/locker"
	"github.com/picklock-dev/picklock/impl/redislock/internal/backend"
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
			{Name: "grace", Default: "off", About: "on: wait out a lease unless Redis can prove that the lock was released"},
			{Name: "recovery-wait", Default: "on", About: "off: grant at once after a restart, a failover or an eviction"},
		},
		Ablations: append(locker.Ablations(), backend.Ablations()...),
		New:       newLockerHandle,
	}
}

func newLockerHandle(env impl.Environment, settings impl.Settings) (impl.Lock, error) {
	entry := lockerEntry()
	if err := checkSettings(entry, env, settings); err != nil {
		return nil, err
	}
	knobs := entry.ReadKnobs(settings)
	c := backend.Config{Lease: settings.Lease, Prefix: defaultPrefix, Replicas: int(knobs.Integer("replicas", 0, 100))}
	if knobs.Choice("grace", "on", "off") == "on" {
		c.Grace = c.Lease
	}
	c.NoRecoveryWait = knobs.Choice("recovery-wait", "on", "off") == "off"
	if err := knobs.Err(); err != nil {
		return nil, err
	}
	runtime := locker.NewRuntime(env, locker.Options{Silent: true})
	// Scenarios and their faults name the lock key itself.
	b, err := backend.New(runtime, env, c, func(name string) string { return name })
	if err != nil {
		return nil, fmt.Errorf("%s: %w", entry.Name, err)
	}
	b.Mutate(settings.Ablations)
	return locker.New("redislock", runtime, b).MutantHandle(settings.Name, settings.Ablations), nil
}
