package runner

import (
	"cmp"
)

// unsupported ends the run because a simulated server lacks a feature of the real one. Servers report this themselves,
// on the engine's goroutine: the lock may hide the error or take a fallback path that it never takes in production.
func (r *run) unsupported(server, feature string) {
	r.recording.Unsupported = cmp.Or(r.recording.Unsupported,
		"the simulated "+server+" does not support "+feature+"; in the test, turn off or replace the code that uses it")
}
