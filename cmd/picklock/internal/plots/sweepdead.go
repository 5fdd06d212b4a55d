package plots

import (
	"cmp"
	"context"
	"slices"
	"strings"

	"github.com/picklock-dev/picklock/checker/measure"
	"github.com/picklock-dev/picklock/cmd/picklock/internal/cli"
	"github.com/picklock-dev/picklock/reports/sweep"
	"github.com/picklock-dev/picklock/scenarios/campaign"
)

// deadLocks finds the locks of a sweep that never granted. They would be drawn as the safest ones.
type deadLocks struct {
	// grants says, by the name of a lock with a simulated run, whether it had a grant.
	grants map[string]bool
	// reasons has a sentence for each lock that was left out.
	reasons []string
}

func (d *deadLocks) add(run *measure.SweepRun) {
	if run.Summary == nil || run.Real {
		return
	}
	if d.grants == nil {
		d.grants = map[string]bool{}
	}
	d.grants[run.Name()] = d.grants[run.Name()] || !run.Summary.NoGrant
}

// leaveOut removes their points. A lock stays if it grants without the faults, since that is a result.
func (d *deadLocks) leaveOut(ctx context.Context, runs *campaign.Sweep, totals *sweep.Totals) error {
	for _, name := range totals.Locks() {
		if grants, ran := d.grants[name]; grants || !ran {
			continue
		}
		grants, why, err := runs.GrantsWithoutFaults(ctx, name)
		if err != nil && ctx.Err() == nil {
			return err
		}
		if grants {
			continue
		}
		if err != nil {
			why = "the sweep was interrupted before it had tried that lock without faults"
		}
		totals.Cells = slices.DeleteFunc(totals.Cells, func(c *sweep.Cell) bool { return c.Lock == name })
		d.reasons = append(d.reasons, name+" was left out, since it never granted the lock: "+
			cmp.Or(why, "no call returned an error; check the lock and the scenario's timeouts"))
	}
	return nil
}

// unknown ends a sweep whose result is unknown for these further reasons, or since a lock was left out. It is nil if
// neither is so.
func (d *deadLocks) unknown(further ...string) error {
	reasons := slices.Concat(d.reasons, further)
	if len(reasons) == 0 {
		return nil
	}
	return cli.Fail(cli.ExitUnknown, strings.Join(reasons, "; "))
}
