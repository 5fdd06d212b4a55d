package sim

import (
	"context"
	"fmt"
	"net"
	"time"
	_ "unsafe" // for go:linkname
)

// Libraries call time.Now, time.After, context.WithTimeout, math/rand and net.Dial by themselves. In a build with the
// overlay of internal/harness/overlay, the standard library asks the functions here first; the linker finds them by the
// names that the directives give. In any other build nobody asks. They answer for code on a machine alone, see caller.
//
//go:linkname libraryNow time.machineNow
//go:linkname libraryTimer time.machineTimer
//go:linkname libraryRandom math/rand.machineRandom
//go:linkname libraryRandomV2 math/rand/v2.machineRandom
//go:linkname libraryRandomBytes crypto/internal/sysrand.machineRandom
//go:linkname libraryRandomDevice os.machineRandom
//go:linkname librarySeededOutside math/rand.seededOutside
//go:linkname librarySharedRandom math/rand.sharedRandom
//go:linkname libraryOnMachine sync.onMachine
//go:linkname libraryOnMachineNet net.onMachine
//go:linkname libraryDial net.machineDial
var (
	libraryNow           = machineNow
	libraryTimer         = machineTimer
	libraryRandom        = machineRandom
	libraryRandomV2      = machineRandom
	libraryRandomBytes   = machineRandom
	libraryRandomDevice  = machineRandom
	librarySeededOutside = isOutside
	librarySharedRandom  = sharedRandom
	libraryOnMachine     = isOnMachine
	libraryOnMachineNet  = hasSimulatedNetwork
	libraryDial          = machineDial
)

// runtimeNow is set by package time in a build with the overlay: what time.Now is in any other.
//
//go:linkname runtimeNow time.runtimeNowForMachines
var runtimeNow func() time.Time

// runtimeSkip is set by the runtime of the instrumented build; see internal/harness/overlay/skipping.go.
//
//go:linkname runtimeSkip runtime.machineSkip
var runtimeSkip func(span int64) bool

// caller is the incarnation whose code the calling goroutine runs; nil for the harness. It is nil too once the machine
// has crashed: nothing that its code does counts any more, and it comes to its end by the runtime's clock.
func caller() *Process {
	if t := currentTask(); t != nil && !t.process.dead.Load() {
		return t.process
	}
	return nil
}

func isOnMachine() bool { return caller() != nil }

func isOutside() bool { return currentTask() == nil }

// hasSimulatedNetwork is true after a crash too. Otherwise a deferred release would reach a real server on localhost.
func hasSimulatedNetwork() bool { return !isOutside() }

// machineDial is for callers on a machine, which may have crashed.
func machineDial(ctx context.Context, network, address string) (net.Conn, error) {
	if p := caller(); p != nil {
		return p.Dial(ctx, network, address)
	}
	return nil, opError("dial", address, context.Canceled)
}

func machineNow() (now time.Time, ok bool) {
	if p := caller(); p != nil {
		return p.library.Now(), true
	}
	endIfPolling()
	return now, false
}

// machineTimer starts a timer that sends on c or calls f. It returns no functions when the caller is on no machine.
func machineTimer(c chan time.Time, f func(), d, period time.Duration) (
	stop func() bool, reset func(d, period time.Duration) bool,
) {
	p := caller()
	if p == nil {
		endIfRunaway()
		return nil, nil
	}
	t := &timer{process: p, library: true, channel: c, function: f}
	if f != nil {
		t.task = p.inherited()
	}
	reset = func(d, period time.Duration) bool {
		if p.startsTimer(d); p.dead.Load() && caller() == nil {
			endIfRunaway()
		}
		return t.start(d, period)
	}
	reset(d, period)
	return t.Stop, reset
}

// machineRandom draws from a stream that the libraries of an incarnation share.
func machineRandom() (number uint64, ok bool) {
	p := caller()
	if p == nil {
		return 0, false
	}
	return p.draw(&p.random, "library"), true
}

// sharedRandom stands in for a generator of math/rand that was seeded outside the machines, as go-redis v8 does in a
// package variable. Its state would pass from one run to the next.
func sharedRandom() (number uint64, ok bool) {
	p := contained()
	if p == nil {
		return 0, false
	}
	return p.draw(&p.shared, "shared"), true
}

func (p *Process) draw(stream **Stream, label string) uint64 {
	w := p.node.world
	w.mutex.Lock()
	defer w.mutex.Unlock()
	if *stream == nil {
		*stream = NewStream(w.config.Seed, fmt.Sprintf("%s/%s/%d", label, p.node.name, p.incarnation))
	}
	return (*stream).Uint64()
}
