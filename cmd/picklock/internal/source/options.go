package source

import (
	"maps"
	"regexp"
	"slices"
	"strings"
	"testing"

	"github.com/picklock-dev/picklock/cmd/picklock/internal/cli"
	"github.com/picklock-dev/picklock/internal/base/declared"
	"github.com/picklock-dev/picklock/scenarios"
	"github.com/picklock-dev/picklock/scenarios/campaign"
	"github.com/picklock-dev/picklock/scenarios/runner"
)

// optionStart lets a value have colons, as an ACL does.
var optionStart = regexp.MustCompile(`:([a-z][a-z0-9-]*)=`)

// parseLock reads "redis/setnx-px:retry=1ms:renew=on". The name of a subtest may look like that too, and comes first.
func (in *LockSource) parseLock(text string) (campaign.NamedLock, error) {
	text = strings.TrimSpace(text)
	if entry, err := in.Locks.Catalogue().Lookup(text); err == nil {
		return campaign.NamedLock{Name: entry.Name}, nil
	}
	parts := optionStart.Split(text, -1)
	entry, err := in.Locks.Catalogue().Lookup(strings.TrimSpace(parts[0]))
	if err != nil {
		return campaign.NamedLock{}, cli.Usage("--impl: %w", err)
	}
	lock := campaign.NamedLock{Name: entry.Name, Options: map[string]string{}}
	for i, match := range optionStart.FindAllStringSubmatch(text, -1) {
		option, value := match[1], parts[i+1]
		if !scenarios.Quantity(option).IsOptionOf(entry) {
			return lock, cli.Usage("--impl %s: %s is no option of a lock; vary it, or set it in a scenario", text, option)
		} else if value == "" {
			return lock, cli.Usage("--impl %s: want a value after %s=", text, option)
		}
		lock.Options[option] = value
	}
	return lock, nil
}

// readLocks fills Named, and leaves each lock's bare name once in Locks.
func (f *SearchFlags) readLocks() (err error) {
	var names []string
	for _, text := range f.Locks {
		lock, err := f.In.parseLock(text)
		if err != nil {
			return err
		}
		if f.Named = append(f.Named, lock); !f.Compares || !slices.Contains(names, lock.Name) {
			names = append(names, lock.Name)
		}
	}
	if f.Locks, err = f.In.LookUp(names); len(names) == 0 {
		f.Named = WithoutOptions(f.Locks)
	}
	f.In.named = f.Named
	return err
}

// WithoutOptions names some locks as they are.
func WithoutOptions(names []string) (locks []campaign.NamedLock) {
	for _, name := range names {
		locks = append(locks, campaign.NamedLock{Name: name})
	}
	return locks
}

// Written is the value of --impl that runs a lock again in a scenario.
func (in *LockSource) Written(name string, s *scenarios.Scenario) string {
	if e, _ := s.Expects(name); e.OptionsOnly { // also known to a campaign that was resumed or merged
		return campaign.NamedLock{Name: name, Options: e.Knobs}.String()
	}
	if i := slices.IndexFunc(in.named, func(l campaign.NamedLock) bool { return l.Name == name }); i >= 0 {
		return in.named[i].String()
	}
	return name
}

// SetOptions gives the options of --impl to each scenario of a campaign.
func (f *SearchFlags) SetOptions(c *campaign.Campaign) error {
	c.Scenarios = slices.Clone(c.Scenarios)
	for _, lock := range f.Named {
		for i, s := range c.Scenarios {
			c.Scenarios[i] = s.WithOptions(lock.Name, lock.Options)
			if only, some := c.Only[s]; some {
				delete(c.Only, s)
				c.Only[c.Scenarios[i]] = only
			}
		}
		if err := f.In.CheckOptions(lock, c.Scenarios...); err != nil {
			return err
		}
	}
	return nil
}

// CheckOptions constructs a lock once, for the first scenario that fits it. A bad option is then one usage error, and
// not a failure of every seed.
func (in *LockSource) CheckOptions(lock campaign.NamedLock, all ...*scenarios.Scenario) error {
	return in.CheckOptionsOver("", lock, all...)
}

// CheckOptionsOver is CheckOptions with a transport, which an option can need; "" = the scenario's default.
func (in *LockSource) CheckOptionsOver(
	transport runner.Transport, lock campaign.NamedLock, all ...*scenarios.Scenario,
) error {
	if len(lock.Options) == 0 {
		return nil
	}
	entry, _ := in.Locks.Lookup(lock.Name) // parseLock has found it
	for _, s := range all {
		idle := s.Alone(lock.Name)
		idle.Programs = maps.Clone(s.Programs)
		for name := range idle.Programs { // order-free: fills a map
			idle.Programs[name] = scenarios.Program{Steps: []scenarios.Step{{Verb: scenarios.Wait}}, Rounds: 1}
		}
		setup := runner.Setup{
			Scenario: idle, Implementation: lock.Name, Locks: in.Locks, Seed: 1, FixedPlan: true, WorkloadOnly: true,
			Transport: transport,
		}
		if s.Cases != "" || runner.Check(setup) != nil {
			continue
		}
		_, err := runner.Finish(new(testing.T), setup)
		if err == nil {
			return nil
		} else if _, problem, bad := strings.Cut(err.Error(), declared.BadParameter); bad {
			return cli.Usage("--impl %s: %s", lock.Name, problem)
		} else if !entry.Library {
			return cli.Usage("%w", err) // it names the lock and the option
		}
		break // the seeds report what else is wrong with a user's constructor
	}
	return nil
}
