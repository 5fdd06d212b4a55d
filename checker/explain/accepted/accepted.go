// Package accepted has the rules for accepting a defect, which are the same for tests and for baseline files.
package accepted

import (
	"fmt"
	"slices"
	"strings"

	"github.com/picklock-dev/picklock/checker/explain/cause"
	"github.com/picklock-dev/picklock/impl"
	"github.com/picklock-dev/picklock/internal/base/near"
)

// maxSeeds keeps Limit from overflowing on any platform.
const maxSeeds = 1_000_000_000

// Limit is the most seeds that may show a defect which was accepted with n. It leaves room for changes of timing, and
// still notices most new bugs that get an accepted name.
func Limit(n int) int { return 2*n + 5 }

// Recurring is the least count from which an entry must occur. A rarer defect comes and goes with any change of timing.
const Recurring = 10

// IsWarning tells the name of a warning from that of a defect, which has three parts.
func IsWarning(name string) bool { return !strings.Contains(name, "/") }

// Accepts reports whether an entry has the name of a seed's defect, and covers its signature.
func Accepts(entry impl.KnownDefect, seed cause.Defect) bool {
	return entry.Name == seed.Name && Covers(entry, seed)
}

// Check says why an entry is invalid. warnings are the names of all warnings.
func Check[W ~string](d impl.KnownDefect, warnings []W) error {
	switch {
	case !cause.Known(d.Name) && !slices.Contains(warnings, W(d.Name)):
		names := slices.Clone(cause.Names())
		for _, w := range warnings {
			names = append(names, string(w))
		}
		advice := near.Meant(d.Name, names)
		if advice == "" {
			advice = "copy the name from the failure"
		}
		return fmt.Errorf("no defect or warning is named %q; %s", d.Name, advice)
	case d.Seeds < 0 || d.Seeds > maxSeeds:
		return fmt.Errorf("%s has %d seeds: want the count from the failure, 0 to %d", d.Name, d.Seeds, maxSeeds)
	case strings.TrimSpace(d.Reason) == "":
		return fmt.Errorf("%s has no reason: say why it is accepted", d.Name)
	case d.Signatures != "" && IsWarning(d.Name):
		return fmt.Errorf("%s is a warning, which has no signatures: remove them", d.Name)
	case d.Needs != "" && IsWarning(d.Name):
		return fmt.Errorf("%s is a warning, whose entry does not say what it needs: remove that field", d.Name)
	case d.Needs != "" && !slices.Contains(needs, d.Needs):
		return fmt.Errorf("%s needs %.80q: want %q, %q or %q, as the failure prints it", d.Name, d.Needs, NeedsNoFault,
			NeedsFault, NeedsSevereFault)
	}
	return checkSignatures(d)
}

func checkSignatures(d impl.KnownDefect) error {
	listed := Split(d.Signatures)
	if len(listed) == 0 && d.Signatures != "" {
		return fmt.Errorf("%s has the signatures %q: copy them from the failure, or leave them out", d.Name, d.Signatures)
	}
	for _, s := range listed {
		if !cause.IsExactSignature(s) {
			return fmt.Errorf("%s lists %.80q, which is not a signature: copy them from the failure, as in %q", d.Name, s,
				"Lock: SET; Unlock: DEL after GET")
		}
	}
	return nil
}

// Duplicates reports whether two entries of a lock are for one defect. They can share a name if each lists
// a signature that the other does not.
func Duplicates(a, b impl.KnownDefect) bool {
	adds := func(x, y impl.KnownDefect) bool {
		return anyListed(x, func(own parts) bool {
			return !anyListed(y, func(other parts) bool { return other == own })
		})
	}
	return a.Name == b.Name && (!adds(a, b) || !adds(b, a))
}
