// Package limitations keeps the released import path of a test fixture, which is in examples/internal/limitations.
//
// Deprecated: This fixture serves picklock's own tests. For an example, see examples/textbook.
package limitations

import "github.com/picklock-dev/picklock/examples/internal/limitations"

// Design is [limitations.Design].
type Design = limitations.Design

// The fixture's variables.
var (
	Broken    = limitations.Broken
	Correct   = limitations.Correct
	Relatives = limitations.Relatives
)
