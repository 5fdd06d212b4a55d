package plots

import (
	"slices"

	"github.com/spf13/cobra"

	"github.com/picklock-dev/picklock/cmd/picklock/internal/cli"
	"github.com/picklock-dev/picklock/cmd/picklock/internal/source"
	"github.com/picklock-dev/picklock/scenarios"
	"github.com/picklock-dev/picklock/scenarios/campaign"
	"github.com/picklock-dev/picklock/scenarios/table"
)

// mostGrants is the largest window per client.
const mostGrants = 100_000

// sweep reads the flags and loads the scenario, for each lock the one that is for its server.
func (s *sweepCommand) sweep(cmd *cobra.Command, word string) (*campaign.Sweep, error) {
	s.flags.Locks = table.ExpandFamilies(s.flags.Locks)
	if err := s.flags.Read(cmd, sweepSeeds); err != nil {
		return nil, err
	}
	if len(s.vary) == 0 && word != sweepScenario {
		return nil, cli.Usage("--vary: want a quantity and its values, such as clients=2,4,8")
	} else if len(s.vary) == 0 {
		s.vary, _ = s.another(sweepVariation)
	}
	locks, err := s.locks(word)
	if err != nil {
		return nil, err
	}
	sweep := &campaign.Sweep{
		Variations: s.vary, Seeds: s.flags.Seeds, Transport: s.flags.Transport, Workers: s.flags.Workers,
		Find: s.find, Locks: s.flags.In.Locks, Options: map[int]map[string]string{}, GateView: s.gateView,
	}
	for i, lock := range locks {
		sweep.Options[i] = lock.Options
		entrant, err := s.entrant(word, lock, sweep)
		if err != nil {
			return nil, err
		}
		sweep.Entrants = append(sweep.Entrants, entrant)
		if names := sweep.Names(); slices.Index(names, names[len(names)-1]) < len(names)-1 {
			return nil, cli.Usage("--impl: %s is named twice", names[len(names)-1])
		}
	}
	return sweep, s.chooseMeasurement(cmd, sweep)
}

// locks lists what is compared.
func (s *sweepCommand) locks(word string) (locks []campaign.NamedLock, err error) {
	switch {
	case len(s.flags.Named) > 0:
		return s.flags.Named, nil
	case word == sweepScenario:
		return source.WithoutOptions(SweepLocks), nil
	}
	scenario, err := s.flags.In.LoadScenario(word)
	if err != nil {
		return nil, err
	}
	for _, e := range scenario.Implementations {
		locks = append(locks, campaign.NamedLock{Name: e.Implementation})
	}
	if len(locks) == 0 {
		return nil, cli.Usage("--impl: scenario %s names no lock; name some", scenario.Name)
	}
	return locks, nil
}

func (s *sweepCommand) entrant(word string, lock campaign.NamedLock, sweep *campaign.Sweep) (campaign.Entrant, error) {
	entry, err := s.flags.In.Locks.Catalogue().Lookup(lock.Name)
	if err != nil {
		return campaign.Entrant{}, err
	}
	scenario, err := s.scenarioFor(word, entry)
	if err != nil {
		return campaign.Entrant{}, err
	}
	if s.scenarioText == nil {
		s.scenarioWord, s.scenarioText = word, scenario.AsWritten()
	}
	if !entry.Library {
		scenario = withReplicas(scenario, lock, sweep)
	}
	if i := slices.Index(s.quantities(), string(scenarios.VaryLoss)); i >= 0 {
		scenario = withOwnLoss(s.flags.In, scenario, entry.Name, s.vary[i][0].Value)
	}
	return campaign.Entrant{Scenario: scenario, Implementation: entry.Name}, lock.CheckNotVaried(s.quantities())
}

// checkOptions refuses a bad value of a built-in lock's option, which would otherwise fail every run of its points.
func (s *sweepCommand) checkOptions(runs *campaign.Sweep) error {
	points, err := runs.Points()
	if err != nil {
		return err
	}
	names, checked := runs.Names(), map[string]bool{}
	for _, point := range points {
		entry, _ := runs.Locks.Lookup(point.Implementation) // the plan has found it
		i := slices.Index(names, point.Name())
		lock := campaign.NamedLock{Name: entry.Name, Options: map[string]string{}}
		for _, knob := range entry.Knobs {
			_, isSet := runs.Options[i][knob.Name]
			if isSet || slices.Contains(s.quantities(), knob.Name) {
				lock.Options[knob.Name] = point.Workload.Options[knob.Name]
			}
		}
		if checked[lock.String()] {
			continue
		}
		checked[lock.String()] = true
		scenario := runs.Entrants[i].Scenario.WithOptions(lock.Name, lock.Options)
		err = s.flags.In.CheckOptionsOver(runs.Transport, lock, scenario)
		if err != nil {
			return err
		}
	}
	return nil
}

// chooseMeasurement decides between a steady state and whole runs, and gives the servers their service times. The
// scenarios of the library keep theirs, which are zero.
func (s *sweepCommand) chooseMeasurement(cmd *cobra.Command, sweep *campaign.Sweep) error {
	flags := cmd.Flags()
	profile, err := scenarios.LoadProfile(s.profile)
	if err != nil {
		return cli.Usage("--profile: %w", err)
	}
	if s.grants < 0 || s.grants > mostGrants {
		return cli.Usage("--grants %d: want a number from 0 to %d", s.grants, mostGrants)
	}
	if flags.Changed("grants") || s.find == "" && sweep.CanBeSteady() {
		sweep.Grants = s.grants
	}
	if sweep.Grants > 0 && !flags.Changed("seeds") {
		sweep.Seeds = scenarios.SeedsUpTo(steadySeeds)
	}
	for _, e := range sweep.Entrants {
		if flags.Changed("grants") {
			e.Scenario.Grants = 0
		}
		if flags.Changed("profile") {
			e.Scenario.Profile = profile
		} else if sweep.Grants > 0 && e.Scenario.Source != "" && e.Scenario.Profile.Name == "" {
			e.Scenario.Profile, _ = scenarios.LoadProfile(scenarios.DefaultProfile)
		}
	}
	return nil
}
