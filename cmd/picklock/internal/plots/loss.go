package plots

import (
	"github.com/picklock-dev/picklock/cmd/picklock/internal/source"
	"github.com/picklock-dev/picklock/scenarios"
	"github.com/picklock-dev/picklock/scenarios/campaign"
)

// withOwnLoss sets the option "loss" if a user's lock reads it with this value. Varying it then drops no packets. Only
// a lock in Go can read a percentage, as a string.
func withOwnLoss(in *source.LockSource, s *scenarios.Scenario, lock, value string) *scenarios.Scenario {
	entry, err := in.Locks.Lookup(lock)
	if err != nil || !entry.Library || entry.Guest {
		return s
	}
	named := campaign.NamedLock{Name: lock, Options: map[string]string{string(scenarios.VaryLoss): value}}
	with := s.WithOptions(lock, named.Options)
	if err := in.CheckOptions(named, with); err != nil {
		return s
	}
	return with
}
