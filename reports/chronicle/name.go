package chronicle

import (
	"strings"

	"github.com/picklock-dev/picklock/checker/history"
)

// Shrunk reports whether the shrinker produced the run. Its seed is then not the one that found the violation.
func Shrunk(h *history.Header) bool { return strings.HasSuffix(h.Scenario, "-shrunk") }

// RunName names a run in a title, with its seed unless it was shrunk.
func RunName(h *history.Header) string {
	if Shrunk(h) {
		return h.Scenario + ", " + h.Implementation
	}
	return h.Name()
}
