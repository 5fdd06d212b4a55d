package overlay

// process gives each simulated process what a real one has to itself: an identity, output, package-level variables,
// and its own way to die. The hooks are set by sim/hooks.go.
var process = patch{
	changes: map[string][]change{
		"context/context.go": {{
			name: "AfterFunc", was: "func(ctx Context, f func()) (stop func() bool)",
			first: "if machineAfterFunc != nil { f = machineAfterFunc(f) }",
		}},
		"os/exec.go": {{name: "Getpid", was: "func() int", first: "if _, pid := identity(); pid != 0 { return pid }"}},
		"os/sys.go": {{
			name: "Hostname", was: "func() (name string, err error)",
			first: "if host, pid := identity(); pid != 0 { return host, nil }",
		}},
		"os/file.go": {{
			name: "File.Write", was: "func(b []byte) (n int, err error)", first: "if f.captured(b) { return len(b), nil }",
		}},
		"os/proc.go":       {{name: "Exit", was: "func(code int)", first: "if machineExit != nil { machineExit(code) }"}},
		"runtime/mprof.go": {{name: "Stack", was: "func(buf []byte, all bool) int"}},
		"runtime/panic.go": {{name: "preprintpanics", was: "func(p *_panic)", first: "containPanic(p)"}},
		"testing/testing.go": {
			{name: "common.log", first: "if machineLog != nil && machineLog(s) { return }"},
			{name: "common.Fail", was: "func()", first: "if machineFail != nil && machineFail() { return }"},
			{name: "common.FailNow", was: "func()", first: "if machineFail != nil && machineFail() { runtime.Goexit() }"},
		},
	},
	added: map[string]string{
		"context/machine.go": `package context

import _ "unsafe"

//go:linkname machineAfterFunc
var machineAfterFunc func(f func()) func()
`,
		"os/machine.go": `package os

import _ "unsafe"

//go:linkname machineIdentity
var machineIdentity func() (host string, pid int)

//go:linkname machineOutput
var machineOutput func(text string) bool

//go:linkname machineExit
var machineExit func(code int)

func identity() (host string, pid int) {
	if machineIdentity == nil {
		return "", 0
	}
	return machineIdentity()
}

func (f *File) captured(b []byte) bool {
	return machineOutput != nil && (f == Stdout || f == Stderr) && machineOutput(string(b))
}
`,
		"runtime/machine_process.go": `package runtime

import (
	"internal/stringslite"
	_ "unsafe"
)

//go:linkname machinePanic
var machinePanic func(value any) bool

//go:linkname machineGoroutine
var machineGoroutine func(id uint64) (local string)

// containPanic ends only the goroutine when nothing recovers a panic on a machine. Its deferred calls have run.
func containPanic(p *_panic) {
	if machinePanic != nil && getg().bubble != nil && machinePanic(p.arg) {
		runningPanicDefers.Add(-1)
		goexit1()
	}
}

// Stack begins as in a real process, for locks that derive their owner from its first line: goroutines are numbered per
// simulated process, and neither the bubble, the labels nor this function shows.
func Stack(buf []byte, all bool) int {
	local := ""
	if machineGoroutine != nil {
		local = machineGoroutine(getg().goid)
	}
	if local == "" {
		return trueStack(buf, all)
	}
	const hidden = 1024 // more than is cut off
	trace := make([]byte, len(buf)+hidden)
	_, frames, _ := stringslite.Cut(string(trace[:trueStack(trace, all)]), "\n")
	if stringslite.HasPrefix(frames, "runtime.Stack(") {
		_, frames, _ = stringslite.Cut(frames, "\n")
		_, frames, _ = stringslite.Cut(frames, "\n")
	}
	return copy(buf, "goroutine "+local+" [running]:\n"+frames)
}
`,
		"sync/machine_variables.go": `package sync

import _ "unsafe"

//go:linkname machineVariable
var machineVariable func(original any, initializers map[any]func()) (local any)

// machineInitializers is written while packages are initialized. A goroutine that an init function has started runs
// meanwhile, so only a simulated process may read it.
var machineInitializers = map[any]func(){}

// MachineVariable returns the calling process's copy of a package-level variable.
func MachineVariable[T any](original *T) *T {
	if machineVariable == nil {
		return original
	}
	return machineVariable(original, machineInitializers).(*T)
}

// MachineInitializer has each process run initialize before it first uses a variable.
func MachineInitializer(original any, initialize func()) { machineInitializers[original] = initialize }
`,
		"testing/machine.go": `package testing

import _ "unsafe"

//go:linkname machineLog
var machineLog func(text string) bool

//go:linkname machineFail
var machineFail func() bool
`,
	},
}
