package sim

import (
	"runtime"
	"sync/atomic"
	_ "unsafe" // for go:linkname

	"github.com/picklock-dev/picklock/internal/base/lockcode"
)

// These hooks keep the code under test from real servers, to which an init function may have connected. See
// internal/harness/overlay/sockets.go.
//
//go:linkname hookSealed net.machineSealed
//go:linkname hookRefusedWrite net.machineRefusedWrite
//go:linkname hookOutsideChannel runtime.machineOutsideChannel
var (
	hookSealed         = areSocketsSealed
	hookRefusedWrite   = machineRefusedWrite
	hookOutsideChannel = machineOutsideChannel
)

// Seal stops all goroutines of the instrumented build from writing to real sockets.
type Seal struct {
	refusal atomic.Pointer[lockcode.Abort] // the first one of a machine
}

var appliedSeal atomic.Pointer[Seal]

// Apply seals the sockets until lift is called.
func (s *Seal) Apply() (lift func()) {
	appliedSeal.Store(s)
	return func() { appliedSeal.Store(nil) }
}

// RepeatRefusal ends the calling machine's run without a verdict, if any machine has been refused. A client drops its
// connection after the first refusal, and that can come in a preliminary run, which has no verdict anyway.
func (s *Seal) RepeatRefusal() {
	if r := s.refusal.Load(); r != nil {
		CurrentProxy().Abort(r.Kind, r.Message, r.Stack)
	}
}

// refuse counts a crashed machine too, since it uses up the connection.
func (s *Seal) refuse(what string) {
	stack := lockcode.Stack()
	site := lockcode.Site(lockcode.Blame(lockcode.Parse(stack)))
	s.refusal.CompareAndSwap(nil, &lockcode.Abort{
		Kind: lockcode.Unsupported, Stack: stack,
		Message: what + " was refused at " + site + ": its client was made outside the simulation; " +
			"make that client in New, or replace it with a stand-in",
	})
	s.RepeatRefusal()
}

func areSocketsSealed() bool { return appliedSeal.Load() != nil }

// machineRefusedWrite ignores a goroutine on no machine, such as an exporter of metrics. That only gets an error.
func machineRefusedWrite(address string) {
	if s := appliedSeal.Load(); s != nil && !isOutside() {
		s.refuse("a write to the real server " + address)
	}
}

// machineOutsideChannel stops a machine that hands a request to the goroutines of a client that was made outside the
// simulation, as with go-zookeeper. Those could send it after the seeds, and their reply would be fatal to the worker.
// A channel that the client only reaches through the standard library, as that of a piped log, is not its own.
func machineOutsideChannel() {
	if s := appliedSeal.Load(); s != nil && lockcode.InClient(lockcode.DirectCaller(1)) {
		s.refuse("a request to a real server")
		runtime.Goexit()
	}
}
