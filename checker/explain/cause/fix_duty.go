package cause

import (
	"slices"

	"github.com/picklock-dev/picklock/checker/explain/ledger"
	"github.com/picklock-dev/picklock/checker/history"
)

// ofDuty finds how a machine came to do a duty while the lock was another's.
func ofDuty(f Facts, c *Clause) traits {
	duty, owner := c.Event, c.Value
	stopped := f.LastEvent(duty.Time, func(e *history.Event) bool {
		return e.F == history.Stop && e.Process == duty.Process && e.Index > duty.CallID
	}) != nil
	wroteTheSame := anyVersion(f, func(v *ledger.Version) bool {
		return v.Key == owner.Key && v.Exists() && v.Writer.Client == duty.Node && v.Value.Data == owner.Value.Data
	})
	passedAsOwner := slices.ContainsFunc(f.Clauses, func(x Clause) bool {
		e := x.Request
		return e != nil && e.IsRequest() && len(e.Versions) > 0 && ledger.Verb(e.Args) == "EVAL" &&
			slices.Contains(e.Args, owner.Value.Data)
	})
	return steppedDown.when(stopped || leftLeadersCode(f, duty)) | sentTheirToken.when(wroteTheSame && passedAsOwner)
}

// leftLeadersCode reports whether a loop has had the lock, and then does a duty at a line that no owner of the lock has
// reached. One that overlooks the loss of its lock goes on at the lines from which owners lead.
func leftLeadersCode(f Facts, duty *history.Event) bool {
	stack, led := f.Log.Entered[duty.Index], false
	for i := range f.History.Events {
		e := &f.History.Events[i]
		if e.F != history.Duty {
			continue
		}
		other := f.Log.Entered[e.Index]
		switch {
		case len(stack) == 0 || len(other) == 0:
			return false
		case other[0] == stack[0]:
			if hadLock(f, e) {
				return false
			}
		case !led:
			led = hadLock(f, e)
		}
	}
	return led && anyVersion(f, func(v *ledger.Version) bool {
		return v.Exists() && isLockOf(f, v, duty.Node) && duty.CallID <= v.By.SentAfter && v.By.Time <= duty.Time
	})
}

func hadLock(f Facts, duty *history.Event) bool {
	return slices.ContainsFunc(f.State(duty.Time), func(v *ledger.Version) bool { return isLockOf(f, v, duty.Node) })
}

func isLockOf(f Facts, v *ledger.Version, machine string) bool {
	return f.MayBeLock(v) && !f.Directories[v.Key] && v.Writer.Client == machine
}
