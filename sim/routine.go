package sim

import "time"

// punctualSpan is how long a Routine makes every round. Short runs therefore do not depend on Config.SkipIdleRounds.
const punctualSpan = 5 * time.Minute

// Routine times what a Service repeats, such as a search for expired keys. With Config.SkipIdleRounds it leaves out the
// rounds that cannot have an effect, so that the cost of a run does not grow with its lease.
//
// For example, Redis looks for expired keys every 100 ms. If its only key has a day to live, the routine sleeps until
// the last round before that expiry, or until the first round after World.Changed or Wake.
type Routine struct {
	node    *Node
	period  time.Duration
	rounds  int64
	changes uint64 // of the world, when the previous round was scheduled

	sleeping *timer // nil unless rounds are being skipped
	began    time.Duration
	delay    time.Duration
}

// NewRoutine returns a routine of the machine's Service.
func (n *Node) NewRoutine(period time.Duration) *Routine { return &Routine{node: n, period: period} }

// Next schedules the next round, as Node.After does. idle is how long a round has no effect unless the world changes.
func (r *Routine) Next(idle time.Duration, round func()) (cancel func()) {
	w, process := r.node.world, r.node.process
	unchanged := r.changes == w.over.changes
	r.changes, r.sleeping = w.over.changes, nil
	r.rounds++
	skipped := (idle - r.period) / r.interval()
	if !w.config.SkipIdleRounds || r.rounds <= int64(punctualSpan/r.period) || !unchanged || skipped < 1 {
		return r.node.After(r.period, round)
	}
	r.began, r.delay = r.node.Monotonic(), r.period+skipped*r.interval()
	t := &timer{process: process, function: func() { process.Do(0, round) }, task: process.inherited()}
	t.start(r.delay, 0)
	r.sleeping, w.routines = t, append(w.routines, r)
	return func() { t.Stop() }
}

// interval is the time between two rounds, each of which waits for a slot of its machine.
func (r *Routine) interval() time.Duration {
	return time.Duration(periodsTo(int64(r.period), residues) * residues)
}

// Wake ends the skipping. The next round comes when it would have come without any.
func (r *Routine) Wake() {
	t := r.sleeping
	if t == nil {
		return
	}
	r.sleeping = nil
	elapsed := r.node.Monotonic() - r.began
	skipped := periodsTo(int64(max(elapsed-r.period, 0)), int64(r.interval()))
	delay := r.period + time.Duration(skipped)*r.interval()
	if delay >= r.delay {
		return
	}
	if wasRunning := t.Stop(); wasRunning {
		t.start(delay-elapsed, 0)
	}
}

func (w *World) wakeRoutines() {
	for _, r := range w.routines {
		r.Wake()
	}
	w.routines = w.routines[:0]
}

// OwnEvents counts the events so far that no client has caused: the timers of servers, the messages between them, and
// the turns that a message has waited behind others.
func (w *World) OwnEvents() int { return w.ownEvents }

func (e *event) isOfServers() bool {
	if e.message != nil {
		return e.message.Client().service != nil
	}
	return e.timer != nil && e.timer.process.node.service != nil
}
