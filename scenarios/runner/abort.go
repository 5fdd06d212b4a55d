package runner

import (
	"errors"
	"runtime"
	"slices"
	"strings"

	"github.com/picklock-dev/picklock/checker"
	"github.com/picklock-dev/picklock/checker/history"
	"github.com/picklock-dev/picklock/internal/lockcode"
	"github.com/picklock-dev/picklock/sim"
)

// recordAbort makes a failure of the lock's code, if there was one, the last event of the history. It is then reported,
// replayed and shrunk like any violation.
func (r *run) recordAbort(outcome *Outcome, result sim.Result) {
	abort, failed := errors.AsType[*lockcode.Abort](outcome.Err)
	if !failed {
		if abort = deadlock(outcome, result); abort == nil {
			return
		}
	}
	if abort.Kind == lockcode.Unsupported {
		r.lacking = abort.Message
		r.recordUnsupported(outcome)
		return
	}
	h := &r.recorder.history
	e := history.Event{
		Index: 1, Time: max(abort.At, 0), Process: history.ProcessFault, Type: history.Info, F: history.Abort,
		Node: abort.Machine, Key: r.scenario.Lock, Command: abort.Kind, Error: abort.Message, Value: abort.Stack,
	}
	if n := len(h.Events); n > 0 {
		e.Index, e.Time = h.Events[n-1].Index+1, max(e.Time, h.Events[n-1].Time)
	}
	h.Events = append(h.Events, e)
	outcome.Err, outcome.Leaks, outcome.Mechanisms = nil, nil, nil
	outcome.Timeline, outcome.Strikes = checker.NewTimeline(h), r.injector.Strikes()
	outcome.Verdicts = outcome.Timeline.Check(outcome.Judging)
}

// deadlock finds a call that waits for ever inside its own process. A waiter that blocks on a channel or a condition is
// left to the liveness properties, because a notification from the server may be what it lacks.
func deadlock(outcome *Outcome, result sim.Result) *lockcode.Abort {
	if _, overlap := outcome.Find(Wanted{Property: checker.MutualExclusion}); overlap || outcome.Err != nil {
		return nil
	}
	_, stuck := outcome.Find(Wanted{Property: checker.Liveness})
	for _, b := range result.Blocked {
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
