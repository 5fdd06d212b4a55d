package guest

import (
	"slices"

	"github.com/picklock-dev/picklock/sim"
)

// A lock that refuses is asked again about a thousand times in a lease. One that refuses without a request, as after
// the expiry of its session, would cost tens of thousands of steps in a run. While nothing else happens on its machine,
// the host therefore repeats most of these refusals itself. The others reach the guest, which may depend on its clock.
const (
	alwaysAsked = 256 // refusals in a row
	askedEvery  = 64
)

// refusals counts the attempts of one acquire since anything else happened on its machine.
type refusals struct {
	acquire any   // its sim.Purpose
	changes int64 // of the machine, before the first of them
	count   int
}

// changesNothing reports whether a step was only a query of the host, or a call that was refused at once.
func changesNothing(e event, actions []action) bool {
	refuses := func(a action) bool { return a.verb == "return" && a.id == e.id && a.word == "busy" }
	acts := func(a action) bool { return a.verb != "log" && a.verb != "broken" && a.verb != "idle" && !refuses(a) }
	return e.verb == "timers" ||
		e.verb == "call" && slices.ContainsFunc(actions, refuses) && !slices.ContainsFunc(actions, acts)
}

// repeatsRefusal counts an attempt, and reports whether it is refused without asking the guest.
func (h view) repeatsRefusal() bool {
	r, m := &h.own().refusals, h.machine
	m.guest.mutex.Lock()
	defer m.guest.mutex.Unlock()
	if acquire := sim.Purpose(); acquire != r.acquire || m.changes != r.changes {
		*r = refusals{acquire: acquire, changes: m.changes}
	}
	if r.count++; r.count <= alwaysAsked || r.count%askedEvery == 0 {
		return false
	}
	m.clock.Now() // as a step does: a clock with jitter draws a number for each reading
	return true
}
