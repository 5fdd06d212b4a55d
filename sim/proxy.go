package sim

import (
	"net"
	"slices"
	"time"

	"github.com/picklock-dev/picklock/internal/base/lockcode"
)

// Proxy is a Process whose program runs outside this Go program. It offers what the hooks of the instrumented build do
// for Go code.
type Proxy struct{ *Process }

// CurrentProxy returns the process of the calling goroutine, which must run on a machine.
func CurrentProxy() Proxy { return Proxy{currentTask().process} }

// Fail ends the run with an error.
func (p Proxy) Fail(err error) { p.node.world.fail(err) }

// Abort ends the run with a failure of the program: a violation that can be shrunk.
func (p Proxy) Abort(kind, message, stack string) {
	p.Fail(&lockcode.Abort{Kind: kind, Machine: p.node.name, At: p.node.world.Now(), Message: message, Stack: stack})
}

// Refuse ends the run without a verdict. It may be called from outside the world, while a machine's code is running.
func (p Proxy) Refuse(reason string) {
	p.node.world.failure.put(&lockcode.Abort{Kind: lockcode.Unsupported, At: p.node.world.Now(), Message: reason})
}

// Traced reports whether the run keeps a full trace, and so the program's output.
func (p Proxy) Traced() bool { return p.node.world.config.Trace == Full }

// Elapsed is the simulated time.
func (p Proxy) Elapsed() time.Duration { return p.node.world.Now() }

// Print records a line of the program's output.
func (p Proxy) Print(text string) {
	defer p.Work(nil)()
	machineOutput(text)
}

// BlockedLoop is a call that kept a program's event loop from running while simulated time passed.
type BlockedLoop struct {
	Machine string
	Site    string // such as "lock.py:45"
	For     time.Duration
}

// BlockedLoop records such a call. That does not change the run.
func (p Proxy) BlockedLoop(site string, span time.Duration) {
	p.node.world.blockedLoop.CompareAndSwap(nil, &BlockedLoop{p.node.name, site, span})
}

// Busy tells the watchdog that the program is still computing. It may be called from outside the world.
func (p Proxy) Busy() { p.node.world.progress.Add(1) }

// Preemptible reports whether Node.Preempt has been called for the machine. From then on, Stall must be asked.
func (p Proxy) Preemptible() bool { return p.node.preemption.stall != nil }

// Stall says how long a thread of the program sleeps at a preemption point, such as "lock.py:45".
func (p Proxy) Stall(site string) time.Duration {
	return p.node.preemption.at(site, p.node.world.Now())
}

// Resolves reports whether a host name leads to a machine.
func (p Proxy) Resolves(host string) bool { return p.node.world.behind(host) != nil }

// HalfOpen reports whether the connection with this local address delivers nothing any more, although nobody has reset
// it. That is what TCP keep-alive probes find out.
func (p Proxy) HalfOpen(local net.Addr) bool {
	return slices.ContainsFunc(p.node.ends, func(e *end) bool {
		return e.wire != nil && e.wire.LocalAddr() == local && (e.broken || e.peer.gone)
	})
}

// Retransmits reports whether a half-open connection has unacknowledged data, which gets no reply, not even a reset.
func (p Proxy) Retransmits(local net.Addr) bool {
	return slices.ContainsFunc(p.node.ends, func(e *end) bool {
		return e.wire != nil && e.wire.LocalAddr() == local && (e.broken || e.peer.node.crashed) &&
			e.wire.acks.areMissing()
	})
}

// Awaits reports whether the program expects something on a connection: a reply, the end of a blocking command, or the
// messages of a subscription. It expects nothing on one that lies idle in a pool.
func (p Proxy) Awaits(local net.Addr) bool {
	return slices.ContainsFunc(p.node.ends, func(e *end) bool {
		return e.wire != nil && e.wire.LocalAddr() == local &&
			(e.conn.unanswered || e.conn.listens || e.taken < e.peer.sent)
	})
}

type timeoutKey struct{}

// SetTimeout gives Node.Hangs the longest running timeout of a program that sets no deadlines on its connections.
func (p Proxy) SetTimeout(longest func() time.Duration) { p.locals.Store(timeoutKey{}, longest) }

// proxyTimeout is the result of the function of SetTimeout if the process has a half-open connection.
func (p *Process) proxyTimeout() time.Duration {
	longest, set := p.locals.Load(timeoutKey{})
	if !set || !slices.ContainsFunc(p.node.ends, func(e *end) bool { return e.broken }) {
		return 0
	}
	return longest.(func() time.Duration)()
}

// SetNextTimer is for a program that keeps its own timers and has one timer here, for the earliest. next returns the
// span until the first of them that is due between two spans from now, or the longer span if none is.
func (p Proxy) SetNextTimer(next func(after, before time.Duration) time.Duration) { p.nextTimer = next }

// proxyTimer is the time of the program's first timer that is due after a span, or limit if that is earlier.
func (p *Process) proxyTimer(after, limit int64) int64 {
	now, clock := p.node.world.now.Load(), &p.node.clock
	if p.nextTimer == nil || limit <= now+after {
		return limit
	}
	before := clock.readMonotonic(limit) - clock.readMonotonic(now)
	return min(limit, now+clock.trueSpan(int64(p.nextTimer(time.Duration(after), time.Duration(before)))))
}

type keepAliveKey struct{}

// SetKeepAliveEnd gives KeepAliveEnd its result.
func (p Proxy) SetKeepAliveEnd(latest func() time.Duration) { p.locals.Store(keepAliveKey{}, latest) }

// KeepAliveEnd is the latest time at which keep-alive has ended a wait of the program, or is going to; 0 = never.
func (p Proxy) KeepAliveEnd() time.Duration {
	latest, set := p.locals.Load(keepAliveKey{})
	if !set {
		return 0
	}
	return latest.(func() time.Duration)()
}

type backOffKey struct{}

type backOff struct{ from, to time.Duration }

// BackOff records that the program's client library sleeps for a span before it retries.
func (p Proxy) BackOff(span time.Duration) {
	now := p.node.world.Now()
	p.locals.Store(backOffKey{}, append(p.backOffs(), backOff{now, now + span}))
}

// LongestBackOff is the longest part of one BackOff that lies after a time.
func (p Proxy) LongestBackOff(after time.Duration) (longest time.Duration) {
	for _, b := range p.backOffs() {
		longest = max(longest, b.to-max(b.from, after))
	}
	return longest
}

func (p Proxy) backOffs() []backOff {
	stored, _ := p.locals.Load(backOffKey{})
	list, _ := stored.([]backOff)
	return list
}
