package testbuild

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

// forWorker returns the same selection for the worker's build. Import paths replace the patterns if these would select
// more there: a part of the engine, or the standard library, which that build reaches through the user's cache.
func (b *Build) forWorker(ctx context.Context, patterns, packages []string) (selection []string) {
	if patterns == nil {
		return nil
	}
	isBelow := func(directory string) bool { // a relative pattern selects by directory
		return slices.ContainsFunc(patterns, func(pattern string) bool {
			tree, isTree := strings.CutSuffix(pattern, "/...")
			return isTree && isRelative(pattern) && isInTree(directory, filepath.Join(b.Folder, tree))
		})
	}
	selected := func(b Build) (paths []string) {
		linked, _ := b.list(ctx) // the build reports what is wrong
		for _, p := range linked {
			if path, _, _ := strings.Cut(p.ImportPath, " "); isBelow(p.Dir) || slices.Contains(packages, path) {
				paths = append(paths, path) // without the suffix of a test's variant
			}
		}
		return paths
	}
	cache, _ := os.UserCacheDir() // the build reports that there is none
	selection = selected(*b)
	if selection == nil || !isBelow(cache) && len(selection) == len(selected(b.withEngine(ctx))) {
		return patterns
	}
	return selection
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
