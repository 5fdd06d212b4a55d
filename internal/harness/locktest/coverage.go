package locktest

import (
	"context"
	"flag"
	"os/exec"
	"path/filepath"
	"slices"
	"strings"
	"testing"
)

// coverFlags instrument the same packages as in the running binary. Only then does it merge the workers' counters.
func coverFlags(covered []string) []string {
	if testing.CoverMode() == "" {
		return nil
	}
	flags := []string{"-covermode=" + testing.CoverMode()}
	if covered != nil {
		flags = append(flags, "-coverpkg="+strings.Join(covered, ","))
	}
	return flags
}

// coveredPackages are those that -coverpkg has selected; nil without that flag. The go command lists them in a file
// only if it tests several packages, so otherwise the flag's patterns are resolved here.
func (b *Build) coveredPackages(ctx context.Context) []string {
	if testing.CoverMode() == "" {
		return nil
	}
	var selected struct{ ImportPaths []string }
	err := readJSON(filepath.Join(flag.Lookup("test.gocoverdir").Value.String(), "metafiles.txt"), &selected)
	if err == nil && selected.ImportPaths != nil {
		return selected.ImportPaths
	}
	arguments, workingFolder := goCommandLine()
	patterns := coverPatterns(append(splitGoFlags(goFlags(ctx, b.Folder)), arguments...))
	if patterns == "" {
		return nil
	}
	list := exec.CommandContext(ctx, "go",
		slices.Concat([]string{"list", "-e", "-find"}, b.plainFlags(), strings.Split(patterns, ","))...)
	list.Dir = workingFolder
	out, err := list.Output()
	if err != nil || len(out) == 0 {
		return strings.Split(patterns, ",") // the build reports what is wrong with them
	}
	return strings.Fields(string(out))
}

// coverPatterns is the value of the last -coverpkg among the words of a go command.
func coverPatterns(words []string) (patterns string) {
	for i := 0; i < len(words) && words[i] != "-args" && words[i] != "--args"; i++ {
		name, value, joined := strings.Cut(words[i], "=")
		if !joined && i+1 < len(words) {
			value = words[i+1]
		}
		if name == "-coverpkg" || name == "--coverpkg" {
			patterns = value
		}
	}
	return patterns
}
