package campaign

import (
	"maps"
	"slices"
	"strings"

	"github.com/picklock-dev/picklock/internal/base/usage"
)

// NamedLock is a lock as --impl names it: LOCK, or LOCK:OPTION=VALUE with any number of options.
type NamedLock struct {
	Name    string
	Options map[string]string
}

func (l NamedLock) String() string {
	parts := []string{l.Name}
	for _, option := range slices.Sorted(maps.Keys(l.Options)) {
		parts = append(parts, option+"="+l.Options[option])
	}
	return strings.Join(parts, ":")
}

// CheckNotVaried refuses an option that --vary would replace.
func (l NamedLock) CheckNotVaried(quantities []string) error {
	for _, name := range quantities {
		if _, set := l.Options[name]; set {
			return usage.Errorf("--impl %s: %s is also varied; give it once", l, name)
		}
	}
	return nil
}
