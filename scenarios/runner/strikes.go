package runner

import (
	"cmp"
	"slices"
	"time"

	"github.com/picklock-dev/picklock/checker/history"
	"github.com/picklock-dev/picklock/faults"
	"github.com/picklock-dev/picklock/scenarios"
)

// This file is what the injector asks of a run, such as who plays a role, and what follows from a fault for the history
// and for what the lock is held to.

// role finds the machine that plays a role right now: the first holder in order of machines, the one that has waited
// longest, or the one whose turn is next, which is the same where the server keeps no queue. A holder that enters again
// is no waiter.
func (r *run) role(role faults.NodeRef) string {
	if role == faults.Next {
		return r.backend.next()
	}
	candidates, holder := r.clients, true
	if role == faults.Waiter {
		candidates, holder = r.recorder.waiting, false
	}
	for _, c := range candidates {
		if c.calls.Holds == holder {
			return c.node.Name()
		}
	}
	return ""
}

// act carries out what only the program of a machine can do.
func (r *run) act(machine string, fault *faults.Fault) bool {
	if fault.Kind == faults.CancelCall || fault.Kind == faults.CancelCaller {
		return r.policy.cancel(r, machine, *fault)
	}
	if fault.Kind.Has(faults.Schedules) {
		return r.giveCue(machine, fault.Kind)
	}
	return r.backend.act(machine, fault)
}

func (r *run) cancelLock(machine string, fault faults.Fault) bool {
	if fault.Kind == faults.CancelCall {
		return r.cancelCalls(machine, fault)
	}
	return r.cancelCallers(machine, fault.Timeout)
}

// struck is told of each strike, before its effect.
func (r *run) struck(index int, fault faults.Fault, machine string) {
	r.world.Changed()
	if fault.Kind == faults.Gap {
		r.recording.gap = gap{machine: machine, end: r.world.Now() + fault.For}
	}
	if fault.Kind.Has(faults.Schedules) {
		r.noteInjected(fault)
		return
	}
	if fault.Kind == faults.Stall && r.setup.Plan[index].Path == "" {
		// The source line survives shrinking; the number of the site would not.
		r.setup.Plan = slices.Clone(r.setup.Plan)
		r.setup.Plan[index], r.recorder.history.Header.Plan[index] = fault, fault.String()
	}
	r.faulted.Store(true)
	r.recorder.fault(index, r.resolved(fault), machine)
	r.observer.Struck(index, r.resolved(fault), machine)
	r.noteInjected(fault)
	r.expose(r.resolved(fault), machine)
	r.backend.injected(fault)
	if fault.Kind == faults.ClockStep && r.isServer(machine) {
		r.recorder.allow(history.AllowSetBack, -fault.By)
	}
	if by := r.shortens(fault, machine); by > 0 {
		r.recorder.leasesEnd(machine, by, history.FaultKind(fault.Kind.String()), "")
	}
	switch {
	case fault.Kind.Has(faults.StopsMachine):
		r.crashed(machine)
	case fault.Kind == faults.ClockDrift:
		r.world.At(r.world.Now(), func() { // once it has taken effect
			for _, c := range r.clients {
				if c.node.Name() == machine {
					r.recorder.restate(c, otherRate)
				}
			}
		})
	}
}

// isServer reports whether a machine keeps the lock, or may have to.
func (r *run) isServer(machine string) bool {
	return slices.ContainsFunc(r.scenario.ServerMachines(), func(server string) bool {
		return server == machine || slices.Contains(r.scenario.ReplicasOf(server), machine)
	})
}

// otherRate says why a deadline is told anew, see recorder.restate.
const otherRate = "its clock runs at another rate"

// resolved names the machines that play the roles at the ends of a fault's link.
func (r *run) resolved(fault faults.Fault) faults.Fault {
	for _, end := range []*faults.NodeRef{&fault.Link.From, &fault.Link.To} {
		if end.IsRole() {
			*end = cmp.Or(faults.NodeRef(r.role(*end)), *end)
		}
	}
	return fault
}

// shortens returns by how much a fault has leases end before the time that the server guaranteed.
func (r *run) shortens(fault faults.Fault, machine string) time.Duration {
	switch {
	case !r.policy.leasesEnd:
	case fault.Kind == faults.ClockStep && r.isServer(machine):
		return r.backend.shortened(machine, max(fault.By, 0))
	case fault.Kind.Has(faults.EndsLeases), r.losesData(fault):
		return r.scenario.Lease
	}
	return 0
}

// beforeRestart gives a restarted client its identity, and stops a time server.
func (r *run) beforeRestart(machine string, fault faults.Fault) {
	if machine == scenarios.TimeServerMachine && !r.timeServer.node.Paused() {
		r.timeServer.stop()
	}
	if fault.Anew {
		r.generations[machine]++
	}
	r.crashed(machine)
}
