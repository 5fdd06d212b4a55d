// Package trial keeps the released import path of a test fixture, which is in examples/internal/trial.
//
// Deprecated: This fixture serves picklock's own tests. For an example, see examples/textbook.
package trial

import (
	"github.com/picklock-dev/picklock"
	"github.com/picklock-dev/picklock/examples/internal/trial"
)

// Port calls [trial.Port].
func Port(name string) func(broken bool) picklock.Lock { return trial.Port(name) }
