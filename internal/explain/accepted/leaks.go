package accepted

import (
	"slices"

	"github.com/picklock-dev/picklock/impl"
	"github.com/picklock-dev/picklock/internal/explain/cause"
)

// acceptsAllLeaks reports whether an entry for leaked goroutines is from a release up to 09924f68. Those did not tell
// the sites apart, and counted a seed once however many it had.
func acceptsAllLeaks(entry impl.KnownDefect) bool {
	return (!IsExact(entry) || slices.Contains(Split(entry.Signatures), cause.Unattributed)) &&
		entry.Name == cause.OfCrash(cause.Leak).Name
}
