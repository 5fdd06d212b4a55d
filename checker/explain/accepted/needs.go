package accepted

import (
	"slices"

	"github.com/picklock-dev/picklock/impl"
)

// The number of enumerated cases that show a bug changes with each request that is added to the program, and with each
// release that plans other cases. What a run needs to show the bug does not, so that is what an entry limits.
const (
	// NeedsUnknown is for a run that left no record of its faults.
	NeedsUnknown = "unknown"
	// NeedsNoFault includes any order of events.
	NeedsNoFault = "no fault"
	// NeedsFault is for a lost message, an error reply, a crash or a short delay.
	NeedsFault = "a fault"
	// NeedsSevereFault is for a fault that lasts a lease or longer, or can end a lease early.
	NeedsSevereFault = "a severe fault"
)

// needs has the mildest first.
var needs = []string{NeedsUnknown, NeedsNoFault, NeedsFault, NeedsSevereFault}

// Mildest returns the least that is needed. Empty values are ignored.
func Mildest(all ...string) string {
	if i := slices.IndexFunc(needs, func(n string) bool { return slices.Contains(all, n) }); i >= 0 {
		return needs[i]
	}
	return ""
}

// Eased reports whether a seed needed less than an entry says. An entry without needs sets no limit.
func Eased(entry impl.KnownDefect, needed string) bool {
	return entry.Needs != "" && needed != NeedsUnknown && Mildest(entry.Needs, needed) != entry.Needs
}
