package compare

import (
	"slices"
	"strings"

	"github.com/picklock-dev/picklock/cmd/picklock/internal/cli"
)

// publicLibraries are those of examples/libraries, which is another module.
var publicLibraries = []string{
	"redisson", "spring", "redis-py", "redlock4", "redlock5", "redis-semaphore", "redsync", "bsm", "rueidislock",
	"curator", "kazoo",
}

// pointToLibraries tells a user who names one of them how its row is made.
func (c *command) pointToLibraries() error {
	for _, name := range c.flags.Locks {
		library, _, _ := strings.Cut(strings.ToLower(strings.TrimSpace(name)), "/")
		if c.flags.In.Pkg == nil && slices.Contains(publicLibraries, library) {
			return cli.Usage("--impl: %s is not built in; in a clone of picklock, run "+
				"\"go -C examples run ./libraries/table -show -columns pause %[1]s\"", library)
		}
	}
	return nil
}
