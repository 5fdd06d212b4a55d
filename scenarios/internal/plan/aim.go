package plan

import (
	"slices"

	"github.com/picklock-dev/picklock/faults"
	"github.com/picklock-dev/picklock/scenarios"
	"github.com/picklock-dev/picklock/sim"
)

// WorkingCall counts the requests of the only call of a job that works, by their role.
type WorkingCall map[faults.Call]int64

// Aim moves faults to that call. As written, "pause c1 before release #2" waits for a call that never comes, and an
// outage "at 0.5 leases" begins when the work is done.
func (w WorkingCall) Aim(s *scenarios.Scenario, drawn faults.Plan, seed uint64) faults.Plan {
	first, stream := firstCaller(s), sim.NewStream(seed, "aim")
	aimed := slices.Clone(drawn)
	for i := range aimed {
		f := &aimed[i]
		t := pick(stream, f.When) // all alternatives come about in one call, so the earliest would always win
		for _, machine := range []*faults.NodeRef{&f.Node, &f.Link.From, &f.Link.To, &t.Node} {
			switch *machine {
			case client:
				*machine = first
			case first:
				*machine = client
			}
		}
		if t.Moment == faults.AtTime && t.At > 0 {
			t = pick(stream, w.moments(first))
		}
		f.When = w.trigger(t)
		if f.Link.From != "" && f.Link.To == "" { // the grammar has no alternatives for a request to any server
			f.When = f.When[:1]
		}
	}
	return aimed
}

// trigger makes a trigger count in the first call of its machine.
func (w WorkingCall) trigger(t faults.Trigger) faults.When {
	switch {
	case t.Call == faults.Renewal: // a job that sends none gets the fault at its release
		release := t
		release.Call, release.Request, release.Nth = faults.Release, 1, 1
		return faults.When{t, release}
	case t.Call != 0 && t.Request != faults.Winning:
		t.Request = (t.Request-1)%max(w[t.Call], 1) + 1
	}
	t.Nth = min(t.Nth, 1)
	return faults.When{t}
}

// moments lists the work of a machine's call, and each request before and after it.
func (w WorkingCall) moments(machine faults.NodeRef) []faults.Trigger {
	all := []faults.Trigger{{Moment: faults.InSection, Node: machine, Nth: 1}}
	for _, role := range []faults.Call{faults.Acquire, faults.Release} {
		for place := range w[role] {
			all = append(all, faults.Trigger{
				Moment: faults.BeforeRequest, Node: machine, Call: role, Request: place + 1, Nth: 1,
			})
		}
	}
	return all
}

// firstCaller is the first machine that calls the job without a wait, or else c1.
func firstCaller(s *scenarios.Scenario) faults.NodeRef {
	for i := 1; i <= s.Clients; i++ {
		if steps := s.Programs[scenarios.Client(i)].Steps; len(steps) > 0 && steps[0].Verb == scenarios.Run {
			return faults.NodeRef(scenarios.Client(i))
		}
	}
	return client
}
