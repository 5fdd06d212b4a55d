package sim

import "time"

// sealed is the part of a Result that Seal has fixed.
type sealed struct {
	trace  Trace
	end    int64
	output []Output
}

// Seal fixes the hash, the number of events and the end of the run. The world can go on, without its Scheduler. With
// record, a full trace and the machines' output still take what happens afterwards.
func (w *World) Seal(record bool) {
	if w.sealed != nil {
		return
	}
	w.mutex.Lock()
	w.sealed = &sealed{trace: w.trace, end: w.now.Load(), output: w.output}
	w.mutex.Unlock()
	for _, s := range w.keyed {
		w.sealed.trace.hash = mix(w.sealed.trace.hash ^ s.draws)
	}
	if w.config.Scheduler != nil {
		w.config.Scheduler = asDrawn{}
	}
	if !record {
		w.trace.mode = ended
	}
}

// asDrawn is a Scheduler that decides nothing.
type asDrawn struct{}

func (asDrawn) Depart(_ *Message, _ Range, drawn time.Duration) time.Duration { return drawn }
func (asDrawn) Arrive(*Message, time.Duration) time.Duration                  { return 0 }

// Connections counts those that the process has not closed.
func (p *Process) Connections() (n int) {
	for _, e := range p.node.ends {
		if e.process == p && !e.gone {
			n++
		}
	}
	return n
}

// Peers counts the machines to which those connections lead.
func (p *Process) Peers() int {
	peers := map[*Node]bool{}
	for _, e := range p.node.ends {
		if e.process == p && !e.gone {
			peers[e.peer.node] = true
		}
	}
	return len(peers)
}

// Timers counts those of the process that are running.
func (p *Process) Timers() int { return len(p.active) }
