package sim

import (
	"errors"
	"fmt"
	"runtime"
	"slices"
	"strings"
	"sync/atomic"
	"testing"
	"testing/synctest"
	"time"

	"github.com/picklock-dev/picklock/internal/base/cputime"
	"github.com/picklock-dev/picklock/internal/base/lockcode"
)

// Result is what Run returns.
type Result struct {
	Trace Trace
	// Hash covers every event, draw count and message of the run.
	Hash   uint64
	Events uint64
	End    time.Duration // simulated time at the end
	// Leaks names the goroutines that were still blocked after the world had ended, as machine/label.
	Leaks []string
	// LeakSource is where one of them waits in the code under test, as "lock.go:45"; "" = it is not known.
	LeakSource string
	// Strays are the blocked goroutines whose machine is known, in no fixed order.
	Strays []Stray
	// Err is set when the run could not be finished: a panic on a machine, no progress, too many events.
	Err error
	// Output is what the machines logged and printed, with Config.Contain and a full trace.
	Output []Output
	// Blocked are the goroutines labelled "program" that nothing could wake, with Config.Contain.
	Blocked []lockcode.Blocked
	// Unreachable are the first few addresses that were dialed and lead to no machine, sorted.
	Unreachable []string
	// BlockedLoop is the first that a Proxy has reported; nil if none has.
	BlockedLoop *BlockedLoop
}

// errTooManyEvents ends a run that exceeds Config.MaxEvents.
var errTooManyEvents = errors.New("too many events: the run does not settle")

// stuckError tells that the world made no progress in real time: some goroutine neither ran to a wait that the world
// can see nor ended. Waiting for a sync.Mutex whose holder waits for the network is the usual reason.
type stuckError struct {
	At time.Duration // simulated time
	// Names are the goroutines that are to blame, as machine/label: those of Process.Go that neither ended nor wait for
	// something inside of the world. When none can be told from the stacks (it may be a goroutine that a library
	// started), all that have not ended.
	Names []string
	Dump  string // stacks of all goroutines
	// Mutex is the function of a library that waits for a mutex whose holder waits for the network: then time cannot
	// pass.
	Mutex string
}

// HeldMutex is part of the error of a run that a mutex holds up. A build with machine clocks has no such trouble.
const HeldMutex = "waits for a mutex whose holder waits for the network"

func (e *stuckError) Unwrap() error { return lockcode.ErrHung }

func (e *stuckError) Error() string {
	if e.Mutex != "" {
		return e.Mutex + " " + HeldMutex
	}
	names := strings.Join(e.Names, ", ")
	return fmt.Sprintf("the run made no progress at %v; blocked goroutines: %s", e.At, names)
}

// Run makes a world, hands it to body and takes it apart again. body adds machines and lets time pass with RunUntil.
// It is the way in for tests and for the command alike; NewLive is for other programs. A panic of body, or of anything
// else on the engine's goroutine, is passed on to the caller once the world has been taken apart, as an error with the
// stack.
//
// A world belongs to one Run; several Runs may go on at once from several goroutines.
func Run(t *testing.T, config Config, body func(w *World)) Result {
	if config.Latency == (Range{}) {
		config.Latency = Range{500 * time.Microsecond, 2 * time.Millisecond}
	}
	if config.Patience == 0 {
		config.Patience = 20 * time.Second
	}
	if config.MaxEvents == 0 {
		config.MaxEvents = 50_000_000
	}
	r := &run{config: config, body: body, done: make(chan struct{})}
	go r.inBubble(t)
	return r.watch()
}

// run is the part of a Run that lives outside of the bubble.
type run struct {
	config   Config
	body     func(*World)
	progress atomic.Int64
	world    atomic.Pointer[World]
	done     chan struct{}

	// What follows is written inside and read after done.
	result   Result
	returned bool // body came to its end
	finished bool // the world was taken apart
	panicked *panicError
}

// inBubble runs the world. Goroutines that are still blocked when the bubble's root leaves make synctest panic in its
// caller, which is here: what leaked is counted, not fatal.
func (r *run) inBubble(t *testing.T) {
	defer close(r.done)
	defer func() {
		cause := recover()
		switch {
		case cause == nil:
		case !r.finished:
			r.result.Err = fmt.Errorf("the run's own goroutine waits for something outside the simulation: %v", cause)
		default:
			r.result.addStrays(r.world.Load())
		}
	}()
	synctest.Test(t, func(*testing.T) {
		// A goroutine of its own, so that body may leave by t.FailNow or t.SkipNow, which package testing would take for
		// a fault of its own inner test.
		ended := make(chan struct{})
		go func() {
			defer close(ended)
			r.play()
		}()
		<-ended
	})
}

// play runs body in a new world and takes the world apart.
func (r *run) play() {
	growStack()
	w := newWorld(r.config, &r.progress)
	r.world.Store(w)
	defer func() {
		blocked := w.blockedLoop.Load()
		r.result = w.finish()
		r.result.BlockedLoop = blocked
		r.finished = true
	}()
	defer func() {
		if cause := recover(); cause != nil {
			r.panicked = &panicError{Node: "the harness", Goroutine: "body", Value: cause, Stack: stack(false)}
			w.fail(r.panicked)
		}
	}()
	r.body(w)
	r.returned = true
}

// looks is how often the watchdog looks within the patience, and surely how often in a row it must see that a mutex
// keeps the world from going on.
const (
	looks  = 80
	surely = 3
)

// glancePause is the CPU time between two looks for a loop that is known to be endless.
const glancePause = 40 * time.Millisecond

// watch waits for the end of the run, and gives up when the world has used up its patience without progress.
func (r *run) watch() Result {
	patience := r.config.Patience
	period := max(patience/looks, time.Millisecond)
	tick := time.NewTicker(period)
	defer tick.Stop()
	last, idle, held := int64(-1), 0, 0
	var meter cputime.Meter
	var heap uint64 // at the latest progress
	var glance <-chan time.Time
	if r.config.Contain && len(lockcode.ExpectedLoops()) > 0 {
		glance = time.After(glancePause)
	}
	loop := knownLoop{progress: -1}
	for {
		select {
		case <-r.done:
			return r.leave()
		case <-glance:
			if loop.spins(r.progress.Load(), cputime.Self(), inExpectedLoop) {
				return r.giveUp()
			}
			glance = time.After(glancePause) // no ticker: the world must get its turn between two glances
		case <-tick.C:
			if now := r.progress.Load(); now != last {
				last, idle, held, meter, heap = now, 0, 0, cputime.Start(r.usage()), heapSize()
				continue
			}
			if why := lockcode.Outgrown(heap, heapSize()); why != "" && r.config.Contain {
				return r.giveUp().because(why)
			}
			idle++
			began := cputime.Self()
			dump := stack(true)
			if !Instrumented() && 1 < idle && idle <= 1+surely && heldMutex(dump) != "" {
				held++ // or somebody is just about to get the mutex, on a machine that is busy
			}
			// If the loop starts goroutines, one look takes seconds.
			usage := r.usage()
			usage.Runnable = usage.Runnable || wantsCPU(dump)
			switch meter.Add(period+cputime.Self()-began, usage); {
			case meter.Spent() >= patience || held == surely:
				return r.giveUp()
			case meter.Starved(patience):
				return Result{End: r.giveUp().End, Err: lockcode.Starved(&meter)}
			}
		}
	}
}

// usage includes the subprocesses of the code under test, which has its process to itself.
func (r *run) usage() cputime.Usage {
	if r.config.Contain {
		return cputime.Own()
	}
	return cputime.AsOne(cputime.Self())
}

// knownLoop recognizes a loop that has used up the patience of an earlier run.
type knownLoop struct {
	progress int64
	cpu      time.Duration // at the latest look
	seen     int           // looks in a row that found the loop
}

func (l *knownLoop) spins(progress int64, cpu time.Duration, inLoop func() bool) bool {
	switch {
	case progress == l.progress && cpu-l.cpu < glancePause:
	case progress == l.progress && inLoop():
		l.cpu, l.seen = cpu, l.seen+1
	default:
		*l = knownLoop{progress: progress, cpu: cpu}
	}
	return l.seen == surely
}

// wantsCPU reports whether a goroutine of a world computes, or waits for a processor or the garbage collector.
func wantsCPU(dump string) bool {
	return slices.ContainsFunc(lockcode.Goroutines(dump), func(g lockcode.Goroutine) bool {
		return g.Bubble != "" && isBusy(g)
	})
}

// leave passes on how body ended: by return, by a panic, or by runtime.Goexit, which is how testing.T.FailNow leaves.
func (r *run) leave() Result {
	if r.panicked != nil {
		panic(bodyPanic{r.panicked})
	}
	if r.finished && !r.returned {
		runtime.Goexit()
	}
	return r.result
}

// bodyPanic brings the stack of the goroutine that panicked to where the panic goes on.
type bodyPanic struct{ *panicError }

func (p bodyPanic) Error() string { return p.panicError.Error() + "\n\n" + p.Stack }
func (p bodyPanic) Unwrap() error { return p.panicError }

// giveUp leaves the bubble behind: nothing can end a goroutine that waits for a mutex. Should the world only have been
// slow, it finds itself failed and stops.
func (r *run) giveUp() Result {
	failure := &stuckError{Dump: stalledStacks(func() string { return stack(true) })}
	failure.Mutex = heldMutex(failure.Dump)
	if w := r.world.Load(); w != nil {
		failure.At = time.Duration(w.now.Load())
		if w.mutex.TryLock() {
			failure.Names = w.blockedLocked(failure.Dump)
			w.failure.put(failure)
			w.mutex.Unlock()
		}
	}
	if r.config.Contain && failure.Mutex != "" {
		return Result{
			Err: fmt.Errorf("%w, or never unlocks it; only the instrumented build can tell", failure), End: failure.At,
		}
	}
	if why := hung(failure.Dump, failure.At); why != nil && r.config.Contain {
		return Result{Err: why, End: failure.At}
	}
	return Result{Err: failure, End: failure.At}
}

// stalledStacks returns a dump that shows what holds a world up. Go takes a goroutine out of its bubble while it helps
// the garbage collector, so one dump can miss a loop that allocates.
func stalledStacks(take func() string) (dump string) {
	const tries = 500
	holdsUp := func(g lockcode.Goroutine) bool { return g.Bubble != "" && !strings.Contains(g.Text, "(durable)") }
	for range tries {
		if dump = take(); slices.ContainsFunc(lockcode.Goroutines(dump), holdsUp) {
			break
		}
		time.Sleep(time.Millisecond)
	}
	return dump
}

// heldMutex finds in the stacks of all goroutines that some of the world wait for a mutex and all others for something
// that takes time, which does not pass as long as anybody waits for a mutex. It returns a function that waits for one.
func heldMutex(dump string) (function string) {
	for block := range strings.SplitSeq(dump, "\n\n") {
		header, frames, _ := strings.Cut(block, "\n")
		switch {
		case !strings.Contains(header, "synctest bubble"), strings.Contains(header, "(durable)"):
		case strings.Contains(header, "[sync.Mutex.Lock"), strings.Contains(header, "[sync.RWMutex."):
			for frame := range strings.SplitSeq(frames, "\n") {
				name := frame[:max(strings.LastIndex(frame, "("), 0)]
				if function == "" && strings.Contains(name, "/") && !strings.HasPrefix(name, "\t") &&
					!strings.HasPrefix(name, "internal/") {
					function = name
				}
			}
		default:
			return ""
		}
	}
	return function
}

// IsAccessFromOutside reports whether a goroutine outside the worlds is connecting or opening a file, while none inside
// them is in a system call.
func IsAccessFromOutside() (found bool) {
	for _, g := range lockcode.Goroutines(stack(true)) {
		if g.State == "syscall" && g.Bubble != "" {
			return false
		}
		found = found || g.State == "syscall" && slices.ContainsFunc(g.Frames, func(f runtime.Frame) bool {
			return f.Function == "syscall.connect" || f.Function == "syscall.openat"
		})
	}
	return found
}

func stack(all bool) string {
	for size := 1 << 16; ; size *= 4 {
		buffer := make([]byte, size)
		if n := runtime.Stack(buffer, all); n < size || size >= 1<<26 {
			return string(buffer[:n])
		}
	}
}

// blockedLocked names the goroutines that keep the world from coming to rest, or, when the stacks do not tell, all that
// have not ended. A goroutine is found in the dump by the argument of its first frame, see goroutine.run.
func (w *World) blockedLocked(dump string) []string {
	var names []string
	for block := range strings.SplitSeq(dump, "\n\n") {
		header, frames, _ := strings.Cut(block, "\n")
		if !strings.Contains(header, "synctest bubble") || strings.Contains(header, "(durable)") {
			continue
		}
		w.eachRunning(func(n *Node, g *goroutine) {
			if strings.Contains(frames, fmt.Sprintf("sim.(*goroutine).run(%p", g)) {
				names = append(names, n.name+"/"+g.label)
			}
		})
	}
	if len(names) == 0 {
		return w.runningLocked()
	}
	slices.Sort(names)
	return names
}

// runningLocked names the goroutines that have not ended, in order of machines.
func (w *World) runningLocked() []string {
	var names []string
	from, node := 0, (*Node)(nil)
	w.eachRunning(func(n *Node, g *goroutine) {
		if n != node {
			slices.Sort(names[from:])
			from, node = len(names), n
		}
		names = append(names, n.name+"/"+g.label)
	})
	slices.Sort(names[from:])
	return names
}

// eachRunning visits the goroutines of Process.Go that have not ended, those of crashed incarnations included.
func (w *World) eachRunning(visit func(*Node, *goroutine)) {
	for _, n := range w.nodes {
		for _, p := range n.incarnations {
			for _, g := range p.running {
				visit(n, g)
			}
		}
	}
}
