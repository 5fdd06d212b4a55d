package disk

import (
	"os"
	"path/filepath"
	"strings"
)

// maxLinks is how many symbolic links Linux follows in a path.
const maxLinks = 40

// Resolve removes the symbolic links from an absolute path that need not exist. follow includes its last element.
func Resolve(name string, follow bool) string {
	resolved, rest := splitRoot(name)
	for links := 0; len(rest) > 0; {
		next := filepath.Join(resolved, rest[0])
		rest = rest[1:]
		target, err := os.Readlink(next)
		if err != nil || links == maxLinks || len(rest) == 0 && !follow {
			resolved = next
			continue
		}
		links++
		root, elements := splitRoot(target)
		if filepath.IsAbs(target) {
			resolved = root
		}
		rest = append(elements, rest...)
	}
	return resolved
}

func splitRoot(name string) (root string, elements []string) {
	volume := filepath.VolumeName(name)
	return volume + string(filepath.Separator), strings.Split(filepath.ToSlash(name[len(volume):]), "/")
}
