package sim

import (
	"runtime"
	"slices"
	"time"
	_ "unsafe" // for go:linkname
)

//go:linkname hookPreemptAtomic sync/atomic.machinePreempt
//go:linkname hookPreemptChannel runtime.machinePreempt
//go:linkname hookPreemptContext context.machinePreempt
//go:linkname hookPreemptMutex sync.machinePreempt
var (
	hookPreemptAtomic  = machinePreempt
	hookPreemptChannel = machinePreempt
	hookPreemptContext = machinePreempt
	hookPreemptMutex   = machinePreempt
)

// Preempt has stall asked before each mutex, atomic and channel operation of the code under test on this machine, with
// the position of the operation, such as "lock.go:45". The goroutine then sleeps for the span that stall returns. Only
// the instrumented build and a Proxy ask.
func (n *Node) Preempt(stall func(site string) time.Duration) { n.preemption.stall = stall }

// ObservePreemption has observe told of each answer of the function of Preempt. That does not change the run.
func (n *Node) ObservePreemption(observe func(site string, span time.Duration)) {
	n.preemption.observe = observe
}

// preemption needs no mutex: the instrumented build runs one goroutine of a world at a time.
type preemption struct {
	stall   func(site string) time.Duration
	observe func(site string, span time.Duration)
	asking  bool          // the hook's own operations are no preemption points
	until   time.Duration // when the latest stall ends
	passed  int           // preemption points since it began
}

// maxPassed is how many preemption points a machine passes during a stall before the caller waits for the stall to end.
// A spin lock whose holder is stalled would otherwise keep simulated time from advancing.
const maxPassed = 2000

//go:norace
func machinePreempt() {
	t := currentTask()
	if t == nil {
		return
	}
	p, state := t.process, &t.process.node.preemption
	if state.stall == nil || state.asking {
		return
	}
	state.asking = true
	span := time.Duration(0)
	if !p.dead.Load() {
		if site := preemptedSite(); site != "" && !onEngine() {
			span = state.at(site, p.node.world.Now())
		}
	}
	state.asking = false
	if span > 0 {
		<-p.clock.After(span)
	}
}

//go:norace
func (s *preemption) at(site string, now time.Duration) time.Duration {
	span := s.stall(site)
	if s.observe != nil {
		s.observe(site, span)
	}
	if span > 0 {
		s.until, s.passed = max(s.until, now+span), 0
		return span
	}
	if s.passed++; s.passed > maxPassed && now < s.until+time.Millisecond {
		return s.until + time.Millisecond - now
	}
	return 0
}

// onEngine reports whether the caller is the engine's goroutine, which works for a machine while it restarts that.
// Nothing could wake it from a stall.
func onEngine() bool {
	var callers [64]uintptr
	for skip := 0; ; skip += len(callers) {
		n := runtime.Callers(skip, callers[:])
		if slices.ContainsFunc(callers[:n], func(pc uintptr) bool {
			return isEngine(runtime.Frame{Function: runtime.FuncForPC(pc - 1).Name()})
		}) {
			return true
		} else if n < len(callers) {
			return false
		}
	}
}
