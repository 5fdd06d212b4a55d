package runner

import (
	"errors"
	"runtime"
	"slices"
	"strings"

	"github.com/picklock-dev/picklock/checker"
	"github.com/picklock-dev/picklock/checker/history"
	"github.com/picklock-dev/picklock/internal/base/lockcode"
)

// endAborted makes a failure of the lock's code, if there was one, the last event of the history. It is then reported,
// replayed and shrunk like any violation.
func (rec *recording) endAborted() *Outcome {
	abort, failed := errors.AsType[*lockcode.Abort](rec.outcome.Err)
	if !failed {
		abort = deadlock(rec.outcome, rec.blocked)
	}
	switch {
	case abort == nil:
		return rec.outcome
	case abort.Kind == lockcode.Unsupported:
		at := lockcode.Blame(lockcode.Parse(abort.Stack))
		rec.outcome.Refused.File, rec.outcome.Refused.Line = at.File, at.Line
		return rec.endUnsupported(abort.Message)
	}
	return rec.endWith(history.Event{
		Time: max(abort.At, 0), F: history.Abort, Node: abort.Machine, Command: abort.Kind, Error: abort.Message,
		Value: abort.Stack,
	})
}

// deadlock finds a call that waits for ever inside its own process. A waiter that blocks on a channel or a condition is
// left to the liveness properties, because a notification from the server may be what it lacks.
func deadlock(outcome *Outcome, blocked []lockcode.Blocked) *lockcode.Abort {
	if _, overlap := outcome.Find(Wanted{Property: checker.MutualExclusion}); overlap || outcome.Err != nil {
		return nil
	}
	_, stuck := outcome.Find(Wanted{Property: checker.Liveness})
	for _, b := range blocked {
		releasing := slices.ContainsFunc(b.Frames, func(f runtime.Frame) bool {
			return strings.HasSuffix(f.Function, ".(*handle).Unlock")
		})
		local := strings.Contains(b.State, "Mutex") || b.State == "chan send" || b.State == "sync.WaitGroup.Wait"
		if releasing || stuck && local {
			site := lockcode.Site(b.Frames[slices.IndexFunc(b.Frames, lockcode.Owns)])
			return &lockcode.Abort{
				Kind: lockcode.Deadlock, Machine: b.Machine, At: outcome.End, Stack: lockcode.Format(b.Frames),
				Message: b.State + " at " + site + " never returns",
			}
		}
	}
	return nil
}
