package overlay

// preemption lets the simulator stall a goroutine before a mutex, atomic or channel operation. The hooks are in the
// operations, not at their call sites, so they reach libraries in the module cache too. sim/sites.go finds the call
// site two frames above preemptionPoint.
func preemption() patch {
	var atomics []change
	for _, kind := range []string{"Bool", "Pointer[T]", "Int32", "Int64", "Uint32", "Uint64"} {
		atomics = append(atomics, points(kind+".", "Load", "Store", "Swap", "CompareAndSwap")...)
	}
	return patch{
		changes: map[string][]change{
			"context/context.go": points("cancelCtx.", "Err"),
			"runtime/chan.go": points("",
				"chansend1", "chanrecv1", "chanrecv2", "closechan", "selectnbsend", "selectnbrecv"),
			"runtime/select.go":    points("", "selectgo"),
			"sync/atomic/type.go":  append(atomics, points("", "Int32.Add", "Int64.Add", "Uint32.Add", "Uint64.Add")...),
			"sync/atomic/value.go": points("Value.", "Load", "Store", "Swap", "CompareAndSwap"),
			"sync/map.go": points("Map.",
				"Load", "Store", "LoadOrStore", "LoadAndDelete", "Delete", "Swap", "CompareAndSwap", "CompareAndDelete"),
			"sync/mutex.go":   points("Mutex.", "Lock", "TryLock"),
			"sync/rwmutex.go": points("RWMutex.", "Lock", "RLock", "TryLock", "TryRLock"),
		},
		added: map[string]string{
			"context/machine_preemption.go":     "package context\n" + preemptionPoint("true"),
			"sync/atomic/machine_preemption.go": "package atomic\n" + preemptionPoint("true"),
			"runtime/machine_preemption.go": "package runtime\n" +
				preemptionPoint("getg().bubble != nil && getg() == getg().m.curg && getg().m.locks == 0"),
			"runtime/machine_returns.go": `package runtime

import "unsafe"

//go:linkname machineReturns
var machineReturns = returnAddresses

func returnAddresses() (pcs [6]uintptr) {
	if !tracefpunwindoff() && !getg().m.hasCgoOnStack() {
		fpTracebackPCs(unsafe.Pointer(getfp()), pcs[:])
	}
	return pcs
}
`,
			"sync/machine_preemption.go": "package sync\n" + preemptionPoint("true") + `
// MachinePreempt wraps the operand of a function of sync/atomic, which the compiler turns into an instruction.
func MachinePreempt[T any](operand T) T {
	preemptionPoint()
	return operand
}
`,
		},
	}
}

func points(receiver string, names ...string) (changes []change) {
	for _, name := range names {
		changes = append(changes, change{name: receiver + name, first: "preemptionPoint()"})
	}
	return changes
}

func preemptionPoint(safe string) string {
	return `
import _ "unsafe"

//go:linkname machinePreempt
var machinePreempt func()

func preemptionPoint() {
	if machinePreempt != nil && ` + safe + ` {
		machinePreempt()
	}
}
`
}
