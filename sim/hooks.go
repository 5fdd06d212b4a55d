package sim

import (
	"cmp"
	"fmt"
	"os"
	"runtime"
	"strconv"
	"strings"
	"time"
	_ "unsafe" // for go:linkname

	"github.com/picklock-dev/picklock/internal/base/lockcode"
)

// These hooks of the instrumented build make a Process look like a process; see internal/harness/overlay/process.go. A
// crashed process still runs while it unwinds. The hooks swallow what it does then, because a real one would do
// nothing.
//
//go:linkname hookIdentity os.machineIdentity
//go:linkname hookOutput os.machineOutput
//go:linkname hookExit os.machineExit
//go:linkname hookPanic runtime.machinePanic
//go:linkname hookGoroutine runtime.machineGoroutine
//go:linkname hookAfterFunc context.machineAfterFunc
//go:linkname hookLog testing.machineLog
//go:linkname hookFail testing.machineFail
var (
	hookIdentity  = machineIdentity
	hookOutput    = machineOutput
	hookExit      = machineExit
	hookPanic     = machinePanic
	hookGoroutine = machineGoroutine
	hookAfterFunc = machineAfterFunc
	hookLog       = machineLog
	hookFail      = machineFail
)

// Instrumented reports whether this program is the instrumented build.
func Instrumented() bool { return runtimeNow != nil }

// Output is something that code on a machine logged or printed.
type Output struct {
	At      time.Duration
	Machine string
	Text    string
}

// A run keeps its last maxOutput entries, and the first maxEntry bytes of each.
const maxOutput, maxEntry = 10_000, 8 << 10

// contained is the calling goroutine's process, crashed or not, if its world has Config.Contain; otherwise nil.
func contained() *Process {
	if t := currentTask(); t != nil && t.process.node.world.config.Contain {
		return t.process
	}
	return nil
}

// PID is the process ID. No two processes of a world have the same, unless their machines' Identity says so.
func (p *Process) PID() int { return cmp.Or(p.node.identity.PID, p.incarnation*2000+p.node.number) }

// Hostname is the name of the process's machine, unless its Identity gives another.
func (p *Process) Hostname() string { return cmp.Or(p.node.identity.Hostname, p.node.name) }

// Abort ends the run because the code on the calling goroutine's machine has found a failure. It reports whether the
// goroutine is on a machine.
func Abort(message string) bool {
	t := currentTask()
	if t != nil {
		t.process.abort(lockcode.Assertion, message)
	}
	return t != nil
}

func (p *Process) abort(kind, message string) {
	if w := p.node.world; !p.dead.Load() {
		w.fail(&lockcode.Abort{Kind: kind, Machine: p.node.name, At: w.Now(), Message: message, Stack: lockcode.Stack()})
	}
}

func machineIdentity() (host string, pid int) {
	if t := currentTask(); t != nil {
		return t.process.Hostname(), t.process.PID()
	}
	return "", 0
}

func machineOutput(text string) bool {
	p := contained()
	if p == nil || p.dead.Load() {
		return p != nil
	}
	w := p.node.world
	if more := len(text) - maxEntry; more > 0 {
		text = fmt.Sprintf("%s (%d more bytes omitted)", strings.ToValidUTF8(text[:maxEntry], ""), more)
	}
	line := Output{w.Now(), p.node.name, strings.TrimSuffix(text, "\n")}
	w.mutex.Lock()
	p.said = line
	if w.config.Trace == Full {
		w.output = append(w.output[max(len(w.output)+1-maxOutput, 0):], line)
	}
	w.mutex.Unlock()
	// The worker's own standard error is all that is left if the process dies.
	defer setProfLabel(getProfLabel())
	setProfLabel(nil)
	fmt.Fprintf(os.Stderr, "%v %s: %s\n", line.At.Round(time.Millisecond), line.Machine, line.Text)
	return true
}

func machineLog(text string) bool { return machineOutput(text) }

// justSaid is what the process logged last, if that was in this instant: the message of t.Error or log.Fatal.
func (p *Process) justSaid() string {
	w := p.node.world
	w.mutex.Lock()
	defer w.mutex.Unlock()
	if p.said.At != w.Now() {
		return ""
	}
	return p.said.Text
}

func machineFail() bool {
	p := contained()
	if p != nil {
		p.abort(lockcode.Assertion, cmp.Or(p.justSaid(), "t.Fail was called"))
	}
	return p != nil
}

func machineExit(code int) {
	if p := contained(); p != nil {
		p.abort(lockcode.Exit, strings.TrimSuffix(fmt.Sprintf("os.Exit(%d): %s", code, p.justSaid()), ": "))
		runtime.Goexit()
	}
}

func machinePanic(value any) bool {
	p := contained()
	if p != nil {
		p.abort(lockcode.Panic, fmt.Sprint(value))
	}
	return p != nil
}

// machineGoroutine numbers a process's goroutines in the order in which they ask. As in production, goroutines of
// different processes have the same numbers.
func machineGoroutine(id uint64) string {
	p := contained()
	if p == nil {
		return ""
	}
	type goroutineID uint64
	return p.local(goroutineID(id), func() any { return strconv.FormatInt(p.numbered.Add(1), 10) }).(string)
}

// machineAfterFunc keeps a function that the lock gives to context.AfterFunc on its machine. Otherwise it would run on
// that of whoever ends the context, which for a crash or a cancelled call is none.
func machineAfterFunc(f func()) func() {
	if contained() == nil || !lockcode.Owns(lockcode.Caller(1)) {
		return f
	}
	return Inherit(f)
}
