package answers

import (
	"slices"

	"github.com/picklock-dev/picklock/checker/findings"
	"github.com/picklock-dev/picklock/checker/history"
	"github.com/picklock-dev/picklock/checker/internal/model"
	"github.com/picklock-dev/picklock/checker/linearizability"
	"github.com/picklock-dev/picklock/checker/timeline"
)

// hasAssumedLeases reports whether an external history has deadlines that were derived from a lease. Such a deadline
// bounds what the client can rely on. The server's lease ends later if the client had to wait.
func hasAssumedLeases(tl *timeline.Timeline) bool {
	return tl.IsExternal && tl.IsMutex() && slices.ContainsFunc(tl.Events, func(e history.Event) bool { return e.Assumed })
}

// assumedLeaseModel is the model of Check for a history with assumed leases.
func assumedLeaseModel(guarantees findings.Guarantees) Model {
	m := Model{Name: leaseModel, spec: model.Model{Leased: true}}
	if !guarantees.Reentrant {
		m.spec.Levels = 1
	}
	return m
}

// leaseSteps returns the renewals of a lock and the reports of its loss.
func (m Model) leaseSteps(tl *timeline.Timeline, log *timeline.Lock) (steps []linearizability.Step) {
	for _, extension := range log.Extensions {
		o := &tl.Operations[extension.Operation]
		x := linearizability.Step{ID: extension.Operation, Call: o.Call, Return: o.Ret}
		x.Action, x.Client = model.Renew, int32(o.Client)
		x.Lenient = extension.Acquire == none // a session can be kept alive without a hold
		if o.Outcome() == history.Info {
			x.Return, x.Lenient = linearizability.None, true
		}
		if o.Outcome() != history.Fail {
			steps = append(steps, x)
		}
	}
	for _, i := range slices.Concat(tl.Notices[""], tl.Notices[log.Key]) {
		e := &tl.Events[i]
		x := linearizability.Step{ID: none, Call: i, Return: i}
		x.Action, x.Client, x.Lenient = model.Renew, int32(tl.HolderIn(e)), true
		if e.F == history.Lost {
			x.Action = linearizability.Expire
		}
		if e.F == history.Renew || !m.spec.Punctual {
			steps = append(steps, x)
		}
	}
	return steps
}

// Decides reports whether a history that is linearizable under this model cannot have a kind of violation. The rules
// for these kinds look at one client at a time. So they miss, for example, that a release can free what another
// client's acquire of unknown outcome has taken.
func (m Model) Decides(kind string) bool {
	switch kind {
	case findings.KindReleaseWithoutHold, findings.KindFalseRefusal:
		return true
	case findings.KindHolderRefused:
		return !m.spec.Anonymous
	case findings.KindLostExtended:
		return m.spec.Leased
	}
	return false
}
