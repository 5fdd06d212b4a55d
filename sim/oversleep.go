package sim

import "time"

// Oversleep lets the world skip attempts of a waiter that can only be refused again. A sleep may always last longer on
// a real machine, so the run stays a possible one.
//
// The sleep between two attempts is extended by whole periods, which keeps the phases of the waiters. It ends with the
// last period before the next event that may change something, or with the first after anything has changed.
type Oversleep struct {
	// After is how many attempts of each wait are left alone.
	After int
	// OneWaiter limits After to one machine at a time, the first that could oversleep.
	OneWaiter bool
	// OncePerChange has a waiter whose attempt is a single request make one attempt after each change, and none before
	// it. No change can get between the requests of such an attempt.
	OncePerChange bool
	// Step bounds one oversleep, for changes that no event announces, such as a deadline inside a value. It grows to an
	// eighth of the time for which nothing has changed.
	Step time.Duration
	// LongestStep ends that growth, for clients that must keep a session alive; 0 = nothing does.
	LongestStep time.Duration
	// MachineTimers says that the waiters take all their timers from their machines' clocks, so that they can oversleep
	// in a build that is not instrumented.
	MachineTimers bool
	// MayBeLate reports whether nothing depends on a timer of a waiting machine. purpose is that of the goroutine that
	// started it, see Process.Work; nil if that is not known.
	MayBeLate func(n *Node, purpose any) bool
	// Expiry is the earliest time later than after at which a server may remove data by itself; false if there is none.
	Expiry func(after time.Duration) (time.Duration, bool)
}

const (
	// refusals is how many attempts a waiter makes after each change before it oversleeps again.
	refusals = 2
	// A machine that sends spinning requests without a pause has no sleep to extend. One of its replies comes late
	// instead, after each spinRefusals requests.
	spinning, spinRefusals = 50, 4
	// mostSpins bounds Oversleep.After for such a machine, since each of its calls would use all of that.
	mostSpins = 512
)

// oversleeping is the world's part of an Oversleep.
type oversleeping struct {
	*Oversleep // nil = nobody oversleeps

	changedAt int64
	changes   uint64
	expiry    int64 // as Expiry said last
	sleepers  []*Node
	punctual  *Node // see OneWaiter
	latest    int64 // when the latest oversleep began, plus one; 0 = there was none
}

// waiter is what is known of the present wait of a machine.
type waiter struct {
	threads  int    // that wait
	attempts int    // since the wait began
	waived   int64  // the step of WaiveAttempts; 0 = the wait counts
	repeats  int    // since the change with the number below
	changes  uint64 // see oversleeping
	unpaused int    // attempts in a row that followed a reply at once
	longest  int64  // sleep that an attempt has followed
	usual    int64  // such a sleep that has been repeated exactly, in this wait or an earlier one

	slept             int64 // span of the timer that fired at wokeAt
	wokeAt, repliedAt int64

	late    []lateTimer
	reply   *Message // that is held back
	timeout int64    // the timer that bounded the latest such reply
}

// attemptsAtomically reports whether the latest attempt was one request, which has been answered.
func (s *waiter) attemptsAtomically() bool {
	return s.threads == 1 && s.unpaused == 0 && s.repliedAt != never
}

// isSleep is false of a timer that is longer than all sleeps before. That is a timeout, or a backoff that still grows.
func (s *waiter) isSleep(t *timer) bool {
	return t.library && t.span <= s.longest+int64(time.Microsecond)
}

type lateTimer struct {
	*timer
	generation uint64
	due        int64 // when it should have fired
}

// SetOversleep lets waiters oversleep from now on; nil ends that.
func (w *World) SetOversleep(o *Oversleep) {
	w.Changed()
	w.over.Oversleep = o
}

// Overslept tells when the latest oversleep began; false if there was none.
func (w *World) Overslept() (time.Duration, bool) {
	return time.Duration(w.over.latest - 1), w.over.latest > 0
}

// Changed tells that an attempt may now have another result. Each action of At counts as such a change.
func (w *World) Changed() { w.changed(w.now.Load()) }

func (w *World) changed(at int64) {
	o := &w.over
	o.changedAt, o.expiry = at, farFuture
	o.changes++
	for _, n := range o.sleepers {
		n.rouse()
	}
	o.sleepers = o.sleepers[:0]
	w.wakeRoutines()
}

// Observe is At for a function that changes nothing in the world.
func (w *World) Observe(at time.Duration, f func()) {
	w.actions++
	w.queue.push(event{at: max(int64(at), w.now.Load()), key: key(actionStream, w.actions), action: f, passive: true})
}

// SetWaiting tells that a thread of the machine has begun or ended a wait, and how many wait now.
func (n *Node) SetWaiting(threads int) {
	n.rouse()
	n.waiter = waiter{threads: threads, wokeAt: never, repliedAt: never, late: n.waiter.late, usual: n.waiter.usual}
	if s, o := &n.waiter, n.world.over.Oversleep; o != nil && o.OncePerChange && threads == 1 && s.usual > 0 {
		s.wokeAt, s.slept = n.world.now.Load(), s.usual // its sleep is known, so its first request counts as an attempt
	}
}

// IsWaiting reports whether SetWaiting has last named a thread.
func (n *Node) IsWaiting() bool { return n.waiter.threads > 0 }

// WaiveAttempts exempts the present wait from Oversleep.After, since nobody expects its result. It oversleeps by at
// least step, until something has changed.
func (n *Node) WaiveAttempts(step time.Duration) { n.waiter.waived = int64(step) }

// Attempted tells that the machine sends a request for what it waits for. Each dial counts as one.
func (n *Node) Attempted() {
	w, s := n.world, &n.waiter
	switch now := w.now.Load(); {
	case s.threads == 0 || w.over.Oversleep == nil:
		return
	case s.repliedAt == now: // before the timer: one that fires hastens a late reply, and is no pause
		if s.unpaused++; s.unpaused < spinning {
			s.repliedAt = never
			return
		}
	case s.wokeAt == now:
		if s.slept == s.longest {
			s.usual = s.slept
		}
		s.longest, s.unpaused = max(s.longest, s.slept), 0
	default:
		return
	}
	if s.changes != w.over.changes {
		s.changes, s.repeats = w.over.changes, 0
	}
	s.wokeAt, s.repliedAt = never, never
	s.attempts++
	s.repeats++
}

// rouse ends a machine's oversleep: each timer at its next period, and a reply at once.
func (n *Node) rouse() {
	w, s := n.world, &n.waiter
	now := w.now.Load()
	for _, l := range s.late {
		w.mutex.Lock()
		if l.active && l.timer.generation == l.generation {
			if at := l.due + periodsTo(now-l.due, l.span)*l.span; at < l.at {
				w.moveTimer(l.timer, at)
			}
		}
		w.mutex.Unlock()
	}
	s.late = s.late[:0]
	if s.reply != nil {
		w.queue.hasten(s.reply, now)
		s.reply = nil
	}
}

// periodsTo is the least number of periods that covers a span.
func periodsTo(span, period int64) int64 { return (span + period - 1) / period }

// moveTimer makes an overdue timer fire at another time.
func (w *World) moveTimer(t *timer, at int64) {
	t.generation++
	t.queued, t.overslept, t.at = t.generation, t.generation, slot(at, t.process.node.timers)
	w.pushTimer(t)
}

// oversleeps postpones a timer that is due, if it only ends the sleep before another futile attempt.
func (n *Node) oversleeps(t *timer) bool {
	w, s := n.world, &n.waiter
	if s.threads == 0 || w.over.Oversleep == nil {
		return false
	}
	now := w.now.Load()
	if periods := n.periodsToSkip(t); periods > 0 {
		w.moveTimer(t, now+periods*t.span)
		s.late = append(s.late, lateTimer{t, t.generation, now})
		w.noteOversleep(n)
		return true
	}
	// A thread sleeps through the attempts of another one, or two with short sleeps would keep each other awake.
	if !s.isSleep(t) || s.reply != nil {
		n.rouse()
	}
	if t.library {
		s.wokeAt, s.slept = now, t.span
	}
	return false
}

func (n *Node) periodsToSkip(t *timer) int64 {
	w := n.world
	now := w.now.Load()
	repeated := n.waiter.isSleep(t) && t.span > 0
	inWait, sinceChange, rest := w.over.After, refusals, refusals*t.span
	once := w.over.OncePerChange && n.waiter.attemptsAtomically()
	if once {
		inWait, sinceChange, rest = inWait-1, 1, 0
	}
	if !n.repeats(inWait, sinceChange, t.purpose) || !repeated || t.overslept == t.generation ||
		now-w.over.changedAt < rest {
		return 0
	}
	end, step := w.over.stepAfter(now)
	if t.span > step {
		return 0
	}
	periods := periodsTo(max(end-now, n.waiter.waived), t.span)
	next := min(w.over.expiry, now+(periods+1)*t.span) // any other change rouses the waiter
	if !once && n.waiter.waived == 0 {
		next = w.nextChange(n, next)
	}
	if next-now <= t.span {
		return 0
	}
	return min(periods, (n.nextTimeout(next)-now-residues)/t.span)
}

// holdsBack keeps a message from its client for the moment: a reply that would only make it spin on, or whatever comes
// behind such a reply.
func (w *World) holdsBack(e event) bool {
	m, now := e.message, w.now.Load()
	n := m.To()
	s := &n.waiter
	switch {
	case s.reply == m:
		s.reply = nil
	case s.reply != nil:
		n.rouse()
		w.queue.push(e)
		return true
	case s.threads == 0 || w.over.Oversleep == nil:
		return false
	case s.unpaused >= spinning && !m.Unasked && !n.paused &&
		n.repeats(min(w.over.After, mostSpins), spinRefusals, nil):
		if end := n.replyDueBy(spinRefusals * 2 * int64(m.from.link.latency.Max)); end > now+residues {
			e.at, s.reply, s.repeats = slot(end, m.from.link.number), m, 0
			w.queue.push(e)
			w.noteOversleep(n)
			return true
		}
	}
	if w.over.Oversleep == nil || m.Unasked {
		n.rouse()
	}
	s.repliedAt = now
	return false
}

// replyDueBy is how long a reply can be held back. The margin leaves some round trips before the next change.
func (n *Node) replyDueBy(margin int64) int64 {
	w, s := n.world, &n.waiter
	now := w.now.Load()
	end, _ := w.over.stepAfter(now)
	if end = min(end, w.nextChange(n, end)-margin); end <= now {
		return now
	}
	timeout, previous := n.nextTimeout(2*end-now), s.timeout
	if s.timeout = timeout; max(timeout-previous, previous-timeout) <= residues {
		return min(end, timeout-margin) // it has outlasted whole attempts, so it is not the timeout of one
	}
	return now + (timeout-now)/2 // the other half is left for the rest of the attempt
}

func (w *World) noteOversleep(n *Node) {
	w.over.sleepers, w.over.latest = append(w.over.sleepers, n), w.now.Load()+1
	w.traceNode(n, "oversleeps")
}

// repeats reports whether the machine has made so many attempts in its wait and since the latest change, and may be
// late.
func (n *Node) repeats(inWait, sinceChange int, purpose any) bool {
	w, s := n.world, &n.waiter
	o := &w.over
	if o.expiry <= w.now.Load() {
		w.changed(o.expiry)
	}
	if at, expires := o.Expiry(time.Duration(o.changedAt)); expires {
		o.expiry = int64(at)
	}
	return s.changes == o.changes && s.repeats >= sinceChange && o.expiry > w.now.Load() &&
		!o.leavesAlone(n, inWait) && (o.MachineTimers || n.showsTimers()) && o.MayBeLate(n, purpose)
}

// leavesAlone reports whether a waiter has yet to make so many attempts on time.
func (o *oversleeping) leavesAlone(n *Node, attempts int) bool {
	if n.waiter.waived > 0 {
		return false
	}
	if o.OneWaiter && (o.punctual == nil || o.punctual.waiter.threads == 0) {
		o.punctual = n
	}
	return n.waiter.attempts < attempts && (!o.OneWaiter || o.punctual == n)
}

// stepAfter returns the end and the length of the step that contains a time. Steps are the same for all machines, so
// that waiters meet an unannounced change together, as they would without oversleeping.
func (o *oversleeping) stepAfter(now int64) (end, step int64) {
	for end = o.changedAt; end <= now; end += step {
		step = max(int64(o.Step), (end-o.changedAt)/8, 1)
		if longest := int64(o.LongestStep); longest > 0 && step >= longest {
			return end + periodsTo(now+1-end, longest)*longest, longest
		}
	}
	return end, step
}

// nextChange is the time of the next event that may matter to a waiting machine, or limit if that is earlier. What
// servers and other waiters do by themselves does not count: if it changes something, Changed says so.
func (w *World) nextChange(n *Node, limit int64) int64 {
	next := min(limit, w.over.expiry)
	ignored := func(other *Node) bool { return other.service != nil || other != n && other.waiter.threads > 0 }
	for i := range w.queue.heap {
		switch e := &w.queue.heap[i]; {
		case e.at >= next || e.passive || e.deadline != nil:
		case e.message != nil:
			if !ignored(e.message.Client()) {
				next = e.at
			}
		case e.timer != nil:
			if t := e.timer; t.active && t.process.node != n && (!t.library && t.process.node.service == nil ||
				!ignored(t.process.node)) {
				next = min(next, t.at)
			}
		default:
			next = e.at
		}
	}
	return next
}

// nextTimeout is the time of the machine's next timer that is not a sleep between attempts, or limit if that is
// earlier.
func (n *Node) nextTimeout(limit int64) int64 {
	s := &n.waiter
	for _, t := range n.process.active {
		if !s.isSleep(t) {
			limit = min(limit, t.at)
		}
	}
	for _, e := range n.ends {
		if d := e.deadline(); d != nil && d.conn.awaited() && d.conn.target() != never {
			limit = min(limit, d.conn.target())
		}
	}
	return n.process.proxyTimer(s.longest*int64(s.threads), limit)
}

// showsTimers reports whether the engine knows all timers of the machine.
func (n *Node) showsTimers() bool {
	return Instrumented() || !n.world.config.RuntimeTimers || n.process.nextTimer != nil
}
