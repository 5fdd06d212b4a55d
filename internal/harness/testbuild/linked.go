package testbuild

import (
	"errors"
	"fmt"
	"os"
	"path/filepath"

	"github.com/picklock-dev/picklock/internal/harness/overlay"
)

// ErrNotLinked says that a build has succeeded without the rewritten code. Its runs could pass a broken lock.
var ErrNotLinked = errors.New("the instrumented code is not in the worker")

// checkLinked returns ErrNotLinked unless a binary has every rewritten file.
func checkLinked(program string, packages []*rewritten) error {
	binary, err := os.ReadFile(program)
	if err != nil {
		return err
	}
	stamps := overlay.FindStamps(binary)
	var missing []string
	for _, p := range packages {
		for _, path := range p.Unlinked(stamps) {
			missing = append(missing, p.path()+"/"+filepath.Base(path))
		}
	}
	if missing == nil {
		return nil
	}
	return fmt.Errorf("%w: the go command compiled another version of %s; remove the build flag that replaces source "+
		"files, such as -toolexec or -coverpkg", ErrNotLinked, Some(missing))
}
