package search

import "github.com/picklock-dev/picklock/scenarios/runner"

// Files reads replay files and scripts that name a lock of a set. The zero value has the catalogue of this program.
type Files struct{ Locks *runner.Locks }
