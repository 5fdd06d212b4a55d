package repair

import (
	"slices"

	"github.com/picklock-dev/picklock/checker/history"
	"github.com/picklock-dev/picklock/internal/explain/cause"
	"github.com/picklock-dev/picklock/internal/explain/ledger"
)

// ofDuty finds how a machine came to do a duty while the lock was another's.
func ofDuty(f cause.Facts, c *cause.Clause) traits {
	duty, owner := c.Event, c.Value
	stopped := f.LastEvent(duty.Time, func(e *history.Event) bool {
		return e.F == history.Stop && e.Process == duty.Process && e.Index > duty.CallID
	}) != nil
	wroteTheSame := anyVersion(f, func(v *ledger.Version) bool {
		return v.Key == owner.Key && v.Exists() && v.Writer.Client == duty.Node && v.Value.Data == owner.Value.Data
	})
	passedAsOwner := slices.ContainsFunc(f.Clauses, func(x cause.Clause) bool {
		e := x.Request
		return e != nil && e.IsRequest() && len(e.Versions) > 0 && ledger.Verb(e.Args) == "EVAL" &&
			slices.Contains(e.Args, owner.Value.Data)
	})
	return steppedDown.when(stopped || leftLeadersCode(f, duty)) | sentTheirToken.when(wroteTheSame && passedAsOwner)
}

// leftLeadersCode reports whether a machine has led from other lines than that of a duty, and no owner of the lock ever
// reached this one. A loop that overlooks the loss of its lock goes on at the lines from which it has led.
func leftLeadersCode(f cause.Facts, duty *history.Event) bool {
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
		case !led && e.Process == duty.Process && e.Index < duty.Index:
			led = hadLock(f, e)
		}
	}
	return led
}

func hadLock(f cause.Facts, duty *history.Event) bool {
	return slices.ContainsFunc(f.State(duty.Time), func(v *ledger.Version) bool {
		return f.MayBeLock(v) && !f.Directories[v.Key] && v.Writer.Client == duty.Node
	})
}
