package lockcode

import "sync/atomic"

// endlessLoops are the values of Crash.Loop that earlier workers have died of. A worker makes one run at a time.
var endlessLoops atomic.Pointer[[]string]

// ExpectLoops tells this process's watchdogs which loops have already used up their whole patience. They give up on
// those much sooner, since a lock that spins in one seed usually spins in many.
func ExpectLoops(loops []string) { endlessLoops.Store(&loops) }

// ExpectedLoops returns the latest argument of ExpectLoops.
func ExpectedLoops() []string {
	if loops := endlessLoops.Load(); loops != nil {
		return *loops
	}
	return nil
}
