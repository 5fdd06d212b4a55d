package overlay

// sharing lets sim/sharing.go notice that a process uses a channel of another one, and search the heap for the
// package-level variable that leads to it. The hooks reach client libraries, which are not rewritten.
var sharing = patch{
	changes: map[string][]change{
		"runtime/chan.go": {
			{name: "hchan", field: "owner uintptr"},
			{name: "makechan", was: "func(t *chantype, size int) *hchan"},
			{name: "chansend", first: "useChannel(c)"},
			{name: "chanrecv", first: "useChannel(c)"},
			{name: "closechan", first: "useChannel(c)"},
		},
		"runtime/select.go": {{
			name: "selectgo", first: "for _, s := range unsafe.Slice(cas0, nsends+nrecvs) { useChannel(s.c) }",
		}},
	},
	added: map[string]string{"runtime/machine_sharing.go": `package runtime

import "unsafe"

// machineOwner identifies the calling goroutine's process; 0 on no machine.
//
//go:linkname machineOwner
var machineOwner func() uintptr

// machineForeignChannel is told of a channel of another process; stale says that it is of an earlier run.
//
//go:linkname machineForeignChannel
var machineForeignChannel func(c uintptr, stale bool)

// machineOutsideChannel is told of a channel that was made outside the simulation and can carry a request. A semaphore
// or the channel of a context cannot.
//
//go:linkname machineOutsideChannel
var machineOutsideChannel func()

func currentOwner() uintptr {
	if gp := getg(); machineOwner != nil && gp.bubble != nil && gp == gp.m.curg && gp.m.locks == 0 {
		return machineOwner()
	}
	return 0
}

func makechan(t *chantype, size int) *hchan {
	c := trueMakechan(t, size)
	c.owner = currentOwner()
	return c
}

func useChannel(c *hchan) {
	if c == nil {
		return
	}
	if c.bubble == nil {
		if c.elemtype.Pointers() && currentOwner() != 0 {
			machineOutsideChannel()
		}
		return
	}
	if stale := c.bubble != getg().bubble; stale || c.owner != 0 {
		if user := currentOwner(); user != 0 && (stale || user != c.owner) {
			machineForeignChannel(uintptr(unsafe.Pointer(c)), stale)
		}
	}
}

//go:linkname machineObject
var machineObject = object

// object finds the live heap object, or the part of the program's data, that an address lies in. words are those of
// its words that may be pointers. Static data has no bounds, so it is given from the address to the end of its segment.
func object(p uintptr) (base uintptr, words []uintptr, static bool) {
	at := func(from, to uintptr) []uintptr {
		return unsafe.Slice((*uintptr)(unsafe.Pointer(from)), (to-from)/unsafe.Sizeof(p))
	}
	if s := spanOfHeap(p); s != nil && !s.isFree(s.objIndex(p)) {
		if base = s.base() + s.objIndex(p)*s.elemsize; !s.spanclass.noscan() {
			words = at(base, base+s.elemsize)
		}
		return base, words, false
	}
	switch d := &firstmoduledata; {
	case p%unsafe.Sizeof(p) != 0:
	case d.data <= p && p < d.edata:
		return p, at(p, d.edata), true
	case d.bss <= p && p < d.ebss:
		return p, at(p, d.ebss), true
	}
	return 0, nil, false
}
`},
}
