package runner

import (
	"slices"
	"time"

	"github.com/picklock-dev/picklock/checker"
	"github.com/picklock-dev/picklock/checker/history"
	"github.com/picklock-dev/picklock/faults"
)

// recovery is the record of the check that every surviving handle of a lock works like a new one.
type recovery struct {
	leftOut string // why it was not made
	// begun says that the run's hash is sealed, recorded that the check's calls are in the history.
	begun, recorded, complete bool
	sealed                    time.Duration // when it began
	end                       time.Duration // of those calls
	exercised                 []string      // probes
	failure                   *failure
	attempts                  int
}

// checkRecovery follows the workload. Its calls are recorded only when the run is repeated because they have failed.
func (r *run) checkRecovery() {
	broken := func() bool { return r.over() || r.world.Failed() != nil }
	if broken() || !r.rules.probes {
		return
	}
	result := &r.recording.recovery
	if result.leftOut = r.unprobeable(); result.leftOut != "" {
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
	if result.failure, result.complete = d.failure, true; result.recorded {
		result.end = r.world.Now()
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
	if r.recording.recovery.begun {
		return
	}
	r.world.Seal(r.recordsRecovery)
	r.recording.recovery.sealed = r.world.Now()
	r.recording.recovery.begun, r.recording.recovery.recorded = true, r.recordsRecovery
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
		d.recording.recovery.attempts = attempt
		if d.hung() { // the handle cannot be called again
			d.recording.recovery.attempts = 1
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
		if all := &d.recording.recovery.exercised; !slices.Contains(*all, probe) {
			*all = append(*all, probe)
		}
	}
}

// keepOnlyNewFailure drops the result of the recovery check, unless it fails a run that would pass otherwise. Saved
// scripts of built-in locks list every event, so a run that has its verdict from the workload must keep its history.
func (rec *recording) keepOnlyNewFailure() {
	if rec.recovery.recorded || rec.recovery.failure != nil && !workloadViolates(rec.history) {
		return
	}
	rec.recovery, rec.outcome.Unrecovered = recovery{}, false
}

func workloadViolates(h *history.History) bool {
	tl := checker.NewTimeline(h)
	return tl.Err == nil && checker.Overall(checker.CheckTimeline(tl, checker.RecordedOptions(h))) == checker.Violated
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
