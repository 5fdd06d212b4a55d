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

// coveredPackages are those that -coverpkg has selected. It is nil without that flag, and if the selection has a part
// of the standard library, since the cover tool cannot read the files that the instrumented build adds to that.
func (b *Build) coveredPackages(ctx context.Context) []string {
	patterns, workingFolder := b.coverSelection(ctx)
	if patterns == nil {
		return nil
	}
	return listCovered(ctx, workingFolder, b.plainFlags(), patterns)
}

func listCovered(ctx context.Context, workingFolder string, flags, patterns []string) []string {
	const standard = "std"
	list := exec.CommandContext(ctx, "go", slices.Concat(
		[]string{"list", "-e", "-find", "-f", "{{if .Standard}}" + standard + "{{else}}{{.ImportPath}}{{end}}"},
		flags, patterns)...)
	list.Dir = workingFolder
	out, err := list.Output()
	if err != nil || len(out) == 0 {
		return patterns // the build reports what is wrong with them
	}
	packages := strings.Fields(string(out))
	if slices.Contains(packages, standard) {
		return nil
	}
	return packages
}

// coverSelection is what -coverpkg has selected, and the directory from which it counts. The go command lists only the
// tested ones among those packages, and its command line is known only on Linux, so it takes both.
func (b *Build) coverSelection(ctx context.Context) (patterns []string, workingFolder string) {
	if testing.CoverMode() == "" {
		return nil, ""
	}
	var tested struct{ ImportPaths []string } // the file is missing if there are none
	_ = readJSON(filepath.Join(flag.Lookup("test.gocoverdir").Value.String(), "metafiles.txt"), &tested)
	arguments, workingFolder := goCommandLine()
	list := coverPatterns(append(splitGoFlags(goFlags(ctx, b.Folder)), arguments...))
	if list == "" {
		return tested.ImportPaths, b.Folder
	}
	return append(strings.Split(list, ","), tested.ImportPaths...), workingFolder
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
