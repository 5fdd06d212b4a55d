package lockcode

import (
	"errors"
	"fmt"
	"time"
)

// ErrHung marks a run that the watchdog gave up.
var ErrHung = errors.New("the simulation hangs")

// ErrStarved marks a run that was given up for want of CPU time. It says nothing about the lock.
var ErrStarved = errors.New("the computer is too busy to tell whether the code hangs")

// Starved explains ErrStarved by what the lock's process got while it made no progress.
func Starved(got fmt.Stringer) error {
	return fmt.Errorf("%w: it got %v; run fewer programs at once", ErrStarved, got)
}

// Abandoned reports whether a watchdog ended a run without blaming the lock. Its goroutines may still be running.
func Abandoned(err error) bool { return errors.Is(err, ErrHung) || errors.Is(err, ErrStarved) }

// ErrShared marks a run in which simulated processes shared what real ones cannot.
var ErrShared = errors.New("the code cannot be tested")

// ErrUnloadable marks a run whose code failed to load before it had used a server. Every other run would fail too.
var ErrUnloadable = errors.New("the code does not load")

// PerProcessDirective in a variable's comment has each simulated process run the variable's initializer for itself.
const PerProcessDirective = "//picklock:per-process"

// The ways in which the code under test ends a run.
const (
	Panic     = "panic"
	Exit      = "exit"
	Assertion = "assertion"
	Spin      = "spin-loop"
	Deadlock  = "local-deadlock"
)

// Abort says that code on a simulated machine has failed. The worker survives, so the run can be shrunk.
type Abort struct {
	Kind    string
	Machine string
	At      time.Duration
	Message string
	Stack   string
}

func (a *Abort) Error() string { return a.Kind + " on " + a.Machine + ": " + a.Message }

// Crash says that the code under test has cost its worker process: by a data race, a fatal runtime error or a loop that
// never blocks. There is no history to shrink.
type Crash struct {
	Report string // one line, then the stack or the last output of the process
	Kind   string // Spin or cause.DataRace; "" = the process died of something else
	Source string // the lock's line, such as lock.go:45, if it is known
	Loop   string // of a Spin: identifies the code that spins, see ExpectLoops
}

func (c *Crash) Error() string { return c.Report }

// Blocked is a goroutine of a running machine that nothing can wake: it was waiting at the end of the workload, and
// still waited there after every context was cancelled and every connection closed.
type Blocked struct {
	Machine string
	Goroutine
}
