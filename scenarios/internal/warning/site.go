package warning

import (
	"fmt"
	"time"

	"github.com/picklock-dev/picklock/checker/explain/evidence"
	"github.com/picklock-dev/picklock/checker/history"
	"github.com/picklock-dev/picklock/internal/base/lockcode"
)

// Site is what a warning is about: the last request that a call, or else a client, had sent by a time.
type Site struct {
	Call   int64 // index of the invocation
	Client string
	At     time.Duration
	// Waits says that it is rather the place where the call was waiting then, if that is known.
	Waits bool
}

// Cite adds the source line of its site to the text. The log, which may be nil, is that of the run up to Site.At.
func (f *Finding) Cite(log *evidence.Log) {
	if log == nil {
		return
	}
	var last *evidence.Entry
	for i := range log.Entries {
		e := &log.Entries[i]
		if len(e.Stack) > 0 && (last == nil || e.Sent >= last.Sent) &&
			(e.Client == f.Site.Client || f.Site.Call != 0 && e.Call == f.Site.Call) {
			last = e
		}
	}
	if stack := log.Blocked[f.Site.Call]; f.Site.Waits && len(stack) > 0 {
		f.Text += " (waiting at " + line(stack[0]) + ")"
	} else if last != nil {
		f.Text += " (request from " + line(last.Stack[0]) + ")"
	}
}

func line(f evidence.Frame) string { return fmt.Sprintf("%s:%d", lockcode.FileName(f.File), f.Line) }

// habit gives a warning about what a lock always does a site: the run's first call of the kind concerned, if any.
func habit(
	detect func(*Recording) string, concerned func(invoke, result *history.Event) bool,
) func(*Recording) (string, Site) {
	return func(r *Recording) (string, Site) {
		text := detect(r)
		if text == "" || concerned == nil {
			return text, Site{}
		}
		invoked := map[int]*history.Event{} // by process
		for i := 0; i < len(r.Events) && r.Events[i].F != history.WorkloadEnd; i++ {
			e := &r.Events[i]
			if invoke := invoked[e.Process]; e.Type == history.Invoke {
				invoked[e.Process] = e
			} else if invoke != nil && invoke.F == e.F && concerned(invoke, e) {
				return text, Site{Call: invoke.Index, At: e.Time}
			}
		}
		return text, Site{}
	}
}

func acquired(invoke, result *history.Event) bool {
	return (invoke.F == history.Acquire || invoke.F == history.TryAcquire) && result.Type == history.OK
}

func released(invoke, _ *history.Event) bool { return invoke.F == history.Release }

func tried(invoke, _ *history.Event) bool { return invoke.F == history.TryAcquire && invoke.Wait == 0 }
