package checker

import (
	"cmp"
	"slices"

	"github.com/picklock-dev/picklock/checker/history"
	"github.com/picklock-dev/picklock/checker/internal/model"
	"github.com/picklock-dev/picklock/checker/linearizability"
)

// holderOf is the client for which a process acts in an event: the process itself, or the owner that the event names.
func (tl *Timeline) holderOf(process int, e *history.Event) int {
	if !tl.Header.OwnersAreClients || e.Owner == "" {
		return process
	}
	c, known := tl.ownerClients[e.Owner]
	if !known {
		p := tl.clients[process]
		c = len(tl.clients)
		tl.ownerClients[e.Owner] = c
		tl.clients = append(tl.clients, client{
			process: p.process, node: p.node, machine: p.machine, first: p.first, owner: e.Owner, isOwner: true,
			crashed: none, open: none,
		})
	}
	return c
}

// hasAssumedLeases reports whether an external history has deadlines that were derived from a lease. Such a deadline
// bounds what the client can rely on. The server's lease ends later if the client had to wait.
func (tl *Timeline) hasAssumedLeases() bool {
	return tl.external && tl.IsMutex() && slices.ContainsFunc(tl.Events, func(e history.Event) bool { return e.Assumed })
}

// expiryAt lets the hold of an acquire expire from the instant at which its client stops relying on it.
//
// A converted run has lost its settings, and its deadlines are one lease after each call. Such a deadline is too early
// for the server: if a call from 0.1 s was served at 1.9 s, a lease of 2 s cannot expire before 3.9 s.
func (tl *Timeline) expiryAt(end instant, acquire int) expiry {
	o := &tl.operations[acquire]
	call := &tl.Events[o.call]
	lease := cmp.Or(call.Lease, tl.Header.Lease)
	converted := tl.Header.Checks == nil && tl.Header.Implementation == ""
	if converted && o.served != none && end == (instant{call.Time + lease, none}) {
		end.time = max(end.time, tl.Events[o.served].Time+lease)
	}
	return expiry{position: tl.firstAt(end), acquire: acquire}
}

// assumedLeaseModel is the model of Check for a history with assumed leases.
func assumedLeaseModel(guarantees Guarantees) Model {
	m := Model{Name: leaseModel, spec: model.Model{Leased: true}}
	if !guarantees.Reentrant {
		m.spec.Levels = 1
	}
	return m
}

// leaseSteps returns the renewals of a lock and the reports of its loss.
func (m Model) leaseSteps(tl *Timeline, log *lockLog) (steps []linearizability.Step) {
	for _, extension := range log.extensions {
		o := &tl.operations[extension.operation]
		x := linearizability.Step{ID: extension.operation, Call: o.call, Return: o.ret}
		x.Action, x.Client = model.Renew, int32(o.client)
		x.Lenient = extension.acquire == none // a session can be kept alive without a hold
		if o.outcome() == history.Info {
			x.Return, x.Lenient = linearizability.None, true
		}
		if o.outcome() != history.Fail {
			steps = append(steps, x)
		}
	}
	for _, i := range slices.Concat(tl.notices[""], tl.notices[log.key]) {
		e := &tl.Events[i]
		x := linearizability.Step{ID: none, Call: i, Return: i}
		x.Action, x.Client, x.Lenient = model.Renew, int32(tl.holderOf(tl.clientNumber(e.Process), e)), true
		if e.F == history.Lost {
			x.Action = linearizability.Expire
		}
		if e.F == history.Renew || !m.spec.Punctual {
			steps = append(steps, x)
		}
	}
	return steps
}

// decides reports whether a history that is linearizable under this model cannot have a kind of violation. The rules
// for these kinds look at one client at a time. So they miss, for example, that a release can free what another
// client's acquire of unknown outcome has taken.
func (m Model) decides(kind string) bool {
	switch kind {
	case KindReleaseWithoutHold, KindFalseRefusal:
		return true
	case KindHolderRefused:
		return !m.spec.Anonymous
	case KindLostExtended:
		return m.spec.Leased
	}
	return false
}

// overruleByModel withdraws the violations of an external history that a linearization explains.
func (m Model) overruleByModel(tl *Timeline, options Options, verdicts []Verdict) {
	options.Properties = []Property{Linearizability}
	for i, v := range verdicts {
		stands := slices.ContainsFunc(v.Violations, func(x Violation) bool { return !m.decides(x.Kind) })
		if v.Result != Violated || v.Property == Linearizability || stands {
			continue
		}
		if found := m.Check(tl, options); len(found) == 0 || found[0].Result != Holds {
			return
		}
		verdicts[i] = holds("an order of the calls that fits the model explains every result")
		verdicts[i].Property = v.Property
	}
}
