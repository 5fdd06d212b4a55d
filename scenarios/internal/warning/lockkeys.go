package warning

import (
	"cmp"
	"fmt"
	"strings"

	"github.com/picklock-dev/picklock/scenarios"
)

// mostKeysShown bounds a list of keys in a message.
const mostKeysShown = 6

// Keys lists some keys for a message.
func Keys(all []string) string {
	var shown []string
	for _, key := range all[:min(len(all), mostKeysShown)] {
		shown = append(shown, fmt.Sprintf("%.80q", key))
	}
	if len(all) > mostKeysShown {
		shown = append(shown, fmt.Sprintf("%d more", len(all)-mostKeysShown))
	}
	return cmp.Or(strings.Join(shown, ", "), "no key")
}

// ofApplication lists the warnings that jobs and loops share.
func ofApplication(r *Recording) []Finding {
	if checks := r.Header.Checks; checks == nil || !checks.NoLockKey || !checks.Works {
		return nil
	}
	declaration := `m.LockKeys("PATTERN")`
	if r.Header.Guest {
		declaration = `m.lockKeys("PATTERN"), in Python m.lock_keys,`
	}
	return []Finding{{Name: scenarios.UnknownLockKeys, Text: fmt.Sprintf("no key was proved to be the lock, so the "+
		"checks and causes that need one were left out; before its work the %s writes %s; add %s to its constructor",
		r.Header.Function(), Keys(r.Candidates), declaration)}}
}
