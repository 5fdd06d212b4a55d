package disk

import (
	"fmt"
	"os"
	"path"
	"path/filepath"
	"slices"
	"strings"
)

// Output is a file that a command is to write, with the option that names it. Without a Path it is not wanted.
type Output struct{ Option, Path string }

// CheckApart returns an error if two outputs are one file under any names, so that the second would replace the first.
// A terminal or a pipe can take several.
func CheckApart(outputs ...Output) error {
	outputs = slices.DeleteFunc(slices.Clone(outputs), isNoFile)
	for i, second := range outputs {
		for _, first := range outputs[:i] {
			if isSameFile(first.Path, second.Path) {
				return fmt.Errorf("%s and %s both write %s; name two files", first.Option, second.Option, second.Path)
			}
		}
	}
	return nil
}

// CheckOutside returns an error if an output is one of the command's own files in dir, or lies below one. own has
// patterns for path.Match.
func CheckOutside(dir string, own []string, outputs ...Output) error {
	for _, o := range slices.DeleteFunc(slices.Clone(outputs), isNoFile) {
		name, err := filepath.Rel(location(dir), location(o.Path))
		if err != nil || !filepath.IsLocal(name) {
			continue
		}
		if slices.ContainsFunc(own, func(pattern string) bool { return isAtOrBelow(pattern, filepath.ToSlash(name)) }) {
			return fmt.Errorf("%s: picklock itself writes %s; name another file", o.Option, o.Path)
		}
	}
	return nil
}

func isAtOrBelow(pattern, name string) bool {
	elements := strings.Split(name, "/")
	depth := min(strings.Count(pattern, "/")+1, len(elements))
	matches, _ := path.Match(pattern, path.Join(elements[:depth]...)) // the patterns are valid
	return matches
}

func isNoFile(o Output) bool {
	info, err := os.Stat(o.Path)
	return o.Path == "" || err == nil && !info.Mode().IsRegular()
}

func isSameFile(a, b string) bool {
	first, _ := os.Stat(a) // a missing file is the same as no other
	second, _ := os.Stat(b)
	return os.SameFile(first, second) || location(a) == location(b)
}

// location is where a write to a path ends up.
func location(name string) string {
	here, _ := os.Getwd() // without it, no relative path can be written either
	if !filepath.IsAbs(name) {
		name = here + string(filepath.Separator) + name // Join would remove a ".." that follows a link
	}
	return Resolve(name, true)
}
