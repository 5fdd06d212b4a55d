package locktest

import (
	"context"
	"flag"
	"os"
	"os/exec"
	"path/filepath"
	"slices"
	"strings"
	"testing"
)

// coverFlags instrument the same packages as in the running binary. Only then does it merge the workers' counters.
func coverFlags(patterns []string) []string {
	if testing.CoverMode() == "" {
		return nil
	}
	flags := []string{"-covermode=" + testing.CoverMode()}
	if patterns != nil {
		flags = append(flags, "-coverpkg="+strings.Join(patterns, ","))
	}
	return flags
}

// covered is what -coverpkg has selected, as patterns for the package's directory and as their packages. A list of
// those could be too long for a command line. Both are nil without that flag, and if the selection has a part of the
// standard library, since the cover tool cannot read the files that the instrumented build adds to that.
func (b *Build) covered(ctx context.Context) (patterns, packages []string) {
	if patterns = b.coverSelection(ctx); patterns != nil {
		packages = listCovered(ctx, b.Folder, b.plainFlags(), patterns)
	}
	if packages == nil {
		return nil, nil
	}
	return patterns, packages
}

// forWorker returns the same selection for the instrumented build. That reaches the standard library through a link in
// the user's cache, and a relative pattern selects by directory, so one above the cache is replaced by import paths.
func (b *Build) forWorker(ctx context.Context, patterns []string) (selection []string) {
	cache, _ := os.UserCacheDir() // the build reports that there is none
	for _, pattern := range patterns {
		tree, isTree := strings.CutSuffix(pattern, "/...")
		if tree = filepath.Join(b.Folder, tree); isTree && isRelative(pattern) && isInTree(cache, tree) {
			selection = append(selection, b.linkedInTree(ctx, tree)...)
		} else {
			selection = append(selection, pattern)
		}
	}
	return selection
}

// linkedInTree lists the packages of the test binary that are in a directory tree, except for the standard library.
func (b *Build) linkedInTree(ctx context.Context, tree string) (packages []string) {
	const format = "{{if not .Standard}}{{.ImportPath}}\t{{.Dir}}{{end}}"
	arguments := append([]string{"list", "-e", "-test", "-deps", "-f", format}, b.plainFlags()...)
	list := exec.CommandContext(ctx, "go", arguments...)
	list.Dir = b.Folder
	out, _ := list.Output() // the build reports what is wrong
	for line := range strings.SplitSeq(string(out), "\n") {
		name, directory, _ := strings.Cut(line, "\t")
		if path, _, _ := strings.Cut(name, " "); isInTree(directory, tree) { // a test's variant has a suffix
			packages = append(packages, path)
		}
	}
	return packages
}

// isInTree reports whether the pattern tree/... selects a directory. It selects nothing below a vendor directory.
func isInTree(directory, tree string) bool {
	rest, err := filepath.Rel(tree, directory)
	return err == nil && filepath.IsLocal(rest) && !strings.Contains("/"+filepath.ToSlash(rest), "/vendor/")
}

func isRelative(pattern string) bool {
	first, _, _ := strings.Cut(filepath.ToSlash(pattern), "/")
	return first == "." || first == ".."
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

// coverSelection reads -coverpkg from the go command's line. Where that is unknown, it adds the command's list of
// covered packages, which has only the tested ones.
func (b *Build) coverSelection(ctx context.Context) (patterns []string) {
	if testing.CoverMode() == "" {
		return nil
	}
	arguments, workingFolder := goCommandLine()
	list := coverPatterns(append(splitGoFlags(goFlags(ctx, b.Folder)), arguments...))
	for pattern := range strings.SplitSeq(list, ",") {
		if pattern != "" {
			patterns = append(patterns, movePattern(pattern, workingFolder, b.Folder))
		}
	}
	var tested struct{ ImportPaths []string }
	if arguments == nil { // the file is missing if it would be empty
		_ = readJSON(filepath.Join(flag.Lookup("test.gocoverdir").Value.String(), "metafiles.txt"), &tested)
	}
	return append(patterns, tested.ImportPaths...)
}

// movePattern makes a relative pattern select the same packages from another directory.
func movePattern(pattern, from, to string) string {
	back, err := filepath.Rel(to, from)
	if err != nil || !isRelative(pattern) {
		return pattern
	}
	return "./" + filepath.ToSlash(filepath.Join(back, pattern))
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
