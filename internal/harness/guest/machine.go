package guest

import (
	"cmp"
	"context"
	"encoding/binary"
	"runtime"
	"slices"
	"strconv"
	"sync/atomic"
	"time"

	"github.com/jonboulle/clockwork"

	"github.com/picklock-dev/picklock"
	"github.com/picklock-dev/picklock/internal/base/declared"
	"github.com/picklock-dev/picklock/internal/base/lockcode"
	"github.com/picklock-dev/picklock/sim"
)

// maxTimeout is the longest timeout or backoff that a run waits for. A lock that takes longer is reported as stuck.
const maxTimeout = 2 * time.Minute

const noTimer = -1

// noTimeServer is its address in a scenario that has none. A dial is refused with this name.
const noTimeServer = "absent-timeserver:9999"

// machine is one incarnation of a client machine, which the guest plays.
type machine struct {
	guest   *Guest
	id      int64
	on      *picklock.Machine
	process sim.Proxy
	clock   clockwork.Clock
	origin  time.Time   // of its monotonic clock
	ended   atomic.Bool // as its context says, which later runs must not touch

	changes     int64 // steps after which a refusal may not recur
	preemptible bool  // the guest has been told so
	hasDialed   bool
	// isApplication says that a job or a leader loop has been constructed. Unlike a lock, that may end its process.
	isApplication bool
	exited        atomic.Bool
	loopTimedOnce atomic.Bool
	hasStubs      atomic.Bool
	works         map[int64]context.CancelFunc // that are under way
	workFailed    bool                         // the scenario has had one fail

	declaration  *declaration // of its application
	constructed  *handle
	constructing chan struct{} // guards constructed; unlike a mutex, it lets simulated time pass

	files      privateFiles
	evaluation declared.Evaluation // the latest
	evaluating int64               // the number of its call, while that runs

	standIn declared.StandIn
	errors  declared.ErrorSink
	idling  idling
	busy    *backlog // nil unless its only thread polls the clock

	timer  clockwork.Timer
	wakeAt int64
	dialer action        // what "from" has said about the next dial
	last   stamp         // of its latest step
	uptime time.Duration // what its monotonic clock shows beyond that of its node
	conns  map[int64]*conn
	broken map[int64]time.Duration // when a write to each of those connections first failed

	keepAliveEnded time.Duration // when keep-alive last ended a wait
	calls          []*call       // by number, from 1
	stacks         map[string][]runtime.Frame
}

// machine finds or boots the machine of the calling goroutine.
func (g *Guest) machine(on *picklock.Machine) *machine {
	g.mutex.Lock()
	defer g.mutex.Unlock()
	process := sim.CurrentProxy()
	g.process.world.Store(&process)
	g.machines = slices.DeleteFunc(g.machines, func(m *machine) bool {
		ended := m.ended.Load()
		if ended {
			m.files.end()
			_, _ = g.process.step(stamp{machine: m.id}, newEvent("end", 0)) // an error comes again in the next step
		}
		return ended
	})
	if i := slices.IndexFunc(g.machines, func(m *machine) bool { return m.process == process }); i >= 0 {
		return g.machines[i]
	}
	g.booted++
	m := &machine{
		guest: g, id: g.booted, on: on, process: process, clock: on.Clock(), wakeAt: noTimer, conns: map[int64]*conn{},
		stacks: map[string][]runtime.Frame{}, works: map[int64]context.CancelFunc{},
		constructing: make(chan struct{}, 1), broken: map[int64]time.Duration{},
	}
	if m.boot() {
		g.machines = append(g.machines, m)
	}
	return m
}

// boot reports whether the guest knows the machine now. It does not if that has crashed already.
func (m *machine) boot() bool {
	var random [8]byte
	_, _ = m.on.Random().Read(random[:]) // a seeded stream never fails
	seed := int64(binary.BigEndian.Uint64(random[:]) >> 1)
	uptime := time.Duration(100+seed%1000) * time.Second // monotonic clocks of two machines are not comparable
	m.origin = m.clock.Now().Add(-uptime)
	m.uptime = uptime - m.process.Node().Monotonic()
	context.AfterFunc(m.process.Context(), func() { m.ended.Store(true) })
	m.timer = m.clock.NewTimer(time.Hour)
	m.timer.Stop()
	m.process.Go("guest timer", m.tick)
	m.process.SetTimeout(m.longestTimeout)
	m.process.SetKeepAliveEnd(m.keepAliveEnd)
	m.process.SetNextTimer(m.nextTimer)
	m.process.SetLastTimer(m.lastTimer)
	m.process.SetBackground(m.background)
	if m.guest.launch.Language == "node" { // its event loop has the timers before the sockets
		m.process.SetTimersFirst()
	}
	environment := m.on.Environment() // only once, since it makes Redis clients
	m.standIn = declared.StandInOf(environment.Context)
	m.errors = m.standIn.(declared.ErrorSink)
	m.eventLoop().LoopResumed() // the previous process may have died with its loop blocked
	traced := "0"
	if m.process.Traced() {
		traced = "1"
	}
	pid := strconv.Itoa(m.process.PID())
	ip, mac := addresses(m.on.Name())
	return m.stepLocked(newEvent("boot", 0, decimal(seed), m.on.Name(), pid, traced, m.process.Hostname(), ip, mac,
		cmp.Or(environment.TimeServer, noTimeServer))) != nil
}

// tick delivers the machine's only timer: the guest has its own queue and names the earliest entry.
func (m *machine) tick() {
	for ended := m.process.Context().Done(); ; {
		// ranked: a step does nothing once the machine has ended
		select {
		case <-ended:
			return
		case <-m.timer.Chan():
			m.ticked()
		}
	}
}

func (m *machine) ticked() {
	m.guest.mutex.Lock()
	defer m.guest.mutex.Unlock()
	m.watchIdling(m.stepLocked(newEvent("tick", 0)))
}

func (m *machine) step(e event) {
	m.guest.mutex.Lock()
	defer m.guest.mutex.Unlock()
	m.stepLocked(e)
}

// stepLocked delivers an event and performs the actions that follow.
func (m *machine) stepLocked(e event) []action {
	if m.process.Context().Err() != nil || m.exited.Load() {
		return nil
	}
	if m.busy != nil && !e.isQuery() {
		m.busy.events = append(m.busy.events, e)
		return nil
	}
	if e.verb == "tick" {
		m.wakeAt = noTimer
	}
	now := m.clock.Now()
	at := stamp{m.id, now.Sub(m.origin).Microseconds(), now.UnixMicro()}
	if m.last = at; e.verb != "boot" {
		m.allowStalls(at)
	}
	actions, err := m.guest.process.step(at, e)
	m.guest.process.stall = noStall // the threads of an ended machine unwind outside its world
	if err != nil {
		m.process.Fail(err)
	}
	if !changesNothing(e, actions) {
		m.changes++
	}
	m.observe(e, actions)
	m.performAll(actions, now)
	return actions
}

func (m *machine) performAll(actions []action, now time.Time) {
	for i := 0; i < len(actions) && !m.exited.Load(); i++ {
		if actions[i].verb == "busy" {
			m.stayBusy(actions[i:])
			return
		}
		m.perform(&actions[i], now)
	}
}

func (m *machine) perform(a *action, now time.Time) {
	switch a.verb {
	case "idle":
		m.wake(a.id, now)
	case "from":
		m.dialer = *a
	case "dial":
		m.dial(a)
	case "write", "keepalive", "close":
		if c := m.conns[a.id]; c != nil {
			c.perform(a)
		}
	case "return", "until", "token", "lost":
		if c := m.callNumbered(a.id); c != nil {
			c.perform(a, now)
		}
	case "backoff":
		// A backoff that doubles without a cap grows with the outage.
		m.process.BackOff(min(micros(a.id), max(maxTimeout, 2*m.process.Elapsed())))
	case "broken":
		m.wroteInVain(a.id)
	case "blocked", "starving", "resumed":
		m.noteEventLoop(a)
	case "raised":
		m.raised(a)
	case "misused":
		m.errors.Misused(a.text, a.detail)
	case "log":
		m.process.Print(a.text)
	case "abort":
		if m.isApplication && a.word == lockcode.Exit {
			m.exit(a.text + stackEnds(a.detail))
		} else {
			m.process.Abort(a.word, a.text, a.detail)
		}
	case "work", "effect", "item":
		m.work(a)
	case "ignored":
		m.standIn.(declared.SignalSink).SignalIgnored()
	case "looped":
		m.loopTimedOnce.Store(true)
	case "stubbed":
		m.hasStubs.Store(true)
	case "lockkey":
		m.on.LockKeys(a.text)
	case "drafted":
		m.guest.drafted = a.text
	case "access":
		m.access(a)
	case "file":
		m.files.note(a.word, a.text)
	case "value":
		m.refuse("the invariant returned a value of type "+a.text+": assert, or return a boolean", "")
	case "leave":
		m.leave(a.id)
	case "duty":
		m.duty(a)
	case "unloaded":
		m.unloaded(a)
	case "refuse":
		m.refuse(a.text, a.detail)
	}
}

func (m *machine) wake(at int64, now time.Time) {
	if at == m.wakeAt {
		return
	}
	if m.wakeAt = at; at == noTimer {
		m.timer.Stop()
	} else {
		m.timer.Reset(micros(at) - now.Sub(m.origin))
	}
}

// longestTimeout bounds how long the machine takes to notice a half-open connection. Any of its timers may be the one
// that ends the wait.
func (m *machine) longestTimeout() (longest time.Duration) {
	m.guest.mutex.Lock()
	defer m.guest.mutex.Unlock()
	now := m.clock.Since(m.origin)
	for _, a := range m.stepLocked(newEvent("timers", (now + maxTimeout).Microseconds())) {
		if a.verb == "latest" {
			longest = max(micros(a.id)-now, 0)
		}
	}
	return longest
}

// nextTimer is the span until the first timer that is due between two spans from now, or before if none is. The
// machine's clocks stay as they were: a reading can draw a random number, and asking must not change the run.
func (m *machine) nextTimer(after, before time.Duration) time.Duration {
	m.guest.mutex.Lock()
	defer m.guest.mutex.Unlock()
	if m.exited.Load() {
		return before
	}
	now := m.process.Node().Monotonic() + m.uptime
	for m.wakeAt != noTimer && micros(m.wakeAt) < now+before { // or the action idle has answered already
		actions, _ := m.guest.process.step(m.last, newEvent("timers", (now+before).Microseconds()-1)) // an error recurs
		i := slices.IndexFunc(actions, func(a action) bool { return a.verb == "latest" })
		if i < 0 || micros(actions[i].id) <= now+after {
			return before
		}
		before = micros(actions[i].id) - now
	}
	return before
}

// lastTimer is for sim.Proxy.SetLastTimer. Like nextTimer, it reads no clock.
func (m *machine) lastTimer(within time.Duration, withRoutines bool) time.Duration {
	m.guest.mutex.Lock()
	defer m.guest.mutex.Unlock()
	if m.exited.Load() {
		return 0
	}
	now := m.process.Node().Monotonic() + m.uptime
	query := newEvent("timers", (now + within).Microseconds(), "new")
	if withRoutines {
		query = newEvent("timers", (now + within).Microseconds())
	}
	actions, _ := m.guest.process.step(m.last, query) // an error recurs
	i := slices.IndexFunc(actions, func(a action) bool { return a.verb == "latest" })
	if i < 0 {
		return 0
	}
	return max(micros(actions[i].id)-now, 0)
}
