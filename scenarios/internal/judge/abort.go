package judge

import (
	"errors"
	"runtime"
	"slices"
	"strings"

	"github.com/picklock-dev/picklock/checker"
	"github.com/picklock-dev/picklock/checker/history"
	"github.com/picklock-dev/picklock/internal/base/lockcode"
	"github.com/picklock-dev/picklock/scenarios/internal/outcome"
)

// EndAborted makes a failure of the lock's code, if there was one, the last event of the history. It is then reported,
// replayed and shrunk like any violation.
func (rec *Recording) EndAborted() *outcome.Outcome {
	abort, failed := errors.AsType[*lockcode.Abort](rec.Outcome.Err)
	if !failed {
		abort = deadlock(rec.Outcome, rec.Blocked)
	}
	switch {
	case abort == nil:
		return rec.Outcome
	case abort.Kind == lockcode.Unsupported:
		at := lockcode.Blame(lockcode.Parse(abort.Stack))
		rec.Outcome.Refused.File, rec.Outcome.Refused.Line = at.File, at.Line
		return rec.EndUnsupported(abort.Message)
	}
	return rec.endWith(history.Event{
		Time: max(abort.At, 0), F: history.Abort, Node: abort.Machine, Command: abort.Kind, Error: abort.Message,
		Value: abort.Stack,
	})
}

// deadlock finds a call that waits for ever inside its own process. A waiter that blocks on a channel or a condition is
// left to the liveness properties, because a notification from the server may be what it lacks.
func deadlock(o *outcome.Outcome, blocked []lockcode.Blocked) *lockcode.Abort {
	if _, overlap := o.Find(outcome.Wanted{Property: checker.MutualExclusion}); overlap || o.Err != nil {
		return nil
	}
	_, stuck := o.Find(outcome.Wanted{Property: checker.Liveness})
	for _, b := range blocked {
		releasing := slices.ContainsFunc(b.Frames, func(f runtime.Frame) bool {
			return strings.HasSuffix(f.Function, ".(*handle).Unlock")
		})
		local := strings.Contains(b.State, "Mutex") || b.State == "chan send" || b.State == "sync.WaitGroup.Wait"
		if releasing || stuck && local {
			site := lockcode.Site(b.Frames[slices.IndexFunc(b.Frames, lockcode.Owns)])
			return &lockcode.Abort{
				Kind: lockcode.Deadlock, Machine: b.Machine, At: o.End, Stack: lockcode.Format(b.Frames),
				Message: b.State + " at " + site + " never returns",
			}
		}
	}
	return nil
}
