package sim

import (
	"fmt"
	"reflect"
	"runtime"
	"slices"
	"unsafe"

	"github.com/picklock-dev/picklock/internal/base/lockcode"
)

// Real processes share no memory. A run in which one uses the client of another tests nothing that could happen, so it
// ends with an error instead of a verdict. See internal/harness/overlay/sharing.go for the hooks.
//
//go:linkname hookOwner runtime.machineOwner
//go:linkname hookForeignChannel runtime.machineForeignChannel
var (
	hookOwner          = machineOwner
	hookForeignChannel = machineForeignChannel
)

//go:linkname runtimeObject runtime.machineObject
var runtimeObject lockcode.Memory

func machineOwner() uintptr { return uintptr(unsafe.Pointer(contained())) }

// machineForeignChannel leaves a test free to pass messages between its machines, but not through a client library.
// Using a channel of an earlier run would be fatal to the worker.
func machineForeignChannel(channel uintptr, stale bool) {
	if p := contained(); stale {
		p.sharesState("a channel of an earlier run", channel)
		runtime.Goexit()
	} else if lockcode.InClient(lockcode.Caller(1)) {
		p.sharesState("the client of another simulated process", channel)
	}
}

// checkWriter finds clients without channels.
func (c *wireConn) checkWriter() {
	if p := contained(); p != nil && p != c.end.process && lockcode.InClient(lockcode.Caller(2)) {
		p.sharesState("the connection of another simulated process", uintptr(unsafe.Pointer(c)))
	}
}

func (p *Process) sharesState(what string, address uintptr) {
	w := p.node.world
	if p.dead.Load() || w.Failed() != nil {
		return
	}
	remedy := ": make it in New, or keep it in picklock.PerProcess"
	if variable, at := lockcode.VariableLeadingTo(address, runtimeObject); slices.Contains(commented, at) {
		remedy = " through the package variable " + variable + ", which picklock cannot make again for each process: " +
			"set it in its declaration or in an init that does nothing else, or keep it in picklock.PerProcess"
	} else if variable != "" {
		remedy = " through the package variable " + variable + ": comment its declaration with " +
			lockcode.PerProcessDirective + " (for a dependency, in a local copy that go.mod replaces it with)"
	}
	w.fail(fmt.Errorf("%w: %s uses %s%s", lockcode.ErrShared, p.node.name, what, remedy))
}

// commented has the addresses of the variables with lockcode.PerProcessDirective. Only init functions add to it.
var commented []uintptr

// checkServedChannel ends the run without a verdict if an operation needs the goroutine that serves the original
// channel. A copy has none, and its buffer has zero values in place of the original ones.
func (p *Process) checkServedChannel(use *lockcode.ServedChannelUse) {
	c := reflect.ValueOf(use.Channel)
	isEmpty, hasValues := c.Len() == 0, c.Type().Elem().Size() > 0
	var needsServer bool
	switch use.Operation {
	case lockcode.Send:
		needsServer = c.Len() == c.Cap()
	case lockcode.Await:
		needsServer = isEmpty
	case lockcode.Receive:
		needsServer = isEmpty || hasValues
	case lockcode.SelectReceive:
		needsServer = !isEmpty && hasValues
	}
	if needsServer {
		p.abort(lockcode.Unsupported, "each simulated process has a copy of the channel "+use.Name+", but not of the "+
			"goroutine that serves it: start that goroutine in New, and end it in Machine.Cleanup")
		runtime.Goexit()
	}
}
