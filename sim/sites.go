package sim

import (
	"runtime"
	"slices"
	"sync"
	"sync/atomic"
	_ "unsafe" // for go:linkname

	"github.com/picklock-dev/picklock/internal/base/lockcode"
)

// returnAddresses are the innermost of a stack. They reach the caller of an operation even if nothing is inlined.
type returnAddresses = [6]uintptr

// runtimeReturns follows the frame pointers, which is far cheaper than runtime.Callers. The instrumented build sets it.
// It returns zeros on a processor without frame pointers, and with GODEBUG=tracefpunwindoff=1.
//
//go:linkname runtimeReturns runtime.machineReturns
var runtimeReturns func() returnAddresses

type cachedSite struct {
	returns returnAddresses
	site    string
}

var (
	// sites maps a program counter to its position, or to "" outside the code under test.
	sites sync.Map
	// recentSites is a direct-mapped cache in front of it.
	recentSites [1 << 12]atomic.Pointer[cachedSite]
)

// preemptedSite is the position of the operation that has called machinePreempt; "" outside the code under test.
//
//go:norace
func preemptedSite() string {
	returns, hash := runtimeReturns(), uint64(0)
	for _, pc := range returns {
		hash = mix(hash ^ uint64(pc))
	}
	slot := &recentSites[hash%uint64(len(recentSites))]
	if cached := slot.Load(); cached != nil && cached.returns == returns {
		return cached.site
	}
	const skip = 5 // Callers, this function, machinePreempt, preemptionPoint, the operation
	var caller [1]uintptr
	runtime.Callers(skip, caller[:])
	site := siteOf(caller[0])
	// Callers skips generated wrappers, so the caller may lie beyond the addresses.
	if slices.ContainsFunc(returns[:], func(pc uintptr) bool { return pc != 0 && sameFunction(pc, caller[0]) }) {
		slot.Store(&cachedSite{returns, site})
	}
	return site
}

func sameFunction(a, b uintptr) bool {
	f, g := runtime.FuncForPC(a-1), runtime.FuncForPC(b-1)
	return f != nil && g != nil && f.Entry() == g.Entry()
}

func siteOf(pc uintptr) string {
	if site, known := sites.Load(pc); known {
		return site.(string)
	}
	site := ""
	if frame, _ := runtime.CallersFrames([]uintptr{pc}).Next(); lockcode.Owns(frame) {
		site = lockcode.Site(frame)
	}
	sites.Store(pc, site)
	return site
}
