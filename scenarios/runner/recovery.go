package runner

import (
	"slices"

	"github.com/picklock-dev/picklock/faults"
)

// checkRecovery follows the workload. Its calls are recorded only when the run is repeated because they have failed.
func (r *run) checkRecovery() {
	broken := func() bool { return r.over() || r.world.Failed() != nil }
	if broken() || !r.rules.probes {
		return
	}
	result := &r.recording.Recovery
	if result.LeftOut = r.unprobeable(); result.LeftOut != "" {
		r.awaitOpenCalls()
		return
	}
	r.seal()
	d := newDirector(r)
	for _, probe := range d.probes() {
		if d.insist(probe); broken() {
			return
		} else if d.failure != nil {
			break
		}
	}
	r.recording.failure, result.Complete = d.failure, true
	if result.Recorded {
		result.End = r.world.Now()
	}
}

// unprobeable says what keeps the recovery check from being made, or is "".
func (r *run) unprobeable() string {
	switch {
	case r.unfinished > 0:
		return "a client had not finished its program"
	case r.world.DropsPackets():
		return "the network still dropped packets"
	case !r.backend.available():
		return "a server was down for good"
	case len(r.survivors()) == 0:
		return "a client still held the lock, or none was left"
	}
	return ""
}

// seal ends what a run reports of its workload.
func (r *run) seal() {
	if r.recording.Recovery.Begun {
		return
	}
	r.world.Seal(r.recordsRecovery)
	r.recording.Recovery.Sealed = r.world.Now()
	r.recording.Recovery.Begun, r.recording.Recovery.Recorded = true, r.recordsRecovery
	if r.recorder.log.Keeps, r.recorder.closed = false, !r.recordsRecovery; !r.recordsRecovery {
		r.finishEvidence()
	}
}

// probes lists what the survivors have to do.
func (d *director) probes() (all []func()) {
	for _, e := range experiments {
		if e.stage == afterWorkload && e.isFor(d) {
			for _, c := range e.on(d) {
				all = append(all, func() { e.script(d, c) })
			}
		}
	}
	return all
}

// insist makes a probe until it passes, or has used up its attempts.
func (d *director) insist(probe func()) {
	for attempt := 1; ; attempt++ {
		if d.failure = nil; attempt == 1 || d.repeatReleases() {
			probe()
			d.releaseAll()
		}
		d.recording.Recovery.Attempts = attempt
		if d.hung() { // the handle cannot be called again
			d.recording.Recovery.Attempts = 1
		}
		if d.failure == nil || d.hung() || attempt == attempts || d.over() || d.world.Failed() != nil {
			return
		}
		d.pass(d.bound())
	}
}

// repeatReleases makes up for the inner releases that have failed. A reentrant lock may rightly count their levels as
// held until it is asked again.
func (d *director) repeatReleases() bool {
	for _, c := range d.survivors() {
		for ; len(c.owed) > 0; c.owed = c.owed[1:] {
			if !d.finish(d.start(c, func() (bool, error) { return true, c.unlockAgain(c.owed[0]) })) {
				return false
			}
		}
	}
	return true
}

func (d *director) exercised(probes ...string) {
	for _, probe := range probes {
		if all := &d.recording.Recovery.Exercised; !slices.Contains(*all, probe) {
			*all = append(*all, probe)
		}
	}
}

// exposure says which client machines a fault can have affected.
type exposure struct {
	all      bool
	machines []string
}

func (r *run) expose(fault faults.Fault, machine string) {
	before := len(r.exposed.machines)
	for _, name := range []string{machine, string(fault.Link.From), string(fault.Link.To)} {
		if node := r.world.Node(name); node != nil && r.clientOn(node) != nil {
			r.exposed.machines = append(r.exposed.machines, name)
		}
	}
	r.exposed.all = r.exposed.all || len(r.exposed.machines) == before
}

func (e *exposure) has(c *client) bool { return e.all || slices.Contains(e.machines, c.node.Name()) }
