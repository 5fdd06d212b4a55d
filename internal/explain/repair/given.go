package repair

import (
	"slices"

	"github.com/picklock-dev/picklock/internal/explain/cause"
)

// This file has the conditions of steps that claim more than their defect's name.

// serverClockStepped is true if the clock that ended a lease was not a client's.
func serverClockStepped(f cause.Facts) bool { return f.BlamesServerClock() }

// sawOtherValue is true if a request deleted or replaced a value that its call had just read. So there was no race
// between the two requests, and the call drew the wrong conclusion.
func sawOtherValue(f cause.Facts) bool {
	read := f.Find(cause.Read)
	if read == nil {
		return false
	}
	old := read.Value.Previous
	return read.Request.Number > old.Writer.Number && slices.Contains(read.Request.Items, old.Value.Data)
}
