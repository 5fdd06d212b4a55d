package summary

import (
	"cmp"
	"fmt"
	"strings"

	"github.com/picklock-dev/picklock/checker/tally"
)

// bases words those that are no sentence by themselves.
var bases = map[string]string{"refused": "refused to a rival", "only-key": "the only key"}

// lockKeys names the keys that the checks took for the lock.
func lockKeys(calls *tally.Calls) string {
	var all []string
	for _, k := range calls.LockKeys {
		facts := cmp.Or(bases[k.Basis], k.Basis)
		if k.Lease > 0 {
			facts += ", TTL " + span(k.Lease)
		}
		all = append(all, fmt.Sprintf("%.80s (%s)", k.Pattern, facts))
	}
	text := "lock keys: " + cmp.Or(strings.Join(all, ", "), "none known")
	if calls.ResultInLock {
		text += "; a write to a lock key after the work was taken for a result, so a lock that is left beside it goes " +
			"unnoticed"
	}
	return text
}
