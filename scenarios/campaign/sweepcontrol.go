package campaign

import (
	"cmp"
	"context"
	"slices"
)

// GrantsWithoutFaults tells a lock that does not work from one that the sweep's faults have stopped. It repeats the
// first seed of the lock's points without any fault, until one has a grant. If none has, it returns the first error of
// a client, which may be empty. The name is one of Names.
func (s *Sweep) GrantsWithoutFaults(ctx context.Context, name string) (grants bool, firstError string, err error) {
	cells, err := s.cells()
	if err != nil {
		return false, "", err
	}
	cells = slices.DeleteFunc(slices.Clone(cells), func(c sweepCell) bool { return c.labels.Name() != name })
	err = s.Workers.run(ctx, s.Locks, func() (task, bool) {
		if grants || len(cells) == 0 {
			return task{}, false
		}
		c := cells[0]
		cells = cells[1:]
		control := c.scenario.Alone(c.lock.Name)
		control.Faults, control.Swarm, control.Targets = nil, nil, nil
		c.task.Scenario, c.task.Seeds = string(control.YAML()), one(s.Seeds.At(0))
		return c.task, true
	}, func(a answer) error {
		if a.Summary != nil {
			grants, firstError = grants || !a.Summary.NoGrant, cmp.Or(firstError, a.Summary.Error)
		}
		return nil
	})
	return grants, firstError, err
}
